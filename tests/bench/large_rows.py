"""The group `large`. Each part is a module with ROWS and measure(build, long, names, runs)."""

import many_keys_rows
import recovery_rows
import standby_rows

PARTS = (recovery_rows, standby_rows, many_keys_rows)
ROWS = tuple(name for part in PARTS for name in part.ROWS)


def measure(build, long, names=None, runs=None):
    rows = []
    for part in PARTS:
        if chosen := [name for name in part.ROWS if name in (names or ROWS)]:
            rows += part.measure(build, long, chosen, runs)
    return rows
