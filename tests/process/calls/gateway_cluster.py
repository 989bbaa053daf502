"""A cluster of real hosts with one gateway: a member with the same configuration, but no modules."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import Cluster, Member, free_ports  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards  # noqa: E402


class GatewayCluster(SharedShards):
    """The hosts `names` have the role "home" and the modules of `tables`, whose types have `count` shards.
    `node` applies to those hosts only."""

    def __init__(self, names, tables, count, **node):
        ports = free_ports(len(names) + 1)
        seeds = [f"127.0.0.1:{port}" for port in ports[:-1]]
        settings = {**CLUSTER, "members_min": len(names)}
        tables = {"sharding": SHARDING, **tables}
        self.homes = [
            Member(name, port, seeds, {**settings, "roles": ["home"]}, tables, **NODE, **node)
            for name, port in zip(names, ports)
        ]
        self.gateway = Member("gateway", ports[-1], seeds, settings, {**tables, "modules": []}, **NODE)
        cluster = Cluster("")
        cluster.hosts = [*self.homes, self.gateway]
        super().__init__(cluster, count)
        self.running = list(cluster.hosts)

    def is_even(self, homes):
        shares = [list(homes.values()).count(host.name) for host in self.running if host is not self.gateway]
        return max(shares) - min(shares) <= 1

    def restart(self, host):
        """One step of a rolling restart."""
        self.leave(host)
        self.join()
