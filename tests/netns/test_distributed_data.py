"""Goal: hosts accept local updates of distributed data during a split and a Kafka outage, and agree
afterwards. A host that exits loses only what it has not synchronized. Method: hosts in network namespaces,
whose journal is in a real Kafka."""

import unittest

from network import NETWORK, SERVICES_IP, open_services
from network_cluster import NetworkCluster
import requirements  # network_cluster has put these on the path
from broker import Broker
from cluster_hosts import PATIENT
from distributed_data import KEY_TYPE, SHARDS, TABLES, DataCase

COUNTERS = [f"counter-{number}" for number in range(12)]  # with homes on all hosts


class Faults(DataCase):
    @classmethod
    def setUpClass(cls):
        open_services()
        cls.broker = cls.enterClassContext(Broker(ip=SERVICES_IP))

    def start(self, name, downing):
        tables = {
            **TABLES,
            "kafka": {"bootstrap_servers": self.broker.bootstrap},
            "journal": {"log": "kafka", "kafka_topic_prefix": f"{name}-", "kafka_timeout": "10s"},
        }
        settings = {**downing, "name": name, "members_min": 3}
        self.cluster = NetworkCluster(3, settings, tables=tables)
        self.addCleanup(self.cluster.close)
        self.hosts = self.cluster.start().wait_up().hosts
        self.hosts[0].wait_shards(KEY_TYPE, {home: SHARDS // 3 for home in "abc"})
        self.wait_serving(*self.hosts)
        self.total = 0
        self.count(*self.hosts)
        self.wait_counted(self.hosts, 3)
        return self.hosts

    def update(self, host, key, operation, **fields):
        return super().update(host, key, operation, consistency="local", **fields)

    def count(self, *hosts):
        for host in hosts:
            self.total += 1
            for key in COUNTERS:
                before = self.ask(host, "get", {"key": key})["value"] or 0
                self.assertGreater(self.update(host, key, "increment")["value"], before)

    def count_until(self, condition, what):
        """Every host has to accept updates all the time."""
        self.hosts[0].wait(lambda: self.count(*self.hosts) or condition(), what, 120, every=0.2)

    def wait_counted(self, hosts, total):
        for key in COUNTERS:
            self.wait_agreed(hosts, key, total)

    def have_logged(self, text):
        return any(text in host.log(5_000) for host in self.hosts)

    def is_cut_off(self, host):
        return list(host.members().values()).count("Up") == 1

    def test_hosts_agree_after_a_kafka_outage_with_a_split(self):
        a, b, c = self.start("outage", PATIENT)
        for name in ("kept", "removed"):
            self.update(a, "set", "add", name=name)
        self.wait_agreed(self.hosts, "set", ["kept", "removed"])

        self.broker.kill()
        self.count_until(lambda: self.have_logged("was not written"), "a commit fails")
        self.cluster.split([c])
        self.count_until(lambda: self.is_cut_off(c), "c is cut off")
        self.update(c, "set", "add", name="kept")
        for name in ("kept", "removed"):
            self.update(a, "set", "remove", name=name)
        for host in (b, a, c):
            self.update(host, "register", "assign", value=host.name)
            self.assertFalse(self.update(host, "map", "put", name=host.name, value=1)["synchronized"])
        self.update(a, "disputed", "increment")
        self.update(c, "disputed", "add", name="x")

        self.cluster.network.heal()
        self.count_until(lambda: all(set(one.members().values()) == {"Up"} for one in self.hosts), "healed")
        self.broker.start()
        self.wait_counted(self.hosts, self.total)
        self.wait_agreed(self.hosts, "set", ["kept"])
        self.wait_agreed(self.hosts, "register", "c")
        self.wait_agreed(self.hosts, "map", {"a": 1, "b": 1, "c": 1})
        a.wait(lambda: self.ask(a, "get", {"key": "disputed"})["synchronized"], "the dispute is settled")
        kind = self.ask(a, "get", {"key": "disputed"})["kind"]
        self.wait_agreed(self.hosts, "disputed", {"counter": 1, "set": ["x"]}[kind])
        a.wait(lambda: self.have_logged("updates of the key disputed were dropped"), "the loss is logged")

    def test_a_minority_that_is_not_downed_catches_up(self):
        a, _, c = self.start("patient", PATIENT)
        self.cluster.split([c])
        self.count_until(lambda: a.open_shards(KEY_TYPE).keys() == {"a", "b"}, "the majority has all shards")
        self.count_until(lambda: self.is_cut_off(c), "c is cut off")
        self.cluster.network.heal()
        self.wait_counted(self.hosts, self.total)

    def test_a_minority_that_is_downed_loses_its_unsynchronized_updates(self):
        a, b, c = self.start("downed", {"downing_stable_after": "10s"})
        self.cluster.split([c])
        self.count(a, b)
        for key in COUNTERS:
            self.assertEqual(103, self.update(c, key, "increment", amount=100)["value"])
        self.assertEqual(1, c.wait_end(), c.log())
        self.cluster.network.heal()
        self.wait_serving(c.start())
        self.count(c)
        for key in COUNTERS:
            a.wait(lambda: self.ask(a, "get", {"key": key})["value"] % 100 == 6, f"{key} has the others")
        totals = {key: self.ask(a, "get", {"key": key})["value"] for key in COUNTERS}
        for key, total in totals.items():
            self.wait_agreed(self.hosts, key, total)
        self.assertIn(6, totals.values())
        self.assertLessEqual(set(totals.values()), {6, 106})  # c may have committed to a shard that it had


if __name__ == "__main__":
    NETWORK.main_guard(lambda: requirements.main_guard(unittest.main))
