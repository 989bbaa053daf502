"""Goal: a journal exported under load is restored with every reliable tell applied once, and bad input
changes nothing. Method: real hosts on file logs are exported, and other hosts start on the imports."""

import contextlib
import json
import os
import pathlib
import resource
import select
import signal
import stat
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

import traffic  # noqa: E402
from cluster_hosts import Cluster, shoal_host  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards  # noqa: E402

MODULE = os.environ["SHOAL_TABLE_MODULE"]
EXPORTS = 10 if os.environ.get("SHOAL_TEST_LONG") else 1
ROWS = [f"r{number}" for number in range(8)]


def journal(host, *words, **options):
    """(exit code, stdout and stderr) of `shoal journal` with the host's configuration."""
    command = [shoal_host.SHOAL, "journal", *map(str, words), "--config", host.folder / "shoal.toml"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False, **options)
    return done.returncode, done.stdout + done.stderr


def limit_files(size, on_excess):
    def enter():
        signal.signal(signal.SIGXFSZ, on_excess)
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))

    return {"preexec_fn": enter}


class BackupCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-backup-")))

    def succeeds(self, host, *words):
        code, text = journal(host, *words)
        self.assertEqual(0, code, text)
        return text

    def fails(self, why, host, *words, **options):
        code, text = journal(host, *words, **options)
        self.assertEqual(1, code, text)
        self.assertIn(why, text)


class OfCluster(BackupCase):
    def check_restore(self, export, highest, *layouts):
        """No coin is lost or made, and each counter has what was answered before the export."""
        with shoal_host.Host(traffic.tables()) as host:
            self.succeeds(host, "import", "--from", export, *(f"--set=types.{one}" for one in layouts))
            host.start_ready()

            def look(name):
                code, state = host.ask(*name.split("/"), "look")
                self.assertEqual(200, code, state)
                return state

            host.wait(lambda: sum(lane["tells"] for lane in host.status()["lanes"]) == 0, "all tells arrive")
            coins = traffic.COINS * len(traffic.ACCOUNTS)
            host.wait_equal(coins, lambda: sum(look(name)["coins"] for name in traffic.ACCOUNTS), "coins")
            self.assertEqual([], [name for name in traffic.ACCOUNTS if look(name)["wrong"]])
            self.assertEqual([], [name for name, least in highest.items() if look(name)["changes"] < least])

    def test_an_export_under_load_is_one_cut_even_while_a_host_dies(self):
        directory = {"directory": str(self.folder / "journal")}
        tables = {**traffic.tables(), "sharding": SHARDING, "journal": directory}
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=tables, **NODE)
        self.addCleanup(cluster.close)
        shards = SharedShards(cluster, traffic.SHARDS).start()
        exports = {}
        with traffic.Traffic(shards) as clients:
            for number in range(EXPORTS + 1):
                clients.run_on(shards.running)
                if number == EXPORTS:
                    shards.running.pop().kill()
                export = self.folder / f"export-{number}"
                exports[export] = {name: counter.highest for name, counter in clients.counters.items()}
                self.succeeds(shards.running[0], "export", "--to", export, "--pause", "5s")
            clients.run_on(shards.running)
        cluster.close()
        for export, highest in exports.items():
            self.check_restore(export, highest)
            layouts = ("purse.shards=7", "account.shards=3", "register.partitioner=crc32")
            self.check_restore(export, highest, *layouts)


class OfHost(BackupCase):
    def make_host(self, shards=2):
        row = {"durability": "state", "shards": shards, "active_entities_max": 2}
        tables = {"modules": [{"path": MODULE}], "journal": {"lease": "100ms"}, "types.row": row}
        return self.enterContext(shoal_host.Host(tables))

    def put_all(self, host, text):
        for name in ROWS:
            self.assertEqual(204, host.ask("row", name, "put", {"value": f"{text} of {name}"})[0])

    def values(self, host):
        replies = {name: host.get(f"/v1/entities/row/{name}") for name in ROWS}
        return [json.loads(text)["state"]["value"] for code, text in replies.values() if code != 404]

    def exported_host(self):
        """A stopped host, whose export is in `self.export`."""
        host = self.make_host().start_ready()
        self.put_all(host, "first")
        self.assertEqual(0, host.stop())
        self.export = self.folder / "export"
        self.assertIn("turns paused for 0 ms", self.succeeds(host, "export", "--to", self.export))
        return host

    def test_a_restore_in_place_ignores_the_newer_state_store_and_omits_erased_data(self):
        host = self.make_host().start_ready()
        self.put_all(host, "first")
        self.assertEqual(204, host.ask("row", "r0", "erase")[0])
        export = self.folder / "new" / "export"
        self.succeeds(host, "export", "--to", export, "--pause", "5s")
        contents = b"".join(file.read_bytes() for file in export.iterdir())
        self.assertIn(b"first of r1", contents)
        self.assertNotIn(b"first of r0", contents)
        self.put_all(host, "second")
        host.wait(lambda: host.status()["state_store"]["entities"] >= 4, "rows are in the store")
        self.assertEqual(0, host.stop())
        directory = host.folder / "data" / "journal"
        directory.rename(self.folder / "old")
        self.succeeds(host, "import", "--from", export)
        for path in (export, *export.iterdir(), directory, *directory.rglob("*")):
            self.assertEqual(0o700 if path.is_dir() else 0o600, stat.S_IMODE(path.stat().st_mode), path)
        self.assertEqual([f"first of {name}" for name in ROWS[1:]], self.values(host.start_ready()))

    def test_an_import_refuses_bad_input_and_changes_nothing(self):
        used = self.exported_host()
        before = {path: path.stat().st_mtime_ns for path in (used.folder / "data" / "journal").rglob("*")}
        self.fails("is not empty", used, "import", "--from", self.export)
        self.assertEqual(before, {path: path.stat().st_mtime_ns for path in before})
        other, host = self.make_host(shards=3), self.make_host()
        for why, key in (("rejects the id 'r", "partitioner=number"), ("at most 16384", "shards=16385")):
            self.fails(why, other, "import", "--from", self.export, "--set", f"types.row.{key}")
        workers = self.enterContext(shoal_host.Host({"types.row": {"durability": "state", "workers": 3}}))
        self.fails("type row has workers", workers, "import", "--from", self.export, "--without-application")
        self.fails("no such directory", host, "import", "--from", self.folder / "absent")
        for file in (self.export / "manifest", self.export / "row.1.log"):
            whole = file.read_bytes()
            for damaged in (whole[:-1], whole + b"x", whole[:20] + bytes([whole[20] ^ 1]) + whole[21:]):
                file.write_bytes(damaged)
                self.fails(f"{file} is damaged", host, "import", "--from", self.export)
            file.unlink()
            self.fails(f"{file} is missing", host, "import", "--from", self.export)
            file.write_bytes(whole)
        self.assertIn("would import", self.succeeds(host, "import", "--from", self.export, "--dry-run"))
        self.assertFalse((host.folder / "data").exists() or (other.folder / "data").exists())

    def test_an_interrupted_import_keeps_hosts_away_until_it_is_repeated(self):
        source, host = self.exported_host(), self.make_host()
        killed = journal(host, "import", "--from", self.export, **limit_files(4096, signal.SIG_DFL))
        self.assertEqual(-signal.SIGXFSZ, killed[0], killed[1])
        self.assertEqual(78, host.start().process.wait(120))
        self.assertIn("an import into the journal has not finished", host.log())
        self.fails("has not finished", host, "export", "--to", self.folder / "half")
        self.succeeds(source, "export", "--to", self.folder / "other")
        self.fails("another, unfinished import", host, "import", "--from", self.folder / "other")
        self.succeeds(host, "import", "--from", self.export)
        self.assertEqual([f"first of {name}" for name in ROWS], self.values(host.start_ready()))

    def test_an_interrupted_resharding_continues_only_with_the_same_layout(self):
        self.exported_host()
        host, words = self.make_host(shards=5), ["import", "--from", self.export]
        self.assertEqual(-signal.SIGXFSZ, journal(host, *words, **limit_files(4096, signal.SIG_DFL))[0])
        self.assertEqual(78, host.start().process.wait(120))
        self.fails("another, unfinished import", host, *words, "--set", "types.row.shards=4")
        self.assertIn("row: resharded from 2 to 5 shards", self.succeeds(host, *words))
        self.assertEqual([f"first of {name}" for name in ROWS], self.values(host.start_ready()))

    def test_a_host_without_an_application_reshards_the_exported_one(self):
        self.exported_host()
        bare, words = self.enterContext(shoal_host.Host({})), ["import", "--from", self.export, "--set"]
        self.fails("the export has no durable type rows", bare, *words, "types.rows.shards=3")
        self.assertIn("row: resharded from 2 to 3 shards", self.succeeds(bare, *words, "types.row.shards=3"))

    def test_a_failed_export_leaves_no_files(self):
        host = self.exported_host()
        self.fails("is not empty", host, "export", "--to", self.export)
        failed = self.folder / "failed"
        self.fails("cannot be written", host, "export", "--to", failed, **limit_files(64, signal.SIG_IGN))
        for segment in (host.folder / "data" / "journal" / "data").glob("*.000000"):
            segment.write_bytes(segment.read_bytes().replace(b"first of r0", b"damaged row"))
        self.fails("is damaged", host, "export", "--to", failed)
        self.assertEqual([], list(failed.iterdir()))

    def test_a_pause_ends_by_itself(self):
        host = self.make_host().start_ready()
        self.assertEqual(400, host.request("POST", "/v1/journal/pause", {"duration_ms": 5_001})[0])
        began = time.monotonic()
        self.assertEqual(200, host.request("POST", "/v1/journal/pause", {"duration_ms": 300})[0])
        self.put_all(host, "first")
        self.assertGreater(time.monotonic() - began, 0.3)

    def test_repeated_pauses_do_not_starve_the_lanes(self):
        host = self.make_host().start_ready()

        def pause():
            self.assertEqual(200, host.request("POST", "/v1/journal/pause", {"duration_ms": 200})[0])

        pause()
        with contextlib.closing(host.begin_ask("row", "r0", "put", {"value": "between pauses"})) as ask:
            host.wait(lambda: pause() or select.select([ask.sock], [], [], 0)[0], "an answer between pauses")
            self.assertEqual(204, ask.getresponse().status)

    def test_an_export_makes_an_existing_directory_private(self):
        host = self.exported_host()
        shared = self.folder / "shared"
        shared.mkdir()
        shared.chmod(0o777)
        self.succeeds(host, "export", "--to", shared)
        self.assertEqual(0o700, stat.S_IMODE(shared.stat().st_mode))


if __name__ == "__main__":
    unittest.main()
