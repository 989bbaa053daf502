"""The group `repair`. Each part is a module with ROWS and measure(build, long, names, runs)."""

import functools

import listing_rows
import replay_rows
from rows import measure_parts

PARTS = (listing_rows, replay_rows)
ROWS = tuple(name for part in PARTS for name in part.ROWS)

measure = functools.partial(measure_parts, PARTS)
