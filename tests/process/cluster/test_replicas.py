"""Goal: every host reads the committed states of a replicated type, and workers hear of changes and members.
Method: real hosts with the module "replicas", alone and in a cluster whose hosts join, leave and die. With
SHOAL_TEST_LONG=1, a host joins a replica of 50 MiB."""

import json
import os
import pathlib
import tempfile
import unittest

from cluster_hosts import Cluster
from shoal_host import Host  # cluster_hosts has put it on the path

MODULE = pathlib.Path(os.environ["SHOAL_TEST_MODULES"]) / "replicas.so"
LARGE_COUNT = 400_000 if os.environ.get("SHOAL_TEST_LONG") == "1" else 20_000
READERS = ("reader", "slow-reader")


def tables_with(**model):
    watched = ["model", "shoal-member", "shoal-load"]
    return {
        "modules": [{"path": str(MODULE)}],
        "types.model": {"durability": "state", "replicated": True, **model},
        "types.reader": {"reads": ["model"], "shards": 6},
        "types.slow-reader": {"reads": ["model"], "local": True},
        "types.watcher": {"reads": watched, "local": True, "workers": 1, "change_message": "changed"},
        "types.slow-watcher": {"reads": ["model"], "local": True, "workers": 1, "change_message": "changed"},
    }


class ReplicasCase(unittest.TestCase):
    def answer(self, host, kind, entity, message, body=None):
        code, answer = host.ask(kind, entity, message, body)
        if code in (503, 504):
            raise OSError(answer)
        self.assertEqual(200, code, answer)
        return answer

    def append(self, host, entity, value):
        self.answer(host, "model", entity, "append", {"value": value})

    def wait_read(self, host, entity, values, readers=READERS):
        for reader in readers:
            read = lambda reader=reader: self.answer(host, reader, "r", "read", {"id": entity})  # noqa: E731
            host.wait_equal(values, read, f"{reader} reads {entity}")

    def watched(self, host):
        return self.answer(host, "watcher", "0", "get")

    def replica(self, host):
        return next(one for one in host.status()["replicas"] if one["type"] == "model")


class Alone(ReplicasCase):
    def start(self, **model):
        return self.enterContext(Host(tables_with(**model), 2)).start_ready()

    def assert_fails(self, host, kind, message, body, *words):
        code, answer = host.ask(kind, "a", message, body)
        self.assertEqual(500, code, answer)
        for word in words:
            self.assertIn(word, answer["detail"])

    def test_changes_erasures_and_a_restart(self):
        host = self.start()
        for entity in "abc":
            self.append(host, entity, 1)
        self.append(host, "a", 2)
        self.answer(host, "model", "b", "erase")
        self.assertEqual(0, host.shoal("entity", "erase", "model", "c")[0])
        host.wait_equal({"a": 2}, lambda: self.watched(host)["models"], "the watcher has seen all")
        host.kill()
        host.start()
        # The first turn of a reader already has the whole replica.
        first = host.wait(lambda: [self.answer(host, "reader", "r", "read", {"id": "a"})], "it reads")
        self.assertEqual([[1, 2]], first)
        self.assertEqual(1, self.replica(host)["entities"])
        self.assertEqual(0, host.stop())
        self.assertNotIn("dead letter", host.log())

    def test_a_read_adds_no_entity_to_the_replica(self):
        host = self.start(shards=1)
        self.assertEqual([], self.answer(host, "model", "1", "get"))
        self.append(host, "a", 1)
        self.wait_read(host, "a", [1])
        host.wait_equal(1, lambda: self.replica(host)["entities"], "the replica has only what was written")

    def test_a_restarted_worker_hears_of_everything_again(self):
        host = self.start()
        self.append(host, "a", 7)
        host.wait_equal({"a": 7}, lambda: self.watched(host)["models"], "the watcher has seen it")
        self.assertEqual(500, host.ask("watcher", "0", "fail")[0])
        host.wait(lambda: all(self.watched(host).values()), "it has models, members and loads")
        member = self.watched(host)["members"]["test"]
        self.assertEqual(("Up", True, True), (member["status"], member["self"], member["leader"]))

    def test_an_entity_that_makes_the_worker_fail_does_not_hide_the_others(self):
        tables = tables_with()
        tables["types.watcher"].update(local=False, durability="state", backoff_max="200ms")
        host = self.enterContext(Host(tables, 2)).start_ready()
        entities = {f"m{number}": number for number in range(20)}
        for entity, value in {"poison": 0, **entities}.items():
            self.append(host, entity, value)
        host.says("the change message of worker 0 for model/poison: poisoned")
        host.wait_equal(entities, lambda: self.watched(host)["models"], "the watcher has seen the others")

    def test_a_blocking_worker_whose_queue_is_never_empty_gets_changes(self):
        host = self.start()
        for _ in range(20):
            self.assertEqual(0, host.shoal("tell", "slow-watcher", "0", "spin")[0])
        self.append(host, "a", 1)
        host.wait(lambda: self.answer(host, "slow-watcher", "0", "get")["models"], "it has seen the change")

    def test_replicas_get_the_fields_of_a_new_module_without_a_turn(self):
        host = self.enterContext(Host(tables_with(), 2, accept_modules=True))
        host.start_ready()
        self.append(host, "a", 1)
        self.assertEqual(0, host.shoal("module", "load", str(MODULE.with_name("replicas_later.so")))[0])
        read = {"id": "a", "mismatches": True}
        host.wait(lambda: host.ask("reader", "r", "read", read)[0] == 200, "the replica has the color")

    def test_refused_turns_leave_the_replica_as_it_was(self):
        host = self.start(replica_size_max="1MiB", shards=4)
        self.append(host, "a", 1)
        self.assert_fails(host, "model", "append", {"value": 2, "padding_bytes": 9_000_000}, "8192 KiB")
        self.assert_fails(host, "model", "append", {"value": 3, "padding_bytes": 300_000}, "replica_size_max")
        self.assert_fails(host, "model", "append", {"value": 4, "fails": True})
        self.append(host, "a", 5)
        self.wait_read(host, "a", [1, 5])
        for reader in READERS:
            self.assert_fails(host, reader, "read", {"id": "a", "type": "carrier"}, f"types.{reader}.reads")
            self.assert_fails(host, reader, "read", {"id": "a", "mismatches": True}, "color")

    def test_the_module_is_unloaded_although_its_objects_were_cached(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-replicas-")))
        host = self.enterContext(Host(tables_with(), 2, accept_modules=True, module_trial="0s")).start_ready()
        self.append(host, "a", 1)
        for version in range(1, 4):
            self.wait_read(host, "a", [1])
            (folder / "next.so").write_bytes(MODULE.read_bytes() + bytes(version))
            code, out, err = host.shoal("module", "load", str(folder / "next.so"))
            self.assertEqual(0, code, out + err)
            host.says(f"generation {version} of module replicas 1.0.0 has been unloaded")
        self.append(host, "a", 2)
        self.wait_read(host, "a", [1, 2])
        self.assertEqual(0, host.stop())


class InACluster(ReplicasCase):
    def make(self, **model):
        tables = tables_with(**model)
        tables["types.loader"] = {"durability": "state", "shards": 1}
        tables["journal"] = {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-log-"))}
        tables["sharding"] = {"quiet_period": "0s", "cooldown": "0s", "plan_interval": "100ms"}
        cluster = Cluster("abc", cluster={"downing_stable_after": "5s"}, tables=tables)
        self.addCleanup(cluster.close)
        return cluster

    def wait_members(self, host, hosts):
        def names():
            members = self.watched(host)["members"].values()
            return sorted(one["name"] for one in members if one["status"] == "Up" and one["reachable"])

        host.wait_equal([one.name for one in hosts], names, "the watcher knows the members")

    def test_a_host_joins_a_large_replica_and_another_dies(self):
        cluster = self.make()
        a, b, c = cluster.hosts
        cluster.start([a, b]).wait_up([a, b])
        for first in range(0, LARGE_COUNT, 2_000):
            self.answer(a, "loader", "l", "load", {"first": first, "count": 2_000, "padding_bytes": 98})
        a.wait_equal(LARGE_COUNT, lambda: self.replica(a)["entities"], "all are loaded")
        c.start()
        last = str(LARGE_COUNT - 1)
        first = c.wait(lambda: [self.answer(c, "slow-reader", "r", "read", {"id": last})], "c reads")
        self.assertEqual([[LARGE_COUNT - 1]], first)
        cluster.wait_up()
        self.wait_members(a, cluster.hosts)
        code, out, _ = b.shoal("replica", "list", "model", "--format", "json")
        listed = {one["id"]: one["entities"] for one in json.loads(out)["replicas"]}
        self.assertEqual((0, dict.fromkeys("abc", LARGE_COUNT)), (code, listed))
        self.assertIn(f'shoal_replica_entities{{type="model"}} {LARGE_COUNT}', c.get("/metrics")[1])

        b.kill()
        for entity in map(str, range(16)):
            a.wait(lambda: a.ask("model", entity, "erase")[0] == 200, f"{entity} is erased")
        for host in (a, c):
            host.wait_equal(LARGE_COUNT - 16, lambda: self.replica(host)["entities"], "they are gone")
            self.wait_members(host, [a, c])
        self.assertEqual(0, c.stop())
        a.wait_equal(1, lambda: len(self.watched(a)["members"]), "the others are removed")

    def test_readers_wait_for_a_replica_without_a_home_and_outlive_its_home(self):
        cluster = self.make(role="models")
        a, b, c = cluster.hosts
        config = c.folder / "shoal.toml"
        config.write_text(config.read_text().replace("[cluster]\n", '[cluster]\nroles = ["models"]\n'))
        cluster.start([a, b])
        a.wait(lambda: "are waiting for the replica of model" in a.get("/readyz?verbose")[1], "a names it")
        c.start()
        cluster.wait_up()
        self.append(a, "a", 1)
        self.wait_read(b, "a", [1])
        self.assertEqual(0, c.stop())
        b.wait(lambda: "replica_stale" in [one["code"] for one in b.status()["issues"]], "b warns")
        self.wait_read(b, "a", [1])
        # A host that restarts now has no replica, so it must not get the readers' shards back.
        self.assertEqual(0, b.stop())
        b.start().wait(lambda: "are waiting for the replica" in b.get("/readyz?verbose")[1], "b waits")
        self.wait_members(a, [a, b])
        for number in range(24):
            self.assertEqual([1], self.answer(a, "reader", f"r{number}", "read", {"id": "a"}))
        c.start_ready()
        self.append(c, "a", 2)
        self.wait_read(b, "a", [1, 2])


if __name__ == "__main__":
    unittest.main()
