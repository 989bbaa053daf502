"""Goal: an operator sees a disk that limits a lane, and can list rows that do not fit into memory. Method: a
real host has 15 times as many rows as their memory holds, and slow_disk.cpp delays its state store."""

import concurrent.futures
import contextlib
import json
import os
import shutil
import threading
import unittest

from catalog import SECONDS, Entity, step, tables
from shoal_host import Host  # catalog has put it on the path

ENTITIES = 100
ROWS = 400  # of each
ROW_BYTES = 1_000
FOREVER_MS = 3_600_000


class SlowDiskHost(Host):
    def command(self):
        preload = [f"LD_PRELOAD={os.environ['SHOAL_SLOW_DISK']}", f"SHOAL_DISK_DELAYS={self.folder}"]
        return ["env", *preload, *super().command()]

    @contextlib.contextmanager
    def delaying(self, operation, delay_ms):
        (self.folder / operation).write_text(str(delay_ms), encoding="utf-8")
        try:
            yield
        finally:
            (self.folder / operation).unlink()


class Disk(unittest.TestCase):
    def setUp(self):
        settings = tables({"state_store_cache_size": "8MiB"}, shards=1)
        host = SlowDiskHost(settings, 1, memory_limit="256MiB", row_memory_percent=1, turn_warning="2s")
        self.host = self.enterContext(host).start_ready()
        self.entities = [Entity(lambda: [host], "bare", f"e{number}") for number in range(ENTITIES)]
        for entity in self.entities:
            self.fill(entity)

    def fill(self, entity):
        entity.change([step("put", "cold", 0, ROWS, entity.number, ROW_BYTES)])

    def bare(self):
        return next((one for one in self.host.status()["types"] if one["name"] == "bare"), {})

    def await_why(self, text):
        def answer_with_text():
            answer = self.host.get("/v1/why")[1]
            return answer if text in answer else None

        return self.host.wait(answer_with_text, f"why says {text}", SECONDS, every=0.2)

    @contextlib.contextmanager
    def repeating(self, action):
        has_ended = threading.Event()

        def repeat(entities):
            while not has_ended.is_set():
                action(entities[0])
                entities.append(entities.pop(0))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            futures = [pool.submit(repeat, self.entities[first::4]) for first in range(4)]
            try:
                yield
            finally:
                has_ended.set()
            for future in futures:
                future.result()

    def test_rows_on_disk_are_healthy_counted_and_listed(self):
        self.host.wait(lambda: self.bare()["disk_bytes"] > 0, "the type takes space on disk")
        self.host.wait_equal(ENTITIES * (ROWS + 1), lambda: self.bare()["rows"], "all rows are counted")
        self.assertTrue(0 < self.bare()["memory_bytes"] < ENTITIES * ROWS * ROW_BYTES / 4, self.bare())
        self.assertNotIn("row_memory_full", self.host.get("/v1/why")[1])
        self.host.kill()
        self.host.start_ready()
        code, out, err = self.host.shoal("entity", "list", "bare", "--limit", "1000")
        self.assertEqual((0, sorted(one.name for one in self.entities)), (code, sorted(out.split())), err)
        code, out, err = self.host.shoal("entity", "list", "bare", "--states", "--prefix", "e42")
        keys = [row["key"] for row in map(json.loads, out.splitlines()) if row.get("map") == "items"]
        self.assertEqual((0, [["cold", key] for key in range(ROWS)]), (code, keys), err)

    def test_a_read_that_hangs_is_not_blamed_on_the_module(self):
        with self.repeating(Entity.check), self.host.delaying("read", FOREVER_MS):
            self.assertNotIn("turn_stuck", self.await_why("store_stuck"))
            self.assertEqual(200, self.host.get("/livez")[0])
        self.host.wait_ready()

    def test_slow_reads_and_writes_are_facts(self):
        with self.repeating(Entity.check), self.host.delaying("read", 10):
            self.await_why("of the lane's time, at")
        with self.repeating(self.fill), self.host.delaying("write", 1_000):
            self.await_why("input waits for writes")
        self.entities[0].check()

    def test_a_slow_recovery_shows_its_progress(self):
        self.host.kill()
        shutil.rmtree(self.host.folder / "data/state-store")
        with self.host.delaying("write", 1_000):
            self.host.start()
            self.assertRegex(self.await_why("and needs about"), r"it has replayed \d+ % of their logs")
            self.assertEqual(1, self.bare()["recovery"]["shards"])
        self.host.wait_ready()
        self.host.wait(lambda: self.bare()["recovery"] is None, "the recovery has ended")
        self.entities[0].check()


class NoDisk(unittest.TestCase):
    def test_rows_that_cannot_be_evicted_only_warn(self):
        settings = tables({"state_store": "memory"}, shards=1)
        host = self.enterContext(Host(settings, 1, memory_limit="256MiB", row_memory_percent=1)).start_ready()
        entity = Entity(lambda: [host], "bare", "a")
        for first in range(0, 20 * ROWS, ROWS):
            entity.change([step("put", "cold", first, ROWS, 1, ROW_BYTES)])
        host.wait(lambda: "row_memory_full" in host.get("/v1/why")[1], "why warns")
        entity.check()


if __name__ == "__main__":
    unittest.main()
