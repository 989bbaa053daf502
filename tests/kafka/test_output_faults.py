"""Kafka does not take what a host emits: a record or a batch is too large, the producer has a fatal error.

Nothing is committed past a record whose output has not arrived; after the cause is mended every record has
its effect in the topic. A durable shard keeps such an output, and its log is cut meanwhile.
"""

import unittest

import requirements
import topics
from broker_disk import cut_log
from host_case import HostCase, Quiet, records
from shoal_host import DURABLE_MODULE, Host


class OutputFaults(HostCase):
    def make(self, topic, config=None):
        """A topic and its output, which has settings of its own."""
        self.out = f"{topic}.out"
        topics.create(self.bootstrap, {topic: 1})
        topics.create(self.bootstrap, {self.out: 1}, config)

    def committed(self, topic):
        return topics.committed(self.bootstrap, topic, topic)[0]

    def test_output_too_large_for_its_topic(self):
        self.make("large", {"max.message.bytes": "10"})
        self.produce("large", records(10))
        host = self.make_host("large", out=self.out)
        host.start()
        self.wait_unhealthy(host, "large/0", self.out, "Message size too large", "retried")
        Quiet(host).check(2)
        self.assertEqual("held", host.source()["state"])
        self.assertEqual(0, host.stop())
        self.assertEqual(0, self.committed("large"))
        topics.alter(self.bootstrap, self.out, {"max.message.bytes": "100000"})
        topics.wait_applied(self.bootstrap)
        host.start_ready()
        host.wait_finished(10)
        self.assertEqual(0, host.stop())
        self.check_each_once("large", self.out)

    def test_batch_too_large_for_its_topic(self):
        """Small records, but more of them in a batch than the topic takes: the answer is a smaller batch."""
        self.make("batch", {"max.message.bytes": "1000"})
        self.produce("batch", records(500))
        # All outputs go in one batch, even where the lane is delayed between two of them.
        host = self.make_host("batch", out=self.out, kafka_client={"linger.ms": "4000"})
        host.start()
        self.wait_unhealthy(host, "batch/0", self.out, "max.message.bytes", "batch.size")
        self.assertEqual(0, host.stop())
        committed = self.committed("batch")  # a retry may have succeeded
        host = self.make_host("batch", out=self.out, kafka_client={"batch.size": "900"})
        host.start_ready()
        host.wait_finished(500 - committed)
        self.assertEqual(0, host.stop())
        self.assertEqual(500, len({record.value for record in topics.read(self.bootstrap, self.out)}))

    def test_output_of_a_durable_shard(self):
        """It is named, and comes by itself when the topic takes it."""
        topics.create(self.bootstrap, {"alerts": 1}, {"max.message.bytes": "10"})
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": DURABLE_MODULE}],
            "types.register": {"durability": "state", "shards": 1},
            "sinks": [{"name": "alerts", "topic": "alerts"}],
        }
        host = Host(tables)
        self.addCleanup(host.close)
        host.start_ready()
        self.assertEqual(200, host.ask("register", "a", "add", {"by": 1, "then": "alert"})[0])
        self.wait_unhealthy(host, "type register shard 0", "topic alerts", "max.message.bytes")
        for filled in range(199):  # more than a segment, and than what makes the next checkpoint
            self.assertEqual(200, host.ask("register", "b", "fill", {"bytes": 400_000 + filled})[0])
        freed = host.folder / "data/journal/data"
        host.wait(lambda: list(freed.glob("*.spare")), "the log is cut")
        topics.alter(self.bootstrap, "alerts", {"max.message.bytes": "100000"})
        self.wait_ready(host)
        (alert,) = topics.read(self.bootstrap, "alerts")
        self.assertEqual(b"a", alert.key)
        self.assertRegex(alert.headers["shoal-emit-id"], rb"^[0-9a-f]{16}/register/0/1/0$")

    def test_fatal_error_of_the_producer(self):
        """The broker loses the end of the output's log: the next sequence number does not follow."""
        self.make("fatal")
        host = self.make_host("fatal", out=self.out)
        host.start_ready()
        for first in range(0, 50, 10):
            self.produce("fatal", records(10, first=first))
            host.wait_finished(first + 10)
        host.wait_equal(50, lambda: self.committed("fatal"), "the committed offset")
        self.broker.stop()
        cut_log(self.broker.folder / "data" / f"{self.out}-0")
        self.broker.start()
        self.produce("fatal", records(10, first=50))
        self.wait_unhealthy(host, "outputs", "producer has a fatal error", "restart the host", livez=503)
        Quiet(host).check(2)
        self.assertEqual(50, self.committed("fatal"))
        self.assertEqual(0, host.stop())
        host.start_ready()
        host.wait_finished(10)
        self.assertEqual(0, host.stop())
        after = {int(r.value.split()[1]) for r in topics.read(self.bootstrap, self.out)}
        self.assertLessEqual({*range(50, 60)}, after)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
