"""Goal: in a cluster each partition is read at the home of its shard, and goes on where it was when the shard
moves or its home dies; members may have other sources, sinks and modules. Method: real hosts with a type that
is not durable, so that no log helps; every finished record can be seen in a topic. Sums show that a type has
kept the shape of its topic."""

import json
import pathlib
import sys
import tempfile
import unittest

import requirements
import shoal_host
import topics
from broker import free_ports
from delete_records import delete_records
from host_case import HostCase, records

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member  # noqa: E402

PARTITIONS = 4
PYTHON = "consistent_random"  # crc32
PATIENT = {"downing_stable_after_ms": 600_000}
ONES = records(50, json.dumps({"by": 1}).encode())


class ClusterSources(HostCase):
    def begin(self, topic):
        topics.create(self.bootstrap, {topic: PARTITIONS, f"{topic}.out": 1})
        self.topic = topic
        self.seeds = []

    def echo(self, **source):
        own = {"group": self.topic, "commit_interval_ms": 50, "dead_letter_topic": "", **source}
        return shoal_host.echo(self.bootstrap, self.topic, f"{self.topic}.out", **own)

    def adding(self, **settings):
        """The tables of a host whose type register adds the records up."""
        source = {"name": "records", "topics": [self.topic], "type": "register", "message": "add"}
        source.update(group=self.topic, dead_letter_topic="")
        tables = shoal_host.configuration(self.bootstrap, shoal_host.DURABLE_MODULE, source, {})
        return {**tables, "types.register": settings}

    def check_sums(self, host):
        self.wait_ready(host)
        for number in range(len(ONES)):
            code, state = host.ask("register", f"key-{number}", "look")
            self.assertEqual((200, 1), (code, state.get("sum")), host.log())

    def member(self, name, tables, cluster=None):
        """Starts it. The first one is the seed."""
        port = free_ports(1)[0]
        self.seeds = self.seeds or [f"127.0.0.1:{port}"]
        host = Member(name, port, self.seeds, cluster or PATIENT, {**tables, "sharding": {"quiet_ms": 100}})
        self.addCleanup(host.close)
        return host.start()

    def wait_reads(self, host, count):
        """Until it is ready and reads so many partitions. Gives their numbers."""

        def read():
            return {one["partition"] for one in host.source()["partitions"] if one["position"] is not None}

        host.wait_equal(count, lambda: len(read()), f"the partitions that {host.name} reads")
        self.wait_ready(host)
        return read()

    def wait_done(self, hosts, total):
        hosts[0].wait_equal(total, lambda: sum(host.source()["done_total"] for host in hosts), "records done")

    def wait_committed(self, host):
        ends = topics.watermarks(self.bootstrap, self.topic)
        host.wait_equal(ends, lambda: topics.committed(self.bootstrap, self.topic, self.topic), "the offsets")

    def check(self):
        self.check_each_once(self.topic, f"{self.topic}.out")

    def test_partitions_move_without_loss_or_repeat_though_nobody_keeps_offsets(self):
        self.begin("moves")
        load = self.make_load("moves")
        a = self.member("a", self.echo(offsets="none"))
        self.wait_reads(a, PARTITIONS)
        b = self.member("b", self.echo(offsets="none"))
        self.assertEqual(set(range(PARTITIONS)), self.wait_reads(b, 2) | self.wait_reads(a, 2))
        b.wait(lambda: b.source()["done_total"] > 0, "records come to b")
        self.assertEqual(0, a.stop(), a.log())
        self.wait_reads(b, PARTITIONS)
        load.finish()
        ends = topics.watermarks(self.bootstrap, "moves")

        def positions():
            return {one["partition"]: one["position"] for one in b.source()["partitions"]}

        b.wait_equal(ends, positions, "all is read")
        self.assertEqual(0, b.stop(), b.log())
        self.check()

    def test_after_a_kill_a_partition_goes_on_at_the_groups_offset(self):
        self.begin("killed")
        soon = {"downing_stable_after_ms": 1_000}
        a = self.member("a", self.echo(start="latest"), soon)
        self.wait_reads(a, PARTITIONS)
        b = self.member("b", self.echo(start="latest"), soon)
        self.wait_reads(b, 2)
        self.produce("killed", records(100))
        self.wait_committed(a)
        # Of two members the one with the lower address goes on.
        survivor, victim = sorted((a, b), key=lambda host: host.address)
        before = survivor.source()["done_total"]
        victim.kill()
        self.produce("killed", records(100))
        self.wait_done([survivor], before + 100)
        self.assertEqual(0, survivor.stop(), survivor.log())
        self.check()

    def test_a_partition_is_read_if_its_home_has_the_source(self):
        self.begin("differs")
        topics.produce(self.bootstrap, "differs", records(100), PYTHON)
        a = self.member("a", self.echo())
        self.wait_done([a], 100)
        # It learns the shard count and the partitioner from the cluster, or would be no home.
        b = self.member("b", {name: table for name, table in self.echo().items() if name != "sources"})
        self.wait_reads(a, 2)
        self.wait_ready(b)
        missing = "source records from topic differs to type echo is missing on b"
        for host in (a, b):
            host.wait(lambda host=host: missing in host.shoal("status")[1], "the status names the source")
        topics.produce(self.bootstrap, "differs", records(100), PYTHON)
        self.assertEqual(0, b.stop(), b.log())
        self.wait_done([a], 200)
        self.check()

    def test_a_home_without_the_source_passes_on_where_a_partition_ended(self):
        self.begin("passed")
        self.produce("passed", records(100))
        tables = self.echo(offsets="none")
        a = self.member("a", tables)
        self.wait_done([a], 100)
        b = self.member("b", {name: table for name, table in tables.items() if name != "sources"})
        self.wait_reads(a, 2)
        self.wait_ready(b)
        self.assertEqual(0, b.stop(), b.log())
        self.produce("passed", records(100))
        self.wait_reads(a, PARTITIONS)
        self.wait_done([a], 200)
        self.assertEqual(0, a.stop(), a.log())
        self.check()

    def test_a_first_member_without_the_role_and_the_source_takes_the_shape_of_the_homes(self):
        self.begin("front")
        topics.produce(self.bootstrap, "front", ONES, PYTHON)
        tables = self.adding(role="back")
        a = self.member("a", {name: table for name, table in tables.items() if name != "sources"})
        a.wait(lambda: "on a member with role back" in a.get("/healthz?verbose")[1], "a has no home to ask")
        b = self.member("b", tables, {**PATIENT, "roles": ["back"]})
        self.wait_done([b], len(ONES))
        self.check_sums(a)

    def test_a_type_takes_the_shape_of_its_topic_when_the_last_member_without_the_source_has_gone(self):
        self.begin("rolled")
        topics.produce(self.bootstrap, "rolled", ONES, PYTHON)
        tables = self.adding()
        a = self.member("a", {name: table for name, table in tables.items() if name != "sources"})
        a.wait_shards("register", {"a": 64})
        b = self.member("b", tables)
        words = ("4 partitions, but type register has 64 shards", "configure source records on all members")
        b.wait(lambda: all(each in b.get("/healthz?verbose")[1] for each in words), "b says what to do")
        self.assertEqual(0, a.stop(), a.log())
        b.wait_shards("register", {"b": PARTITIONS})
        self.wait_done([b], len(ONES))
        self.check_sums(b)

    def test_a_cluster_keeps_the_partitioner_of_a_durable_type_when_no_key_tells(self):
        self.begin("shape")
        topics.produce(self.bootstrap, "shape", ONES, PYTHON)
        folder = tempfile.TemporaryDirectory(prefix="shoal-journal-")
        self.addCleanup(folder.cleanup)
        journal = {"journal": {"directory": folder.name, "lease_ms": 100}}
        tables = {**self.adding(durability="state"), **journal}
        alone = shoal_host.Host(tables, 2)
        self.addCleanup(alone.close)
        alone.start_ready()
        alone.wait_finished(len(ONES))
        self.assertEqual(0, alone.stop())
        delete_records(self.bootstrap, "shape", topics.watermarks(self.bootstrap, "shape"))

        def run(tables, check):
            self.seeds = []
            host = self.member("a", tables)
            check(host)
            self.assertEqual(0, host.stop(), host.log())

        run(tables, lambda host: self.wait_unhealthy(host, "by crc32", "types.register.partitioner"))
        run({**self.adding(durability="state", partitioner="crc32"), **journal}, self.check_sums)
        run({**tables, "modules": []}, lambda host: self.wait_unhealthy(host, "2, 3: no member can run"))
        run(tables, self.check_sums)

    def test_a_member_without_the_module_is_ready_while_another_reads(self):
        self.begin("lacks")
        a = self.member("a", {name: table for name, table in self.echo().items() if name != "modules"})
        self.wait_unhealthy(a, "source-records", "no member can run type echo")
        self.assertEqual("held", a.source()["state"])
        b = self.member("b", self.echo())
        self.wait_reads(b, PARTITIONS)
        self.wait_reads(a, 0)
        # The topic was empty, so the cluster has taken Java's partitioner.
        topics.produce(self.bootstrap, "lacks", records(100), PYTHON)
        self.wait_unhealthy(b, "by crc32 it would belong", "stop all members", "types.echo.partitioner")

    def test_a_source_whose_message_the_type_does_not_have_holds_by_name(self):
        self.begin("unknown")
        self.produce("unknown", records(100))
        hosts = [self.member(name, self.echo(message="nothing")) for name in "ab"]
        for host in hosts:
            self.wait_unhealthy(host, "source 'records'", "type echo has no message 'nothing'")
        hosts[0].wait_members({"a": "Up", "b": "Up"})
        for host in hosts:
            self.assertEqual(0, host.source()["in_total"])
            self.assertEqual(0, host.stop(), host.log())
        self.seeds = []
        self.wait_done([self.member("a", self.echo())], 100)

    def test_an_emit_of_a_durable_type_waits_for_a_home_that_has_its_sink(self):
        self.begin("waits")
        folder = tempfile.TemporaryDirectory(prefix="shoal-journal-")
        self.addCleanup(folder.cleanup)
        tables = {
            "modules": [{"path": shoal_host.DURABLE_MODULE}],
            "journal": {"directory": folder.name, "lease_ms": 100},
            "types.account": {"durability": "events", "shards": 2},
            "types.register": {"shards": 1, "role": "plain"},
        }
        sinks = [{"name": "alerts", "topic": "waits.out"}]
        a = self.member("a", {**tables, "kafka": {"bootstrap_servers": self.bootstrap}, "sinks": sinks})
        a.wait_shards("account", {"a": 2})
        b = self.member("b", tables, {**PATIENT, "roles": ["plain"]})
        b.wait_shards("account", {"a": 1, "b": 1})
        keys = [f"key-{number}" for number in range(8)]
        # `try` emits to alerts only if its emit to a sink that nobody has is refused.
        for then in ("alert", "try"):
            for key in keys:
                code, reply = b.ask("account", key, "add", {"by": 1, "then": then})
                self.assertEqual(200, code, reply)
        self.wait_unhealthy(b, "retains outputs that cannot be sent", "sink 'alerts'")
        b.wait_shards("register", {"b": 1})
        code, problem = b.ask("register", "x", "add", {"by": 1, "then": "alert"})
        self.assertNotEqual(200, code)
        self.assertIn("alerts", problem["detail"])
        self.assertEqual(0, b.stop(), b.log())
        a.wait_equal({0: 2 * len(keys)}, lambda: topics.watermarks(self.bootstrap, "waits.out"), "all emits")
        emits = topics.read(self.bootstrap, "waits.out")
        for key in keys:
            sums = [json.loads(one.value)["sum"] for one in emits if one.key == key.encode()]
            self.assertEqual([1, 2], sums)
        self.assertEqual({"shoal-emit-id"}, {name for one in emits for name in one.headers} - {"traceparent"})

    def test_an_emit_without_a_log_holds_its_partition_until_a_home_has_its_sink(self):
        self.begin("holds")
        tables = self.echo()
        a = self.member("a", tables)
        self.wait_reads(a, PARTITIONS)
        b = self.member("b", {name: table for name, table in tables.items() if name != "sinks"})
        self.wait_reads(b, 2)
        self.produce("holds", records(100))
        self.wait_unhealthy(b, "source-records", "which only other members have")
        self.assertEqual((0, 0), (b.source()["done_total"], b.source()["dead_letters_total"]))
        self.assertEqual(0, b.stop(), b.log())
        self.wait_done([a], 100)
        self.wait_committed(a)
        self.check()

    def test_a_module_is_told_of_the_partitions_that_leave(self):
        self.begin("kept")
        self.produce("kept", records(100))
        folder = tempfile.TemporaryDirectory(prefix="shoal-offsets-")
        self.addCleanup(folder.cleanup)
        file = pathlib.Path(folder.name) / "offsets"
        file.write_text("records kept 0 3\n", encoding="ascii")
        tables = self.echo(type="kept", offsets="module:offset_store")
        tables["modules"] = [{"path": shoal_host.OFFSET_STORE_MODULE, "config": {"file": str(file)}}]
        a = self.member("a", tables)
        self.wait_done([a], 97)
        b = self.member("b", tables)
        ends = topics.watermarks(self.bootstrap, "kept")
        moved = {f"records kept {number} {ends[number]}" for number in self.wait_reads(b, 2)}
        a.wait(lambda: moved <= set(file.read_text(encoding="ascii").splitlines()), "the module is told")
        self.assertEqual(0, b.source()["in_total"])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
