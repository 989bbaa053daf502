"""Goal: a topic in a schema registry's format feeds every entity exactly once, while its schema and its
partition count change. Method: Confluent's serializers write the year's flights to a topic that feeds
aircraft by key and airports by a field. Under a backlog, the schema gains a field and the topic grows from 5
to 12 partitions. Hosts and the registry are killed. Confluent's deserializers read the outputs."""

import collections
import csv
import datetime
import gzip
import importlib
import json
import os
import pathlib
import re
import sys
import tempfile
import time
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS / "process" / "cluster"))

import requirements  # noqa: E402
import schema_registry  # noqa: E402
import topics  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from confluent_kafka.serialization import MessageField, SerializationContext  # noqa: E402
from host_case import HostCase  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULE = os.environ.get("SHOAL_DEPARTURES_MODULE", "")
BEGIN_MS = int(time.time() - 86_400) * 1000
SECONDS = 300


def read_flights():
    """[(tail number, flight)]. Only the second half has a distance."""
    with gzip.open(TESTS / "data" / "flights-2013.csv.gz", "rt") as file:
        rows = list(csv.DictReader(file))
    flights = []
    for number, row in enumerate(rows):
        flight = {"number": number, "origin": row["origin"], "dest": row["dest"]}
        flight["time_hour"] = datetime.datetime.fromisoformat(row["time_hour"])
        if row["arr_delay"] not in ("", "NA"):
            flight["arr_delay"] = int(row["arr_delay"])
        if number >= len(rows) // 2:
            flight["distance"] = int(row["distance"])
        flights.append((row["tailnum"] or "NA", flight))
    return flights


def totals_of(flights):
    """{id: totals} of (id, flight) pairs."""
    totals = collections.defaultdict(collections.Counter)
    for name, flight in flights:
        totals[name].update(
            flights=1,
            numbers=flight["number"],
            from_jfk=flight["origin"] == "JFK",
            seconds=int(flight["time_hour"].timestamp()),
            arrived="arr_delay" in flight,
            delay=flight.get("arr_delay", 0),
            distance=flight.get("distance", 0),
        )
    return totals


class CompanyTopics(HostCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.registry = cls.enterClassContext(schema_registry.Apicurio())
        cls.flights = read_flights()

    def serde(self, version):
        """The topic is named after its format."""
        clients = importlib.import_module("confluent_kafka.schema_registry")
        make = getattr(importlib.import_module("departure_serdes"), self.topic)
        return make(self.enterContext(clients.SchemaRegistryClient({"url": self.registry.url})), version)

    def serialize(self, flights, version):
        write, context = self.serde(version)[0], SerializationContext(self.topic, MessageField.VALUE)
        return [(key, write(flight, context), BEGIN_MS + flight["number"]) for key, flight in flights]

    def send(self, records):
        producer = topics.producer(self.bootstrap)
        for key, value, timestamp in records:
            producer.produce(self.topic, value, key, timestamp=timestamp)
        self.assertEqual(0, producer.flush(SECONDS))

    def start_cluster(self, journal):
        source = {"topics": [self.topic], "message": "flight", "format": "registry"}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": MODULE}, schema_registry.module(self.registry.url)],
            "sources": [
                {**source, "name": kind, "type": kind, "group": f"{self.topic}-{kind}", "id": origin}
                for kind, origin in (("aircraft", "key"), ("airport", "message"))
            ],
            "sinks": [{"name": "late", "topic": self.late.topic, "format": "registry"}],
            "types.aircraft": {"durability": "state", "outputs": "exactly_once"},
            "types.airport": {"durability": "state", "shards": 16},
            "sharding": {"quiet_period": "100ms", "cooldown": "0s"},
            "journal": {**journal, "kafka_topic_prefix": f"journal-{self.topic}-"},
        }
        ports = free_ports(3)
        seeds = [f"127.0.0.1:{port}" for port in ports]
        self.hosts = [
            self.enterContext(Member(name, port, seeds, PATIENT, tables)).start()
            for name, port in zip("abc", ports)
        ]
        for host in self.hosts:
            self.wait_ready(host, SECONDS)

    def turns(self):
        pages = "".join(host.get("/metrics")[1] for host in self.hosts)
        return sum(map(int, re.findall(r"^shoal_turns_total.* (\d+)$", pages, re.M)))

    def crash_during(self, records, host):
        wanted = self.turns() + 1000
        self.send(records)
        wait_until(lambda: self.turns() >= wanted, lambda: f"records run: {self.why()}", SECONDS, 0)
        host.kill()
        self.wait_ready(host.start(), SECONDS)

    def why(self):
        return self.hosts[0].shoal("why", "--format", "json", seconds=SECONDS)[1]

    def states(self, kind):
        code, out, err = self.hosts[0].shoal("entity", "list", kind, "--states", seconds=SECONDS)
        self.assertEqual(0, code, err)
        return {line["id"]: line["state"] for line in map(json.loads, out.splitlines())}

    def check_totals(self, kind, flights):
        def is_complete():
            return sum(state["totals"]["flights"] for state in self.states(kind).values()) >= len(flights)

        wait_until(is_complete, lambda: f"each {kind} has its flights: {self.why()}", SECONDS, 0.5)
        expected, found = totals_of(flights), self.states(kind)
        self.assertEqual(expected.keys(), found.keys())
        for name, totals in expected.items():
            self.assertEqual(dict(totals), found[name]["totals"], name)

    def check_outputs(self):
        def records():
            return topics.read(self.bootstrap, self.late.topic, isolation="read_committed")

        expected = [(key, flight) for key, flight in self.flights if flight.get("arr_delay", 0) >= 120]
        wait_until(lambda: len(records()) >= len(expected), "all outputs are committed", SECONDS, 0.5)
        read = self.serde(2)[1]
        found = [(record.key.decode(), read(record.value, self.late)) for record in records()]
        self.assertEqual(len(expected), len(found))
        for wanted, (key, flight) in zip(expected, sorted(found, key=lambda pair: pair[1]["number"])):
            present = {name: value for name, value in flight.items() if value is not None}
            self.assertEqual(wanted, (key, present))

    def run_year(self, topic, journal):
        self.topic, self.late = topic, SerializationContext(f"{topic}-late", MessageField.VALUE)
        topics.create(self.bootstrap, {topic: 5, self.late.topic: 3})
        self.serde(2)[0](self.flights[0][1], self.late)  # registers the sink's subject
        half, eighth = len(self.flights) // 2, -(-len(self.flights) // 8)
        records = self.serialize(self.flights[:half], 1) + self.serialize(self.flights[half:], 2)
        parts = (records[begin : begin + eighth] for begin in range(0, len(records), eighth))
        self.send(next(parts))
        self.start_cluster(journal)
        self.crash_during(next(parts), self.hosts[1])

        # The restarted host lacks both schemas and the others lack the second, so the backlogs differ.
        self.registry.kill()
        self.hosts[2].kill()
        self.hosts[2].start()
        for _ in range(3):
            self.send(next(parts))
        topics.add_partitions(self.bootstrap, topic, 12)
        self.send(next(parts))
        wait_until(lambda: "format_waiting" in self.why(), self.why, SECONDS, 0.5)
        self.registry.start()
        self.crash_during(next(parts), self.hosts[0])
        self.crash_during(next(parts), self.hosts[1])

        self.check_totals("aircraft", self.flights)
        self.check_totals("airport", [(flight["dest"], flight) for _, flight in self.flights])
        self.assertEqual(0, sum(state["overtaken"] for state in self.states("aircraft").values()))
        self.check_outputs()

    def test_avro(self):
        self.run_year("avro", {"log": "kafka"})

    def test_protobuf(self):
        self.run_year("protobuf", {"directory": self.enterContext(tempfile.TemporaryDirectory())})

    def test_json_schema(self):
        self.run_year("json_schema", {"directory": self.enterContext(tempfile.TemporaryDirectory())})


if __name__ == "__main__":
    requirements.main_guard(unittest.main, schema_registry.check)
