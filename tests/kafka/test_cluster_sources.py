"""Goal: in a cluster each partition is read at the home of its shard, and goes on where it was when the shard
moves or its home dies; members may have other sources, sinks and modules. Method: real hosts with a type that
is not durable, so that no log helps; every finished record can be seen in a topic."""

import pathlib
import sys
import tempfile
import unittest

import requirements
import shoal_host
import topics
from broker import free_ports
from host_case import HostCase, records

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member  # noqa: E402

PARTITIONS = 4
PYTHON = "consistent_random"  # crc32
PATIENT = {"downing_stable_after_ms": 600_000}


class ClusterSources(HostCase):
    def begin(self, topic):
        topics.create(self.bootstrap, {topic: PARTITIONS, f"{topic}.out": 1})
        self.topic = topic
        self.seeds = []

    def echo(self, **source):
        own = {"group": self.topic, "commit_interval_ms": 50, "dead_letter_topic": "", **source}
        return shoal_host.echo(self.bootstrap, self.topic, f"{self.topic}.out", **own)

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

    def test_a_member_without_the_module_is_ready_while_another_reads(self):
        self.begin("lacks")
        a = self.member("a", {name: table for name, table in self.echo().items() if name != "modules"})
        self.wait_unready(a, "source-records", "no member can run type echo")
        self.assertEqual("held", a.source()["state"])
        b = self.member("b", self.echo())
        self.wait_reads(b, PARTITIONS)
        self.wait_reads(a, 0)
        # The topic was empty, so the cluster has taken Java's partitioner.
        topics.produce(self.bootstrap, "lacks", records(100), PYTHON)
        self.wait_unready(b, "by crc32 it would belong", "stop all members", "types.echo.partitioner")

    def test_a_module_is_told_of_the_partitions_that_leave(self):
        self.begin("kept")
        self.produce("kept", records(100))
        folder = tempfile.TemporaryDirectory(prefix="shoal-offsets-")
        self.addCleanup(folder.cleanup)
        file = pathlib.Path(folder.name) / "offsets"
        file.write_text("records kept 0 3\n", encoding="ascii")
        tables = self.echo(type="kept", offsets="module:keeper")
        tables["modules"] = [{"path": shoal_host.KEEPER_MODULE, "config": {"file": str(file)}}]
        a = self.member("a", tables)
        self.wait_done([a], 97)
        b = self.member("b", tables)
        ends = topics.watermarks(self.bootstrap, "kept")
        moved = {f"records kept {number} {ends[number]}" for number in self.wait_reads(b, 2)}
        a.wait(lambda: moved <= set(file.read_text(encoding="ascii").splitlines()), "the module is told")
        self.assertEqual(0, b.source()["in_total"])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
