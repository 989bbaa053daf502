"""Goal: hosts share a topic with the other members of a consumer group. Together they read each record once,
and at least once after kills; shards follow the assignment, and a group that cannot be joined is named.
Method: real hosts, and Java's consumer as the other member, while records arrive. The rebalances run with
both assignors."""

import collections
import json
import pathlib
import sys
import tempfile
import unittest

import confluent_kafka

import java_group
import requirements
import shoal_host
import topics
from broker import free_ports
from host_case import HostCase, Load, records
from waiting import wait_until

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import PATIENT, Member  # noqa: E402

PARTITIONS = 6
SHORT_SESSION_MS = 3_000
LISTENER_MODULE = str(pathlib.Path(shoal_host.OFFSET_STORE_MODULE).with_name("listener.so"))


class GroupCase(HostCase):
    SETTINGS = {"group.min.session.timeout.ms": 1_000}
    ASSIGNOR = "range"
    LAUNCHER = []  # the words before a host's command

    def begin(self, topic, partitions=PARTITIONS):
        topics.create(self.bootstrap, {topic: partitions, f"{topic}.out": 1})
        self.topic = topic
        self.seeds = []
        folder = tempfile.TemporaryDirectory(prefix="shoal-groups-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def tables(self, session_ms=45_000, module=shoal_host.ECHO_MODULE, **keys):
        """Offsets are committed rarely, so that only the commit of a revoke can prevent repeats."""
        source = {"name": "records", "topics": [self.topic], "type": "echo", "message": "record"}
        source.update(group=self.topic, assignment="group", assignor=self.ASSIGNOR, dead_letter_topic="")
        source.update({"commit_interval": "2s", **keys})
        client = {"heartbeat.interval.ms": 200, "session.timeout.ms": session_ms}
        sinks = {"out": f"{self.topic}.out"}
        tables = shoal_host.configuration(self.bootstrap, module, source, sinks, client)
        return {**tables, "sharding": {"handover_timeout": "40s"}}

    def launch(self, host):
        command = host.command
        host.command = lambda: [*self.LAUNCHER, *command()]
        self.addCleanup(host.close)
        return host.start()

    def host(self, name, tables, **node):
        return self.launch(shoal_host.Host(tables, 2, name=name, **node))

    def member(self, name, tables, **node):
        port = free_ports(1)[0]
        self.seeds = self.seeds or [f"127.0.0.1:{port}"]
        return self.launch(Member(name, port, self.seeds, PATIENT, tables, lanes=2, **node))

    def java(self, **options):
        java = java_group.JavaMember(self.bootstrap, self.topic, self.ASSIGNOR, **options)
        self.addCleanup(java.close)
        return java

    def load(self, **options):
        load = Load(self.bootstrap, self.topic, 0.005, **options)
        self.addCleanup(load.ended.set)
        load.start()
        return load

    def reads(self, host):
        return {one["partition"] for one in host.source()["partitions"] if one["position"] is not None}

    def wait_reads(self, hosts, count):
        """Until each host reads so many partitions."""
        wanted = [count] * len(hosts)
        hosts[0].wait_equal(wanted, lambda: [len(self.reads(one)) for one in hosts], "the partitions read")

    def wait_shares(self, hosts, count):
        """The same, and until each has finished more records."""
        self.wait_reads(hosts, count)
        for host in hosts:
            before = host.source()["done_total"]
            host.wait(lambda host=host, before=before: host.source()["done_total"] > before, "records finish")

    def wait_committed(self, host):
        ends = topics.watermarks(self.bootstrap, self.topic)
        host.wait_equal(ends, lambda: topics.committed(self.bootstrap, self.topic, self.topic), "the offsets")

    def echoed(self):
        out = topics.read(self.bootstrap, f"{self.topic}.out")
        return [tuple(map(int, one.value.split())) for one in out]

    def check_read(self, java, repeats=False):
        found = collections.Counter(self.echoed() + [one[:2] for one in java.records()])
        wanted = [(one.partition, one.offset) for one in topics.read(self.bootstrap, self.topic)]
        self.assertEqual([], [one for one in wanted if one not in found][:10], "missing")
        if not repeats:
            self.assertEqual([], [one for one, count in found.items() if count > 1][:10], "repeated")


class Rebalances(GroupCase):
    """Kafka makes the member that joins first the group's leader, which computes the assignment."""

    def test_java_leads_and_hosts_without_a_cluster_come_and_go(self):
        self.begin("led")
        load, java = self.load(), self.java()
        java.start()
        a = self.host("a", self.tables())
        self.wait_shares([a], 3)
        b = self.host("b", self.tables())
        self.wait_shares([a, b], 2)
        self.assertEqual({"java": 2, "shoal-a": 2, "shoal-b": 2}, java_group.describe(self.bootstrap, "led"))
        self.assertEqual(0, a.stop(), a.log())
        self.wait_shares([b], 3)
        java.stop()
        self.wait_shares([b], 6)
        java.start()
        self.wait_shares([b], 3)
        load.finish()
        self.wait_committed(b)
        self.wait_ready(b)
        self.check_read(java)

    def check_homes(self, hosts):
        for host in hosts:
            for shard in self.reads(host):
                shown = hosts[0].shoal("shard", "explain", "register", str(shard))[1]
                self.assertRegex(shown, rf"home: +{host.name},")
                self.assertRegex(shown, rf"cause: +group: .*consumer group {self.topic} has assigned")

    def test_a_cluster_leads_and_its_durable_shards_follow_while_java_comes_and_goes(self):
        self.begin("leads")
        tables = self.tables(module=shoal_host.DURABLE_MODULE, type="register", message="add")
        tables["journal"] = {"directory": str(self.folder), "lease": "100ms"}
        tables["types.register"] = {"durability": "state", "partitioner": "murmur2"}
        load, java = self.load(value=json.dumps({"by": 1}).encode()), self.java()
        a = self.member("a", tables)
        self.wait_shares([a], 6)
        b = self.member("b", tables)
        self.wait_shares([a, b], 3)
        java.start()
        self.wait_shares([a, b], 2)
        self.check_homes([a, b])
        code, _, refusal = a.shoal("shard", "pin", "register", "0", "a")
        self.assertNotEqual(0, code)
        self.assertIn("follow the assignment of consumer group leads", refusal)
        java.stop()
        self.wait_shares([a, b], 3)
        self.assertEqual(0, a.stop(), a.log())
        self.wait_shares([b], 6)
        load.finish()
        self.wait_committed(b)
        wanted = collections.Counter(one.key.decode() for one in topics.read(self.bootstrap, "leads"))
        wanted.subtract(one.key for one in java.records())
        self.assertEqual(dict(wanted), {key: b.ask("register", key, "look")[1]["sum"] for key in wanted})

    def test_each_record_is_read_at_least_once_after_kills(self):
        self.begin("kills")
        load, java = self.load(), self.java(session_ms=SHORT_SESSION_MS)
        a, b = (self.host(name, self.tables(SHORT_SESSION_MS)) for name in "ab")
        java.start()
        self.wait_shares([a, b], 2)
        a.kill()
        self.wait_shares([b], 3)
        java.kill()
        self.wait_shares([b], 6)
        load.finish()
        self.wait_committed(b)
        self.check_read(java, repeats=True)

    def test_a_listener_seeks_and_is_told_of_revoked_and_lost_partitions(self):
        self.begin("heard", 1)
        self.produce("heard", records(20))
        events = self.folder / "events"
        tables = self.tables(SHORT_SESSION_MS, LISTENER_MODULE, listener="module:listener")
        tables["modules"][0]["config"] = {"file": str(events), "seek": 15}
        a = self.host("a", tables)
        a.wait_finished(5)
        self.wait_committed(a)
        a.pause()
        b = self.host("b", self.tables(commit_interval="50ms"))
        self.produce("heard", records(5))
        self.wait_committed(b)
        self.assertEqual(0, b.stop(), b.log())
        a.resume()

        def lines():
            return events.read_text(encoding="utf-8").splitlines()

        a.wait(lambda: lines()[-1] == "assigned 0" and "lost 0" in lines(), "the partition returns")
        a.says("is no longer a member of group heard, and has lost heard/0")
        a.wait(lambda: [one["committed"] for one in a.source()["partitions"]] == [25], "it resumes after b")
        self.assertEqual(0, a.stop(), a.log())
        self.assertEqual(("assigned 0", "revoked 0 25"), (lines()[0], lines()[-1]))
        self.assertEqual({(0, offset) for offset in range(15, 25)}, set(self.echoed()))
        self.assertEqual({0: 25}, topics.committed(self.bootstrap, "heard", "heard"))


class CooperativeRebalances(Rebalances):
    ASSIGNOR = "cooperative-sticky"


@unittest.skipIf(requirements.KAFKA_VERSION < "4", "this broker lacks the protocol of KIP-848")
class BrokerAssignment(GroupCase):
    SETTINGS = {"group.consumer.min.heartbeat.interval.ms": 200, "group.consumer.heartbeat.interval.ms": 200}
    FORMAT_OPTIONS = ["--feature", "group.version=1"]

    def test_an_assignment_that_splits_a_shard_is_named_and_ends_with_the_advised_setting(self):
        """The default assignor gives each of the three members one topic."""
        names = ["mixed", "second", "third"]
        self.begin("mixed", 1)
        topics.create(self.bootstrap, dict.fromkeys(names[1:], 1))

        def produce():
            for topic in names:
                self.produce(topic, records(5))

        def join(assignor):
            java = java_group.JavaMember(self.bootstrap, ",".join(names), assignor)
            self.addCleanup(java.close)
            java.launch()
            return java

        produce()
        java = join("remote:")
        wait_until(java.records, "the other member has joined", 120)
        hosts = [self.member(name, self.tables(topics=names), progress_warning="2s") for name in "ab"]

        def is_advised():
            return any("group.remote.assignor=range" in host.shoal("why")[1] for host in hosts)

        hosts[0].wait(is_advised, "`shoal why` has the remedy", 120, every=0.5)
        java.stop()
        join("remote:range")
        wait_until(lambda: len(java_group.describe(self.bootstrap, "mixed")) == 3, "three members", 120)
        produce()
        for topic in names:
            hosts[0].wait_equal({0: 10}, lambda t=topic: topics.committed(self.bootstrap, "mixed", t), topic)
        hosts[0].wait(lambda: not is_advised(), "the issue has ended", every=0.5)


class Limits(GroupCase):
    def test_a_static_member_restarts_without_a_rebalance_and_a_second_one_fences_it(self):
        self.begin("static")
        a, b = (self.host(name, self.tables(instance_id=name)) for name in "ab")
        self.wait_reads([a, b], 3)
        own, rebalances = self.reads(b), a.log(5_000).count("revokes")
        self.assertEqual(0, b.stop(), b.log())
        b.start()
        b.wait_equal(own, lambda: self.reads(b), "the same partitions")
        self.assertEqual(rebalances, a.log(5_000).count("revokes"), a.log())
        twin = self.host("twin", self.tables(instance_id="b"))
        self.wait_unhealthy(b, "another member of group static has joined with the instance_id 'b'")
        b.wait_equal(("waiting", set()), lambda: (b.source()["state"], self.reads(b)), "b reads nothing")
        twin.wait_equal(own, lambda: self.reads(twin), "the twin's partitions")
        self.assertEqual(0, b.stop(), b.log())

    def test_a_source_waits_while_the_group_has_another_assignor(self):
        self.begin("other")
        settings = {"bootstrap.servers": self.bootstrap, "group.id": "other"}
        other = confluent_kafka.Consumer({**settings, "partition.assignment.strategy": "roundrobin"})
        other.subscribe(["other"])
        wait_until(lambda: other.poll(0.05) or other.assignment(), "the other member has joined")
        a = self.host("a", self.tables())
        self.wait_unhealthy(a, "the members of group other do not support the assignor range")
        self.assertEqual("waiting", a.source()["state"])
        other.close()
        self.wait_reads([a], PARTITIONS)
        self.wait_ready(a)

    def test_a_host_leaves_the_group_if_its_topic_has_more_partitions_than_its_type_has_shards(self):
        self.begin("grown", 2)
        a = self.host("a", self.tables())
        self.wait_reads([a], 2)
        topics.add_partitions(self.bootstrap, "grown", 3)
        self.wait_unhealthy(a, "topic grown has 3 partitions, but type echo has 2 shards", "echo.shards = 3")
        self.wait_reads([self.host("b", self.tables())], 3)

    def test_a_revoke_that_outlasts_the_handover_timeout_ends_without_a_commit(self):
        self.begin("stuck", 2)
        self.produce("stuck", [(key, b"gate one") for key, _ in records(10)])
        tables = self.tables(module=shoal_host.SCRIPT_MODULE, type="script", message="do")
        a = self.host("a", {**tables, "sharding": {"handover_timeout": "300ms"}})
        a.wait_equal(10, lambda: a.source()["in_flight"], "the stashed records")
        b = self.host("b", self.tables(commit_interval="50ms"))
        a.says("outlasted sharding.handover_timeout (300 ms)", "stuck/0, stuck/1 without a final")
        self.wait_reads([a, b], 1)
        self.assertEqual(0, a.stop(), a.log())
        self.wait_committed(b)
        self.check_each_once("stuck", "stuck.out")

    def test_an_endless_rebalance_is_named_and_neither_it_nor_a_silent_broker_prevents_a_stop(self):
        self.begin("endless")
        a = self.host("a", self.tables(300_000))
        self.wait_reads([a], PARTITIONS)
        a.wait(lambda: all(one["committed"] == 0 for one in a.source()["partitions"]), "the first commit")
        a.pause()
        b = self.host("b", self.tables(), progress_warning="1s")
        self.wait_unhealthy(b, "the rebalance of group endless does not end")
        self.assertEqual(0, b.stop(), b.log())
        self.broker.pause()
        self.addCleanup(self.broker.resume)
        a.resume()
        self.assertEqual(0, a.stop(), a.log())

    def test_a_partition_whose_shard_stays_on_another_host_is_named(self):
        self.begin("split", 2)
        a = self.member("a", self.tables(SHORT_SESSION_MS))
        b = self.member("b", self.tables(), progress_warning="1s")
        self.wait_reads([a, b], 1)
        a.pause()  # the group evicts it long before the cluster does
        self.wait_unhealthy(b, "group split has assigned split/", "to this host, but its shard is not open")

    def test_two_topics_are_joined_in_timestamp_order_and_an_operator_seeks_back(self):
        self.begin("even", 1)
        topics.create(self.bootstrap, {"odd": 1})
        wanted = [(("even", "odd")[number % 2], number // 2) for number in range(40)]
        producer = topics.producer(self.bootstrap)
        for number, (topic, _) in enumerate(wanted):
            producer.produce(topic, b"value", b"key", timestamp=1_000_000 + number)
        self.assertEqual(0, producer.flush(60))
        for topic in ("even", "odd"):
            topics.commit(self.bootstrap, "even", topic, {0: 5})
        tables = self.tables(module=shoal_host.OFFSET_STORE_MODULE, type="kept", topics=["even", "odd"])
        a = self.host("a", tables)
        a.wait_finished(30)
        for words in (["pause"], ["seek", "--to", "earliest", "--yes"], ["resume"]):
            self.assertEqual(0, a.shoal("source", words[0], "records", *words[1:])[0], a.log())
            if words[0] == "seek":
                self.assertEqual({0: 0}, topics.committed(self.bootstrap, "even", "odd"))
        a.wait_finished(70)
        lines = [one.value.decode().split() for one in topics.read(self.bootstrap, "even.out")]
        self.assertEqual(wanted[10:] + wanted, [(line[0], int(line[2])) for line in lines])

    def test_a_lost_journal_is_told_from_the_offsets_of_another_program(self):
        self.begin("journal", 1)
        self.produce("journal", records(10, json.dumps({"by": 1}).encode()))
        topics.commit(self.bootstrap, "journal", "journal", {0: 4})
        tables = self.tables(module=shoal_host.DURABLE_MODULE, type="register", message="add")
        tables["types.register"] = {"durability": "state"}
        a = self.member("a", {**tables, "journal": {"directory": str(self.folder / "first")}})
        self.assertEqual(6, a.wait_finished(6)["done_total"])
        self.assertEqual(0, a.stop(), a.log())
        self.seeds = []
        b = self.member("b", {**tables, "journal": {"directory": str(self.folder / "second")}})
        self.wait_unhealthy(b, "group journal has committed offset 10, but the journal of type register")

    @unittest.skipIf(confluent_kafka.libversion()[1] >= 0x020A0000, "this machine's librdkafka is recent")
    def test_an_old_librdkafka_is_refused(self):
        """The host is made to load that of the Python client."""
        self.topic = "old"
        maps = pathlib.Path("/proc/self/maps").read_text(encoding="utf-8").split()
        self.LAUNCHER = ["env", "LD_PRELOAD=" + next(word for word in maps if "/librdkafka" in word)]
        a = self.host("a", self.tables())
        self.assertEqual(78, a.process.wait(60))
        self.assertIn("install librdkafka 2.10 or later", a.log())


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
