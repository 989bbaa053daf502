"""Goal: leaders of a journal's partitions change under asks and records, and nothing is lost or doubled.
Method: three real brokers, of which two have each record; one that leads some of the partitions is killed,
again and again, and comes back."""

import unittest

import requirements
import test_journal
from cluster import Cluster
from word_stream import WordStream


class LeaderKilled(test_journal.UnderAsks, unittest.TestCase):
    make_broker = Cluster

    def test_leaders_are_killed_and_come_back(self):
        self.led = []
        self.ask_through(self.kill_a_leader)
        self.assertTrue(self.led)

    def kill_a_leader(self):
        """Not of the broker that is the controller, too."""
        topic = f"{self.prefix}{next(iter(test_journal.test_durable.TYPES))}"
        leaders = [self.broker.leader(topic, partition) for partition in range(test_journal.SHARDS)]
        broker = next(each for each in leaders if each is not self.broker.brokers[0])
        self.led.append(broker)
        broker.kill()
        self.broker.start_all()


class LeaderKilledUnderLoad(unittest.TestCase):
    """Many paced commits are in flight, and their retries are not idempotent."""

    def test_each_record_is_counted_once(self):
        cluster = self.enterContext(Cluster())
        stream = WordStream(cluster.bootstrap, cluster.bootstrap, shards=16, replicas=3)
        host = self.enterContext(stream.host("exactly_once", lanes=2)).start_ready()
        feed = stream.feed(1_000)
        self.addCleanup(feed.ended.set)
        for broker in cluster.brokers[1:]:
            enough = host.source()["done_total"] + 3_000
            host.wait(lambda enough=enough: host.source()["done_total"] >= enough, "records flow", 180, 0.1)
            broker.kill()
            cluster.start_all()
        feed.finish()
        stream.check_exactly_once(host)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
