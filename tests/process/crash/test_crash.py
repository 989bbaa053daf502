"""Goal: a host that a module crashes says in whose turn, and by which record; a record that does so again
and again becomes a dead letter where its source says so. Method: a real host whose module aborts, or
overflows its stack, when a record of a mock cluster or a message tells it to; after each crash it is started
again."""

import ctypes
import os
import pathlib
import resource
import signal
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

from shoal_host import SHOAL, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULE = os.environ["SHOAL_TROUBLE_MODULE"]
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
        *_, before, last = self.log().splitlines()
        if "in a turn" in last:
            assert before.endswith("module trouble: line 1000"), self.log()
        return last


class Crash(unittest.TestCase):
    def make_host(self, tables):
        host = CrashingHost({"modules": [{"path": MODULE}], **tables})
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

    def test_a_record(self):
        folder = self.make_host({}).folder
        bootstrap = self.start_cluster(folder)
        rows = folder / "orders.csv"
        rows.write_text("id,how\na,not\nb c,overflow\nd,not\n", encoding="utf-8")
        feed = ["feed", "csv", str(rows), "--topic", "orders", "--key", "id", "--bootstrap", bootstrap]
        subprocess.run([SHOAL, *feed], check=True, capture_output=True, timeout=SECONDS)
        source = {"name": "orders", "topics": ["orders"], "type": "trouble", "message": "crash"}
        source |= {"dead_letter_topic": "letters", "start": "earliest", "crashing_records": "refuse"}
        host = self.make_host({"kafka": {"bootstrap_servers": bootstrap}, "sources": [source]})
        for _ in range(3):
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
        told = "the process crashed 3 times within a day while processing the record at offset 1 of orders/0"
        host.says(told + ": it becomes a dead letter")
        self.assertEqual(0, host.stop())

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
