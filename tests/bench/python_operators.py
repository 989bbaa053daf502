"""The Python modules of the rows on event time. Each has one of these types, as in window_module.cpp."""

from dataclasses import dataclass
from datetime import timedelta

import shoal

HOUR = timedelta(hours=1)


@dataclass
class Event:
    time_ms: int
    dest: str
    distance: float

    def event_time(self) -> int:
        return self.time_ms


@dataclass
class Miles:
    flights: int = 0
    total: float = 0.0

    def merge(self, later: "Miles") -> None:
        self.flights += later.flights
        self.total += later.total


class Plain(shoal.Entity, name="first"):
    flights: int = 0
    total: float = 0.0

    @shoal.handler
    def event(self, ctx: shoal.Context, event: Event) -> None:
        self.flights += 1
        self.total += event.distance


def windowed(hours: int) -> type:
    class Windowed(shoal.Entity, name="first"):
        windows = shoal.Windows(Miles, size=hours * HOUR, every=HOUR)

        @shoal.handler
        def event(self, ctx: shoal.Context, event: Event) -> None:
            miles = self.windows.current
            miles.flights += 1
            miles.total += event.distance

        @windows.closed
        def report(self, ctx: shoal.Context, window: shoal.Window, miles: Miles) -> None:
            ctx.emit("out", miles)

    return Windowed


Count, Hopping = windowed(1), windowed(72)


class Join(shoal.Entity, name="first"):
    """Pairs each flight that leaves at an even multiple of 12 minutes with the next one."""

    legs = shoal.Join(Event, Event, after=timedelta(minutes=12))

    @shoal.handler
    def event(self, ctx: shoal.Context, event: Event) -> None:
        self.legs.add_right(event) if event.time_ms // 720_000 % 2 else self.legs.add_left(event)

    @legs.matched
    def report(self, ctx: shoal.Context, first: Event, second: Event) -> None:
        ctx.emit("out", first.distance + second.distance)
