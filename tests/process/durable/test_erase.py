"""Goal: an erased entity is deleted permanently, and its memory and journal space are reclaimed. Method: a
real host erases rows by turns, by Kafka tombstones, by the command and by expiry, and is killed in
between."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

import topics  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULE = os.environ["SHOAL_TABLE_MODULE"]
ROWS, VALUE_BYTES = (1_000_000, 50) if os.environ.get("SHOAL_TEST_LONG") else (5_000, 20_000)
LOAD_BYTES = 400_000  # of the tells of one turn
# A lane keeps up to 4 MiB of old log for each of the nine shards, in segments of 16 MiB, plus the next one.
IDLE_JOURNAL_BYTES_MAX = 88 * 1024 * 1024


class Erase(unittest.TestCase):
    def start_host(self, row=None, **more):
        tables = {
            "modules": [{"path": MODULE}],
            "journal": {"lease": "100ms", "checkpoint_size": "1MiB", "state_store_cache_size": "8MiB"},
            "types.row": {"durability": "state", **(row or {})},
            "types.loader": {"durability": "state", "shards": 1},
            **more,
        }
        return self.enterContext(Host(tables)).start_ready()

    def start_broker(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "bootstrap"
        words = [SHOAL, "dev", "kafka", "--topic", "rows:2", "--bootstrap-file", str(file)]
        broker = self.enterContext(subprocess.Popen(words, stdout=subprocess.DEVNULL))
        self.addCleanup(broker.kill)
        return wait_until(lambda: file.exists() and file.read_text().strip(), "the broker starts")

    def rows(self, host):
        code, text = host.get("/v1/entities/row")
        self.assertEqual(200, code, text)
        return sorted(json.loads(text)["ids"])

    def load(self, host, value_bytes):
        step = LOAD_BYTES // (value_bytes + 200)
        for first in range(0, ROWS, step):
            body = {"first": first, "count": min(step, ROWS - first), "bytes": value_bytes}
            connection = host.begin_ask("loader", "l", "load", body)
            self.assertEqual(204, connection.getresponse().status)
            connection.close()
        active = 1 + (ROWS if value_bytes else 0)
        host.wait(lambda: host.status()["entities"] == active, f"{active} entities are active", 600)

    def resident_bytes(self, host):
        return host.status()["process"]["resident_memory_bytes"]

    def journal_bytes(self, host):
        """The size of the journal's segments, except for those that await reuse."""
        files = (host.folder / "data/journal/data").iterdir()
        return sum(file.stat().st_size for file in files if file.suffix != ".spare")

    def test_memory_and_journal_space_come_back(self):
        # Otherwise the allocator retains a part of the freed memory, whose size depends on fragmentation.
        self.enterContext(unittest.mock.patch.dict(os.environ, MIMALLOC_DECOMMIT_DELAY="0"))
        host = self.start_host({"shards": 8})
        empty = self.resident_bytes(host)
        self.load(host, VALUE_BYTES)
        full, logged = self.resident_bytes(host), self.journal_bytes(host)
        self.load(host, 0)
        # The rest is the buffers of the journal and the store.
        host.wait(lambda: self.resident_bytes(host) < (full + empty) // 2, "the memory is back", 300)
        self.assertGreater(logged, IDLE_JOURNAL_BYTES_MAX)
        host.wait(lambda: self.journal_bytes(host) <= IDLE_JOURNAL_BYTES_MAX, "the old log is deleted", 300)
        self.assertEqual([], self.rows(host))
        host.kill()
        self.assertEqual([], self.rows(host.start_ready()))
        self.assertEqual(0, host.status()["state_store"]["rebuilds_total"])

    def test_the_command_erases_active_and_stored_entities(self):
        host = self.start_host({"shards": 1, "active_entities_max": 2})
        names = [f"r{number}" for number in range(8)]
        for name in names:
            self.assertEqual(204, host.ask("row", name, "put", {"value": name})[0])
        host.wait(lambda: host.status()["state_store"]["entities"] >= 6, "rows are in the store")
        for name in names[1:]:
            self.assertEqual((0, "erased\n", ""), host.shoal("entity", "erase", "row", name))
            self.assertNotIn(name, self.rows(host))
        self.assertEqual(404, host.request("DELETE", "/v1/entities/row/r1")[0])
        self.assertTrue(json.loads(host.get("/v1/entities/row/r1/history")[1])["records"][-1]["erased"])
        host.kill()
        self.assertEqual(["r0"], self.rows(host.start_ready()))
        host.wait(lambda: host.get("/v1/entities/row/r1")[0] == 404, "the row stays erased")

    def test_an_erased_entity_leaves_history_and_exports_on_command_and_in_time(self):
        def is_exported(name):
            folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "export"
            code, text = host.run_with_configuration("journal", "export", "--to", str(folder))
            self.assertEqual(0, code, text)
            return any(name in file.read_bytes() for file in folder.rglob("*") if file.is_file())

        def has_history(name):
            return host.get(f"/v1/entities/row/{name}/history")[0] != 404

        host = self.start_host({"shards": 3})
        for name in ("by-command", "in-time", "retained"):
            self.assertEqual(204, host.ask("row", name, "put", {"value": "secret"})[0])
        self.assertEqual(0, host.shoal("entity", "erase", "row", "by-command")[0])
        self.assertTrue(has_history("by-command") and is_exported(b"by-command"))
        self.assertEqual((0, "purged\n"), host.shoal("type", "purge", "row")[:2])
        self.assertFalse(has_history("by-command") or is_exported(b"by-command"))
        self.assertIn("HTTP 404", host.shoal("type", "purge", "column")[2])
        self.assertEqual(404, host.request("POST", "/v1/shards/row/3/purge", {})[0])

        host.kill()
        with unittest.mock.patch.dict(os.environ, SHOAL_TYPES__ROW__ERASE_WITHIN="1s"):
            host.start_ready()
        self.assertEqual(204, host.ask("row", "in-time", "erase")[0])
        host.wait(lambda: not has_history("in-time"), "the deadline is kept")
        self.assertEqual((False, True), (is_exported(b"in-time"), is_exported(b"retained")))

    def test_tombstones_make_a_topic_a_table(self):
        bootstrap = self.start_broker()
        changes = [("a", "1"), ("b", "1"), ("a", None), ("b", None), ("b", "2"), ("c", "1"), ("never", None)]
        records = [(key.encode(), value and json.dumps({"value": value}).encode()) for key, value in changes]
        topics.produce(bootstrap, "rows", records)
        source = {"name": "rows", "topics": ["rows"], "type": "row", "message": "put", "start": "earliest"}
        host = self.start_host(kafka={"bootstrap_servers": bootstrap}, sources=[source])
        self.assertEqual(0, host.wait_finished(len(records))["dead_letters_total"])
        self.assertEqual(["b", "c"], self.rows(host))
        host.kill()
        self.assertEqual(["b", "c"], self.rows(host.start_ready()))
        self.assertEqual({"value": "2"}, json.loads(host.get("/v1/entities/row/b")[1])["state"])

    def test_entities_expire_across_kills_but_not_ahead_of_their_input(self):
        def put(keys, value):
            body = json.dumps({"value": value}).encode()
            topics.produce(bootstrap, "rows", [(key.encode(), body) for key in keys])

        def start_again(erase_after):
            with unittest.mock.patch.dict(os.environ, SHOAL_TYPES__ROW__ERASE_AFTER=erase_after):
                host.start_ready()

        def expired():
            return next(one["expired_total"] for one in host.status()["types"] if one["name"] == "row")

        bootstrap = self.start_broker()
        names = sorted(f"r{number}" for number in range(90))
        put(names, "first")
        source = {"name": "rows", "topics": ["rows"], "type": "row", "message": "put", "start": "earliest"}
        kafka = {"bootstrap_servers": bootstrap}
        host = self.start_host({"active_entities_max": 10}, kafka=kafka, sources=[source])
        host.wait_finished(len(names))
        host.kill()
        start_again("365d")
        self.assertEqual(names, self.rows(host))

        # No row has ever told the loader anything, so it does not wait for their source.
        self.assertEqual(0, host.shoal("source", "pause", "rows")[0])
        put(names, "second")
        host.stop()  # a second kill would start crash tracing, which delays expiry by a minute
        keys = {"SHOAL_TYPES__LOADER__ERASE_AFTER": "1s", "SHOAL_NODE__PROGRESS_WARNING": "1s"}
        with unittest.mock.patch.dict(os.environ, keys):
            start_again("1s")
        self.assertEqual(204, host.ask("loader", "l", "load", {"first": 0, "count": 0, "bytes": 0})[0])
        host.wait(lambda: "expiry_delayed" in host.shoal("why")[1], "the delay is reported", 120, every=0.5)
        host.wait(lambda: host.get("/v1/entities/loader/l")[0] == 404, "the loader expires")
        self.assertEqual(0, expired())

        self.assertEqual(0, host.shoal("source", "resume", "rows")[0])
        host.wait(lambda: expired() >= len(names), "the rows expire")
        host.wait_finished(len(names))
        self.assertEqual(([], len(names)), (self.rows(host), expired()))
        host.kill()
        start_again("never")
        self.assertEqual([], self.rows(host))


if __name__ == "__main__":
    unittest.main()
