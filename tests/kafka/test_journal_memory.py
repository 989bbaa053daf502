"""Goal: with the Kafka log too, a host refuses a journal that is not its own, and a single replica is synced.
Method: the cases of tests/process/durable/test_missing_data.py, and those that only Kafka has."""

import os
import unittest
from unittest import mock

import requirements
import topics
from confluent_kafka.admin import ConfigResource
from test_journal import OnBroker  # which makes the process tests importable

import test_missing_data


class AnotherJournal(OnBroker, test_missing_data.AnotherJournal):
    def journal_tables(self):
        journal = {"log": "kafka", "lease": "100ms", "kafka_topic_prefix": self.prefix}
        return {"kafka": {"bootstrap_servers": self.broker.bootstrap}, "journal": journal}

    def topics_with(self, prefix):
        names = topics.counts(topics.admin(self.broker.bootstrap))
        return [name for name in names if name.startswith(prefix)]

    def elsewhere(self):
        return mock.patch.dict(os.environ, SHOAL_JOURNAL__KAFKA_TOPIC_PREFIX="typo-" + self.prefix)

    def expect_refused(self, host):
        self.assertIn(f"has used in the topics {self.prefix}*", self.refusal_of(host))
        self.assertEqual([], self.topics_with("typo-" + self.prefix))

    def refusal_of(self, host):
        self.expect_why(host.start(), "journal_refused", *test_missing_data.WAYS_OUT)
        self.assertEqual(0, host.stop())
        return host.log()

    def test_another_cluster_neither_claims_nor_deletes_the_journal(self):
        first, second = self.host(), self.host(name="second")
        self.run_once(first, 1)
        with mock.patch.dict(os.environ, SHOAL_CLUSTER__NAME="other"):
            self.expect_exit(second, "the journal belongs to cluster 'shoal'", "cluster.renamed_from")
            code, output = second.run_with_configuration("journal", "delete", "register", "--yes")
            self.assertEqual((1, True), (code, "belongs to cluster 'shoal'" in output), output)
            with mock.patch.dict(os.environ, SHOAL_CLUSTER__RENAMED_FROM="shoal"):
                self.run_once(second, 2)
        self.expect_exit(first, "belongs to cluster 'other'")

    def test_an_export_is_checked_against_the_memory_and_the_catalog(self):
        host, other = self.host(), self.host()
        self.run_once(host, 1)
        for one, name in ((host, "checked"), (other, "unchecked")):
            code, output = one.run_with_configuration("journal", "export", "--to", str(self.files / name))
            self.assertEqual((0, one is other), (code, "cannot tell whether" in output), output)
        topics.delete(self.broker.bootstrap, self.prefix + "register")
        self.expect_no_export(other, "was deleted or recreated", "shoal journal delete register")

    def test_topics_with_one_replica_sync_each_write(self):
        self.run_once(self.host(), 1)
        topics.wait_applied(self.broker.bootstrap)
        admin = topics.admin(self.broker.bootstrap)
        resources = [ConfigResource("topic", name) for name in self.topics_with(self.prefix)]
        settings = [one.result(60) for one in admin.describe_configs(resources).values()]
        self.assertEqual(["1"] * 4, [one["flush.messages"].value for one in settings])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
