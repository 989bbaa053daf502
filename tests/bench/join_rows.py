"""The row of joins: two topics feed the type `counted`. They have the same keys and timestamps, so in
timestamp order each shard switches topics at every record, which is the worst case."""

import functools
import time

from kafka_rows import KEYS, measure_in_turn
from kafka_runs import PARTITIONS
from rows import row

TOPICS = ("left", "right")


def records_done(host):
    return sum(source["done_total"] for source in host.status()["sources"])


def joined(runs, records, order, lanes):
    tables = runs.tables("counted", TOPICS[0])
    (first,) = tables["sources"]
    tables["sources"].append({**first, "name": "other", "topics": [TOPICS[1]]})
    tables["types.counted"]["source_order"] = order
    runs.shoal_host.SHOAL = str(runs.build / "shoal")
    return runs.rate([runs.shoal_host.Host(tables, lanes)], records, records // 4, records_done)


def join_row(runs, sizes):
    each = sizes.counted // len(TOPICS)
    first_ms = int(time.time() * 1000) - each
    for topic in TOPICS:
        runs.topics.create(runs.bootstrap, {topic: PARTITIONS})
        runs.program("fill_topic", topic, each, KEYS, first_ms)
    variants = {
        f"{order} {lanes}": functools.partial(joined, runs, each * len(TOPICS), order, lanes)
        for lanes in (1, 2)
        for order in ("arrival", "timestamp")
    }
    found = measure_in_turn(variants, "join_rate", sizes.runs)
    pairs = [list(zip(found[f"timestamp {lanes}"], found[f"arrival {lanes}"])) for lanes in (1, 2)]
    return [row("join_rate", "records/s", pairs, "./dev bench streams")]


ROWS = {"join_rate": join_row}
