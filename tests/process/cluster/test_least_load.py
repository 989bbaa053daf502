"""Goal: `least-load` parts two busy shards by the work that their host has measured. Method: two real hosts
without a journal; each turn takes a fixed time of a processor, and only two shards of one host have any."""

import contextlib
import itertools
import os
import unittest

from cluster_hosts import Cluster
from shared_shards import CLUSTER, SHARDING
from managed_shards import LEAST_LOAD_MODULE, ManagedShards

OVERLOAD_MODULE = os.environ["SHOAL_OVERLOAD_MODULE"]
SHARDS = 4
DRIVER_SHARDS = 64  # the type has no table


class LeastLoad(unittest.TestCase):
    def test_a_busy_shard_moves_to_the_idle_host(self):
        tables = {
            "modules": [{"path": OVERLOAD_MODULE}, {"path": LEAST_LOAD_MODULE}],
            "sharding": {**SHARDING, "plan_interval": "100ms", "plan_timeout": "1m", "cooldown": "0s"},
            "types.slow": {"shards": SHARDS, "strategy": "least-load", "config": {"work_us": 10_000}},
        }
        two = {**CLUSTER, "members_min": 2}
        cluster = Cluster("ab", cluster=two, tables=tables, shutdown_grace="2m")
        self.enterContext(contextlib.closing(cluster))
        shards = ManagedShards(cluster, SHARDS + DRIVER_SHARDS).start()
        shards.wait_policy("slow", strategy="least-load")
        shards.wait_even("driver")
        busy = {}
        for name in map(str, itertools.count()):
            busy[shards.call("GET", f"/v1/entities/slow/{name}/shard")["shard"]] = name
            if len(busy) == 2:
                break
        idle = [shard for shard in range(SHARDS) if shard not in busy]
        shards.call("PUT", "/v1/shards/slow/pins", {"pins": {"a": list(busy), "b": idle}})
        shards.wait_homes("slow", ["b" if shard in idle else "a" for shard in range(SHARDS)])
        shards.call("PUT", "/v1/shards/slow/pins", {"pins": {}})

        def moved_for_work():
            for name in busy.values():
                shards.anyone().ask("slow", name, "ask")
            told = [shards.explain("slow", shard) for shard in busy]
            return {one["home"] for one in told} == {"a", "b"} and told

        told = shards.wait(moved_for_work, "the busy shards are on two hosts")
        moved = next(one for one in told if one["home"] == "b")
        self.assertEqual("balance", moved["cause"], told)
        self.assertRegex(moved["reason"], "a had .* work")
        self.assertGreater(moved["work_us"], 1_000)

        shards.revise("driver", strategy="least-load")
        shards.wait_policy("driver", strategy="least-load")
        shards.stop()


if __name__ == "__main__":
    unittest.main()
