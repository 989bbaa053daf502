"""The group `streams`: flows, exactly-once output and joins, on one real broker."""

import flow_rows
import join_rows
import once_rows
from kafka_rows import Sizes, start_broker
from kafka_runs import Runs

# Each takes kafka_runs.Runs and kafka_rows.Sizes, and returns its rows.
ROWS = {**flow_rows.ROWS, **once_rows.ROWS, **join_rows.ROWS}


def measure(build, long, names=None, runs=None):
    sizes = Sizes(long, runs)
    with start_broker(build) as broker:
        kafka = Runs(build, broker.bootstrap)
        return [one for name in names or ROWS for one in ROWS[name](kafka, sizes)]
