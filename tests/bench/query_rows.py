"""The group `queries`: finding the aircraft of `job_stats` by their fields, with and without an index."""

import functools
import json
import random
import statistics
import sys
import time

from job_rows import JobRuns
from kafka_rows import measure_in_turn, start_broker
from rows import row

COMMAND = "./dev bench queries"
ROWS = ("query_first_page", "query_scan", "job_indexed")
SIZES = (100_000, 1_000_000)
SHARDS = 64
AIRPORTS = 100
FIRST_PAGES = ("order=delay&descending=true&limit=10&states=true", "where=airport%3DA7&limit=20&states=true")
TIMEOUT_S = 600


def fill(runs, size):
    from confluent_kafka import Producer

    topic, chance = f"fleet-{size}", random.Random(size)
    runs.topics.create(runs.bootstrap, {topic: SHARDS})
    settings = {"partitioner": "murmur2", "linger.ms": 50, "queue.buffering.max.messages": size}
    producer = Producer({"bootstrap.servers": runs.bootstrap, **settings})
    for number in range(size):
        flight = {
            "origin": "JFK",
            "dest": f"A{chance.randrange(AIRPORTS)}",
            "distance": 100,
            "time_hour": "5",
        }
        producer.produce(topic, json.dumps(flight | {"arr_delay": chance.randrange(size)}), f"N{number}")
    assert producer.flush(120) == 0
    return topic


def trailer_of(host, query):
    code, text = host.get(f"/v1/listing/stats?{query}")
    assert code == 200, text
    return json.loads(text.splitlines()[-1])


def median_us(call):
    def once():
        begin = time.perf_counter()
        code, text = call()
        assert code == 200, text
        return 1e6 * (time.perf_counter() - begin)

    return statistics.median(once() for _ in range(200))


def scan_us(host, size):
    """The time for each entity, multiplied by the two lanes that share the work."""
    begin, cursor, count = time.perf_counter(), "", 0
    while cursor is not None:
        trailer = trailer_of(host, "where=miles%3E0&count=true" + (cursor and f"&cursor={cursor}"))
        cursor, count = trailer["next"], count + trailer["entities"]
    assert count == size, count
    return 2 * 1e6 * (time.perf_counter() - begin) / size


def at_size(runs, size, count):
    """The variants of the first page, and the runs of the scan."""
    host = runs.durable_host("stats", fill(runs, size), message="flight", indexes=["delay", "airport"])
    with host.start_ready():
        host.wait_finished(size, TIMEOUT_S)
        host.wait(lambda: trailer_of(host, FIRST_PAGES[0])["index"], "the index is built", TIMEOUT_S, 1)
        written = []

        def is_idle():
            written.append(host.status()["state_store"]["entities"])
            return written[-3:] == written[-1:] * 3

        host.wait(is_idle, "the index has caught up", TIMEOUT_S, 1)

        def pair(query):
            ask = functools.partial(host.request, "POST", "/v1/call/stats/N7/get", {})
            return median_us(lambda: host.get(f"/v1/listing/stats?{query}")), median_us(ask)

        pages = [[pair(query) for _ in range(count)] for query in FIRST_PAGES]
        scans = [(scan_us(host, size), None) for _ in range(count)]
    print(f"{size} entities: first pages and asks {pages}, scans {scans}", file=sys.stderr)
    return pages, scans


def indexed_row(runs, count):
    variants = {
        "plain": functools.partial(runs.job, "stats"),
        "indexed": functools.partial(runs.job, "stats", indexes=["delay"]),
    }
    found = measure_in_turn(variants, "job_indexed", count)
    return row(
        "job_indexed", "records/s", [list(zip(found["indexed"], found["plain"], strict=True))], COMMAND
    )


def measure(build, long, names=None, runs=None):
    names, count, rows = names or ROWS, runs or (9 if long else 3), []
    with start_broker(build) as broker:
        jobs = JobRuns(build, broker.bootstrap, years=8)
        if {"query_first_page", "query_scan"} & set(names):
            pages, scans = zip(*(at_size(jobs, size, count) for size in SIZES), strict=True)
            slowest = max(scans, key=lambda one: statistics.median(us for us, _ in one))
            rows.append(row("query_first_page", "us", [*pages[0], *pages[1]], COMMAND, more_is_better=False))
            rows.append(row("query_scan", "us", [slowest], COMMAND, more_is_better=False))
        if "job_indexed" in names:
            rows.append(indexed_row(jobs, count))
    return [one for one in rows if one["id"] in names]
