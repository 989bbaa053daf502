"""Goal: shards that are given away in order cost no client an answer, and a move that a death cuts short
loses nothing that was answered. Method: real hosts on one file journal join, leave and are killed under the
clients of traffic.py."""

import tempfile
import unittest

import traffic
from cluster_hosts import Cluster
from shared_shards import CLUSTER, NODE, ROUNDS, SHARDING, SharedShards
from traffic import Traffic


class Moves(unittest.TestCase):
    def setUp(self):
        journal = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        tables = {**traffic.tables(), "sharding": SHARDING, "journal": {"directory": journal}}
        cluster = Cluster("abcd", seeds=3, cluster=CLUSTER, tables=tables, **NODE)
        self.addCleanup(cluster.close)
        self.shards = SharedShards(cluster, traffic.SHARDS).start()

    def suspicions(self):
        """How often a member was called unreachable. A busy machine causes that, and asks may then fail."""
        return sum(host.log(1_000_000).count("is unreachable") for host in self.shards.started())

    def test_no_ask_is_refused_while_hosts_join_and_leave(self):
        shards = self.shards
        with Traffic(shards) as clients:
            clients.run_on(shards.running)
            for number in range(ROUNDS // 2):
                before = self.suspicions()
                clients.refusals.clear()
                shards.join()
                clients.run_on(shards.running)
                leaving = shards.anyone() if number % 2 else shards.coordinator()
                shards.leave(leaving)
                clients.run_on(shards.running)
                if self.suspicions() == before:
                    refused = [each for each in clients.refusals if each.host != leaving.name]
                    self.assertEqual([], refused[:3], f"{shards}{shards.logs()}")
        clients.check()
        shards.stop()

    def test_nothing_is_lost_where_hosts_die_while_shards_move_or_all_at_once(self):
        shards = self.shards
        with Traffic(shards) as clients:
            clients.run_on(shards.running)
            fourth = shards.cluster.hosts[3]
            shards.running.append(fourth.start())
            shards.wait(lambda: "on this host, closing" in fourth.log(), "shards move to the fourth host")
            shards.kill(shards.anyone())
            clients.run_on(shards.running)
            shards.kill_all()
            clients.run_on(shards.running)
        clients.check()


if __name__ == "__main__":
    unittest.main()
