"""Goal: each output is committed once although the brokers lose a transaction's marker, as Kafka 4.3 and 4.4
do for a partition without a leader (KAFKA-20734). Method: two such brokers, whatever SHOAL_TEST_KAFKA says.
A proxy holds the commit until the second is down. The test then runs the command that `shoal why` prints."""

import collections
import os
import re
import subprocess
import unittest

os.environ["SHOAL_TEST_KAFKA"] = "4.4.0"

from confluent_kafka.admin import NewTopic

import java_group
import requirements
import topics
from broker import Broker, free_ports
from cluster import SMALL_HEAP
from shoal_host import Host
from silent_proxy import Request, SilentProxy
from test_exactly_once import SHARDS, ExactlyOnceCase
from waiting import wait_until

# A broker that Kafka's own tool has formatted has all features of its release.
FORMATTED = ("--release-version", "4.4")
PROTOCOLS = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:PLAINTEXT"


class LostMarkers(ExactlyOnceCase):
    @classmethod
    def setUpClass(cls) -> None:
        """Each test has its own brokers."""

    def start_brokers(self, outputs_on: list[int], offsets_on: int) -> None:
        """The first broker coordinates the transactions, and the host reaches it through the proxy."""
        proxied, behind, direct = free_ports(3)
        plain = "PLAINTEXT://127.0.0.1:{port}"
        shared = {"listener.security.protocol.map": PROTOCOLS, "broker.session.timeout.ms": 6_000}
        first = {
            "listeners": f"{plain},CONTROLLER://127.0.0.1:{{controller}},PROXIED://127.0.0.1:{behind}",
            "advertised.listeners": f"{plain},PROXIED://127.0.0.1:{proxied}",
        }
        self.first = Broker(shared | first, format_options=FORMATTED, heap=SMALL_HEAP)
        self.addCleanup(self.first.close)
        second = dict.fromkeys(first, f"{plain},PROXIED://127.0.0.1:{direct}")
        second |= {"controller.quorum.voters": f"1@127.0.0.1:{self.first.controller}"}
        second |= {"process.roles": "broker", "node.id": 2}
        self.second = Broker(shared | second, format_options=FORMATTED, heap=SMALL_HEAP)
        self.addCleanup(self.second.close)
        self.first.launch()
        self.start_second()
        self.proxy = SilentProxy(proxied, behind)
        self.addCleanup(self.proxy.close)
        self.bootstrap, self.name = self.first.bootstrap, "in"
        places = {"in": [1] * SHARDS, "in.dead": [1], "in.out": outputs_on, "in-account": [1] * SHARDS}
        places |= {"__transaction_state": [1], "__consumer_offsets": [offsets_on]}
        wanted = [
            NewTopic(name, len(nodes), replica_assignment=[[node] for node in nodes])
            for name, nodes in places.items()
        ]
        admin = topics.admin(self.bootstrap)
        for future in admin.create_topics(wanted).values():
            future.result()
        topics.wait_led(self.bootstrap, {name: len(nodes) for name, nodes in places.items()})
        self.sent = collections.Counter()
        self.out = self.reader("in.out", len(outputs_on))

    def start_second(self) -> None:
        self.second.launch()
        wait_until(
            lambda: self.second.answers(2) and self.first.answers(2),
            "the brokers find each other",
            180,
            every=0.2,
        )

    def commit_without_second(self, *, kills: bool) -> Host:
        """Returns the host, whose last commit has succeeded while the second broker was down."""
        tables = self.tables("account", self.proxy.address)
        tables["kafka"]["client"] = {"transaction.timeout.ms": 120_000}
        tables["kafka"]["transaction_interval"] = "3s"  # so that a transaction has outputs for each partition
        host = self.enterContext(Host(tables, progress_warning="2s")).start_ready()
        self.send()
        self.check_outputs(host)
        self.proxy.hold(Request.END_TXN)
        self.send(3)
        host.wait(self.proxy.seen.is_set, "the proxy holds the commit")
        # The host must not replace its producer before the commit has arrived.
        host.kill() if kills else host.pause()
        self.second.stop()
        wait_until(lambda: self.first.answers(1), "the second broker has left", 60, every=0.2)
        self.proxy.let_go()
        wait_until(lambda: "CompleteCommit" in self.transactions("list"), "the commit is complete", 120)
        self.start_second()
        host.start() if kills else host.resume()
        return host

    def transactions(self, *words: str) -> str:
        tool = java_group.java("org.apache.kafka.tools.TransactionsCommand", "--bootstrap-server")
        return subprocess.check_output([*tool, self.bootstrap, *words], text=True, timeout=180)

    def follow_advice(self, host: Host, topic: str) -> None:
        def command() -> re.Match[str] | None:
            text = " ".join(host.shoal("why")[1].split())
            return re.search(
                rf"kafka-transactions.sh --bootstrap-server \S+ (abort --topic {topic} .*?set \d+)", text
            )

        self.transactions(*host.wait(command, f"`shoal why` names {topic}", 180, every=0.5)[1].split())

    def test_aborted_outputs_of_one_partition_are_sent_again(self) -> None:
        self.start_brokers(outputs_on=[1, 2], offsets_on=1)
        host = self.commit_without_second(kills=False)
        self.follow_advice(host, "in.out")
        self.finish(host)
        self.assertIn("after their commit; sending them again", host.log())

    def test_the_next_owner_sends_them_again(self) -> None:
        self.start_brokers(outputs_on=[1, 2], offsets_on=1)
        host = self.commit_without_second(kills=True)
        self.follow_advice(host, "in.out")
        self.finish(host)
        self.assertIn("after their commit; sending them again", host.log())

    def test_outputs_whose_position_is_aborted_are_not_repeated(self) -> None:
        self.start_brokers(outputs_on=[1, 1], offsets_on=2)
        host = self.commit_without_second(kills=True)
        self.follow_advice(host, "__consumer_offsets")
        self.finish(host)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
