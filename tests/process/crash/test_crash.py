"""Goal: a host that a module crashes says in whose turn, and by which record; the same cause does not
crash it again. Method: a real host whose module aborts, kills it or overflows its stack, when a record of a
mock cluster or a message tells it to; after each crash it is started again."""

import contextlib
import ctypes
import os
import pathlib
import resource
import signal
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tests" / "kafka"), str(ROOT / "tests" / "process" / "cluster")]

from cluster_hosts import Cluster  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULE = os.environ["SHOAL_TROUBLE_MODULE"]
FRAGILE_MODULE = os.environ["SHOAL_FRAGILE_MODULE"]
SECONDS = 60


class CrashingHost(Host):
    @staticmethod
    def enter():
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

    def last_words(self, number):
        """What it said before the signal that ends it, after all that its log has."""
        code = self.process.wait(SECONDS)
        self.disconnect()
        assert code == -number, (code, self.log())
        *before, last = self.log().splitlines()
        if "in a turn" in last:
            # Other threads may log between the module's last line and the crash.
            of_module = [line for line in before if "module trouble: line" in line]
            assert of_module[-1].endswith("line 1000"), self.log()
        return last


class Crash(unittest.TestCase):
    def make_host(self, tables, **node):
        host = CrashingHost({"modules": [{"path": MODULE}], **tables}, **node)
        self.addCleanup(host.close)
        return host

    def start_cluster(self, folder):
        file = folder / "bootstrap"
        words = ["--topic", "orders:1", "--topic", "letters:1", "--bootstrap-file", str(file)]
        cluster = subprocess.Popen(
            [SHOAL, "dev", "kafka", *words], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        self.addCleanup(cluster.wait)
        self.addCleanup(cluster.kill)
        return wait_until(lambda: file.exists() and file.read_text(encoding="utf-8").strip(), "no cluster")

    def source_of(self, csv, kind, message):
        """The tables of a source whose records are the rows."""
        folder = self.make_host({}).folder
        bootstrap = self.start_cluster(folder)
        rows = folder / "orders.csv"
        rows.write_text(csv, encoding="utf-8")
        feed = ["feed", "csv", str(rows), "--topic", "orders", "--key", "id", "--bootstrap", bootstrap]
        subprocess.run([SHOAL, *feed], check=True, capture_output=True, timeout=SECONDS)
        source = {"name": "orders", "topics": ["orders"], "type": kind, "message": message}
        source |= {"dead_letter_topic": "letters", "start": "earliest"}
        return {"kafka": {"bootstrap_servers": bootstrap}, "sources": [source]}

    def make_fragile(self, tables=None, **settings):
        kind = {"durability": "events", "shards": 1, **settings}
        own = {"modules": [{"path": FRAGILE_MODULE}], "journal": {"lease": "100ms"}, "types.fragile": kind}
        return self.make_host(own | (tables or {}), turn_timeout="2s")

    def add(self, host, entity, then="nothing", path="none"):
        return host.ask("fragile", entity, "add", {"then": then, "path": str(path)})

    def restart(self, host, number):
        self.assertEqual(-number, host.process.wait(SECONDS), host.log())
        host.disconnect()
        return host.start()

    def test_a_record(self):
        host = self.make_host(self.source_of("id,how\na,not\nb c,overflow\nd,not\n", "trouble", "crash"))
        host.start()
        self.assertEqual(
            "shoal: SIGSEGV ends this process in a turn of type trouble, entity b%20c, module trouble "
            "1.2.3, caused by the record at offset 1 of orders/0",
            host.last_words(signal.SIGSEGV),
        )
        host.start_ready()
        finished = host.wait_finished(3)
        self.assertEqual((2, 1), (finished["done_total"], finished["dead_letters_total"]))
        self.assertEqual(1, host.status()["record_dead_letters"]["crashed"])
        host.says("type trouble entity b%20c has crashed host test: the record becomes a dead letter")
        self.assertRegex(host.shoal("why")[1], r"recent_crashes.* once .*\n +cause: +entity b%20c crashed")
        self.assertEqual(0, host.stop())

    def test_a_retried_record_parks_its_blocking_entity(self):
        tables = self.source_of("id,how\na,abort\n", "trouble-blocking", "crash")
        tables["sources"][0]["crashing_records"] = "retry"
        host = self.make_host(tables).start()
        for _ in range(3):
            self.restart(host, signal.SIGABRT)
        host.wait(lambda: host.status()["record_dead_letters"].get("parked") == 1, "the record is refused")
        self.assertIn("crashed a host 3 times", host.shoal("entity", "parked", "trouble-blocking")[1])

    def test_a_parked_entity_stays_parked_after_resharding(self):
        host = self.make_fragile(partitioner="murmur2").start_ready()
        for _ in range(3):
            with contextlib.suppress(OSError):
                self.add(host, "a", "abort")
            self.restart(host, signal.SIGABRT).wait(lambda: host.get("/readyz")[0] == 200, "it is ready")
        self.assertEqual(422, self.add(host, "a")[0])
        self.assertEqual(0, host.stop())
        config, export = ("--config", str(host.folder / "shoal.toml")), str(host.folder / "export")
        subprocess.run([host.program, "journal", "export", "--to", export, *config], check=True)
        (host.folder / "data" / "journal").rename(host.folder / "former")
        layout = ("--set", "types.fragile.shards=7")
        subprocess.run([host.program, "journal", "import", "--from", export, *layout, *config], check=True)
        self.assertEqual(422, self.add(host.start_ready(), "a")[0])
        self.assertEqual(0, host.shoal("entity", "unpark", "fragile", "a")[0])
        host.wait(lambda: self.add(host, "a")[0] == 200, "the entity runs again")

    def test_a_tell_that_a_replayed_record_sends_again(self):
        host = self.make_fragile(self.source_of("id,then,path\na,abort,x\na,not,x\n", "relay", "add")).start()
        self.restart(host, signal.SIGABRT).wait(lambda: host.get("/readyz")[0] == 200, "it is ready")
        host.wait_finished(2)
        self.assertEqual((200, {"count": 2}), self.add(host, "a"))

    def test_a_record_whose_turn_never_ends(self):
        tables = self.source_of("id,then,path\na,not,x\na,hang,x\na,not,x\n", "fragile", "add")
        host = self.restart(self.make_fragile(tables).start(), signal.SIGABRT)
        host.wait(lambda: '"count":2' in host.get("/v1/entities/fragile/a")[1], "the other records have run")
        self.assertEqual(1, host.status()["record_dead_letters"]["crashed"])

    def test_a_source_without_its_module_does_not_blame_kafka(self):
        tables = self.source_of("id,how\na,not\n", "absent", "crash")
        host = self.make_host(tables | {"modules": []}).start()
        host.wait(lambda: "[+]kafka ok" in host.get("/healthz?verbose")[1], "Kafka is not blamed")

    def test_a_record_that_leaves_no_notice(self):
        tables = self.source_of("id,then,path\na,not,x\na,kill,x\na,not,x\n", "fragile", "add")
        host = self.make_fragile(tables).start()
        for _ in range(4):
            self.restart(host, signal.SIGKILL)
        host.wait(lambda: '"count":2' in host.get("/v1/entities/fragile/a")[1], "the other records have run")
        self.assertEqual(1, host.status()["record_dead_letters"]["crashed"])

    def test_an_event_that_crashes_the_recovery(self):
        host = self.make_fragile(parked=["listed"]).start_ready()
        curse = host.folder / "curse"
        self.assertEqual(200, self.add(host, "a", "curse", curse)[0])
        host.kill()
        curse.touch()
        self.assertIn("an entity: type fragile, entity a", host.start().last_words(signal.SIGABRT))
        host.start().wait(lambda: self.add(host, "b")[0] == 200, "another entity runs")
        self.assertIn("it has crashed a host", str(self.add(host, "a")))
        self.assertIn("parked by the configuration", str(self.add(host, "listed")))
        self.assertRegex(host.shoal("entity", "parked", "fragile")[1], r"\na .*\nlisted .*\n$")
        host.wait(lambda: sum(one["parked"] for one in host.status()["types"]) == 2, "both are counted")
        self.assertNotEqual(0, host.shoal("entity", "unpark", "fragile", "listed")[0])
        curse.unlink()
        self.assertEqual(0, host.shoal("entity", "unpark", "fragile", "a")[0])
        self.assertEqual((200, {"count": 2}), self.add(host, "a"))

    def test_an_event_that_crashes_a_standby_spares_the_next_standby(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-")))
        tables = {
            "modules": [{"path": FRAGILE_MODULE}],
            "journal": {"lease": "100ms", "directory": str(folder / "journal")},
            "types.fragile": {"durability": "events", "shards": 1, "standbys": 1},
        }
        cluster = Cluster("abc", tables=tables)
        self.addCleanup(cluster.close)
        home, first, second = cluster.hosts
        first.enter = CrashingHost.enter

        def standbys():
            shard = home.call("GET", "/v1/shards/fragile")["shards"][0]
            return [standby["state"] for standby in shard.get("standbys", [])]

        curse = folder / "curse"
        home.start().wait_shards("fragile", {"a": 1})
        self.assertEqual(200, self.add(home, "a", "curse", curse)[0])
        curse.touch()
        self.assertEqual(-signal.SIGABRT, first.start().wait_end())
        self.assertIn("an entity: type fragile, entity a", first.log())
        home.wait_members({"a": "Up"})
        second.start().wait_equal(["blocked"], standbys, "the next standby refuses the entity")
        self.assertEqual((200, {"count": 1}), self.add(home, "b"))
        self.assertIn("it has crashed a host", str(self.add(home, "a")))

        curse.unlink()
        self.assertEqual(0, home.shoal("entity", "unpark", "fragile", "a")[0])
        second.wait_equal(["caught_up"], standbys, "the standby has read the entity")
        self.assertEqual(0, home.stop())
        second.wait_shards("fragile", {"c": 1})
        self.assertEqual([(200, {"count": 2})] * 2, [self.add(second, name) for name in "ab"])

    def test_messages_and_a_signal_from_outside(self):
        host = self.make_host({}).start_ready()
        self.assertNotEqual(0, host.shoal("ask", "trouble", "a", "crash", '"abort"')[0])
        self.assertEqual(
            "shoal: SIGABRT ends this process in a turn of type trouble, entity a, module trouble 1.2.3, "
            "caused by the ask 'crash'",
            host.last_words(signal.SIGABRT),
        )
        host.start_ready()
        host.shoal("tell", "trouble-blocking", "b", "crash", '"overflow"')
        self.assertIn(
            "SIGSEGV ends this process in a turn of type trouble-blocking, entity b, module trouble 1.2.3, "
            "caused by the tell 'crash'",
            host.last_words(signal.SIGSEGV),
        )
        host.start_ready()
        # To the main thread: any thread may take a signal that is sent to the process.
        self.assertEqual(0, ctypes.CDLL(None).tgkill(host.process.pid, host.process.pid, int(signal.SIGBUS)))
        words = host.last_words(signal.SIGBUS)
        self.assertIn("shoal: SIGBUS ends this process outside of any turn, in thread shoal", words)


if __name__ == "__main__":
    unittest.main()
