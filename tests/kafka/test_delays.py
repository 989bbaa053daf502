"""Goal: results in event time depend neither on the input's pace nor on failures, and closed windows leave
nothing behind. Method: configs/delays.toml runs a year of flights, as a backlog and a few days at a time.
The outputs are compared with a batch calculation."""

import collections
import csv
import datetime
import gzip
import json
import os
import pathlib
import re
import sys
import tempfile
import tomllib
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS / "process" / "cluster"))

import requirements  # noqa: E402
import topics  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from host_case import HostCase  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULE = os.environ.get("SHOAL_DELAYS_MODULE", "")
EXAMPLE = tomllib.loads((TESTS.parent / "configs" / "delays.toml").read_text())
TYPES = ("departures", "worst-hour", "late-aircraft")
HOUR, DAY = 3600, 86_400
SECONDS = 300


def seconds_of(text):
    return int(datetime.datetime.fromisoformat(text).timestamp())


def read_days():
    """[[(tail number, flight)]]. Within a day, the flights are in the order of their actual departures."""
    days = collections.defaultdict(list)
    with gzip.open(TESTS / "data" / "flights-2013.csv.gz", "rt") as file:
        for row in csv.DictReader(file):
            flight = {"origin": row["origin"], "time_hour": row["time_hour"], "minute": int(row["minute"])}
            if row["dep_delay"] != "NA":
                flight["dep_delay"] = int(row["dep_delay"])
            days[int(row["month"]), int(row["day"])].append((row["tailnum"], flight))
    return [flights for _, flights in sorted(days.items())]


def batch(flights):
    """{sink: rows}"""
    delays, late = collections.defaultdict(list), collections.defaultdict(list)
    for aircraft, flight in flights:
        start, delay = seconds_of(flight["time_hour"]), flight.get("dep_delay", 0)
        delays[start, flight["origin"]].append(delay)
        if delay >= 15:
            late[aircraft].append(start + 60 * flight["minute"])
    hours = sorted((sum(minutes), *place, len(minutes)) for place, minutes in delays.items())
    worst = {(hour[1] - 5 * HOUR) // DAY: hour for hour in hours}
    triples = []
    for aircraft, times in late.items():
        times.sort()
        while len(times) >= 3:
            is_match = times[2] - times[0] <= DAY
            if is_match:
                triples.append((aircraft, *times[:3]))
            del times[: 3 if is_match else 1]
    return {"hours": hours, "worst-hours": list(worst.values()), "late-aircraft": triples}


def row_of(record):
    value = json.loads(record.value)
    if isinstance(value, list):
        return (record.key.decode(), *map(seconds_of, value))
    delays = value["delays"]
    return delays["minutes"], seconds_of(value["start"]), value["airport"], delays["flights"]


class Delays(HostCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.days = read_days()
        cls.expected = batch(flight for day in cls.days for flight in day)

    def setUp(self):
        self.topic = self.id().rpartition(".")[2]
        self.sinks = {name: f"{self.topic}-{name}" for name in self.expected}
        # The outputs have timestamps from 2013.
        names = [self.topic, *self.sinks.values()]
        topics.create(self.bootstrap, dict.fromkeys(names, 4), {"retention.ms": "-1"})

    def send(self, days):
        records = [(aircraft, json.dumps(flight)) for day in days for aircraft, flight in day]
        topics.produce(self.bootstrap, self.topic, records)

    def start_cluster(self, idle_after, journal):
        changes = {"topics": [self.topic], "idle_after": idle_after, "idle_partitions": "clock"}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": MODULE}],
            "sources": [{**one, **changes, "group": self.topic + one["name"]} for one in EXAMPLE["sources"]],
            "sinks": [{"name": name, "topic": topic} for name, topic in self.sinks.items()],
            "sharding": {"quiet_period": "100ms", "cooldown": "0s"},
            "journal": {**journal, "kafka_topic_prefix": f"journal-{self.topic}-"},
        }
        for name in TYPES:
            tables[f"types.{name}"] = {**EXAMPLE["types"].get(name, {}), "outputs": "exactly_once"}
        ports = free_ports(3)
        seeds = [f"127.0.0.1:{port}" for port in ports]
        self.hosts = [
            self.enterContext(Member(name, port, seeds, PATIENT, tables, takes_defaults=True)).start()
            for name, port in zip("abc", ports)
        ]
        for host in self.hosts:
            self.wait_ready(host, SECONDS)

    def shoal(self, *arguments):
        code, out, err = self.hosts[0].shoal(*arguments, seconds=SECONDS)
        self.assertEqual(0, code, err)
        return out

    def outputs(self, sink, count):
        """The sink's rows, once it has `count` of them."""

        def enough():
            records = topics.read(self.bootstrap, self.sinks[sink], isolation="read_committed")
            return len(records) >= count and records

        def failure():
            return f"{sink} has {count} rows: {self.hosts[0].shoal('why', seconds=SECONDS)[1]}"

        return collections.Counter(map(row_of, wait_until(enough, failure, SECONDS, 0.1)))

    def check(self, entities, rows):
        """Compares the outputs once no more than the given entities and number of rows are left."""

        def left():
            pages = "".join(host.get("/metrics")[1] for host in self.hosts)
            lists = "".join(self.shoal("entity", "list", name) for name in TYPES)
            counts = re.findall(r"^shoal_type_rows\{.* (\d+)$", pages, re.M)
            return lists.split(), sum(map(int, counts))

        for sink, expected in self.expected.items():
            self.outputs(sink, len(expected))
        wait_until(lambda: left() == (entities, rows), lambda: f"windows are gone: {left()}", SECONDS, 0.5)
        for sink, expected in self.expected.items():
            wanted, found = collections.Counter(expected), self.outputs(sink, len(expected))
            self.assertEqual(([], []), (list(wanted - found)[:5], list(found - wanted)[:5]), sink)

    def test_backlog_until_idle(self):
        self.send(self.days)
        self.start_cluster("2s", {"log": "kafka"})
        self.check([], 0)

    def test_slow_pace_with_kills_and_new_partitions(self):
        self.start_cluster("never", {"directory": self.enterContext(tempfile.TemporaryDirectory())})
        for day in range(5, len(self.days) + 1, 5):
            self.send(self.days[day - 5 : day])
            if day % 100 == 0:
                host = self.hosts[day // 100 - 1]
                host.kill()
                self.wait_ready(host.start(), SECONDS)
            self.outputs("worst-hours", day - 3)
            if day == 150:
                topics.add_partitions(self.bootstrap, self.topic, 7)
        last = json.loads(self.shoal("ask", "departures", "JFK", "get"))[-1]
        self.assertEqual(seconds_of("2014-01-01T04:00:00Z"), seconds_of(last["start"]))

        later = json.dumps({"origin": "END", "time_hour": "2014-02-01T00:00:00Z", "minute": 0})
        topics.produce(self.bootstrap, self.topic, [("END", later, partition) for partition in range(7)])
        self.check(["END"], 1)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
