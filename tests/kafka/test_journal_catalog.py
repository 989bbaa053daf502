"""Goal: with the Kafka log too, a type never starts empty while the journal has its states, or had them in a
topic that is gone. Method: the cases of tests/process/durable/test_abandoned.py, and those that only Kafka
has, on a real broker."""

import unittest

import requirements
import topics
from test_journal import MODULE, OnBroker  # which makes the process tests importable

import test_abandoned


class Abandoned(OnBroker, test_abandoned.Abandoned):
    def journal_tables(self):
        journal = {"log": "kafka", "lease": "100ms", "kafka_topic_prefix": self.prefix}
        return {"kafka": {"bootstrap_servers": self.broker.bootstrap}, "journal": journal}

    def test_a_deleted_topic_is_not_mistaken_for_a_new_type(self):
        cluster = self.cluster(MODULE, register=test_abandoned.DURABLE).start().wait_up()
        a, b = cluster.hosts
        self.add(a, "register", 1)
        b.kill()
        topics.delete(self.broker.bootstrap, self.prefix + "register")
        b.start().wait(lambda: "was deleted" in b.get("/healthz?verbose")[1], "the restarted member says so")
        why = b.shoal("why", "--format", "json")[1]
        for words in ("journal_refused", "shoal journal delete register"):
            self.assertIn(words, why)
        self.assertNotIn(self.prefix + "register", topics.counts(topics.admin(self.broker.bootstrap)))

    def test_a_file_journal_is_not_left_behind(self):
        host = self.host(register=test_abandoned.DURABLE)
        file = host.folder / "shoal.toml"
        in_kafka = file.read_text()
        file.write_text(in_kafka.replace('log = "kafka"', 'log = "file"'))
        self.run_once(host, "register", 1)
        export = ("journal", "export", "--to", str(self.files / "export"))
        self.assertEqual(0, host.run_with_configuration(*export)[0])
        file.write_text(in_kafka.replace(self.prefix, "refused-" + self.prefix))
        self.expect_refused(host, "register", "it lacks the log register", "shoal journal import")
        file.write_text(in_kafka)
        code, output = host.run_with_configuration("journal", "import", "--from", export[-1])
        self.assertEqual(0, code, output)
        self.run_once(host, "register", 2)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
