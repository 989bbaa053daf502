"""Goal: windows and joins give the rows of a batch calculation, each exactly once, whatever happens to the
hosts. Method: three hosts run plugins/nexmark with its own configuration, while hosts are killed, shards are
moved and the module is replaced. SQLite computes the expected rows. SHOAL_NEXMARK_EVENTS sets the size."""

import collections
import json
import os
import pathlib
import re
import sys
import tempfile
import tomllib
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "process" / "cluster"))

import nexmark  # noqa: E402
import requirements  # noqa: E402
import topics  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from host_case import HostCase  # noqa: E402

MODULE = pathlib.Path(os.environ.get("SHOAL_NEXMARK_MODULE", ""))
EVENTS = int(os.environ.get("SHOAL_NEXMARK_EVENTS", "1000000"))
APPLICATION = tomllib.loads((ROOT / "plugins" / "nexmark" / "app.toml").read_text(encoding="utf-8"))
KEYED_WINDOWS = ("q5-group", "q5-winner", "q7-winner", "q8", "q11-bidder")
PARTITIONS = 4
PARTS = 8
SECONDS = 300


class Nexmark(HostCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        generator, oracle = nexmark.Generator(1), nexmark.Oracle()
        cls.parts = [[] for _ in range(PARTS)]
        for number, (topic, event) in enumerate(generator.events(EVENTS)):
            oracle.add(topic, event)
            partition = generator.randrange(PARTITIONS)
            # One partition lags behind the others by much more than the allowed lateness.
            part = min(number * PARTS // EVENTS + (partition == 0), PARTS - 1)
            cls.parts[part].append((topic, partition, json.dumps(event)))
        cls.expected = {query: oracle.result(query) for query in nexmark.QUERIES}

    def application(self, module, idle_after):
        def adapted(source):
            own = {"topics": [self.prefix + source["topics"][0]], "group": self.prefix + source["type"]}
            return {**source, **own, **({"idle_after": idle_after} if "time" in source else {})}

        types = {f"types.{name}": dict(table) for name, table in APPLICATION["types"].items()}
        for name in ("q5", "q11-bidder"):
            types[f"types.{name}"]["standbys"] = 1
        return {
            "modules": [{"path": str(module)}],
            **types,
            "sources": [adapted(source) for source in APPLICATION["sources"]],
            "sinks": [{**sink, "topic": self.prefix + sink["topic"]} for sink in APPLICATION["sinks"]],
        }

    def start_cluster(self, journal):
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "sharding": {"quiet_period": "100ms"},
            "journal": {**journal, "kafka_topic_prefix": f"{self.prefix}journal-", "checkpoint_size": "1MiB"},
        }
        key = self.enterContext(tempfile.NamedTemporaryFile(buffering=0))
        key.write(os.urandom(32).hex().encode())
        node = {"takes_defaults": True, "accept_modules": True, "module_key_file": key.name}
        ports = free_ports(3)
        seeds = [f"127.0.0.1:{port}" for port in ports]
        self.hosts = [
            self.enterContext(Member(name, port, seeds, PATIENT, tables, lanes=lanes, **node))
            for name, port, lanes in zip("abc", ports, (1, 2, 1))
        ]
        self.restart(self.hosts)

    def restart(self, hosts):
        for host in hosts:
            host.kill()
        for host in [host.start() for host in hosts]:
            self.wait_ready(host, SECONDS)

    def wait(self, condition, what, every=0.5):
        def failure():
            return f"{what}: {self.hosts[0].shoal('why', seconds=SECONDS)[1]}"

        self.hosts[0].wait(condition, failure, SECONDS, every)

    def metric(self, name):
        def values():
            pages = "".join(host.get("/metrics")[1] for host in self.hosts)
            return re.findall(rf"^{name}\b.* (\d+)$", pages, re.M)

        return sum(map(int, self.hosts[0].wait(values, f"{name} has a series", SECONDS)))

    def send(self, part):
        producer = topics.producer(self.bootstrap)
        for count, (topic, partition, value) in enumerate(part, 1):
            producer.produce(self.prefix + topic, value, partition=partition)
            if count % 50_000 == 0 or count == len(part):
                self.assertEqual(0, producer.flush(SECONDS))

    def begin(self, part):
        """Returns when about a third of the part has run: an event causes about seven turns."""
        self.send(part[:1])  # restarted hosts have no series until their first turn
        wanted = self.metric("shoal_turns_total") + 2 * len(part)
        self.send(part[1:])
        self.wait(lambda: self.metric("shoal_turns_total") >= wanted, "records run", every=0.05)

    def move(self, kind):
        def home():
            shard = self.hosts[0].call("GET", f"/v1/shards/{kind}")["shards"][0]
            return shard["phase"] == "open" and shard["home"]["name"]

        old = self.hosts[0].wait(home, f"shard 0 of {kind} is open", SECONDS)
        new = {"a": "b", "b": "c", "c": "a"}[old]
        self.wait(lambda: self.hosts[0].shoal("shard", "move", kind, "0", new)[0] == 0, f"{kind} may move")
        self.wait(lambda: home() not in (False, old), f"shard 0 of {kind} has moved", every=0.05)

    def next_version(self):
        """The module with another version number."""
        path = self.hosts[0].folder / MODULE.name
        path.write_bytes(MODULE.read_bytes().replace(b"1.0.0\0", b"1.0.1\0"))
        return path

    def outputs(self, query):
        return topics.read(self.bootstrap, self.prefix + query, isolation="read_committed")

    def check_rows(self, query):
        columns, expected = self.expected[query]
        records = []

        def is_complete():
            records[:] = self.outputs(query)
            return len(records) >= expected.total()

        self.wait(is_complete, f"{query} has {expected.total()} rows")
        rows = (json.loads(record.value) for record in records)
        found = collections.Counter(tuple(row[column] for column in columns) for row in rows)
        missing, surplus = list(expected - found), list(found - expected)
        self.assertEqual(([], []), (missing[:5], surplus[:5]), f"the missing and surplus rows of {query}")
        print(f"{self.prefix}{query}: {found.total()} rows are equal", flush=True)

    def is_empty(self, kind):
        return self.hosts[0].shoal("entity", "list", kind, "--states", seconds=SECONDS)[:2] == (0, "")

    def run_queries(self, name, journal):
        self.prefix, parts = f"{name}-", iter(self.parts)
        counts = {**dict.fromkeys(nexmark.TABLES, PARTITIONS), **dict.fromkeys(nexmark.QUERIES, 1)}
        topics.create(self.bootstrap, {self.prefix + topic: count for topic, count in counts.items()})
        self.send(next(parts))
        self.start_cluster(journal)
        # The events lie in the past, so a partition that became idle would make the remaining ones late.
        self.hosts[0].apply(self.application(MODULE, idle_after="never"))
        for host in self.hosts:
            self.begin(next(parts))
            self.restart([host])
        self.begin(next(parts))
        for kind in ("q11", "q5", *KEYED_WINDOWS):
            self.move(kind)
        module = self.next_version()
        self.begin(next(parts))
        self.assertIn("1.0.1", self.hosts[0].apply(self.application(module, idle_after="never")))
        self.begin(next(parts))
        self.restart(self.hosts)
        self.wait(lambda: all(map(self.outputs, ("q5", "q7", "q8", "q11"))), "records alone close windows")
        self.begin(next(parts))
        self.hosts[0].apply(self.application(module, idle_after="1s"))
        self.restart(self.hosts[1:2])

        self.wait(lambda: all(map(self.is_empty, KEYED_WINDOWS)), "all windows close")
        for query in nexmark.QUERIES:
            self.check_rows(query)
        self.wait(lambda: self.metric('shoal_type_rows{type="q(?:5|7|8|11)') == 0, "no window's row is left")
        for topic in topics.counts(topics.admin(self.bootstrap)):
            if topic.endswith(".dead-letters"):
                self.assertEqual([], topics.read(self.bootstrap, topic)[:3], topic)

    def test_with_the_log_in_files(self):
        self.run_queries("files", {"directory": self.enterContext(tempfile.TemporaryDirectory())})

    def test_with_the_log_in_kafka(self):
        self.run_queries("kafka", {"log": "kafka"})


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
