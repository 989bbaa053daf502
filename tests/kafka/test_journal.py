"""Goal: with its shard logs in Kafka a host keeps what it answered for as with files: killed at any instant,
overtaken while it stood still, while the broker is away, and when that is killed; topics that would lose
records are refused by name. Method: what tests/process/durable does with directories, real hosts on a real
broker."""

import itertools
import json
import os
import pathlib
import sys
import threading
import unittest

import requirements
import topics
from broker import Broker, free_ports
from confluent_kafka import OFFSET_BEGINNING, Producer
from confluent_kafka.admin import ConfigResource
from delete_records import delete_records
from shoal_host import Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "durable"))

import test_durable  # noqa: E402
import test_owners  # noqa: E402
from clients import Client, tallies_of  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULE = os.environ["SHOAL_DURABLE_MODULE"]
test_durable.ROUNDS = 40 if os.environ.get("SHOAL_TEST_LONG") else 8
test_owners.ROUNDS = 6 if os.environ.get("SHOAL_TEST_LONG") else 2
BROKER_ROUNDS = 6 if os.environ.get("SHOAL_TEST_LONG") else 2
SHARDS = 8
FILL_BYTES = 400 * 1024
CHECKPOINT_BYTES = 4 * 1024 * 1024

prefixes = (f"journal-{number}-" for number in itertools.count())


class OnBroker:
    """A broker for the class; each test has topics of its own."""

    make_broker = Broker

    @classmethod
    def setUpClass(cls):
        cls.broker = cls.enterClassContext(cls.make_broker())

    def setUp(self):
        self.prefix = next(prefixes)
        super().setUp()

    def make_host(self, types, lanes=2, lease="100ms", cluster=None, name="test", **journal):
        own = {"log": "kafka", "lease": lease, "kafka_topic_prefix": self.prefix, **journal}
        tables = {
            "kafka": {"bootstrap_servers": self.broker.bootstrap},
            "modules": [{"path": MODULE}],
            "journal": own,
            **{f"types.{name}": policy for name, policy in types.items()},
        }
        host = Host({**tables, "cluster": cluster} if cluster else tables, lanes=lanes, name=name)
        self.addCleanup(host.close)
        return host


class Durable(OnBroker, test_durable.Durable):
    test_the_tools_say_what_a_host_has_left = None  # they read directories
    test_where_there_is_no_journal_the_tools_say_so = None
    test_what_the_log_says_of_an_entity_is_shown_by_its_host_and_from_the_directory = None
    test_a_journal_is_freed_of_what_no_shard_needs = None
    test_shards_may_be_more_than_the_files_a_process_begins_with = None  # its shards keep no files open
    test_killed_hosts_leave_no_files_behind_where_nobody_writes = None

    def start_host(self, lanes=2, **types):
        kinds = test_durable.TYPES.items()
        policies = {name: {"durability": kind, "shards": SHARDS, **types} for name, kind in kinds}
        return self.make_host(policies, lanes).start_ready()

    def test_what_the_log_says_of_an_entity_is_shown_by_its_host(self):
        host = self.start_host()
        for kind in test_durable.TYPES:
            for number in range(1, 4):
                self.assertEqual(200, host.ask(kind, "a b", "add", {"by": number})[0])
            code, records, errors = self.history(host, kind, "a b")
            self.assertEqual((0, ""), (code, errors), kind)
            self.assertEqual([1, 2, 3], [each["revision"] for each in records], kind)


class Owners(OnBroker, test_owners.Owners):
    def start_host(self):
        kinds = test_owners.TYPES.items()
        policies = {name: {"durability": kind, "shards": SHARDS} for name, kind in kinds}
        return self.make_host(policies, lease="500ms").start_ready()

    def test_a_cluster_and_standalone_hosts_keep_each_other_out_and_take_turns(self):
        policies = {"register": {"durability": "state", "shards": 1}}
        seed, other = (f"127.0.0.1:{port}" for port in free_ports(2))
        member = self.make_host(policies, cluster={"bind": seed, "seeds": [seed]}).start_ready()
        self.assertEqual(1, self.look(member, "register/a", "add")[1]["changes"])
        alone = self.make_host(policies, name="production")
        renamed = self.make_host(policies, cluster={"bind": other, "name": "new", "renamed_from": "shoal"})
        self.expect_refused([alone, renamed], f"in use by test at {seed}")
        self.assertEqual(2, self.look(member, "register/a", "add")[1]["changes"])

        stranger = self.make_host(policies, cluster={"bind": other, "seeds": [seed]}, kafka_topic_prefix="x-")
        self.assertEqual(78, stranger.start().process.wait(120))
        stranger.says("topic prefix x-' on the joining node", "journal.kafka_topic_prefix")

        self.assertEqual(0, member.stop())
        self.assertEqual(3, self.look(alone.start_ready(), "register/a", "add")[1]["changes"])
        self.expect_refused([member, self.make_host(policies, name="staging")], "standalone host production")
        self.assertEqual(4, self.look(alone, "register/a", "add")[1]["changes"])
        self.make_host(policies, name="production").start_ready()  # counts as a restart
        alone.wait(lambda: "has lost its claim" in alone.get("/livez?verbose")[1], "it is not live")

    def test_a_member_names_the_coordinator_topic_that_keeps_it_from_joining(self):
        topics.create(self.broker.bootstrap, {self.prefix + "_coordinator": 3})
        seed = f"127.0.0.1:{free_ports(1)[0]}"
        member = self.make_host({"register": {"durability": "state"}}, cluster={"bind": seed}).start()
        member.wait(lambda: "delete only this topic" in member.get("/readyz?verbose")[1], "it is named")

    def expect_refused(self, hosts, reason):
        for host in [each.start() for each in hosts]:
            self.assertEqual(78, host.process.wait(120), host.log())
            host.says(reason, "journal.kafka_topic_prefix")

    def test_a_host_that_finds_another_journal_under_the_same_name_is_refused(self):
        policies = {"register": {"durability": "state", "shards": 1}}
        seed, other = (f"127.0.0.1:{port}" for port in free_ports(2))
        coordinator = self.prefix + "_coordinator"

        def identity():
            return topics.read(self.broker.bootstrap, coordinator)[0].value[16:32].hex()

        member = self.make_host(policies, cluster={"bind": seed, "seeds": [seed]}).start_ready()
        joining = {"bind": other, "seeds": [seed], "seed_timeout": "10m"}
        in_files = self.make_host(policies, cluster=joining, log="file")
        self.assertEqual(78, in_files.start().process.wait(120))
        in_files.says("journal.log is 'file' on the joining node")
        first = identity()
        member.pause()  # or its renewals would be the first records of the new topic
        topics.delete(self.broker.bootstrap, coordinator)
        stranger = self.make_host(policies, cluster=joining).start()
        stranger.says("it is contacting")
        member.resume()
        self.assertEqual(78, stranger.process.wait(120))
        stranger.says(first, identity(), "kafka.bootstrap_servers")


class Unhurried(Client):
    """Goes on where its deadline passes: what it asked for may have happened, or will."""

    def refused(self, name, status, text):
        if json.loads(text)["code"] != "deadline":
            super().refused(name, status, text)


class UnderAsks(OnBroker):
    """Brokers fail under asks, while the host waits for them."""

    def ask_through(self, fault):
        """Nothing that was answered is lost, whatever `fault` does a few times, and asks go on."""
        kinds = test_durable.TYPES.items()
        policies = {name: {"durability": kind, "shards": SHARDS} for name, kind in kinds}
        host = self.make_host(policies, kafka_timeout="2m").start_ready()
        names = [[f"{kind}/{client}" for kind in test_durable.TYPES] for client in range(6)]
        tallies = tallies_of(name for each in names for name in each)
        clients = [Unhurried(host.port, each, tallies) for each in names]
        for client in clients:
            client.start()

        def answers():
            return sum(tally["answered"] for tally in tallies.values())

        def run_on(more=300):
            enough = answers() + more
            wait_until(lambda: answers() >= enough, lambda: f"{more} answers: {tallies} {host.log()}", 120)

        for _ in range(BROKER_ROUNDS):
            run_on()
            fault()
        run_on()
        for client in clients:
            client.ended.set()
        for client in clients:
            client.join()
        wrong = [one for client in clients for one in client.wrong]
        self.assertEqual([], wrong[:3], host.log())
        self.check(host, tallies)
        host.kill()
        self.check(host.start_ready(), tallies)

    def check(self, host, tallies):
        for name, tally in tallies.items():
            code, state = host.ask(*name.split("/"), "look", {})
            self.assertEqual(200, code, state)
            self.assertEqual(state["changes"], state["sum"], name)
            self.assertLessEqual(tally["answered"], state["changes"], f"{name}: lost")
            self.assertLessEqual(state["changes"], tally["sent"], f"{name}: twice")


class BrokerKilled(UnderAsks, unittest.TestCase):
    def test_the_only_broker_is_killed_and_started_again(self):
        def restart():
            self.broker.kill()
            self.broker.start()

        self.ask_through(restart)


class Topics(OnBroker, unittest.TestCase):
    REGISTER = {"register": {"durability": "state", "shards": 1}}
    KEEPING = {"retention.ms": "-1", "retention.bytes": "-1", "max.message.bytes": "2097152"}

    @staticmethod
    def make_broker():
        """One that soon deletes what is old enough."""
        return Broker({"log.retention.check.interval.ms": "300", "log.initial.task.delay.ms": "300"})

    def topic(self):
        return self.prefix + "register"

    def settings(self):
        client = topics.admin(self.broker.bootstrap)
        for future in client.describe_configs([ConfigResource("topic", self.topic())]).values():
            return {name: entry.value for name, entry in future.result().items()}

    def says(self, host, wanted):
        """Whether `/healthz` does, as the reason why the host is not ready."""
        code, body = host.get("/healthz?verbose")
        return code == 503 and wanted in json.dumps(body)

    def add(self, host):
        code, reply = host.ask("register", "a", "add", {"by": 1})
        self.assertEqual(200, code, reply)
        return reply["changes"]

    def test_a_topic_is_made_so_that_it_keeps_everything(self):
        host = self.make_host(self.REGISTER).start_ready()
        self.assertEqual(1, self.add(host))
        self.assertEqual(1, topics.partition_count(self.broker.bootstrap, self.topic()))
        settings = self.settings()
        self.assertEqual(
            ("delete", "-1", "-1"),
            tuple(settings[name] for name in ("cleanup.policy", "retention.ms", "retention.bytes")),
        )
        self.assertEqual(("52428800", "14400000"), (settings["segment.bytes"], settings["segment.ms"]))
        host.says("has one replica")
        self.assertNotIn("segment.bytes", host.log(1000))

    def test_a_topic_that_would_lose_records_is_refused_until_it_is_right(self):
        right = {"retention.bytes": "-1", "max.message.bytes": "2097152"}
        wrong = {**right, "retention.ms": "3600000"}
        topics.create(self.broker.bootstrap, {self.topic(): 1}, wrong)
        host = self.make_host(self.REGISTER).start()
        wanted = f"topic {self.topic()} has retention.ms=3600000, which would lose records: set it to -1"
        host.wait(lambda: wanted in host.log(1000), "the host names the setting")
        host.wait(lambda: self.says(host, wanted), "so does /healthz")
        topics.alter(self.broker.bootstrap, self.topic(), {**right, "retention.ms": "-1"})
        host.wait(lambda: host.get("/healthz")[0] == 200, "the host is ready")
        self.assertEqual(1, host.log(1000).count(wanted), "it is said once")
        self.assertEqual(1, self.add(host))
        host.says("has segment.bytes=", "set them to 52428800 and 14400000")

    def test_settings_that_are_changed_later_are_set_back(self):
        """Kafka resets each setting that an alteration does not name: those of the operator stay."""
        host = self.make_host(self.REGISTER).start_ready()
        self.assertEqual(1, self.add(host))
        self.expire()
        self.assertEqual(2, self.add(host))
        own = {"segment.bytes": "1048576"}
        changes = (("retention.ms", "60000", "-1"), ("cleanup.policy", "compact", "delete"))
        for name, wrong, right in changes:
            topics.alter(self.broker.bootstrap, self.topic(), {**own, name: wrong})
            self.assertEqual(200, host.ask("register", "a", "look")[0])
            host.wait(lambda: f"{name}={wrong}" in host.log(1000), f"{name} is named")
            host.wait(lambda: self.settings()[name] == right, f"{name} is set back", every=0.2)
            self.assertEqual("1048576", self.settings()["segment.bytes"])
        host.wait(self.begins_with_a_checkpoint, "a checkpoint is all that is left", every=0.2)
        host.kill()
        host.start_ready()
        self.assertEqual(3, self.add(host))
        self.assertNotIn("offset reset", host.log(1000))
        self.assertNotIn("can no longer write the shard's log", host.log(1000))

    def begins_with_a_checkpoint(self):
        """Behind the claim, only a message in which a checkpoint begins ends with the name of its host."""
        left = topics.read(self.broker.bootstrap, self.topic(), {0: OFFSET_BEGINNING})
        return left and left[0].value.endswith(b"test")

    def expire(self):
        """All that is there is deleted by its age. So may be what is written until the broker has heard of
        the next alteration."""
        end = self.offsets()[1]

        def is_gone():
            topics.alter(self.broker.bootstrap, self.topic(), {"retention.ms": "1"})
            return self.offsets()[0] >= end

        wait_until(is_gone, lambda: f"the log begins at {end}", every=0.2)

    def test_another_services_type_is_refused(self):
        names = ["orders", "payments"]
        for name in names:
            topics.create(self.broker.bootstrap, {self.prefix + name: 1})
        hosts = [self.make_fed(name) for name in names]
        hosts[0].start_ready()
        self.assertEqual(1, self.add(hosts[0]))
        self.assertEqual(0, hosts[0].stop())
        hosts[1].start()
        hosts[1].wait(lambda: self.says(hosts[1], "belongs to host of-orders, which"), "/healthz names it")
        for words in ("host of-payments feeds it from", "another journal.kafka_topic_prefix"):
            hosts[1].wait(lambda: self.says(hosts[1], words), f"/healthz says {words}")
        self.assertEqual(0, hosts[1].stop())
        self.assertEqual(2, self.add(hosts[0].start_ready()), "it goes on")
        hosts[0].pause()  # its claim expires
        renamed = self.make_fed("payments", renamed_topics="accept").start_ready()
        self.assertEqual(3, self.add(renamed), "with the states of the first")
        hosts[0].resume()
        self.assertNotEqual(200, hosts[0].ask("register", "a", "add", {"by": 1})[0])
        hosts[0].wait(lambda: "host of-payments has owned it since" in hosts[0].log(1000), "it is logged")

    def make_fed(self, name, **policy):
        source = {"name": "ones", "topics": [self.prefix + name], "type": "register", "message": "add"}
        tables = {
            "kafka": {"bootstrap_servers": self.broker.bootstrap},
            "modules": [{"path": MODULE}],
            "journal": {"log": "kafka", "lease": "100ms", "kafka_topic_prefix": self.prefix},
            "sources": [{**source, "dead_letter_topic": ""}],
            "types.register": {"durability": "state", **policy},
        }
        host = Host(tables, name=f"of-{name}")
        self.addCleanup(host.close)
        return host

    def test_foreign_records_are_skipped_and_counted(self):
        bootstrap = self.broker.bootstrap
        topics.create(bootstrap, {self.topic(): 1}, self.KEEPING)
        topics.produce(bootstrap, self.topic(), [(None, b"before the identity")])
        host = self.make_host(self.REGISTER).start_ready()
        self.assertEqual(1, self.add(host))
        stranger = Producer({"bootstrap.servers": bootstrap, "transactional.id": self.prefix, "log_level": 2})
        stranger.init_transactions(60)
        stranger.begin_transaction()
        stranger.produce(self.topic(), value=b"in a transaction")
        stranger.flush(60)
        self.assertEqual(2, self.add(host))
        end = self.offsets()[1]
        stranger.commit_transaction(60)
        host.wait(lambda: self.offsets()[1] > end, "the transaction's marker has taken an offset")
        self.assertEqual(3, self.add(host))
        self.assertEqual(3, host.status()["journal_foreign_records_total"])
        host.says(f"topic {self.topic()} partition 0 has a foreign record at offset 0")
        host.kill()
        self.assertEqual(4, self.add(host.start_ready()))

    def test_a_copy_with_other_offsets_is_refused_and_left_as_it_is(self):
        bootstrap = self.broker.bootstrap
        types = {"register": {"durability": "state", "shards": 2}}
        host = self.make_host(types).start_ready()
        self.assertEqual(1, self.add(host))
        self.assertEqual(0, host.stop())
        # As after a checkpoint, partition 1 has lost its claim. Partition 0 keeps its offsets.
        copied = topics.read(bootstrap, self.topic(), {1: 1})
        copy = "copy-" + self.topic()
        topics.create(bootstrap, {copy: 2}, self.KEEPING)
        topics.produce(bootstrap, copy, [(each.key, each.value, each.partition) for each in copied])
        host = self.make_host(types, kafka_topic_prefix="copy-" + self.prefix).start()
        wanted = f"topic {copy} partition 1: the log is a copy with other offsets"
        host.wait(lambda: self.says(host, wanted), "/healthz names the copy")
        self.assertEqual(0, host.stop())
        left = topics.read(bootstrap, copy)
        self.assertCountEqual([each.value for each in copied], [each.value for each in left])

    def test_another_partition_count_is_refused(self):
        topics.create(self.broker.bootstrap, {self.topic(): 3})
        host = self.make_host(self.REGISTER).start()
        wanted = f"topic {self.topic()} has 3 partitions, but type register has 1 shards"
        host.wait(lambda: wanted in host.log(1000), "the host names the counts")
        host.wait(lambda: self.says(host, wanted), "so does /healthz")
        self.assertEqual(0, host.stop())

    def test_a_broker_that_stands_still_is_named(self):
        host = self.make_host(self.REGISTER).start_ready()
        client = Unhurried(host.port, ["register/a"], tallies_of(["register/a"]))
        self.addCleanup(client.join)
        self.addCleanup(client.ended.set)
        client.start()
        self.addCleanup(self.broker.resume)
        self.broker.pause()
        host.wait(lambda: self.says(host, "the journal's broker is not responding"), "so does /healthz")
        host.wait(lambda: "[slow_journal] type register" in host.shoal("why")[1], "it is slow", every=0.2)
        self.broker.resume()
        host.wait(lambda: host.get("/healthz")[0] == 200, "the host is ready")

    def test_a_topic_that_is_deleted_or_made_anew_is_named(self):
        host = self.make_host(self.REGISTER).start_ready()
        self.assertEqual(1, self.add(host))
        topics.delete(self.broker.bootstrap, self.topic())
        self.wait_named(host, "was deleted")
        self.assertNotIn(self.topic(), topics.admin(self.broker.bootstrap).list_topics(timeout=10).topics)
        topics.create(self.broker.bootstrap, {self.topic(): 1})
        self.wait_named(host, "was recreated")
        host.kill()
        host.start().wait(lambda: self.says(host, "was recreated"), "a restart changes nothing")
        host.kill()
        code, output = host.run_with_configuration("journal", "delete", "register", "--yes")
        self.assertEqual(0, code, output)
        host.start_ready()
        self.assertEqual(1, self.add(host), "a journal that begins")

    def test_a_topic_that_is_made_anew_at_once_is_named(self):
        host = self.make_host(self.REGISTER, kafka_timeout="2s").start_ready()
        self.assertEqual(1, self.add(host))
        topics.delete(self.broker.bootstrap, self.topic())
        host.wait(lambda: self.made(), "the topic is there again")
        self.assertNotEqual(200, self.ask_long(host, 5_000)[0], "nobody begins with an empty topic")
        self.wait_named(host, "was recreated")

    def made(self):
        try:
            topics.create(self.broker.bootstrap, {self.topic(): 1})
        except topics.KafkaException:
            return False  # the former one is still on its way out
        return True

    def wait_named(self, host, what):
        wanted = f"topic {self.topic()} {what}, and its contents are lost"
        host.wait(lambda: self.says(host, wanted), f"/healthz says that it {what}")
        host.says(wanted)
        self.assertEqual(1, host.log(1000).count(wanted), "it is said once")

    def test_what_is_below_a_checkpoint_goes(self):
        host = self.make_host(self.REGISTER, lanes=1).start_ready()
        fills = CHECKPOINT_BYTES // FILL_BYTES + 8
        for number in range(fills):
            code, reply = host.ask("register", "a", "fill", {"bytes": FILL_BYTES + number})
            self.assertEqual(200, code, reply)
        host.wait(lambda: self.offsets()[0] > 0, "records are deleted", every=0.2)
        host.kill()
        host.start_ready()
        code, reply = host.ask("register", "a", "look", {})
        self.assertEqual((200, fills), (code, reply["changes"]))

    def offsets(self):
        """The first that is there and the next that will be."""
        one = topics.consumer(self.broker.bootstrap, "shoal-tests-look")
        try:
            partition = topics.TopicPartition(self.topic(), 0)
            return topics.answered(lambda: one.get_watermark_offsets(partition, timeout=10), "its offsets")
        finally:
            one.close()

    def test_while_the_broker_is_away_nothing_is_answered_and_then_it_goes_on(self):
        host = self.make_host(self.REGISTER, kafka_timeout="2m").start_ready()
        self.assertEqual(1, self.add(host))
        self.broker.stop()
        answers = []
        asking = threading.Thread(target=lambda: answers.append(self.ask_long(host)))
        asking.start()
        wanted = "the journal is blocked: no broker"
        host.wait(lambda: wanted in host.log(1000), "the host says what it waits for")
        host.wait(lambda: host.get("/healthz")[0] == 503, "the host is not ready")
        self.assertEqual([], answers)
        self.broker.start()
        asking.join()
        self.assertEqual([(200, 2)], answers)
        host.wait(lambda: host.get("/healthz")[0] == 200, "the host is ready")
        self.assertEqual(3, self.add(host))

    def test_what_is_not_written_in_time_is_in_doubt_and_the_shard_gets_its_log_back(self):
        host = self.make_host(self.REGISTER, kafka_timeout="6s").start_ready()
        self.assertEqual(1, self.add(host))
        self.broker.stop()
        code, _ = self.ask_long(host, 10_000)
        self.assertEqual(504, code)
        host.says("can no longer write the shard's log (claiming the log again)")
        self.broker.start()
        host.wait(lambda: host.get("/healthz")[0] == 200, "the host has its log again")
        code, reply = host.ask("register", "a", "look", {})
        self.assertEqual(200, code, reply)
        self.assertIn(reply["changes"], (1, 2), "it may have taken effect")

    def ask_long(self, host, timeout_ms=110_000):
        """On a connection of its own: (HTTP status, changes)."""
        connection = host.connect()
        connection.timeout = 120
        body = json.dumps({"message": "add", "body": {"by": 1}, "timeout_ms": timeout_ms})
        headers = {"Content-Type": "application/json"}
        connection.request("POST", "/v1/entities/register/a/ask", body, headers)
        answer = connection.getresponse()
        reply = json.loads(answer.read())
        connection.close()
        return answer.status, reply.get("changes")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
