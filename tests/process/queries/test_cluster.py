"""Goal: any member answers a query for all shards, and indexes stay right while shards move. Method: seeded
changes and queries on three real hosts with standbys, which are killed, leave and return."""

import pathlib
import tempfile
import unittest

from devices import CPP, SHARDS, Devices, get, python_modules, tables

# isort: split
from cluster_hosts import Cluster  # devices has put these on the path
from requirements import main_guard
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards

KINDS = ["stated", "plain"]


class Moves(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-")))

    def run_with(self, module, **of_types):
        settings = tables(module, KINDS, active_entities_max=50, **of_types)
        settings["journal"] = {"directory": str(self.folder / "journal"), "lease": "100ms"}
        settings["sharding"] = {**SHARDING, "plan_interval": "100ms", "cooldown": "100ms"}
        count = SHARDS * len(KINDS)
        if module in CPP:  # only durable shards are taken from a host that is still a member
            settings |= {
                f"types.{kind}": {"durability": "state", "shards": 1} for kind in ("evented", "gadget")
            }
            settings |= {
                f"types.{kind}": {"durability": "none", "local": True} for kind in ("pooled", "bare")
            }
            count += 2
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=settings, **NODE)
        self.addCleanup(cluster.close)
        shards = SharedShards(cluster, count).start()
        devices = Devices(shards.anyone, KINDS)
        devices.load(200)

        def kill():
            """Until its shards are taken, a query fails."""
            host = shards.anyone()
            host.pause()
            code, text = get(shards.others(host)[0], "stated", where="delay!=1", count="true")
            expected = sum(state["delay"] != 1 for state in devices.model.values())
            self.assertTrue(code == 503 or f'"entities":{expected},' in text, text)
            shards.kill(host)

        for event in (kill, lambda: shards.leave(shards.anyone()), shards.join, lambda: None):
            devices.check_indexed()
            for _ in range(3):
                devices.change()
                devices.check()
            event()

    def test_cpp_with_standbys(self):
        self.run_with(CPP[0], standbys=1)

    def test_python(self):
        self.run_with(python_modules(self.folder)[0])


if __name__ == "__main__":
    main_guard(unittest.main)
