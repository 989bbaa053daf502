"""Goal: in a cluster each partition is read at the home of its shard, and goes on where it was when the shard
moves or its home dies; all members have the cluster's sources. Method: real hosts with a type that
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
PATIENT = {"downing_stable_after": "10m"}
ONES = records(50, json.dumps({"by": 1}).encode())


class ClusterSources(HostCase):
    def begin(self, topic):
        topics.create(self.bootstrap, {topic: PARTITIONS, f"{topic}.out": 1})
        self.topic = topic
        self.seeds = []

    def echo(self, **source):
        own = {"group": self.topic, "commit_interval": "50ms", "dead_letter_topic": "", **source}
        return shoal_host.echo(self.bootstrap, self.topic, f"{self.topic}.out", **own)

    def adding(self, **settings):
        """The tables of a host whose type register adds the records up."""
        source = {"name": "records", "topics": [self.topic], "type": "register", "message": "add"}
        source.update(group=self.topic, dead_letter_topic="")
        tables = shoal_host.configuration(self.bootstrap, shoal_host.DURABLE_MODULE, source, {})
        return {**tables, "types.register": {"partitioner": "auto", **settings}}

    def check_sums(self, host):
        self.wait_ready(host)
        for number in range(len(ONES)):
            code, state = host.ask("register", f"key-{number}", "look")
            self.assertEqual((200, 1), (code, state.get("sum")), host.log())

    def member(self, name, tables, cluster=None, **node):
        """Starts it. The first one is the seed."""
        port = free_ports(1)[0]
        self.seeds = self.seeds or [f"127.0.0.1:{port}"]
        tables = {**tables, "sharding": {"quiet_period": "100ms"}}
        host = Member(name, port, self.seeds, cluster or PATIENT, tables, **node)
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
        soon = {"downing_stable_after": "1s"}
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

    def test_a_member_without_an_application_reads_its_share(self):
        self.begin("follows")
        topics.produce(self.bootstrap, "follows", records(100), PYTHON)
        a = self.member("a", self.echo())
        self.wait_done([a], 100)
        modules = str(pathlib.Path(shoal_host.ECHO_MODULE).parent)
        b = self.member("b", {"kafka": self.echo()["kafka"]}, module_directories=[modules])
        b.wait(lambda: b.status()["sources"], "b has the source")
        self.assertEqual(set(range(PARTITIONS)), self.wait_reads(b, 2) | self.wait_reads(a, 2))
        topics.produce(self.bootstrap, "follows", records(100), PYTHON)
        self.wait_done([a, b], 200)
        self.assertEqual(0, b.stop(), b.log())
        self.check()

    def test_a_member_whose_file_lacks_the_source_is_refused_and_no_record_is_repeated(self):
        self.begin("differs")
        self.produce("differs", records(100))
        tables = self.echo(offsets="none")
        a = self.member("a", tables)
        self.wait_done([a], 100)
        b = self.member("b", {**tables, "sources": []})
        self.assertEqual(78, b.wait_end(), b.log())
        b.says("raise application.version")
        b.says("- source records")
        self.produce("differs", records(100))
        self.wait_reads(a, PARTITIONS)
        self.wait_done([a], 200)
        self.assertEqual(0, a.stop(), a.log())
        self.check()

    def test_a_first_member_without_the_role_takes_the_shape_of_the_homes(self):
        self.begin("front")
        topics.produce(self.bootstrap, "front", ONES, PYTHON)
        tables = self.adding(role="back")
        a = self.member("a", tables)
        a.wait(lambda: "role back" in a.get("/healthz?verbose")[1], "a has no home to ask")
        b = self.member("b", tables, {**PATIENT, "roles": ["back"]})
        self.wait_done([b], len(ONES))
        self.check_sums(a)

    def test_a_running_type_gets_its_first_source_only_with_the_shape_of_the_topic(self):
        self.begin("added")
        topics.produce(self.bootstrap, "added", ONES, PYTHON)
        tables = self.adding()
        a, b = (self.member(name, {**tables, "sources": []}) for name in "ab")
        a.wait_shards("register", {"a": 32, "b": 32})
        self.wait_ready(b)
        refusal = a.apply(shoal_host.application_of(tables), code=1)
        self.assertIn("4 partitions, but type register has 64 shards", refusal)
        a.apply(shoal_host.application_of(self.adding(shards=PARTITIONS)), "--allow", "reset")
        b.wait_shards("register", {"a": 2, "b": 2})
        self.wait_done([a, b], len(ONES))
        self.check_sums(b)

    def test_a_cluster_does_not_guess_the_partitioner_of_a_new_durable_type(self):
        self.begin("guess")
        journal = {"directory": self.enterContext(tempfile.TemporaryDirectory()), "lease": "100ms"}
        a, b = (self.member(name, {**self.adding(durability="state"), "journal": journal}) for name in "ab")
        for host in a, b:
            self.wait_unhealthy(host, "too few keys", "set types.register.partitioner")
        b.wait_members({"a": "Up", "b": "Up"})
        a.apply(shoal_host.application_of(self.adding(durability="state", partitioner="crc32")))
        topics.produce(self.bootstrap, "guess", ONES, PYTHON)
        self.wait_done([a, b], len(ONES))
        self.check_sums(b)

    def test_a_cluster_keeps_the_partitioner_of_a_durable_type_when_no_key_tells(self):
        self.begin("shape")
        topics.produce(self.bootstrap, "shape", ONES, PYTHON)
        folder = tempfile.TemporaryDirectory(prefix="shoal-journal-")
        self.addCleanup(folder.cleanup)
        journal = {"journal": {"directory": folder.name, "lease": "100ms"}}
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
        removal = {"modules": [], "application": {"allow": ["remove=durable"]}}
        run({**tables, **removal}, lambda host: self.wait_unhealthy(host, "2, 3: no member can run"))
        run(tables, self.check_sums)

    def test_a_member_without_the_module_is_ready_while_another_reads(self):
        self.begin("lacks")
        tables = self.echo()
        tables["modules"][0]["role"] = "back"
        a = self.member("a", tables)
        self.wait_unhealthy(a, "source-records", "no member can run type echo")
        self.assertEqual("held", a.source()["state"])
        b = self.member("b", tables, {**PATIENT, "roles": ["back"]})
        self.wait_reads(b, PARTITIONS)
        self.wait_reads(a, 0)
        # The topic was empty, so the cluster has taken Java's partitioner.
        topics.produce(self.bootstrap, "lacks", records(100), PYTHON)
        self.wait_unhealthy(b, "by crc32 it would belong", "shoal apply", "types.echo.partitioner")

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
