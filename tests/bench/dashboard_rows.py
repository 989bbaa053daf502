"""The group `dashboard`. Each part is a module with ROWS and measure(build, long, names, runs)."""

import backup_rows
import overview_rows
import package_rows
import why_rows

PARTS = (overview_rows, package_rows, why_rows, backup_rows)
ROWS = tuple(name for part in PARTS for name in part.ROWS)


def measure(build, long, names=None, runs=None, against=None):
    rows = []
    for part in PARTS:
        if chosen := [name for name in part.ROWS if name in (names or ROWS)]:
            earlier = {"against": against} if part is overview_rows else {}
            rows += part.measure(build, long, chosen, runs, **earlier)
    return rows
