"""What a row of the table is: the variant of the worst ratio speaks for all.

The ratio is the median of the runs' own. What makes a run slow, a disk or a neighbour, makes its floor slow
as well.
"""

import statistics


def row(name, unit, variants, command, more_is_better=True):
    """Each variant is its runs, as (figure, floor): the floor None where there is none."""

    def measured(runs):
        value = statistics.median(figure for figure, _ in runs)
        if runs[0][1] is None:
            return value, None, None
        ratio = statistics.median(figure / floor for figure, floor in runs)
        return value, statistics.median(floor for _, floor in runs), ratio

    found = [measured(runs) for runs in variants]
    compared = [one for one in found if one[2] is not None]
    worst = (min if more_is_better else max)(compared, key=lambda one: one[2]) if compared else found[0]
    value, floor, ratio = worst
    return {"id": name, "value": value, "unit": unit, "floor": floor, "ratio": ratio, "command": command}


def measure_parts(parts, build, long, names=None, runs=None):
    """The rows of a group whose parts are modules with ROWS and measure(build, long, names, runs)."""
    rows = []
    for part in parts:
        if chosen := [name for name in part.ROWS if not names or name in names]:
            rows += part.measure(build, long, chosen, runs)
    return rows
