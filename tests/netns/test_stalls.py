"""Goal: a host that runs but cannot serve its durable shards loses them, nothing is lost or counted twice,
and the shards come back. Method: three real hosts with counters. A turn waits on a file, nft breaks a
link, or a proxy holds the requests that one host or all hosts send to a real Kafka."""

import json
import os
import pathlib
import sys
import tempfile
import unittest

from network import NETWORK, open_services
from network_cluster import NetworkCluster
import requirements  # network_cluster has put these on the path
import topics
from broker import Broker, free_ports
from cluster_hosts import Cluster, Member
from shared_shards import CLUSTER, SharedShards, homes_of, table_of
from silent_proxy import Request, SilentProxy

SHARDS = 6
IDS = [f"id{number}" for number in range(24)]


def issues_of(host, code):
    return " ".join(issue["message"] for issue in table_of(host)["issues"] if issue["code"] == code)


class StallTest(unittest.TestCase):
    def start(self, make=lambda **options: Cluster("abc", **options), **more):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-stalls-")))
        tables = {
            "modules": [{"path": os.environ["SHOAL_GATE_MODULE"]}],
            "journal": {"directory": str(self.folder / "journal")},
            "sharding": {"quiet_period": "200ms", "handover_timeout": "4s"},
            "types.gate": {"durability": "state", "shards": SHARDS},
            "types.pooled": {"shards": 3, "blocking_threads": 1},
            **more,
        }
        cluster = make(cluster={**CLUSTER, "seed_timeout": "500ms"}, tables=tables, lanes=2)
        self.addCleanup(cluster.close)
        self.hosts = cluster.hosts
        self.shards = SharedShards(cluster, SHARDS + 3).start()
        self.wait = self.shards.wait

    def wait_keeps(self, sick, count):
        """Until the other hosts have opened all durable shards but so many."""
        others = self.shards.others(sick)

        def has_lost():
            homes = [home for (kind, _), home in homes_of(others[0]).items() if kind == "gate"]
            return sum(homes.count(other.name) for other in others) == SHARDS - count

        self.wait(has_lost, f"{sick.name} keeps {count} shards")

    def wait_sums(self, host, expected):
        def are_right():
            return all(host.ask("gate", entity, "get") == (200, {"sum": expected}) for entity in IDS)

        self.wait(are_right, f"every sum is {expected} at {host.name}")

    def wait_issue(self, code):
        """Returns the host that has it."""
        return self.wait(lambda: next((host for host in self.hosts if issues_of(host, code)), None), code)

    def add_one(self, host):
        for entity in IDS:
            self.assertEqual(204, host.ask("gate", entity, "add", {"by": 1})[0])


class Threads(StallTest):
    def hang(self, entity_type):
        """Returns the file whose removal ends the turn."""
        file = self.folder / "hang"
        file.touch()
        self.addCleanup(self.hosts[0].begin_ask(entity_type, "culprit", "hang", {"file": str(file)}).close)
        return file

    def test_a_hung_lane_leaves_its_host_only_the_shard_that_hangs(self):
        self.start()
        self.add_one(self.hosts[0])
        file = self.hang("gate")
        sick = self.wait_issue("host_stalled")
        self.wait_keeps(sick, 1)
        self.assertIn("its own turn hangs", issues_of(sick, "shards_stalled"))
        self.assertEqual(503, sick.get("/readyz")[0])
        file.unlink()
        self.shards.wait_settled()
        self.wait_sums(sick, 1)

    def test_a_hung_pool_is_named_and_its_host_keeps_serving_other_types(self):
        self.start()
        file = self.hang("pooled")
        sick = self.wait_issue("shards_stalled")
        self.assertRegex(issues_of(sick, "shards_stalled"), "^type pooled.*all threads")
        self.add_one(sick)
        self.wait_keeps(sick, SHARDS // 3)
        file.unlink()
        self.wait(lambda: not issues_of(sick, "shards_stalled"), "the stall has ended")


class Link(StallTest):
    def test_one_end_of_the_coordinators_broken_link_gives_up_its_shards(self):
        self.start(lambda **options: NetworkCluster(3, **options))
        for host in self.hosts:
            self.add_one(host)
        first = self.shards.coordinator()
        second, third = self.shards.others(first)
        first.place.deafen([second.place.ip])
        self.wait(lambda: (table_of(third)["coordinator"] or {}).get("name") == third.name, "a third leads")

        def idle_end():
            homes = set(homes_of(third).values())
            return None not in homes and next((end for end in (first, second) if end.name not in homes), None)

        yields = self.wait(idle_end, "one end has no shards")
        keeps = second if yields is first else first
        self.wait(lambda: keeps.address in issues_of(yields, "sidelined"), "that end names the other")
        self.wait(lambda: yields.address in issues_of(keeps, "link_broken"), "the other end names it")
        self.wait(lambda: [end.get("/readyz")[0] for end in (keeps, yields)] == [200, 503], "one is ready")
        self.wait_sums(keeps, 3)
        first.place.heal()
        self.shards.wait_settled()
        self.wait_sums(yields, 3)


class NamedClients(Cluster):
    """Three hosts with their names in their Kafka client ids, so that a proxy can tell them apart."""

    def __init__(self, tables, **options):
        super().__init__("")
        ports = free_ports(3)
        for name, port in zip("abc", ports):
            own = {**tables, "kafka": {**tables["kafka"], "client": {"client.id": f"shoal-{name}-"}}}
            self.hosts.append(Member(name, port, [f"127.0.0.1:{ports[0]}"], tables=own, **options))


class Kafka(StallTest):
    @classmethod
    def setUpClass(cls):
        outer, inner = free_ports(2)
        plain = "PLAINTEXT://127.0.0.1:{port},"
        settings = {
            "listeners": plain + "CONTROLLER://127.0.0.1:{controller}," + f"PROXIED://127.0.0.1:{inner}",
            "advertised.listeners": plain + f"PROXIED://127.0.0.1:{outer}",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:PLAINTEXT",
        }
        cls.broker = Broker(settings).start()
        cls.addClassCleanup(cls.broker.close)
        cls.proxy = SilentProxy(outer, inner)
        cls.addClassCleanup(cls.proxy.close)

    def start_fed(self, topic, **tables):
        self.topic = topic
        topics.create(self.broker.bootstrap, {topic: SHARDS})
        source = {"name": topic, "topics": [topic], "type": "gate", "message": "add", "group": topic}
        self.start(NamedClients, kafka={"bootstrap_servers": self.proxy.address}, sources=[source], **tables)
        self.addCleanup(self.proxy.let_go)
        self.produce()
        self.wait_sums(self.hosts[0], 1)

    def produce(self):
        records = [(entity.encode(), json.dumps({"by": 1}).encode()) for entity in IDS]
        topics.produce(self.broker.bootstrap, self.topic, records)

    def outlive(self, sick, request):
        self.proxy.hold(request, naming=f"shoal-{sick.name}-")
        rounds = 1

        def has_stalled():
            nonlocal rounds
            self.produce()
            rounds += 1
            return "no progress" in sick.log(5_000)

        self.wait(has_stalled, f"{sick.name} reports a stall")
        self.wait_sums(self.shards.others(sick)[0], rounds)
        self.proxy.let_go()
        self.shards.wait_settled()
        self.wait_sums(sick, rounds)

    def test_a_coordinator_that_cannot_write_the_journal_loses_its_shards(self):
        self.start_fed("unwritten", journal={"log": "kafka"})
        self.outlive(self.shards.coordinator(), Request.PRODUCE)

    def test_a_host_that_cannot_fetch_loses_its_shards(self):
        self.start_fed("unfetched")
        self.outlive(self.hosts[2], Request.FETCH)

    def test_nothing_moves_while_kafka_answers_nobody(self):
        self.start_fed("down")
        self.proxy.hold(*Request)
        self.wait(lambda: all(issues_of(host, "shards_stalled") for host in self.hosts), "all report stalls")
        self.produce()
        self.proxy.let_go()
        self.wait_sums(self.hosts[0], 2)
        self.assertEqual([0] * 3, [host.status()["sharding"]["moves"]["stalled"] for host in self.hosts])


def main():
    open_services()
    return requirements.main_guard(unittest.main) if "Kafka" in sys.argv else unittest.main()


if __name__ == "__main__":
    NETWORK.main_guard(main)
