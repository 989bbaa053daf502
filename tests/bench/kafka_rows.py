"""The Kafka rows: the host on a real broker, each figure beside its floor of the same run.

What a run is and how it is measured stands in kafka_runs.py, kafka_latency.py and overload_rows.py; here is
which runs there are and what becomes of them.
"""

import functools
import sys

import kafka_latency
import overload_rows
import registry_rows
from kafka_runs import Runs
from rows import row

KEYS = 10_000
MANY_KEYS = 5_000_000
COMMAND = "./dev bench kafka"


class Sizes:
    """Records of each topic. The steady part begins at the first quarter, or once every key was seen."""

    def __init__(self, long, runs=None):
        self.runs = runs or (9 if long else 5)
        self.counted = 16_000_000 if long else 8_000_000
        self.copied = 4_000_000 if long else 1_500_000
        self.flights = 6_000_000 if long else 3_000_000
        self.many = MANY_KEYS + self.counted // 2


def measure_in_turn(runs, title, count):
    """{name: figures} of {name: run}, in turn, so that a machine that grows slower does so for all."""
    figures = {name: [] for name in runs}
    for number in range(count):
        for name, run in runs.items():
            figures[name].append(run())
        latest = {name: round(values[-1]) for name, values in figures.items()}
        print(f"{title}: run {number + 1} of {count}: {latest}", file=sys.stderr)
    return figures


def count_rows(runs, sizes):
    print(f"filling two topics with {sizes.counted:,} and {sizes.many:,} records", file=sys.stderr)
    runs.fill("counted", sizes.counted, KEYS)
    runs.fill("many", sizes.many, MANY_KEYS)
    counted = ("counted", sizes.counted, sizes.counted // 4)
    many = ("many", sizes.many, MANY_KEYS)
    runs.raw_count(*counted)  # brings the log into the page cache
    found = measure_in_turn(
        {
            "raw": lambda: runs.raw_count(*counted),
            "lanes 1": lambda: runs.count(*counted, lanes=1),
            "lanes 2": lambda: runs.count(*counted, lanes=2),
            "glibc": lambda: runs.count(*counted, lanes=2, binary="bench_shoal_glibc"),
            "many keys": lambda: runs.count(*many, lanes=2),
        },
        "count",
        sizes.runs,
    )

    def beside(name, floor):
        return list(zip(found[name], found[floor]))

    rate = "records/s"
    return [
        row("kafka_count_1", rate, [beside("lanes 1", "raw")], COMMAND),
        row("kafka_count_2", rate, [beside("lanes 2", "raw")], COMMAND),
        row("kafka_allocator", rate, [beside("lanes 2", "glibc")], COMMAND),
        row("many_keys", rate, [beside("many keys", "lanes 2")], COMMAND),
    ]


def transform_row(runs, sizes):
    runs.fill("copied", sizes.copied, KEYS)
    copied = ("copied", sizes.copied, sizes.copied // 4)
    found = measure_in_turn(
        {
            "raw": lambda: runs.raw_transform(*copied),
            "lanes 1": lambda: runs.transform(*copied, lanes=1),
            "lanes 2": lambda: runs.transform(*copied, lanes=2),
        },
        "transform",
        sizes.runs,
    )
    variants = [list(zip(found[name], found["raw"])) for name in ("lanes 1", "lanes 2")]
    return row("kafka_transform", "records/s", variants, COMMAND)


def pipeline_row(name, figure, floor, topic, sizes):
    """`figure` and `floor` are runs of hosts; `topic` is (name, records)."""
    arguments = (*topic, topic[1] // 4)
    runs = {
        f"{kind} {lanes}": functools.partial(run, *arguments, lanes=lanes)
        for lanes in (1, 2)
        for kind, run in (("floor", floor), (name, figure))
    }
    found = measure_in_turn(runs, name, sizes.runs)
    variants = [list(zip(found[f"{name} {lanes}"], found[f"floor {lanes}"])) for lanes in (1, 2)]
    return row(name, "records/s", variants, COMMAND)


def rekey_row(runs, sizes):
    runs.fill("counted", sizes.counted, KEYS)
    state = functools.partial(runs.count, durability="state")
    return pipeline_row("kafka_rekey", runs.rekey, state, ("counted", sizes.counted), sizes)


def scattered_row(runs, sizes):
    runs.fill("counted", sizes.counted, KEYS)
    runs.fill("scattered", sizes.counted, KEYS, "misplaced")

    def rekey(_, *arguments, lanes):
        return runs.rekey("counted", *arguments, lanes)

    return pipeline_row("kafka_scattered", runs.scattered, rekey, ("scattered", sizes.counted), sizes)


def lookup_row(runs, sizes):
    runs.fill("copied", sizes.copied, KEYS)
    return pipeline_row("kafka_lookup", runs.lookup, runs.transform, ("copied", sizes.copied), sizes)


def format_row(name, runs, sizes):
    from fake_registry import FakeRegistry

    with FakeRegistry() as registry:
        figure, floor = registry_rows.runs_of(runs, name, registry, sizes.flights)
        return pipeline_row(name, figure, floor, (name, sizes.flights), sizes)


# The rows that can run alone.
ROWS = {
    "kafka_transform": transform_row,
    "kafka_rekey": rekey_row,
    "kafka_scattered": scattered_row,
    "kafka_lookup": lookup_row,
}
ROWS |= {name: functools.partial(format_row, name) for name in registry_rows.ENCODERS}


def start_broker(build):
    from broker import Broker

    # Nothing is on its way to the disk from an earlier row: the file of a deleted topic goes at once.
    return Broker({"log.segment.bytes": 1 << 30, "log.segment.delete.delay.ms": 0})


def state_row(build, long, command):
    """Of the journal: durable entities beside such that are not."""
    sizes = Sizes(long)
    with start_broker(build) as broker:
        runs = Runs(build, broker.bootstrap)
        runs.fill("counted", sizes.counted, KEYS)
        counted = ("counted", sizes.counted, sizes.counted // 4)
        runs.raw_count(*counted)  # brings the log into the page cache
        found = measure_in_turn(
            {
                "none 1": lambda: runs.count(*counted, lanes=1),
                "state 1": lambda: runs.count(*counted, lanes=1, durability="state"),
                "none 2": lambda: runs.count(*counted, lanes=2),
                "state 2": lambda: runs.count(*counted, lanes=2, durability="state"),
            },
            "state",
            sizes.runs,
        )
    variants = [list(zip(found[f"state {lanes}"], found[f"none {lanes}"])) for lanes in (1, 2)]
    return row("kafka_state", "records/s", variants, command)


def measure(build, long, names=None, runs=None):
    sizes = Sizes(long, runs)
    with start_broker(build) as broker:
        kafka = Runs(build, broker.bootstrap)
        if names:
            return [ROWS[name](kafka, sizes) for name in names]
        rows = count_rows(kafka, sizes) + [one(kafka, sizes) for one in ROWS.values()]
        peak = next(one["value"] for one in rows if one["id"] == "kafka_count_2")
        latency = kafka_latency.runs_of(kafka, int(peak / 10), KEYS)
        found = measure_in_turn(latency, "latency", sizes.runs)
        variants = [list(zip(found["host"], found["raw"]))]
        rows.append(row("kafka_latency_us", "us p99", variants, COMMAND, more_is_better=False))
        return rows + overload_rows.measure(build, broker.bootstrap, long)
