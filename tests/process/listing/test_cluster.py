"""Goal: each entity that exists throughout a listing appears once, although shards move and grow. Method:
between the parts of one listing, three real hosts are killed, leave and join, and get more entities."""

import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from census import SHARDS, TYPES, listing, numbers, seed, tables  # noqa: E402
from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards, homes_of  # noqa: E402

COUNT = 3_000


class Listing(unittest.TestCase):
    def test_kills_moves_and_growth(self):
        journal = {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))}
        sharding = {**SHARDING, "plan_interval": "100ms", "cooldown": "100ms"}
        settings = {**tables(journal), "sharding": sharding}
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=settings, **NODE)
        self.addCleanup(cluster.close)
        shards = SharedShards(cluster, SHARDS * len(TYPES)).start()
        seed(shards.anyone(), "stated", COUNT)

        def kill_current_home():
            """Does not wait for the failover, so the listing has to."""
            name = shards.wait(lambda: homes_of(shards.anyone())["stated", 0], "the first shard is open")
            (home,) = (host for host in shards.running if host.name == name)
            shards.running.remove(home)
            home.kill()

        def grow():
            seed(shards.anyone(), "stated", 2 * COUNT)

        lines, cursor = listing(shards.anyone(), "stated", "--limit", "400")
        for event in (kill_current_home, shards.join, grow, lambda: shards.leave(shards.anyone())):
            event()
            more, cursor = listing(shards.anyone(), "stated", "--limit", "400", "--cursor", cursor)
            lines += more
        listed = numbers(lines + listing(shards.anyone(), "stated", "--cursor", cursor)[0])
        self.assertEqual(list(range(1, COUNT + 1)), listed[:COUNT], shards)
        self.assertEqual(len(listed), len(set(listed)), shards)


if __name__ == "__main__":
    unittest.main()
