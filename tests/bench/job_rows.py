"""The group `jobs`: what users write, over the real flights as JSON, with the state logged to Kafka; and the
cost of rows, reminders, failed turns and blocking types."""

import collections
import csv
import functools
import gzip
import json
import os
import pathlib
import tempfile
import time

import oracle
from edit_rows import STANDARD_HEADERS, timed
from kafka_rows import measure_in_turn, start_broker
from kafka_runs import LOOK_S, PARTITIONS, Runs, messages_run, outputs_acknowledged, records_done
from local_rows import resident_mb
from rows import row

COMMAND = "./dev bench jobs"
JOBS = ("stats", "rekey", "recent", "once")
TYPES_WITH_ROWS = ("recent", "small", "large")  # they must be durable even when they are idle
TABLES = 8  # entities with rows
TABLE_RECORDS = 4_000_000  # the first quarter adds the rows
STATE_RECORDS = 12_000
SHOWN_ELEMENTS = 120_000
UNDECODABLE_RECORDS = 200_000
REMINDERS = 1_000_000
REMINDER_NAME = "due"
FAILURES = 2_000


def cpu_seconds(process):
    fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text(encoding="ascii").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def read_flights():
    def value_of(text):
        if oracle.is_null(text):
            return None
        return int(text) if text.removeprefix("-").isdigit() else text

    with gzip.open(oracle.FLIGHTS, "rt", encoding="utf-8", newline="") as file:
        return [{name: value_of(text) for name, text in one.items()} for one in csv.DictReader(file)]


class JobRuns(Runs):
    def __init__(self, build, bootstrap, years):
        super().__init__(build, bootstrap)
        self.module = str(build / "modules" / "job_bench.so")
        self.years = years

    @functools.cached_property
    def flights(self):
        """The flights of one year that have an aircraft. The topic `flights` has them once for each year."""
        from confluent_kafka import Producer

        flights = [flight for flight in read_flights() if flight["tailnum"]]
        records = [(json.dumps(flight, separators=(",", ":")), flight["tailnum"]) for flight in flights]
        self.topics.create(self.bootstrap, {"flights": PARTITIONS})
        settings = {"partitioner": "murmur2", "linger.ms": 50, "queue.buffering.max.messages": len(records)}
        producer = Producer({"bootstrap.servers": self.bootstrap, **settings})
        for _ in range(self.years):
            for value, key in records:
                producer.produce("flights", value, key)
            assert producer.flush(120) == 0
        return flights

    @property
    def steady_part(self):
        records = self.years * len(self.flights)
        return records, records // 4

    def durable_host(
        self,
        entity_type,
        topic,
        sinks=None,
        message="record",
        node=None,
        receiver=None,
        letters="",
        **settings,
    ):
        tables = self.tables(entity_type, topic, sinks, durability="state", receiver=receiver)
        for name in TYPES_WITH_ROWS:
            tables.setdefault(f"types.{name}", {"durability": "state", "shards": 1})
        source = tables["sources"][0]
        source |= {"message": message, "dead_letter_topic": letters}
        tables[f"types.{entity_type}"] |= settings
        tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{source['group']}-"}
        return self.shoal_host.Host(tables, lanes=2, **(node or {}))

    def raw_stats(self):
        return float(self.program("raw_stats", "flights", PARTITIONS, *self.steady_part))

    def job(self, name, **more):
        """Each entity's count is checked at the end."""
        is_rekey = name == "rekey"
        keys = (one["origin"] + one["dest"] if is_rekey else one["tailnum"] for one in self.flights)
        counts = collections.Counter(keys)

        def check(host):
            for key, count in counts.items():
                answer = host.ask("stats" if is_rekey else name, key, "get")
                assert answer == (200, {"flights": count * self.years}), (key, answer)

        settings, progress = {
            "rekey": ({"receiver": "stats", "workers": "partitions"}, messages_run),
            "once": ({"outputs": "exactly_once"}, outputs_acknowledged),
        }.get(name, ({}, records_done))
        with self.new_topic() as out:
            host = self.durable_host(name, "flights", {"out": out}, "flight", **settings, **more)
            return self.rate([host], *self.steady_part, progress, check=check)

    def blocking(self):
        host = self.durable_host("pooled", "flights", message="flight", durability="none")
        return self.rate([host], *self.steady_part)

    def rows_update(self, entity_type):
        self.fill("tables", TABLE_RECORDS, TABLES)
        return self.rate([self.durable_host(entity_type, "tables")], TABLE_RECORDS, TABLE_RECORDS // 4)

    def state_update(self):
        self.fill("states", STATE_RECORDS, 100)
        return self.rate([self.durable_host("whole", "states")], STATE_RECORDS, STATE_RECORDS // 4)

    def state_show_ms(self):
        """The time of the command, and that of its request alone."""
        with self.new_topic() as topic, self.durable_host("whole", topic) as host:
            assert host.start_ready().ask("whole", "plant", "grow", {"elements": SHOWN_ELEMENTS})[0] == 204
            began = time.perf_counter()
            document = host.get("/v1/entities/whole/plant")[1]
            fetched = time.perf_counter()
            text = host.shoal("entity", "show", "whole", "plant")[1]
            shown = time.perf_counter()
        state = json.loads(text)
        assert state == json.loads(document)["state"] and len(state["readings"]) == SHOWN_ELEMENTS
        return 1000 * (shown - fetched), 1000 * (fetched - began)

    def undecodable(self):
        from confluent_kafka import Producer

        with self.new_topic() as topic, self.new_topic() as letters:
            settings = {"partitioner": "murmur2", "queue.buffering.max.messages": UNDECODABLE_RECORDS}
            producer = Producer({"bootstrap.servers": self.bootstrap, **settings})
            for flight in self.flights[:UNDECODABLE_RECORDS]:
                producer.produce(topic, json.dumps(flight | {"origin": None}), flight["tailnum"])
            assert producer.flush(120) == 0
            host = self.durable_host("stats", topic, message="flight", letters=letters, rejections_max=0)
            steady_part = UNDECODABLE_RECORDS, UNDECODABLE_RECORDS // 4
            return self.rate([host], *steady_part, lambda one: one.source()["dead_letters_total"])

    def reminded(self, entity_type):
        """A host that has had one record for each of its entities."""
        self.fill("reminded", REMINDERS, REMINDERS)
        host = self.durable_host(entity_type, "reminded").start_ready()
        host.wait_finished(REMINDERS)
        return host

    def reminders_fire(self):
        with self.reminded("soon") as host:

            def fired():
                return sum(one["reminders_run_total"] for one in host.status()["types"])

            assert fired() == 0, "the first reminders were due before the last ones were set"
            before = host.wait(fired, "the reminders are due", every=LOOK_S)
            begin = time.perf_counter()
            host.wait(lambda: fired() == REMINDERS, "all reminders have fired", 300, every=LOOK_S)
            return (REMINDERS - before) / (time.perf_counter() - begin)

    def failed_turn_us(self):
        """The processor time of a call that fails and one that reads, and that of two calls that read."""

        def cost_us(message, code):
            before = cpu_seconds(host.process)
            for number in range(FAILURES):
                assert host.ask("never", f"key-{number}", message)[0] == code
                assert host.ask("never", f"key-{number}", "get") == (200, {"flights": 1})
            return 1e6 * (cpu_seconds(host.process) - before) / FAILURES

        with self.reminded("never") as host:
            return cost_us("fail", 500), cost_us("get", 200)

    def reminder_bytes(self):
        """Both hosts are measured after a restart, so that Kafka's buffers are empty."""
        resident = {}
        for entity_type in ("never", "tomorrow"):
            with self.reminded(entity_type) as host:
                assert host.stop() == 0, host.log()
                resident[entity_type] = resident_mb(host.start_ready().process.pid) * 1e6
        names = sum(len(f"key-{number}{REMINDER_NAME}") for number in range(REMINDERS))
        return (resident["tomorrow"] - resident["never"] - names) / REMINDERS


def job_row(job, runs, count):
    name = f"job_{job}"
    found = measure_in_turn({"raw": runs.raw_stats, job: functools.partial(runs.job, job)}, name, count)
    return row(name, "records/s", [list(zip(found[job], found["raw"]))], COMMAND)


def blocking_row(runs, count):
    variants = {"stats": functools.partial(runs.job, "stats"), "blocking": runs.blocking}
    found = measure_in_turn(variants, "job_blocking", count)
    return row(
        "job_blocking", "records/s", [list(zip(found["blocking"], found["stats"], strict=True))], COMMAND
    )


def failure_row(runs, count):
    return row("failed_turn_us", "us", [[runs.failed_turn_us() for _ in range(count)]], COMMAND, False)


def rows_row(runs, count):
    variants = {size: functools.partial(runs.rows_update, size) for size in ("small", "large")}
    found = measure_in_turn(variants, "rows_update", count)
    return row("rows_update", "turns/s", [list(zip(found["large"], found["small"]))], COMMAND)


def state_row(runs, count):
    variants = {"rows": functools.partial(runs.rows_update, "small"), "state": runs.state_update}
    found = measure_in_turn(variants, "state_update", count)
    return row("state_update", "turns/s", [list(zip(found["state"], found["rows"], strict=True))], COMMAND)


def show_row(runs, count):
    return row("state_show_ms", "ms", [[runs.state_show_ms() for _ in range(count)]], COMMAND, False)


def undecodable_row(runs, count):
    variants = {"stats": functools.partial(runs.job, "stats"), "letters": runs.undecodable}
    found = measure_in_turn(variants, "job_undecodable", count)
    pairs = list(zip(found["letters"], found["stats"], strict=True))
    return row("job_undecodable", "records/s", [pairs], COMMAND)


def compile_row(_, count):
    here = pathlib.Path(__file__).resolve().parent
    command = [
        "c++",
        "-std=c++20",
        "-O2",
        "-g",
        "-c",
        "-o",
        os.devnull,
        "-I",
        here.parents[1] / "sdk" / "include",
    ]
    command += ["-DSHOAL_COMPILED_CODEC_JSON", "-DSHOAL_COMPILED_CODEC_MSGPACK"]
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as headers:
        print(*(f"#include <{name}>" for name in STANDARD_HEADERS), sep="\n", file=headers, flush=True)
        sources = (here / "job_module.cpp", headers.name)
        pairs = [[1000 * timed([*command, source])[0] for source in sources] for _ in range(count)]
    return row("job_compile", "ms", [pairs], COMMAND, False)


def fire_row(runs, count):
    variants = {"stats": functools.partial(runs.job, "stats"), "fire": runs.reminders_fire}
    found = measure_in_turn(variants, "reminders_fire", count)
    return row("reminders_fire", "reminders/s", [list(zip(found["fire"], found["stats"]))], COMMAND)


def bytes_row(runs, count):
    found = measure_in_turn({"bytes": runs.reminder_bytes}, "reminder_bytes", count)
    return row("reminder_bytes", "bytes", [[(one, None) for one in found["bytes"]]], COMMAND, False)


ROWS = {
    **{f"job_{job}": functools.partial(job_row, job) for job in JOBS},
    "job_blocking": blocking_row,
    "failed_turn_us": failure_row,
    "job_undecodable": undecodable_row,
    "job_compile": compile_row,
    "rows_update": rows_row,
    "state_update": state_row,
    "state_show_ms": show_row,
    "reminders_fire": fire_row,
    "reminder_bytes": bytes_row,
}


def measure(build, long, names=None, runs=None):
    with start_broker(build) as broker:
        jobs = JobRuns(build, broker.bootstrap, years=16 if long else 8)
        return [ROWS[name](jobs, runs or (9 if long else 5)) for name in names or ROWS]
