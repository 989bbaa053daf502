"""The rows of exactly-once output: a durable type that copies each record, beside librdkafka's own
transactional copy, or beside the same cluster with at-least-once output."""

import contextlib
import functools
import pathlib
import struct
import subprocess
import sys
import tempfile
import time

import kafka_latency
from kafka_rows import KEYS, measure_in_turn
from kafka_runs import PARTITIONS, outputs_acknowledged
from rows import row

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

COMMAND = "./dev bench streams"
RATE = 15_000  # records a second, for the latency
GAP_RATE = 2_000


def tables(runs, topic, out, outputs="exactly_once", **journal):
    all_tables = runs.tables("relayed", topic, {"copies": out}, durability="state")
    all_tables["types.relayed"]["outputs"] = outputs
    return {**all_tables, "journal": {"kafka_topic_prefix": f"{out}-", **journal}}


def make_host(runs, topic, out, **journal):
    return runs.shoal_host.Host(tables(runs, topic, out, **journal), lanes=2)


@contextlib.contextmanager
def started(runs, program, *arguments):
    """Runs a program that prints "ready"."""
    command = [str(runs.build / f"bench_{program}"), runs.bootstrap, *map(str, arguments)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout.readline() == "ready\n", command
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def paced(runs, topic, rate):
    command = [str(runs.build / "bench_paced_producer"), runs.bootstrap, topic]
    command += [str(rate), "600000", str(KEYS)]
    with subprocess.Popen(command) as process:
        try:
            yield
        finally:
            process.kill()


def raw_copy(runs, topic, out, records, first=0):
    # Without the offsets topic, librdkafka would wait forever for the group's coordinator.
    runs.topics.committed(runs.bootstrap, out, topic)
    return started(runs, "raw_transactions", topic, out, PARTITIONS, records, first)


def rate_rows(runs, sizes):
    runs.fill("copied", sizes.copied, KEYS)
    records, first = sizes.copied, sizes.copied // 4

    def raw():
        with runs.new_topic() as out, raw_copy(runs, "copied", out, records, first) as copier:
            return float(copier.stdout.readline())

    def host(log):
        with runs.new_topic() as out:
            return runs.rate([make_host(runs, "copied", out, log=log)], records, first, outputs_acknowledged)

    logs = {"once_rate": "file", "once_rate_kafka_log": "kafka"}
    variants = {name: functools.partial(host, log) for name, log in logs.items()}
    found = measure_in_turn({"raw": raw, **variants}, "once_rate", sizes.runs)
    return [row(name, "records/s", [list(zip(found[name], found["raw"]))], COMMAND) for name in logs]


def latency_rows(runs, sizes):
    def median_ms(copier):
        times = (kafka_latency.WARM_MS * 2, kafka_latency.MEASURED_MS)
        with runs.new_topic() as topic, runs.new_topic() as out, copier(topic, out):
            reading = started(runs, "raw_latency", out, PARTITIONS, *times, 0.5)
            with reading as reader, paced(runs, topic, RATE):
                return float(reader.stdout.readline()) / 1_000

    copiers = {
        "raw": lambda topic, out: raw_copy(runs, topic, out, 10**9),
        "host": lambda topic, out: make_host(runs, topic, out).start_ready(),
    }
    variants = {name: functools.partial(median_ms, copier) for name, copier in copiers.items()}
    found = measure_in_turn(variants, "once_latency", sizes.runs)
    pairs = list(zip(found["host"], found["raw"]))
    return [row("once_latency", "ms p50", [pairs], COMMAND, more_is_better=False)]


def wait_for_output(reader, host, shard, sent_after_ns):
    """Waits for a committed output of the shard whose input was sent after that time."""

    def is_wanted(record):
        if record.error() or struct.unpack("=q", record.value()[:8])[0] < sent_after_ns:
            return False
        return int(dict(record.headers())["shoal-emit-id"].split(b"/")[2]) == shard

    host.wait(lambda: any(map(is_wanted, reader.consume(10_000, timeout=0.005))), "an output", every=0)


def gap_ms(runs, outputs):
    from cluster_hosts import Cluster
    from confluent_kafka import Consumer, TopicPartition

    with contextlib.ExitStack() as stack:
        topic, out = stack.enter_context(runs.new_topic()), stack.enter_context(runs.new_topic())
        directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        all_tables = tables(runs, topic, out, outputs, directory=directory)
        cluster = Cluster("abc", cluster={"members_min": 3}, tables=all_tables)
        stack.callback(cluster.close)
        survivor, _, victim = cluster.start().wait_up().hosts
        survivor.wait(lambda: len(survivor.open_shards("relayed")) == 3, "each host has shards")
        homes = [one["home"]["name"] for one in survivor.call("GET", "/v1/shards/relayed")["shards"]]
        shard = homes.index(victim.name)
        reader = Consumer({"bootstrap.servers": runs.bootstrap, "group.id": out, "fetch.wait.max.ms": 10})
        stack.callback(reader.close)
        reader.assign([TopicPartition(out, partition, 0) for partition in range(PARTITIONS)])
        stack.enter_context(paced(runs, topic, GAP_RATE))
        wait_for_output(reader, survivor, shard, time.monotonic_ns() + 2 * 10**9)
        killed_ns = time.monotonic_ns()
        victim.kill()
        wait_for_output(reader, survivor, shard, time.monotonic_ns())
        return (time.monotonic_ns() - killed_ns) / 1e6


def gap_rows(runs, sizes):
    variants = {name: functools.partial(gap_ms, runs, name) for name in ("at_least_once", "exactly_once")}
    found = measure_in_turn(variants, "once_gap", sizes.runs)
    pairs = list(zip(found["exactly_once"], found["at_least_once"]))
    return [row("once_gap", "ms", [pairs], COMMAND, more_is_better=False)]


ROWS = {"once_rate": rate_rows, "once_latency": latency_rows, "once_gap": gap_rows}
