"""The group `large`. Each part is a module with ROWS and measure(build, long, names, runs)."""

import functools

import beyond_memory_rows
import many_keys_rows
import recovery_rows
import standby_rows
from rows import measure_parts

PARTS = (recovery_rows, standby_rows, many_keys_rows, beyond_memory_rows)
ROWS = tuple(name for part in PARTS for name in part.ROWS)

measure = functools.partial(measure_parts, PARTS)
