"""The rows of shards with many durable entities: their rate beside that with few, and their longest pause."""

import functools

import local_rows
from kafka_rows import KEYS, measure_in_turn, start_broker
from kafka_runs import Runs
from rows import row

ROWS = ("state_1m", "state_10m", "growth_pause_ms")
COMMAND = "./dev bench large"
GROWTH_ENTITIES = 4_000_000
# Keys, records, and the records before the steady part. A shard begins a checkpoint for every four or five
# records per key, and its first one at 4 MiB of log. Every steady part therefore includes checkpoints, in
# about the share that they have in an endless run.
TOPICS = {
    "floor": (KEYS, 12_000_000, 2_000_000),
    "state_1m": (1_000_000, 14_000_000, 2_000_000),
    "state_10m": (10_000_000, 40_000_000, 10_000_000),
}


def state_rate(runs, name):
    """Records a second of a host with 2 lanes and the Kafka log."""
    _, records, first = TOPICS[name]
    prefix = f"journal-{next(runs.numbers)}-"
    tables = runs.tables("counted", name, durability="state")
    tables["journal"] = {"log": "kafka", "kafka_topic_prefix": prefix}
    runs.shoal_host.SHOAL = str(runs.build / "shoal")
    rate = runs.rate([runs.shoal_host.Host(tables, lanes=2)], records, first)
    runs.topics.delete(runs.bootstrap, f"{prefix}counted")
    return rate


def state_rows(build, names, count):
    with start_broker(build) as broker:
        runs = Runs(build, broker.bootstrap)
        variants = {name: functools.partial(state_rate, runs, name) for name in ("floor", *names)}
        for name in variants:
            keys, records, _ = TOPICS[name]
            runs.fill(name, records, keys)
        found = measure_in_turn(variants, "many keys", count)
    return [row(name, "records/s", [list(zip(found[name], found["floor"]))], COMMAND) for name in names]


def growth_row(build, count):
    runs = [tuple(local_rows.lanes_run(build, ("growth", str(GROWTH_ENTITIES)))[0]) for _ in range(count)]
    return row("growth_pause_ms", "ms", [runs], COMMAND, more_is_better=False)


def measure(build, long, names, runs):
    count = runs or (5 if long else 3)
    rates = [name for name in names if name in TOPICS]
    rows = state_rows(build, rates, count) if rates else []
    return [*rows, growth_row(build, count)] if "growth_pause_ms" in names else rows
