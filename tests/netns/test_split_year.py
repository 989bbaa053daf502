"""Goal: where both sides of a split reach the journal, one side alone takes shards, and nothing is lost or
counts twice. Method: three hosts in network namespaces, whose logs are in a real Kafka that all reach all the
time. Under flights and clients one is cut off from the others, in turn the coordinator's and any other."""

import functools
import unittest

from network import NETWORK, SERVICES_IP, open_services
from network_cluster import NetworkCluster
import requirements  # network_cluster has put these on the path
from cluster_year_case import LONG, ClusterYearCase
from traffic import COUNTERS

ROUNDS = 12 if LONG else 2
DOWN = {"operation": "down"}


class SplitYear(ClusterYearCase):
    rows = None if LONG else 20_000
    broker_ip = SERVICES_IP

    @classmethod
    def setUpClass(cls):
        open_services()
        super().setUpClass()

    def cut_off(self, host):
        """The others take its shards and answer for them, while its own client goes on asking."""
        shards = self.shards
        shards.story.append(f"{host.name} is cut off")
        shards.cluster.split([host])
        shards.wait_taken_by(shards.others(host))
        self.clients.run_on(shards.others(host), count=100)
        shards.wait(lambda: self.is_told_of_split(host), "who asks at the smaller side is told why it fails")

    def is_told_of_split(self, host):
        path = f"/v1/entities/{self.shards.chance.choice(COUNTERS)}/ask"
        _, text = host.request("POST", path, {"message": "look", "timeout_ms": 200})
        return "is unreachable" in text

    def heal(self):
        self.shards.cluster.network.heal()
        self.shards.wait_settled()

    def coordinator_is_cut_off_and_comes_back(self):
        self.cut_off(self.shards.coordinator())
        self.heal()

    def another_is_cut_off_and_downed(self):
        shards = self.shards
        host = shards.chance.choice(shards.others(shards.coordinator()))
        self.cut_off(host)
        shards.running.remove(host)
        self.assertEqual(200, shards.running[0].request("PUT", f"/cluster/members/{host.name}", DOWN)[0])
        shards.cluster.network.heal()
        self.assertEqual(1, host.wait_end(), host.log())
        shards.running.append(host.start())
        shards.wait_settled()

    def test_one_side_goes_on_with_all_shards(self):
        self.start_cluster(functools.partial(NetworkCluster, 3), "flights", {"log": "kafka"})
        faults = [self.coordinator_is_cut_off_and_comes_back, self.another_is_cut_off_and_downed]
        self.outlive(faults * (ROUNDS // 2))


if __name__ == "__main__":
    NETWORK.main_guard(lambda: requirements.main_guard(unittest.main))
