"""Goal: hosts agree on distributed data through restarts and module replacements, and the rate limit holds
across hosts. Method: three real hosts with a file journal."""

import json
import os
import pathlib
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

    def test_a_replacement_keeps_pending_updates_and_subscriptions(self):
        a = self.hosts[0]
        self.ask(a, "subscribe", {"key": "loads", "type": "watcher", "id": "0", "message": "value"})
        self.update(a, "loads", "increment")
        self.wait_agreed(self.hosts, "loads", 1)
        self.assertEqual(0, a.shoal("entity", "park", KEY_TYPE, "loads")[0])
        for host in self.hosts * 2:
            self.assertFalse(self.update(host, "loads", "increment")["synchronized"])
        replacement = self.folder / MODULE.name
        replacement.write_bytes(MODULE.read_bytes() + b"\0")
        code, out, error = a.shoal("module", "load", str(replacement))
        self.assertEqual(0, code, out + error)
        for host in self.hosts:
            self.assertEqual(3, self.ask(host, "get", {"key": "loads"})["value"])
        self.assertEqual(0, a.shoal("entity", "unpark", KEY_TYPE, "loads")[0])
        self.wait_agreed(self.hosts, "loads", 7)
        a.wait_equal((200, {"last": 7}), lambda: a.ask("watcher", "0", "get"), "what the subscriber has")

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
