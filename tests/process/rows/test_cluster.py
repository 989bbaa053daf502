"""Goal: rows equal an oracle when their shards move, and when standbys take them over. Method: three real
hosts on one file journal leave, join and are killed, while the clients of catalog.py change the entities."""

import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from catalog import DURABILITIES, Catalog, Entity, tables  # noqa: E402
from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards, caught_up_standbys  # noqa: E402

SHARDS = 3


class Rows(unittest.TestCase):
    def test_moves_and_failovers(self):
        journal = {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))}
        sharding = {**SHARDING, "plan_interval": "100ms", "cooldown": "100ms"}
        settings = {**tables(journal, shards=SHARDS, standbys=1), "sharding": sharding}
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=settings, **NODE)
        self.addCleanup(cluster.close)
        shards = SharedShards(cluster, SHARDS * len(DURABILITIES)).start()
        catalog = Catalog(lambda: list(shards.running), 4)

        def wait_standbys():
            host = shards.running[0]
            shards.wait(lambda: len(caught_up_standbys(host)) == shards.count, "every shard has a standby")

        # The standbys read these rows, checkpoints and erasures from the logs.
        wait_standbys()
        for _ in range(4):
            catalog.each(Entity.fill)
        for entity in catalog.entities[::4]:
            entity.erase()
        wait_standbys()
        catalog.change_during(lambda: shards.kill(shards.anyone()))
        catalog.change_during(lambda: shards.leave(shards.anyone()))
        catalog.change_during(shards.join)


if __name__ == "__main__":
    unittest.main()
