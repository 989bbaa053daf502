"""Goal: a standby takes over a dead home's shard with every change and erasure, and a planned move does not
depend on a new home that hangs. Method: three real hosts on one file journal, with their state stores."""

import os
import tempfile
import unittest

from cluster_hosts import Cluster, shoal_host
from managed_shards import ManagedCase, ManagedShards, undisturbed
from shared_shards import CLUSTER, NODE, SHARDING, caught_up_standbys

COUNTERS = {"account": "events", "register": "state"}
SHARDS = 6
ENTITIES = [f"e{number}" for number in range(30)]
LARGE_STATE_BYTES = 400_000


class Standbys(ManagedCase):
    @classmethod
    def setUpClass(cls):
        journal = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        each = {"shards": SHARDS, "standbys": 1, "active_entities_max": 8}
        tables = {
            "modules": [{"path": shoal_host.DURABLE_MODULE}, {"path": os.environ["SHOAL_TABLE_MODULE"]}],
            "sharding": {**SHARDING, "plan_interval": "100ms", "cooldown": "100ms"},
            "journal": {"directory": journal, "lease": "200ms", "checkpoint_size": "1MiB"},
            **{f"types.{name}": {"durability": kind, **each} for name, kind in COUNTERS.items()},
            "types.row": {"durability": "state", **each},
            "types.loader": {"durability": "state", "shards": 1},
        }
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=tables, **NODE)
        cls.addClassCleanup(cluster.close)
        cls.shards = ManagedShards(cluster, 3 * SHARDS + 1).start()
        cls.hosts = {host.name: host for host in cluster.hosts}

    def ask(self, kind, entity, message, body=None):
        code, reply = self.shards.anyone().ask(kind, entity, message, body)
        self.assertIn(code, (200, 204), reply)
        return reply

    def change_all(self, message, body):
        return {(kind, name): self.ask(kind, name, message, body) for kind in COUNTERS for name in ENTITIES}

    def wait_standbys(self):
        """Returns the standby of each shard that should have one."""

        def standbys():
            found = caught_up_standbys(self.shards.running[0])
            return len(found) == 3 * SHARDS and {key: name for key, (name,) in found.items()}

        return self.shards.wait(standbys, "every shard has a standby")

    @undisturbed
    def test_a_dead_homes_shards_go_to_their_standbys_with_all_changes(self):
        shards = self.shards
        self.wait_standbys()
        for name in ENTITIES:
            self.ask("row", name, "put", {"value": name})
        # The owners write checkpoints meanwhile, and delete what the standbys have read.
        self.change_all("fill", {"bytes": LARGE_STATE_BYTES})
        self.change_all("fill", {"bytes": 0})
        expected = self.change_all("add", {"by": 7})
        for name in ENTITIES[::2]:
            self.ask("row", name, "erase")
        shards.call("POST", "/v1/strategies/pause", {"for_ms": 600_000})
        standbys, victim = self.wait_standbys(), shards.anyone()
        lost = [key for key in standbys if shards.homes(key[0])[key[1]] == victim.name]
        metrics = "".join(host.get("/metrics")[1] for host in shards.running)
        self.assertRegex(metrics, r'shoal_standby_shards\{type="row",state="caught_up"\} [1-9]')
        self.assertIn('shoal_standby_lag_bytes{type="row"}', metrics)

        def check():
            taken = {key: shards.homes(key[0])[key[1]] for key in lost}
            self.assertEqual({key: standbys[key] for key in lost}, taken, shards.logs())
            self.assertEqual(expected, self.change_all("look", {}))
            rows = shards.shoal("entity list row --limit 1000").split()
            self.assertEqual(sorted(ENTITIES[1::2]), sorted(rows))
            shards.shoal(f"cluster down {victim.name}")
            self.assertNotIn(victim.name, self.wait_standbys().values())

        self.assertTrue(lost)
        shards.kill(victim, meanwhile=check)

    @undisturbed
    def test_a_shard_stays_while_its_new_home_hangs(self):
        shards = self.shards
        coordinator = shards.coordinator()
        homes = shards.wait_even("register")
        shard = homes.index(coordinator.name)
        standby = self.wait_standbys()["register", shard]
        target = next(host for host in shards.others(coordinator) if host.name != standby)

        def entry():
            return coordinator.call("GET", "/v1/shards/register")["shards"][shard]

        before = entry()
        shards.story.append(f"{target.name} is killed")
        target.pause()
        self.addCleanup(target.resume)
        with shards.begin(f"shard move register {shard} {target.name}", coordinator) as command:
            shards.wait(lambda: coordinator.members()[target.name] == "up", "the new home is unreachable")
            shards.wait(lambda: "warming_up" not in entry(), "the move is cancelled")
            command.kill()
        for field in ("home", "phase", "since_ms"):
            self.assertEqual(before[field], entry()[field], shards.logs())


if __name__ == "__main__":
    unittest.main()
