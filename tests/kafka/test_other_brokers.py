"""Goal: hosts work with brokers that hide or refuse topic settings, as Redpanda and MSK Serverless do, and
with the tiered storage of Kafka 3.6 and 3.7. Method: a proxy imitates them in front of a real broker."""

import os
import re
import unittest
from typing import ClassVar

from confluent_kafka.admin import ConfigResource

import requirements
import shoal_host
import topics
from broker import free_ports, proxied_listener
from host_case import HostCase, records
from imitating_proxy import ImitatingProxy

PROXY, BEHIND_PROXY = free_ports(2)
UNCLEAN = "unclean.leader.election.enable"


class OtherBrokers(HostCase):
    SETTINGS: ClassVar = proxied_listener(PROXY, BEHIND_PROXY)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.proxy = ImitatingProxy(PROXY, BEHIND_PROXY)
        cls.addClassCleanup(cls.proxy.close)

    def setUp(self):
        self.proxy.reset()

    def durable_host(self, prefix, log="kafka", **policy):
        tables = {
            "kafka": {"bootstrap_servers": self.proxy.address},
            "modules": [{"path": os.environ["SHOAL_DURABLE_MODULE"]}],
            "journal": {"log": log, "lease": "100ms", "kafka_topic_prefix": prefix},
            "types.register": {"durability": "state", "shards": 1, **policy},
            "sinks": [{"name": "alerts", "topic": "out"}],
        }
        return self.enterContext(shoal_host.Host(tables))

    def add(self, host, **body):
        code, reply = host.ask("register", "a", "add", {"by": 1, **body})
        self.assertEqual(200, code, reply)
        return reply["changes"]

    def setting(self, topic, name):
        client = topics.admin(self.bootstrap)
        (future,) = client.describe_configs([ConfigResource("topic", topic)]).values()
        return future.result()[name].value

    def test_settings_that_are_not_reported(self):
        self.proxy.unreported = [UNCLEAN, "min.insync.replicas", "flush.messages", "retention.bytes"]
        host = self.durable_host("hidden-").start()
        self.wait_unhealthy(host, "do not report retention.bytes")
        self.proxy.unreported.pop()
        self.assertEqual(1, self.add(host.wait_ready()))
        self.assertNotIn("flush.messages", host.log(1000))

    def test_only_the_settings_that_are_refused_are_omitted(self):
        self.proxy.refused = [UNCLEAN]
        self.assertEqual(1, self.add(self.durable_host("one-").start_ready()))
        self.assertEqual("52428800", self.setting("one-register", "segment.bytes"))
        self.proxy.refused += ["segment.bytes", "segment.ms"]
        self.assertEqual(1, self.add(self.durable_host("three-").start_ready()))
        self.assertEqual("2097152", self.setting("three-register", "max.message.bytes"))

    def test_a_topic_whose_required_setting_is_refused_is_created_by_hand(self):
        self.proxy.refused = ["retention.bytes"]
        host = self.durable_host("manual-").start()
        advice = re.compile(r"topic (\S+) cannot be created.*? created with (\d+) partitions, (.*?);")
        created = set()

        def follow_advice():
            code, text = host.get("/healthz?verbose")
            for topic, count, listed in advice.findall(text):
                if topic not in created:
                    settings = dict(one.split("=") for one in listed.split(", "))
                    topics.create(self.bootstrap, {topic: int(count)}, settings)
                    created.add(topic)
            return code == 200

        host.wait(follow_advice, "the host is ready", every=0.2)
        self.assertIn("manual-register", created)
        self.assertEqual(1, self.add(host))

    def test_the_topic_of_output_positions_needs_no_settings(self):
        self.proxy.refused = ["retention.ms", "segment.ms", UNCLEAN]
        host = self.durable_host("once-", "file", outputs="exactly_once").start_ready()
        self.add(host, then="alert")
        host.wait(lambda: topics.read(self.bootstrap, "out", isolation="read_committed"), "the alert")

    def test_a_log_is_recovered_from_tiered_storage(self):
        host = self.durable_host("tiered-").start_ready()
        self.assertEqual(1, self.add(host))
        host.kill()
        self.proxy.is_tiered = True
        self.assertEqual(2, self.add(host.start_ready(180)))
        self.assertGreater(self.proxy.cancelled_reads, 0)

    def test_a_backlog_is_read_from_tiered_storage_without_a_stall_for_each_fetch(self):
        topics.create(self.bootstrap, {"old": 1, "old.out": 1})
        self.produce("old", records(300, b"x" * 100_000))
        self.proxy.is_tiered = True
        host = self.make_host("old", self.proxy.address, out="old.out", dead_letter_topic="").start_ready()
        host.wait_finished(300, 180)
        # A stall is at most 150 short fetches, and the backlog takes about 30 long ones.
        self.assertIn(self.proxy.cancelled_reads, range(1, 1_500))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
