"""Goal: with exactly-once output, a read_committed consumer sees each emit and dead letter once and in order,
and each obstacle is named while the outputs wait. Method: real hosts whose entities emit their count of
records. A proxy holds requests at the moments that matter."""

import collections
import json
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

from confluent_kafka import Consumer, Producer, TopicPartition

import java_group
import requirements
import shoal_host
import topics
from broker import free_ports, proxied_listener
from host_case import LONG, HostCase
from shoal_host import DURABLE_MODULE, Host
from silent_proxy import Request, SilentProxy
from waiting import wait_until

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "durable"))

from cluster_hosts import PATIENT, Member  # noqa: E402
from test_abandoned import renamed_module  # noqa: E402

SHARDS = 4
KEYS = [f"key-{number}" for number in range(12)]
PROXY, BEHIND_PROXY = free_ports(2)
KILLS = 30 if LONG else 3


class CommittedReader:
    """Reads a topic as a read_committed consumer, and keeps each key's records."""

    def __init__(self, bootstrap, topic, partitions):
        settings = {"bootstrap.servers": bootstrap, "group.id": "reader", "fetch.wait.max.ms": 50}
        self.consumer = Consumer({**settings, "isolation.level": "read_committed", "log_level": 2})
        self.consumer.assign([TopicPartition(topic, partition, 0) for partition in range(partitions)])
        self.records = collections.defaultdict(list)

    def counts(self):
        for record in self.consumer.consume(10_000, timeout=0.05):
            if record.error() is None:
                self.records[record.key().decode()].append(record)
        return collections.Counter({key: len(records) for key, records in self.records.items()})


class ExactlyOnceCase(HostCase):
    def begin(self, name, out_settings=None):
        self.name = name
        self.sent = collections.Counter()
        topics.create(self.bootstrap, {name: SHARDS, f"{name}.dead": 1})
        topics.create(self.bootstrap, {f"{name}.out": 2}, out_settings)
        self.out = self.reader(f"{name}.out", 2)

    def reader(self, topic, partitions):
        reader = CommittedReader(self.bootstrap, topic, partitions)
        self.addCleanup(reader.consumer.close)
        return reader

    def tables(self, kind="register", bootstrap=None, **journal):
        source = {"name": "in", "topics": [self.name], "type": kind, "message": "add", "group": self.name}
        source |= {"dead_letter_topic": f"{self.name}.dead"}
        sinks = {"alerts": f"{self.name}.out"}
        tables = shoal_host.configuration(bootstrap or self.bootstrap, DURABLE_MODULE, source, sinks)
        durability = "state" if kind == "register" else "events"
        tables[f"types.{kind}"] = {"durability": durability, "outputs": "exactly_once"}
        return {**tables, "journal": {"lease": "100ms", "kafka_topic_prefix": f"{self.name}-", **journal}}

    def host(self, *arguments, **journal):
        host = Host(self.tables(*arguments, **journal), lanes=2)
        self.addCleanup(host.close)
        return host

    def send(self, times=1, keys=KEYS, then="alert"):
        value = json.dumps({"by": 1, "then": then})
        self.produce(self.name, [(key, value) for key in keys] * times)
        self.sent.update(keys * times)

    def check_outputs(self, host):
        """Each record has one alert, with its number among the records of its key."""
        host.wait(lambda: self.out.counts() >= self.sent, lambda: f"{self.out.counts()} is {self.sent}", 120)
        for key, count in self.sent.items():
            values = [record.value() for record in self.out.records[key]]
            numbers = [n if len(v) > 1_000 else json.loads(v)["changes"] for n, v in enumerate(values, 1)]
            self.assertEqual(list(range(1, count + 1)), numbers, f"{key}\n{host.log()}")

    def finish(self, host):
        """A repeated alert would come before those of the last records."""
        self.send()
        self.check_outputs(host)
        self.wait_ready(host)
        self.assertEqual(0, host.stop())


class ExactlyOnce(ExactlyOnceCase):
    SETTINGS = {
        **proxied_listener(PROXY, BEHIND_PROXY),
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
    }

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.proxy = SilentProxy(PROXY, BEHIND_PROXY)
        cls.addClassCleanup(cls.proxy.close)

    def setUp(self):
        self.addCleanup(self.proxy.let_go)

    def wait_held(self, host):
        host.wait(self.proxy.seen.is_set, "the proxy holds a request")

    def allow(self, operation, *resources):
        words = ["--add", "--allow-principal", "User:ANONYMOUS"]
        words += ["--operation", operation, "--resource-pattern-type", "prefixed", *resources]
        java_group.administer("AclCommand", self.bootstrap, *words)

    def check_kills(self, host):
        letters = self.reader(f"{self.name}.dead", 1)
        for _ in range(KILLS):
            host.start_ready()
            self.send(100)
            self.produce(self.name, [("bad", "not JSON")])
            polls = iter(range(random.randrange(20)))
            host.wait(lambda: next(polls, None) is None, "some polls", every=0.01)
            host.kill()
        self.finish(host.start_ready())
        self.produce(f"{self.name}.dead", [("end", "")])
        wait_until(lambda: letters.counts()["end"], "all dead letters are read")
        self.assertEqual(KILLS, letters.counts()["bad"])

    def test_kills_with_the_file_log(self):
        self.begin("file")
        self.check_kills(self.host("register"))

    def test_kills_with_the_kafka_log(self):
        self.begin("kafka")
        self.check_kills(self.host("account", log="kafka"))

    def test_the_new_home_fences_a_paused_host_whose_commit_comes_late(self):
        self.begin("late")
        directory = tempfile.mkdtemp(prefix="shoal-journal-")
        self.addCleanup(shutil.rmtree, directory, ignore_errors=True)
        ports = free_ports(2)
        seeds = [f"127.0.0.1:{ports[0]}"]
        a, b = (
            Member(name, port, seeds, PATIENT, self.tables("account", via, directory=directory))
            for name, port, via in zip("ab", ports, (None, self.proxy.address))
        )
        for host in (a, b):
            self.addCleanup(host.close)
            host.start_ready()
        a.wait_shards("account", {"a": 2, "b": 2})
        self.send(10)
        self.check_outputs(a)
        self.proxy.hold(Request.END_TXN)
        self.send(10)
        self.wait_held(b)
        b.pause()
        a.wait_shards("account", {"a": 4})
        self.check_outputs(a)
        self.proxy.let_go()
        b.resume()
        b.says("replacing the transactional producer")
        a.wait_shards("account", {"a": 2, "b": 2})
        self.finish(a)
        self.assertNotIn("restored from a backup", b.log())

    def test_a_commit_whose_connection_breaks_ends_the_producer(self):
        self.begin("broken")
        host = self.host("register", self.proxy.address).start_ready()
        self.proxy.hold(Request.END_TXN)
        self.send()
        self.wait_held(host)
        self.proxy.crash("no topic")
        host.says("replacing the transactional producer")
        self.finish(host)

    def test_a_commit_that_times_out_ends_the_producer_although_its_retry_succeeds(self):
        self.begin("timed-out")
        tables = self.tables("register", self.proxy.address)
        tables["kafka"]["client"] = {"socket.timeout.ms": 4_000}
        host = self.enterContext(Host(tables)).start_ready()
        self.proxy.hold(Request.END_TXN)
        self.send()
        self.wait_held(host)
        self.proxy.abandon()
        host.says("replacing the transactional producer")
        self.proxy.let_go()
        self.finish(host)

    def test_outputs_behind_a_hanging_transaction_are_reported_with_a_remedy(self):
        self.begin("hanging")
        settings = {"bootstrap.servers": self.bootstrap, "transaction.timeout.ms": 600_000}
        other = Producer({**settings, "transactional.id": "hanging"})
        other.init_transactions(60)
        other.begin_transaction()
        other.produce("hanging.out", b"never committed", b"other", partition=0)
        self.assertEqual(0, other.flush(60))
        host = self.enterContext(Host(self.tables(), progress_warning="1s")).start_ready()
        self.send()

        def remedy():
            return re.search(
                r"--bootstrap-server \S+ (abort .*? --start-offset \d+)",
                " ".join(host.shoal("why")[1].split()),
            )

        words = host.wait(remedy, "`shoal why` names the partition", every=0.5)[1].split()
        tool = java_group.java("org.apache.kafka.tools.TransactionsCommand", "--bootstrap-server")
        subprocess.run([*tool, self.bootstrap, *words], check=True, timeout=180)
        self.check_outputs(host)
        host.wait(lambda: host.shoal("why")[0] == 0, "the warning ends", every=0.5)
        self.finish(host)

    def test_a_stop_commits_the_last_outputs(self):
        self.begin("stop")
        tables = self.tables()
        tables["kafka"]["transaction_interval"] = "5s"
        with Host(tables) as host:
            host.start_ready()
            for _ in range(2):
                self.send()
                host.wait_finished(self.sent.total())
            self.assertEqual(0, host.stop())
            wait_until(lambda: self.out.counts() == self.sent, host.log)

    def test_a_refused_emit_stops_only_its_shard(self):
        self.begin("refused", {"max.message.bytes": "100000"})
        tables = self.tables("account")
        tables["kafka"]["client"] = {"compression.codec": "none"}  # the long alert would shrink
        host = self.enterContext(Host(tables, lanes=2)).start_ready()
        self.send()
        self.check_outputs(host)
        ids = {key: dict(records[0].headers())["shoal-emit-id"] for key, records in self.out.records.items()}
        shard_of = {key: emit_id.split(b"/")[2] for key, emit_id in ids.items()}
        others = [key for key in KEYS if shard_of[key] != shard_of["key-0"]]
        self.send(keys=["key-0"], then="long alert")
        self.send(3)
        shard = f"type account shard {shard_of['key-0'].decode()}"
        self.wait_unhealthy(host, shard, "refused.out", "max.message.bytes")
        self.send(keys=others)
        host.wait(lambda: all(self.out.counts()[key] == 5 for key in others), "the other shards go on")
        self.assertEqual(1, self.out.counts()["key-0"])
        self.assertEqual(0, host.stop())
        topics.alter(self.bootstrap, "refused.out", {"max.message.bytes": "1000000"})
        self.finish(host.start())

    def test_client_settings_are_fitted_to_the_transaction_timeout(self):
        clients = ({"transaction.timeout.ms": 5_000}, {"socket.timeout.ms": 60_000}, {"linger.ms": 20_000})
        for number, client in enumerate(clients):
            with self.subTest(client):
                self.begin(f"client-{number}")
                tables = self.tables()
                tables["kafka"]["client"] = client
                with Host(tables) as host:
                    self.finish(host.start())

    def test_a_refused_event_time_is_explained(self):
        self.begin("old", {"message.timestamp.before.max.ms": "3600000"})
        host = self.host().start_ready()
        producer = topics.producer(self.bootstrap)
        two_hours_ago = int(time.time() - 7_200) * 1000
        producer.produce("old", json.dumps({"by": 1, "then": "alert"}), KEYS[0], timestamp=two_hours_ago)
        self.assertEqual(0, producer.flush(60))
        self.wait_unhealthy(host, "old.out", "event time", "message.timestamp.before.max.ms")

    def test_the_topic_of_the_marks_can_become_a_journal(self):
        self.begin("switch")
        self.finish(self.host().start_ready())
        tables = self.tables(log="kafka")
        tables["sources"][0]["lost_journal"] = "continue"
        host = self.enterContext(Host(tables)).start_ready()
        self.send(keys=["new"])
        self.check_outputs(host)

    def test_a_renamed_type_keeps_its_marks_and_a_deleted_log_does_not(self):
        self.begin("renamed")
        host = self.host().start_ready()
        self.send()
        self.check_outputs(host)
        host.kill()  # the log may not say yet that these outputs are committed
        file = host.folder / "shoal.toml"
        text = file.read_text().replace(DURABLE_MODULE, renamed_module(host.folder))
        text = text.replace('type = "register"', 'type = "registry"\nlost_journal = "continue"')
        file.write_text(text.replace("[types.register]", '[types.registry]\nrenamed_from = "register"'))
        self.finish(host.start_ready())
        self.assertNotIn("renamed-registry", topics.counts(topics.admin(self.bootstrap)))
        self.assertEqual(0, host.run_with_configuration("journal", "delete", "register", "--yes")[0])
        self.send(keys=["new"])
        self.check_outputs(host.start_ready())
        emit_ids = [dict(one.headers())["shoal-emit-id"] for one in sum(self.out.records.values(), [])]
        self.assertEqual(2, len({one.split(b"/")[0] for one in emit_ids}), "the new log has another id")

    def test_a_missing_topic_is_named(self):
        self.begin("missing")
        tables = self.tables()
        tables["sinks"][0]["topic"] = "missing.later"
        topics.create(self.bootstrap, {"missing.later": 2})
        host = self.enterContext(Host(tables, progress_warning="2s")).start_ready()
        topics.delete(self.bootstrap, "missing.later")
        self.send()
        self.wait_unhealthy(host, "wait in its log", "missing.later", "create the topic")
        self.wait_unhealthy(host, "records in flight", "the check `journal`")
        topics.create(self.bootstrap, {"missing.later": 2})
        self.out = self.reader("missing.later", 2)
        self.finish(host)

    def test_missing_rights_are_named(self):
        self.begin("rights")
        host = self.host()
        command = [shoal_host.SHOAL, "kafka", "requirements", "--format", "json", *host.command()[2:]]
        acls = {one["name"]: one for one in json.loads(subprocess.check_output(command))["acls"]}
        steps = [
            ("rights-producer-", "Write --transactional-id"),
            ("rights.out", "Write --topic"),
            ("rights-marks-", "Read --group"),
        ]
        resources = {name: ["--" + acls[name]["resource"], name] for name, _ in steps}
        # Once a resource has an ACL, the broker denies whatever is not granted on it.
        self.allow("Describe", *sum(resources.values(), []))
        topics.wait_applied(self.bootstrap)
        host.start()
        self.send()
        for name, advice in steps:
            self.wait_unhealthy(host, "wait in its log", advice)
            for operation in acls[name]["operations"]:
                self.allow(operation, *resources[name])
        self.finish(host)

    def test_a_mark_beyond_a_restored_log_is_named_even_after_the_log_has_grown(self):
        self.begin("restored")
        host = self.host("account").start_ready()
        journal, backup = host.folder / "data" / "journal", host.folder / "backup"

        def add(times):
            for _ in range(times):
                self.assertEqual(200, host.ask("account", "asked", "add", {"by": 1, "then": "alert"})[0])

        add(1)
        self.assertEqual(0, host.stop())
        shutil.copytree(journal, backup)
        host.start_ready()
        add(20)
        self.assertEqual(0, host.stop())
        shutil.rmtree(journal)
        backup.rename(journal)
        self.assertEqual(0, host.run_with_configuration("journal", "accept", "--yes")[0])
        self.wait_unhealthy(host.start(), "restored from a backup")
        add(50)
        host.kill()
        self.wait_unhealthy(host.start(), "restored from a backup")
        words = host.get("/healthz?verbose")[1].split()
        topic, shard = words[words.index("--topic") + 1].split(":")
        topics.commit(self.bootstrap, words[words.index("--group") + 1], topic, {int(shard): 0})
        host.wait_equal(71, lambda: self.out.counts()["asked"], "the alerts")

    def crash_and_lose_marks(self, host):
        """The host dies during a commit. Returns the group and the marks that it had."""
        for _ in range(2):
            self.send()
            self.check_outputs(host)
        self.proxy.hold(Request.END_TXN)
        self.send()
        self.wait_held(host)
        host.kill()
        self.proxy.let_go()
        journal = dict(self.out.records[KEYS[0]][0].headers())["shoal-emit-id"].decode().split("/")[0]
        group, topic = f"{self.name}-marks-{journal}", f"{self.name}-account"
        consumer = Consumer({"bootstrap.servers": self.bootstrap, "group.id": group})
        marks = consumer.committed([TopicPartition(topic, shard) for shard in range(SHARDS)], timeout=60)
        consumer.close()
        words = "--delete", "--group", group
        java_group.administer("consumer.group.ConsumerGroupCommand", self.bootstrap, *words)
        return group, topic, {mark.partition: mark.offset for mark in marks if mark.offset > 0}

    def test_outputs_in_doubt_are_found_in_their_topic_if_their_mark_is_lost(self):
        self.begin("found")
        host = self.host("account", self.proxy.address).start_ready()
        self.crash_and_lose_marks(host)
        self.finish(host.start())

    def test_unreadable_outputs_in_doubt_wait_until_a_lost_mark_is_back(self):
        self.begin("lost")
        host = self.host("account", self.proxy.address).start_ready()
        marks = self.crash_and_lose_marks(host)
        self.allow("Write", "--topic", "lost.out")  # and so denies Read
        self.wait_unhealthy(host.start(), "has lost the output position")
        host.kill()
        self.wait_unhealthy(host.start(), "has lost the output position")
        topics.commit(self.bootstrap, *marks)
        self.wait_ready(host)
        host.says("cannot be found and sent again")
        self.allow("Read", "--topic", "lost.out")
        self.finish(host)

    def test_unreadable_outputs_in_doubt_can_be_sent_without_their_mark(self):
        self.begin("expired")
        host = self.host("account", self.proxy.address, log="kafka").start_ready()
        self.crash_and_lose_marks(host)
        self.allow("Write", "--topic", "expired.out")
        self.wait_unhealthy(host.start(), "has lost the output position", "at_least_once")
        file = host.folder / "application.toml"
        application = host.shoal("app", "show", "--document")[1]
        for outputs in ("at_least_once", "exactly_once"):
            file.write_text(application.replace("exactly_once", outputs))
            code, *output = host.shoal("apply", file, "--yes", "--allow", "pause", seconds=300)
            self.assertEqual(0, code, output)
            self.send()
            self.wait_ready(host)
        self.allow("Read", "--topic", "expired.out")

        def distinct():
            self.out.counts()
            return {key: len({one.value() for one in records}) for key, records in self.out.records.items()}

        host.wait_equal(dict(self.sent), distinct, "the alerts")

    @unittest.skipUnless(LONG, "it takes half a minute; a unit test covers the thread")
    def test_a_call_that_does_not_return_is_abandoned(self):
        self.begin("hang")
        host = self.host("register", self.proxy.address).start_ready()
        dump = [shoal_host.SHOAL, "journal", "dump", host.folder / "data" / "journal"]
        host.wait(lambda: subprocess.check_output(dump).count(b"hang-producer-") == SHARDS, "marks")
        self.proxy.hold(Request.FIND_COORDINATOR, naming="hang-marks-")
        self.send()
        host.says("a call of librdkafka has not returned")
        self.assertEqual(0, host.stop())
        self.proxy.let_go()
        self.finish(host.start())


class WithoutTransactions(ExactlyOnceCase):
    SETTINGS = {"transaction.state.log.replication.factor": 3}

    def test_the_brokers_setting_is_named_and_turns_go_on(self):
        self.begin("none")
        host = self.host().start()
        self.send()
        self.wait_unhealthy(host, "wait in its log", "transaction.state.log.replication.factor")
        host.wait_finished(len(KEYS))
        self.assertEqual(0, host.stop())

    def test_a_type_without_a_journal_is_refused(self):
        self.name = "volatile"
        tables = self.tables()
        del tables["types.register"]["durability"]
        with Host(tables) as host:
            self.assertEqual(78, host.start().process.wait(60))
            host.says("types.register.outputs", "set types.register.durability")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
