"""The text of the live line: the counts of all hosts, added up."""


class Progress:
    def __init__(self, now):
        self._counts = {}  # the last of each host, also of one that has ended
        self._last = (0, now)

    def finished(self):
        return sum(counts.finished for counts in self._counts.values())

    def text(self, living, now):
        """`living`: the counts of each host that runs, by its letter."""
        self._counts.update(living)
        (finished, before), self._last = self._last, (self.finished(), now)
        rate = (self.finished() - finished) / max(now - before, 1e-9)
        lag = sum(counts.lag or 0 for counts in living.values())
        p99_us = max(counts.p99_us for counts in living.values())
        alerts = sum(counts.alerts for counts in self._counts.values())
        aircraft = "  ".join(f"{letter} {counts.entities:,}" for letter, counts in living.items())
        flow = f"done {rate:,.0f}/s  lag {lag:,}  p99 {p99_us:,.0f} µs  alerts {alerts:,}"
        return f"{flow}  aircraft: {aircraft}"
