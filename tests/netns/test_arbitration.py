"""Goal: with a shared journal there is one cluster, which serves as long as one host lives. Method: real
hosts with counters and a file log, mostly without seeds, are killed, replaced, renamed and cut off."""

import os
import tempfile
import unittest

from network import NETWORK, open_services
from network_cluster import NetworkCluster
from broker import free_ports  # network_cluster has put these on the path
from cluster_hosts import PATIENT, SECONDS, Member

IDS = [f"id{number}" for number in range(12)]
SOON = {"downing_stable_after": "5s"}


class ArbitrationTest(unittest.TestCase):
    def setUp(self):
        self.tables = {
            "modules": [{"path": os.environ["SHOAL_GATE_MODULE"]}],
            "journal": {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-splits-"))},
            "sharding": {"quiet_period": "100ms"},
            "types.gate": {"durability": "state", "shards": 6},
            "types.pooled": {"shards": 6, "blocking_threads": 1},
        }
        self.sum = 0

    def member(self, host_name, seeds=(), **cluster):
        port = free_ports(1)[0]
        return self.enterContext(Member(host_name, port, seeds, {**PATIENT, **cluster}, self.tables))

    def expect_served_by(self, *hosts):
        """The hosts share all shards, and no acknowledged write is lost."""
        for kind in ("gate", "pooled"):
            hosts[0].wait_shards(kind, {host.name: 6 // len(hosts) for host in hosts})
        for entity in IDS:
            self.assertEqual((200, {"sum": self.sum}), hosts[0].ask("gate", entity, "get"))
            self.assertEqual(204, hosts[0].ask("gate", entity, "add", {"by": 1})[0])
            self.assertEqual(200, hosts[0].ask("pooled", entity, "hang", {"file": ""})[0])
        self.sum += 1

    def expect_refused(self, host, *words):
        self.assertEqual(78, host.start().wait_end(), host.log())
        host.says(*words)


class Names(ArbitrationTest):
    def test_a_name_is_refused_while_its_member_lives_and_replaces_it_afterwards(self):
        a, b = self.member("a").start(), self.member("b").start()
        self.expect_served_by(a, b)
        namesake = self.member("b")
        self.expect_refused(namesake, "node.name 'b' is in use", b.address)
        b.kill()
        self.expect_served_by(namesake.start(), a)
        a.wait_members({"a": "Up", "b": "Up"})

    def test_a_journal_keeps_its_cluster_name_until_it_is_renamed(self):
        old = self.member("a", name="old").start()
        self.expect_served_by(old)
        self.assertEqual(0, old.stop())
        self.expect_refused(self.member("a", name="new"), "'new'", "'old'", "cluster.renamed_from")
        new = self.member("a", name="new", renamed_from="old").start()
        self.expect_served_by(new)
        self.assertEqual(0, new.stop())
        self.expect_refused(old, "belongs to cluster 'new'")

    def test_a_proxy_needs_seeds_adopts_the_downing_and_exits_when_it_is_orphaned(self):
        self.tables["types.gate"]["role"] = self.tables["types.pooled"]["role"] = "home"
        self.expect_refused(self.member("proxy"), "set cluster.seeds")
        home = self.member("home", roles=["home"], downing_stable_after="2s").start()
        proxy = self.member("proxy", [home.address], downing="keep-oldest").start()
        proxy.wait_members({"home": "Up", "proxy": "Up"})
        self.expect_served_by(home)
        other = self.member("b", [proxy.address], roles=["home"], downing="down-all")
        self.expect_refused(other, "cluster.downing is 'down-all'")
        home.kill()
        self.assertEqual(1, proxy.wait_end())
        proxy.says("no member that has the journal")

    def test_journal_downing_needs_a_journal(self):
        self.tables["types.gate"]["durability"] = "none"
        self.expect_refused(self.member("a", downing="journal"), "cluster.downing", "has no journal")


class Splits(ArbitrationTest):
    def test_a_minority_yields_to_a_live_majority_and_outlives_a_dead_one(self):
        cluster = NetworkCluster(3, {**SOON, "members_min": 3}, tables=self.tables)
        self.addCleanup(cluster.close)
        a, b, c = cluster.start().hosts
        self.expect_served_by(a, b, c)
        cluster.split([a])
        self.assertEqual(1, a.wait_end(), a.log())
        a.says("the coordinator's log")
        a.start()  # the first seed, which reaches no other
        a.wait(lambda: "is renewing its claim" in a.get("/readyz?verbose")[1], "a waits", SECONDS)
        self.expect_served_by(b, c)
        cluster.network.heal()
        self.expect_served_by(a, b, c)
        a.kill()
        b.pause()
        self.expect_served_by(c)
        b.resume()
        self.assertEqual(1, b.wait_end(), b.log())
        self.expect_served_by(c, b.start())  # fewer than members_min


def main():
    open_services()
    return unittest.main()


if __name__ == "__main__":
    NETWORK.main_guard(main)
