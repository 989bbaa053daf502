"""Goal: hosts agree on distributed data through restarts and module replacements, and the rate limit holds
across hosts. Method: three real hosts with a file journal."""

import contextlib
import json
import os
import pathlib
import select
import tempfile
import unittest
import uuid

from cluster_hosts import PATIENT, Cluster
from distributed_data import KEY_TYPE, MODULE, SHARDS, TABLES, DataCase

MODULES = [MODULE, os.environ["SHOAL_RATE_LIMIT_MODULE"], os.environ["SHOAL_WATCHER_MODULE"]]


class DistributedData(DataCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        tables = {
            **TABLES,
            "modules": [{"path": str(path)} for path in MODULES],
            "journal": {"directory": str(cls.folder / "journal")},
            "types.distributed-data.config": {"allow": ["watcher/value"]},
            "types.rate-limit": {"local": True, "workers": 1},
            "types.rate-limit.config": {"requests_max": 3, "window_seconds": 2**32},
            "types.watcher": {"local": True, "workers": 1},
            "types.feeder": {"durability": "state", "shards": 1},
        }
        cls.cluster = Cluster("abc", cluster=PATIENT, tables=tables, accept_modules=True)
        cls.addClassCleanup(cls.cluster.close)
        cls.hosts = cls.cluster.start().hosts

    def setUp(self):
        self.cluster.wait_up()
        self.hosts[0].wait_shards(KEY_TYPE, {name: SHARDS // 3 for name in "abc"})
        self.wait_serving(*self.hosts)

    def test_a_counter_is_exact_through_restarts(self):
        total = 0
        for number, host in enumerate(self.hosts):
            for one in self.hosts * 5:
                total += 1
                self.update(one, "restarts", "increment")
            self.wait_agreed(self.hosts, "restarts", total)
            if number % 2:
                host.kill()
            else:
                self.assertEqual(0, host.stop())
            host.start()
            self.setUp()
            self.assertEqual(total, self.ask(host, "get", {"key": "restarts"})["value"])

    def park(self, key):
        """Keeps the key from committing, until the result is called."""
        a = self.hosts[0]
        self.update(a, key, "increment")
        self.assertEqual(0, a.shoal("entity", "park", KEY_TYPE, key)[0])
        return lambda: self.assertEqual(0, a.shoal("entity", "unpark", KEY_TYPE, key)[0])

    def kill_and_restart(self, host):
        host.kill()
        host.start()
        self.setUp()

    def values(self, key):
        return [self.ask(host, "get", {"key": key})["value"] for host in self.hosts]

    def test_a_kill_loses_no_acknowledged_ask(self):
        c = self.hosts[2]
        unpark = self.park("asked")
        update = {"key": "asked", "operation": "increment"}
        asks = [c.begin_ask("distributed-data", "0", "update", update) for _ in range(2)]
        c.wait_equal(3, lambda: self.values("asked")[2], "c has the updates")
        self.assertEqual([], select.select([ask.sock for ask in asks], [], [], 0)[0], "answered too early")
        unpark()
        for ask in asks:
            with contextlib.closing(ask):
                self.assertEqual(200, ask.getresponse().status)
        self.kill_and_restart(c)
        self.wait_agreed(self.hosts, "asked", 3)

    def test_a_kill_loses_no_tell_of_a_durable_entity(self):
        a = self.hosts[0]
        unpark = self.park("told")
        self.assertEqual((200, 5), a.ask("feeder", "told", "feed", {"times": 5}))
        a.wait(lambda: 6 in self.values("told"), "the feeder's host has the updates")
        home = self.hosts[self.values("told").index(6)]
        for total in range(1, 4):  # each commit of the feeders' shard logs the acknowledgements so far
            self.assertEqual((200, total), a.ask("feeder", "later", "feed", {"times": 1}))
            self.wait_agreed(self.hosts, "later", total)
        self.kill_and_restart(home)
        unpark()
        a.wait(lambda: min(self.values("told")) >= 6, "all hosts have the updates")

    def test_tells_of_a_durable_entity_count_once(self):
        for _ in range(20):
            self.assertEqual(200, self.hosts[0].ask("feeder", "fed", "feed", {"times": 500})[0])
        self.wait_agreed(self.hosts, "fed", 10_000)

    def test_a_replacement_keeps_pending_updates_and_subscriptions(self):
        a = self.hosts[0]
        self.ask(a, "subscribe", {"key": "loads", "type": "watcher", "id": "0", "message": "value"})
        unpark = self.park("loads")
        self.wait_agreed(self.hosts, "loads", 1)
        for host in self.hosts * 2:
            self.assertFalse(self.update(host, "loads", "increment", consistency="local")["synchronized"])
        self.assertEqual((200, 2), a.ask("feeder", "loads", "feed", {"times": 2}))
        a.wait(lambda: 5 in self.values("loads"), "the feeder's host has stashed its tells")
        replacement = self.folder / MODULE.name
        replacement.write_bytes(MODULE.read_bytes() + b"\0")
        code, out, error = a.shoal("module", "load", str(replacement))
        self.assertEqual(0, code, out + error)
        self.assertEqual([3, 3, 5], sorted(self.values("loads")))
        unpark()
        self.wait_agreed(self.hosts, "loads", 9)
        a.wait_equal((200, {"last": 9}), lambda: a.ask("watcher", "0", "get"), "what the subscriber has")

    def test_bad_updates_leave_the_other_keys_alone(self):
        a, b, _ = self.hosts
        self.update(a, "full", "put", name="x", value="x" * 895 * 1024)
        self.wait_agreed(self.hosts, "full", {"x": "x" * 895 * 1024})
        for fields, words in [
            ({"operation": "increment"}, "its kind is"),
            ({"operation": "put", "name": "y", "value": "y" * 1024}, "896 KiB"),
        ]:
            code, problem = b.ask("distributed-data", "0", "update", {"key": "full", **fields})
            self.assertEqual(422, code, problem)
            self.assertIn(words, problem["detail"])
        misspelt = {"key": "full", "operation": "erase", "name": "x", "omitvalue": True}
        code, problem = b.ask("distributed-data", "0", "update", misspelt)
        self.assertEqual(400, code, problem)
        self.assertIn("unknown field", problem["detail"])
        edit = {"contents": {"entries": {"y": {}}}}
        code, out, error = a.shoal("entity", "set", KEY_TYPE, "full", json.dumps(edit), "--patch", "--yes")
        self.assertNotEqual(0, code)
        self.assertIn("without a version", out + error)
        self.update(b, "fine", "assign", value={"any": ["json"]})
        self.wait_agreed(self.hosts, "fine", {"any": ["json"]})

    def test_a_set_holds_twenty_thousand_uuids(self):
        a, b, _ = self.hosts
        names = sorted(str(uuid.uuid4()) for _ in range(21_398))  # one fewer than the default allows
        version = {"sequence": 1, "time_us": 1, "value": None}
        for number in range(0, len(names), 7_000):
            edits = {name: {"seen": {}, "version": version} for name in names[number : number + 7_000]}
            delta = {"writer": 1, "sequence": number + 1, "kind": "set", "amount": 0, "edits": edits}
            self.assertLess(a.ask(KEY_TYPE, "sessions", "merge", delta)[0], 300)
        self.wait_agreed(self.hosts, "sessions", names)
        self.update(b, "sessions", "add", name="z" * 36)
        self.wait_agreed(self.hosts, "sessions", [*names, "z" * 36])
        update = {"key": "sessions", "operation": "add", "name": "y"}
        code, problem = b.ask("distributed-data", "0", "update", update)
        self.assertEqual(422, code, problem)
        self.assertIn("types.distributed-data.config.key_kib_max", problem["detail"])

    def test_an_erased_key_can_be_used_again_with_another_kind(self):
        a, b, _ = self.hosts
        self.update(a, "erased", "increment")
        self.wait_agreed(self.hosts, "erased", 1)
        self.assertEqual(0, a.shoal("entity", "erase", KEY_TYPE, "erased")[0])
        self.wait_agreed(self.hosts, "erased", None)
        self.update(b, "erased", "add", name="x")
        self.wait_agreed(self.hosts, "erased", ["x"])

    def test_the_rate_limit_counts_the_requests_of_all_hosts(self):
        for number, host in enumerate(self.hosts * 2, 1):
            verdict = host.ask("rate-limit", "0", "acquire", {"client": "ada"})
            self.assertEqual((200, {"allowed": number <= 3}), verdict)
            self.wait_agreed(self.hosts, "requests/ada/0", number)
        self.assertEqual((200, {"allowed": True}), host.ask("rate-limit", "0", "acquire", {"client": "bob"}))


if __name__ == "__main__":
    unittest.main()
