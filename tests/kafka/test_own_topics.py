"""Goal: the topics that a host creates are replicated, and keep dead letters until they are settled. Other
topics stay as they are. Method: real brokers with Kafka's defaults; the commands of `shoal why` are run."""

import json
import os
import pathlib
import shlex
import tempfile
import unittest
from typing import ClassVar

from confluent_kafka import OFFSET_BEGINNING
from confluent_kafka.admin import ConfigResource

import java_group
import requirements
import topics
from cluster import Cluster
from shoal_host import Host
from test_letter_commands import LettersCase

WEEK_MS = str(7 * 24 * 3600 * 1000)
TOOLS = {
    "kafka-configs.sh": "ConfigCommand",
    "kafka-delete-records.sh": "DeleteRecordsCommand",
    "kafka-reassign-partitions.sh": "reassign.ReassignPartitionsCommand",
}


class TopicsCase(LettersCase):
    def setting(self, topic, name):
        client = topics.admin(self.bootstrap)
        (described,) = client.describe_configs([ConfigResource("topic", topic)]).values()
        return described.result(60)[name].value

    def issue(self, code, word=""):
        issues = self.host.status()["issues"]
        return next((one for one in issues if one["code"] == code and word in str(one)), None)

    def wait_issue(self, code, word=""):
        self.host.wait(lambda: self.issue(code, word), f"{code} names {word}", every=0.2)
        return self.issue(code, word)

    def wait_no_issue(self, code):
        self.host.wait(lambda: not self.issue(code), f"{code} ends", every=0.2)

    def follow(self, issue):
        words = shlex.split(issue["command"])
        if words[0] == "echo":
            file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / words[3]
            file.write_text(words[1], encoding="utf-8")
            words = [str(file) if word == file.name else word for word in words[5:]]
        self.assertEqual("--bootstrap-server", words[1])
        java_group.administer(TOOLS[words[0]], *words[2:])


class Letters(TopicsCase):
    SETTINGS: ClassVar = {
        "auto.create.topics.enable": "true",
        "log.retention.ms": WEEK_MS,
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
    }

    def numbers(self, topic):
        partitions = range(topics.partition_count(self.bootstrap, topic))
        records = topics.read(self.bootstrap, topic, dict.fromkeys(partitions, OFFSET_BEGINNING))
        return sorted(json.loads(one.value)["number"] for one in records)

    def wait_numbers(self, wanted, topic):
        self.host.wait(lambda: self.numbers(topic) == wanted, f"{topic} has only {wanted}", every=0.5)

    def grant(self, topic, *operations):
        words = [word for operation in operations for word in ("--operation", operation)]
        words += ["--allow-principal", "User:ANONYMOUS", "--topic", topic]
        java_group.administer("AclCommand", self.bootstrap, "--add", *words)
        topics.wait_applied(self.bootstrap)

    def test_only_settled_letters_of_this_application_are_deleted(self):
        """The topic of `desk` is as an earlier release has created it."""
        created, adopted = self.topic("book.dead-letters"), self.topic("desk.dead-letters")
        topics.create(self.bootstrap, {adopted: 1})
        self.start()
        self.assertEqual("-1", self.setting(created, "retention.ms"))
        self.send("book", b"ann", [1])
        self.wait_pending(1)
        (own,) = topics.read(self.bootstrap, created)
        strangers = {**own.headers, "shoal-letter-id": "00000000000000a1-0"}
        producer = topics.producer(self.bootstrap)
        producer.produce(created, b'{"number": 2}', own.key, own.partition, headers=strangers)
        self.assertEqual(0, producer.flush(60))
        for number, entity in enumerate((b"ann", b"bob", b"ann")):
            self.send("desk", entity, [number])
            self.wait_pending(3 + number)
        self.assertEqual({"discarded": 4}, self.settle("discard", "--id", "ann"))

        doubt = self.wait_issue("dead_letters_undeleted", "another application")
        self.assertEqual([2], self.numbers(created))
        self.assertEqual([1, 2], self.numbers(adopted), "a pending letter keeps the later ones")
        self.assertEqual("-1", self.setting(adopted, "retention.ms"))
        self.follow(doubt)
        self.host.ask("desk", "bob", "allow", {"limit": 9})
        self.assertEqual({"replayed": 1}, self.settle("replay"))
        self.wait_numbers([], adopted)
        self.wait_no_issue("dead_letters_undeleted")
        self.assertEqual(([], 0), (self.numbers(created), self.pending()))

    def test_a_letter_without_a_log_or_a_group_is_not_deleted(self):
        letters = self.topic("book.dead-letters")
        self.start("none")
        self.send("book", b"ann", [1])
        self.wait_pending(1)
        (own,) = topics.read(self.bootstrap, letters)
        strangers = {**own.headers, "shoal-letter-id": "00000000000000a0-0"}
        del strangers["shoal-source-group"]
        producer = topics.producer(self.bootstrap)
        producer.produce(letters, b'{"number": 2}', own.key, own.partition, headers=strangers)
        self.assertEqual(0, producer.flush(60))
        self.assertEqual({"discarded": 2}, self.settle("discard"))
        self.wait_issue("dead_letters_undeleted", "another application")
        self.assertEqual([2], self.numbers(letters))

    def test_a_deleted_topic_is_created_again(self):
        letters = self.topic("book.dead-letters")
        self.start()
        topics.delete(self.bootstrap, letters)
        self.send("book", b"ann", [1])
        client = topics.admin(self.bootstrap)
        self.host.wait(lambda: letters in topics.counts(client), "the topic exists", seconds=120, every=0.5)
        self.host.wait(lambda: self.numbers(letters), "the letter is written", seconds=120, every=0.5)
        self.assertEqual("-1", self.setting(letters, "retention.ms"))

    def test_missing_rights_and_a_foreign_topic(self):
        restricted, foreign = self.topic("book.dead-letters"), self.topic("desk.dead-letters")
        topics.create(self.bootstrap, {restricted: 1, foreign: 1})
        self.produce(foreign, [(None, b'{"number": 7}')])
        self.grant(restricted, "Read", "Write", "DescribeConfigs")
        self.start("none")
        self.send("book", b"ann", [1])
        self.send("book", b"bob", [2])
        self.wait_pending(3)
        self.wait_issue("dead_letters_expiring", "--operation AlterConfigs")
        self.assertEqual(WEEK_MS, self.setting(foreign, "retention.ms"))
        self.follow(self.wait_issue("dead_letters_expiring", foreign))
        self.grant(restricted, "AlterConfigs")
        self.assertEqual({"discarded": 3}, self.settle("discard"))
        self.wait_issue("dead_letters_undeleted", "--operation Delete")
        self.assertIsNone(self.issue("dead_letters_expiring"))
        self.assertEqual([1, 2], self.numbers(restricted))
        self.grant(restricted, "Delete")
        self.wait_numbers([], restricted)
        self.assertEqual([7], self.numbers(foreign))

    def test_a_source_without_offsets_creates_its_topic_for_the_first_letter(self):
        """The brokers may create the sink's topic, but not that one."""
        topic, letters = self.topic("book"), self.topic("book.dead-letters")
        topics.create(self.bootstrap, {topic: 2})
        source = {"name": "book", "type": "book", "message": "entry", "topics": [topic], "offsets": "none"}
        tables = {**self.without_kafka(), "kafka": {"bootstrap_servers": self.bootstrap}, "sources": [source]}
        tables["sinks"] = [{"name": "out", "topic": self.topic("out")}]
        self.host = self.enterContext(Host(tables)).start_ready()
        self.allow("ann", 1)
        self.send("book", b"ann", [0])
        self.host.wait_finished(1)
        self.assertNotIn(letters, topics.counts(topics.admin(self.bootstrap)))
        self.send("book", b"ann", [1])
        self.wait_pending(1)
        self.assertEqual("-1", self.setting(letters, "retention.ms"))
        self.allow("ann")
        self.assertEqual({"replayed": 1}, self.settle("replay"))


class Replicas(TopicsCase):
    @classmethod
    def setUpClass(cls):
        defaults = {"default.replication.factor": 1, "min.insync.replicas": 1}
        cls.cluster = cls.enterClassContext(Cluster(lambda node: defaults))
        cls.bootstrap = cls.cluster.bootstrap

    def replication(self, topic):
        partitions = topics.admin(self.bootstrap).list_topics(timeout=60).topics[topic].partitions
        return {len(one.replicas) for one in partitions.values()}, self.setting(topic, "min.insync.replicas")

    def run_host(self, name, **journal):
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"log": "kafka", "kafka_topic_prefix": f"{name}-", **journal},
            "modules": [{"path": os.environ["SHOAL_ENTRIES_MODULE"]}],
            "types": {"book": {"durability": "state"}, "desk": {"durability": "none"}},
            "sources": [{"name": name, "type": "book", "message": "entry", "topics": [name]}],
        }
        self.host = self.enterContext(Host(tables)).start_ready()
        return f"{name}-book", f"{name}-_catalog", f"{name}.dead-letters"

    def test_three_replicas_while_a_broker_is_down(self):
        topics.create(self.bootstrap, {"down": 2}, replicas=3)
        self.cluster.brokers[2].kill()
        self.addCleanup(self.cluster.start_all)
        client = topics.admin(self.cluster.brokers[0].bootstrap)
        topics.answered(lambda: len(client.list_topics(timeout=10).brokers) == 2, "the broker is fenced")
        for topic in self.run_host("down"):
            self.assertEqual(({3}, "2"), self.replication(topic), topic)

    def test_the_printed_reassignment_ends_in_the_same_replication(self):
        topics.create(self.bootstrap, {"few": 2}, replicas=3)
        self.run_host("few", kafka_replication_factor=1)
        self.assertEqual(0, self.host.stop())
        own = self.run_host("few")
        self.assertEqual([({1}, "1")] * 3, [*map(self.replication, own)])
        self.follow(self.wait_issue("too_few_replicas"))
        self.wait_no_issue("too_few_replicas")
        self.host.wait(lambda: [*map(self.replication, own)] == [({3}, "2")] * 3, "the minimum", every=1)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
