"""Goal: types that are resharded by an export and an import lose and repeat nothing, and keep the order of
their keys or refuse. Method: three hosts run the flights through two stages, and are stopped in the middle of
a backlog for each resharding; the results are compared with a calculation from the topic. Single hosts follow
the advice of the messages."""

import collections
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

import confluent_kafka
import requirements
import shoal_host
import topics
from broker import free_ports
from host_case import HostCase
from rounds_case import JAVA, KEYS, PATIENT, PYTHON, Member, RoundsCase
from test_delays import read_days, seconds_of

LONG = os.environ.get("SHOAL_TEST_LONG") == "1"
HOUR_MS, DAY_MS, OFFSET_MS = 3_600_000, 86_400_000, 7_200_000
SECONDS = 300


class ReshardingCase(unittest.TestCase):
    def journal(self, host, *words, code=0):
        command = [shoal_host.SHOAL, "journal", *map(str, words), "--config", host.folder / "shoal.toml"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS)
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def new_directory(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-resharding-")))

    def export(self, host):
        directory = self.new_directory()
        self.journal(host, "export", "--to", directory)
        return directory


class Pipeline(HostCase, ReshardingCase):
    def make_hosts(self, log, generation):
        name = self.topic
        source = {"name": "in", "topics": [name], "group": name, "type": "plane", "message": "flight"}
        source |= {"time": "message", "lateness": "1h", "idle_after": "never"}
        durable = {"durability": "state", "outputs": "exactly_once", "shards": 8}
        place = {"log": "kafka"} if log == "kafka" else {"directory": str(self.new_directory())}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": os.environ["SHOAL_ROUTES_MODULE"]}],
            "sources": [source],
            "sinks": [{"name": sink, "topic": f"{name}.{sink}"} for sink in ("flown", "days")],
            "sharding": {"quiet_period": "100ms"},
            "journal": {**place, "kafka_topic_prefix": f"{name}-{generation}-"},
            "types.plane": durable,
            "types.route": {**durable, "upstream": ["plane"]},
        }
        ports = free_ports(3)
        seeds, cluster = [f"127.0.0.1:{port}" for port in ports], {**PATIENT, "members_min": 3}
        self.hosts = [
            self.enterContext(Member(host, port, seeds, cluster, tables, shutdown_grace="2m"))
            for host, port in zip("abc", ports)
        ]

    def start(self):
        for host in self.hosts:
            host.start()
        for host in self.hosts:
            self.wait_ready(host, SECONDS)

    def send(self, days, partitioner):
        def record(tailnum, flight):
            time_ms = 1000 * (seconds_of(flight["time_hour"]) + 60 * flight["minute"])
            return tailnum, json.dumps({"route": f"{flight['origin']}-{tailnum[-1]}", "time_ms": time_ms})

        topics.produce(self.bootstrap, self.topic, [record(*one) for day in days for one in day], partitioner)

    def send_and_reshard(self, days, log, generation, sets):
        """The hosts' files keep their 8 shards."""
        first = self.hosts[0]
        wanted = first.source()["in_total"] + 300
        self.send(days, JAVA)
        first.wait(lambda: first.source()["in_total"] > wanted, "records flow", SECONDS)
        for host in self.hosts:
            host.process.terminate()
        self.assertEqual([0] * 3, [host.process.wait(SECONDS) for host in self.hosts])
        export = self.export(first)
        self.make_hosts(log, generation)
        options = [f"--set=types.{one}" for one in sets]
        text = self.journal(self.hosts[0], "import", "--from", export, *options)
        self.assertEqual(2, text.count("resharded from"), text)

    def expected(self):
        """(flights by plane and route, flights by route and day, the number of late ones)"""
        flown, days, late = collections.Counter(), collections.Counter(), 0
        watermarks = collections.defaultdict(int)
        for record in sorted(topics.read(self.bootstrap, self.topic), key=lambda one: one.offset):
            flight = json.loads(record.value)
            start = flight["time_ms"] - (flight["time_ms"] - OFFSET_MS) % DAY_MS
            if flight["route"]:
                flown[f"{record.key.decode()} {flight['route']}"] += 1
                is_late = start + DAY_MS <= watermarks[record.partition]
                days.update([] if is_late else [(flight["route"], start)])
                late += is_late
            watermarks[record.partition] = max(watermarks[record.partition], flight["time_ms"] - HOUR_MS)
        return flown, days, late

    def outputs(self, sink, count):
        def read():
            found = topics.read(self.bootstrap, f"{self.topic}.{sink}", isolation="read_committed")
            return found if len(found) >= count else None

        found = self.hosts[0].wait(read, f"{count} outputs in {sink}", SECONDS, every=0.5)
        self.assertEqual(len(found), len({dict(one.headers)["shoal-emit-id"] for one in found}))
        return [(one.key.decode(), json.loads(one.value)) for one in found]

    def states(self, kind):
        code, out, err = self.hosts[0].shoal("entity", "list", kind, "--states", seconds=SECONDS)
        self.assertEqual(0, code, err)
        return {line["id"]: line["state"] for line in map(json.loads, out.splitlines()) if "state" in line}

    def check(self):
        flown, days, late = self.expected()
        self.assertGreater(late, 0)
        found = [((key, one["start_ms"]), one["count"]) for key, one in self.outputs("days", len(days))]
        self.assertEqual(sorted(days.items()), sorted(found))
        counts = collections.defaultdict(list)
        for key, one in self.outputs("flown", flown.total()):
            counts[key].append(one["count"])
        self.assertEqual({key: list(range(1, count + 1)) for key, count in flown.items()}, counts)
        planes, routes = collections.Counter(), collections.Counter()
        for key, count in flown.items():
            planes[key.split()[0]] += count
        for (route, _), count in days.items():
            routes[route] += count
        self.assertEqual(planes, {key: one["flights"] for key, one in self.states("plane").items()})
        before = self.states("route")
        self.assertEqual(routes, {key: one["flights"] for key, one in before.items()})
        self.hosts[0].wait(
            lambda: all(one["ticks"] > before[key]["ticks"] for key, one in self.states("route").items()),
            "all reminders fire",
            every=0.5,
        )

    def check_with(self, log):
        self.topic = f"flights-{log}"
        names = [self.topic, f"{self.topic}.flown", f"{self.topic}.days"]
        topics.create(self.bootstrap, dict.fromkeys(names, 8), {"retention.ms": "-1"})
        days = read_days()[: None if LONG else 30]
        third = len(days) // 3
        self.make_hosts(log, 0)
        self.start()
        self.send_and_reshard(days[:third], log, 1, ["plane.shards=12", "route.shards=12"])
        topics.add_partitions(self.bootstrap, self.topic, 12)
        self.start()
        keys = ("shards=5", "partitioner=crc32")
        layouts = [f"{kind}.{key}" for kind in ("plane", "route") for key in keys]
        self.send_and_reshard(days[third:-third], log, 2, layouts)
        self.start()
        self.send(days[-third:], PYTHON)
        end = json.dumps({"route": "", "time_ms": 1000 * seconds_of("2015-01-01T00:00Z")})
        self.produce(self.topic, [("NA", end, partition) for partition in range(12)])
        self.check()

    def test_with_logs_in_files(self):
        self.check_with("files")

    def test_with_logs_in_kafka(self):
        self.check_with("kafka")


class Advice(RoundsCase, ReshardingCase):
    def stop_and_export(self):
        self.assertEqual(0, self.host.stop())
        self.exported = self.export(self.host)

    def import_as(self, *options, code=0):
        self.tables["journal"]["directory"] = str(self.new_directory())
        self.host = self.enterContext(shoal_host.Host(self.tables, lanes=2))
        return self.journal(self.host, "import", "--from", self.exported, *options, code=code)

    def test_a_grown_topic_is_aligned_and_its_old_records_keep_their_order(self):
        self.prepare(4)
        self.send()
        self.start().wait_finished(len(KEYS))
        self.stop_and_export()
        self.send(5)
        self.grow(6)
        self.send(5)
        self.source["misplaced_records"] = "hold"
        self.assertIn("--allow reorder", self.import_as("--set", "types.tally.shards=6", code=1))
        self.import_as("--set", "types.tally.shards=6", "--allow", "reorder", "--dry-run")
        del self.source["misplaced_records"]
        self.import_as("--set", "types.tally.shards=6")
        self.host.start_ready()
        self.expect()
        self.assertEqual(0, self.host.stop())
        self.source["group"] += ".again"
        self.import_as()
        self.host.start_ready()
        self.expect()
        self.why("has 4 shards; to align them, reshard the type")
        self.stop_and_export()
        self.send(5)
        text = self.import_as("--set", "types.tally.shards=6")
        self.assertIn("from 4 to 6 shards, with the partitioner murmur2", text)
        self.host.start_ready()
        self.expect()
        self.assertEqual(0, self.host.source()["forwarded_total"])

    def test_forwarded_records_that_wait_at_a_gate_run_once_and_in_order(self):
        self.prepare(4, partitioner="number")
        self.start()
        self.produce(self.topic, [("5", json.dumps({"round": 0}), 1)])
        self.host.wait_finished(1)
        settings = {"transactional.id": self.topic, "transaction.timeout.ms": 600_000}
        producer = confluent_kafka.Producer({"bootstrap.servers": self.bootstrap, **settings})
        producer.init_transactions()
        producer.begin_transaction()
        producer.produce(self.topic, key="9", value='{"round": 0}', partition=1)
        self.assertEqual(0, producer.flush(60))
        self.produce(self.topic, [("5", json.dumps({"round": 1}), 0)])
        self.host.wait(lambda: self.host.source()["forwarded_total"] == 1, "a record is forwarded")
        self.stop_and_export()
        producer.abort_transaction()
        self.produce(self.topic, [("5", json.dumps({"round": 2}), 0)])
        self.import_as("--set", "types.tally.shards=5", "--allow", "reorder")
        self.host.start_ready()
        self.host.wait_equal([0, 1, 2], lambda: self.rounds_of("5"), "the rounds")

    def test_one_shard_is_split_with_a_named_partitioner(self):
        self.prepare(6, partitioner="auto", shards=1)
        self.send(2)
        self.start()
        self.expect()
        self.stop_and_export()
        self.assertIn("partitioner=NAME", self.import_as("--set", "types.tally.shards=6", code=1))
        self.import_as("--set", "types.tally.shards=6", "--set", "types.tally.partitioner=murmur2")
        self.host.start_ready()
        self.send()
        self.expect()
        self.assertEqual(0, self.host.shoal("why")[0])

    def test_exactly_once_output_needs_a_partition_for_each_mark(self):
        self.prepare(4, outputs="exactly_once")
        self.send()
        self.start().wait_finished(len(KEYS))
        self.stop_and_export()
        refusal = self.import_as("--set", "types.tally.shards=8", code=1)
        self.assertIn("choose another journal.kafka_topic_prefix", refusal)

    def test_a_source_that_holds_needs_a_fitting_count(self):
        self.prepare(4)
        self.tables["sources"][0]["misplaced_records"] = "hold"
        self.send()
        self.start().wait_finished(len(KEYS))
        self.stop_and_export()
        self.assertIn("types.tally.shards = 4", self.import_as("--set", "types.tally.shards=3", code=1))
        self.import_as("--set", "types.tally.shards=2")
        self.host.start_ready()
        self.send()
        self.expect()


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
