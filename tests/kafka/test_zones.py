"""Goal: the loss of a zone needs no operator and loses nothing, and sources fetch within their zone.
Method: six hosts in three zones, of which one is killed under flights and clients; three brokers in racks."""

import json
import unittest

import cluster as brokers
import requirements
import topics
from broker import free_ports
from cluster_year_case import ClusterYearCase
from cluster_hosts import Cluster  # cluster_year_case has put it on the path
from host_case import HostCase, records
from shared_shards import SHARDING, SharedShards, caught_up_standbys, homes_of
from silent_proxy import Request, SilentProxy

ZONES = dict(zip("abcdef", ("east", "east", "north", "north", "west", "west")))


def in_zones(cluster, **options):
    made = Cluster(ZONES, seeds=3, cluster={**cluster, "members_min": 6}, **options)
    for host in made.hosts:
        config = host.folder / "shoal.toml"
        config.write_text(config.read_text().replace("[node]", f'[node]\nzone = "{ZONES[host.name]}"', 1))
    return made


class ZonedShards(SharedShards):
    tables = {"modules": [], "sharding": {**SHARDING, "plan_interval": "100ms", "cooldown": "100ms"}}
    types_with_standbys = ("aircraft", "register")

    def __init__(self, cluster, count):
        super().__init__(cluster, count)
        self.running = list(cluster.hosts)

    def wait_spread(self):
        """Returns {(type, shard): (home, standby)} once all standbys are in other zones than their homes."""

        def spread():
            homes, standbys = homes_of(self.running[0]), caught_up_standbys(self.running[0])
            kept = {key: home for key, home in homes.items() if key[0] in self.types_with_standbys}
            copies = {key: (home, *standbys.get(key, ())) for key, home in kept.items()}
            names = {host.name for host in self.running}
            is_spread = all(
                len(pair) == 2 and set(pair) <= names and ZONES[pair[0]] != ZONES[pair[1]]
                for pair in copies.values()
            )
            return is_spread and copies

        return self.wait(spread, "each standby is in another zone than its home")


class LostZone(ClusterYearCase):
    def lose_zone(self):
        shards = self.shards
        zone = ZONES[shards.coordinator().name]
        lost = [host for host in shards.running if ZONES[host.name] == zone]
        shards.running[0].call("POST", "/v1/strategies/pause", {"for_ms": 600_000})
        copies = shards.wait_spread()
        shards.story.append(f"zone {zone} is lost")
        for host in lost:
            shards.running.remove(host)
            host.kill()
        shards.wait_taken_by(shards.running)
        homes = homes_of(shards.running[0])
        heirs = {key: standby for key, (home, standby) in copies.items() if ZONES[home] == zone}
        self.assertTrue(heirs)
        self.assertEqual(heirs, {key: homes[key] for key in heirs}, shards.logs())

    def test_the_coordinators_zone_is_lost_under_load(self):
        def make(cluster, **options):
            downing = {"downing_stable_after": "10s", "downing_unstable": "wait"}
            return in_zones({**cluster, **downing}, **{**options, "lanes": 1})

        self.start_cluster(make, "zones", {"log": "kafka"}, ZonedShards)
        first = self.shards.running[0]
        for path, key in (("/v1/cluster", "members"), ("/v1/overview", "hosts")):
            shown = json.loads(first.get(path)[1])[key]
            self.assertEqual(ZONES, {member["name"]: member["zone"] for member in shown})
        self.outlive([self.lose_zone, self.shards.wait_spread])


class NearestReplica(HostCase):
    @classmethod
    def setUpClass(cls):
        ports = free_ports(6)
        cls.links = [SilentProxy(*ports[at : at + 2]) for at in (0, 2, 4)]  # for replication
        for link in cls.links:
            cls.addClassCleanup(link.close)

        def settings_of(node):
            link = cls.links[node - 1]
            controller = ",CONTROLLER://127.0.0.1:{controller}" if node == 1 else ""
            return {
                "broker.rack": f"rack-{node}",
                "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
                "replica.lag.time.max.ms": 6_000,
                "min.insync.replicas": 1,
                "listeners": f"PLAINTEXT://127.0.0.1:{{port}},INNER://127.0.0.1:{link.target}{controller}",
                "advertised.listeners": f"PLAINTEXT://127.0.0.1:{{port}},INNER://{link.address}",
                "inter.broker.listener.name": "INNER",
                "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,INNER:PLAINTEXT",
            }

        cls.brokers = cls.enterClassContext(brokers.Cluster(settings_of))
        cls.bootstrap = cls.brokers.bootstrap
        topics.create(cls.bootstrap, {"in": 1, "out": 1}, replicas=3)

    def test_a_source_is_fetched_from_a_follower_until_that_falls_behind(self):
        leader = self.brokers.brokers.index(self.brokers.leader("in", 0))
        follower = (leader + 1) % 3 + 1
        options = {"kafka_client": {"debug": "topic"}, "log": {"level": "debug"}}
        host = self.make_host("in", node={"zone": f"rack-{follower}"}, **options).start_ready()
        self.produce("in", records(10))
        host.says(f"in [0]: delegating to broker 127.0.0.1:{self.brokers.brokers[follower - 1].port}")
        self.produce("in", records(10))
        host.wait_finished(20)
        self.links[leader].hold(Request.FETCH)
        self.produce("in", records(10))
        host.wait_finished(30)
        named = f"broker {follower}, the replica"
        host.wait(lambda: named in " ".join(host.shoal("why")[1].split()), "`shoal why` names the replica")
        self.links[leader].let_go()
        self.assertEqual(0, host.stop())
        self.check_each_once("in")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
