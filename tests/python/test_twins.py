"""Goal: hopping windows, sessions and joins give the results of C++, and store what C++ stores. Method: one
host runs the flights through C++. Another runs them through Python, a kill, C++, and Python again. Many
flights are behind the watermark. SHOAL_TEST_LONG takes the whole year instead of two months."""

import collections
import csv
import datetime
import gzip
import json
import os
import pathlib
import unittest

from scripted_case import ScriptedCase, bundle

import oracle
import requirements
import topics
from broker import Broker
from shoal_host import Host

TWIN = os.environ["SHOAL_OPERATORS_MODULE"]
SOURCE = (pathlib.Path(__file__).parent / "twins/operators.py").read_text(encoding="utf-8")
TOPICS = {"airport": "origin", "shift": "tailnum", "recovery": "tailnum"}
END_MS = 1_400_000_000_000


def read_flights():
    """In the order of their actual departures, each with its scheduled time."""
    with gzip.open(oracle.FLIGHTS, "rt") as file:
        rows = [row for row in csv.DictReader(file) if not oracle.is_null(row["tailnum"])]
    for number, row in enumerate(rows):
        hour = datetime.datetime.fromisoformat(row["time_hour"]).timestamp()
        delay = 0 if oracle.is_null(row["dep_delay"]) else int(row["dep_delay"])
        row["time"] = int(hour + 60 * int(row["minute"])) * 1000
        row["value"] = json.dumps({"number": number, "origin": row["origin"], "delay": delay})
        row["departure"] = row["time"] + 60_000 * delay
    rows.sort(key=lambda row: row["departure"])
    return rows if os.environ.get("SHOAL_TEST_LONG") else rows[:50_000]


class Twins(ScriptedCase):
    def make_host(self, name, module):
        timing = {"time": "timestamp", "lateness": "30m", "idle_after": "never", "message": "flight"}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"log": "file", "lease": "100ms"},
            "modules": [{"path": module}],
            **{
                f"types.{one}": {"durability": "state", "outputs": "exactly_once", "partitioner": "murmur2"}
                for one in TOPICS
            },
            "sources": [
                {
                    "name": one,
                    "type": one,
                    "topics": [topic],
                    "group": name + one,
                    "dead_letter_topic": f"{name}-late",
                    **timing,
                }
                for one, topic in TOPICS.items()
            ],
            "sinks": [{"name": "out", "topic": name}],
        }
        return self.enterContext(Host(tables, 1, accept_modules=True)).start_ready()

    def feed(self, flights):
        producer = topics.producer(self.bootstrap)
        for row in flights:
            for topic in ("origin", "tailnum"):
                producer.produce(topic, row["value"], row[topic], timestamp=row["time"])
        self.assertEqual(0, producer.flush(120))

    def results(self, name):
        def key(record):
            return record.key, json.dumps(json.loads(record.value, parse_int=float))

        return collections.Counter(map(key, topics.read(self.bootstrap, name, isolation="read_committed")))

    def test_python_gives_the_results_of_cpp(self):
        broker = Broker().start()
        self.addCleanup(broker.close)
        self.bootstrap, flights = broker.bootstrap, read_flights()
        names = "origin", "tailnum", "cpp", "mixed", "cpp-late", "mixed-late"
        topics.create(self.bootstrap, dict.fromkeys(names, 1), {"retention.ms": "-1"})
        python = bundle(SOURCE, name="operators")
        reference, self.host = self.make_host("cpp", TWIN), self.make_host("mixed", python)

        def done(host):
            return min(one["done_total"] + one["dead_letters_total"] for one in host.status()["sources"])

        def kill():
            self.host.wait(lambda: done(self.host) > 1000, "the first records")
            self.host.kill()
            self.host.start_ready()

        def lag():
            return sum(one["lag"] for one in self.host.status()["sources"])

        def catch_up():
            self.host.wait(lambda: not lag(), "the records so far", progress=lag)

        def replace(module):
            catch_up()
            self.shoal("module", "load", module)

        steps = kill, lambda: replace(TWIN), lambda: replace(python), catch_up
        for index, step in enumerate(steps):
            self.feed(flights[len(flights) * index // len(steps) : len(flights) * (index + 1) // len(steps)])
            step()
        # The second of these closes the first one's windows, which are the last.
        last = {"origin": "END", "tailnum": "END", "value": '{"number": -1, "origin": "", "delay": 99}'}
        self.feed([last | {"time": time} for time in (END_MS, END_MS + 10**9)])

        def is_complete(name):
            kinds = {json.loads(value)[0] for key, value in self.results(name) if key == b"END"}
            return kinds >= {"mean", "session", "alone"}

        reference.wait(lambda: is_complete("cpp"), "the results of C++", every=2)
        self.host.wait(lambda: is_complete("mixed"), "the results of Python", every=2)
        wanted, got = self.results("cpp"), self.results("mixed")
        self.assertEqual(([], []), ([*(wanted - got)][:5], [*(got - wanted)][:5]))
        kinds = collections.Counter(json.loads(value)[0] for _, value in wanted)
        self.assertGreater(
            min(kinds[kind] for kind in ("mean", "third", "session", "pair", "alone")), 1000, kinds
        )


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
