"""Goal: when all input fails, circuit breakers keep most of it in Kafka, any host explains that and lists all
dead letters, and its advice works. Method: two real hosts read a mock cluster with handlers that throw."""

import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tests" / "kafka"), str(ROOT / "tests" / "process" / "cluster")]

from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from shoal_host import SHOAL  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULE = os.environ["SHOAL_TROUBLE_MODULE"]
TYPES = ("trouble", "trouble-blocking")  # a blocking type queues its records before any has failed
RECORDS = 800


class Rejections(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-rejections-")))
        file = self.folder / "bootstrap"
        words = [SHOAL, "dev", "kafka", "--topic", "orders:2", "--bootstrap-file", str(file)]
        kafka = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(kafka.wait)
        self.addCleanup(kafka.kill)
        self.bootstrap = wait_until(lambda: file.exists() and file.read_text("utf-8").strip(), "no cluster")
        source = {"topics": ["orders"], "message": "fail", "dead_letter_topic": "", "start": "earliest"}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": MODULE}],
            "sources": [{"name": name, "type": name, "group": name, **source} for name in TYPES],
            "types.trouble": {"rejections_max": 5},
            "types.trouble-blocking": {"rejections_max": 5, "blocking_threads": 1},
        }
        ports = free_ports(2)
        cluster = {**PATIENT, "members_min": 2}
        self.a, self.b = self.hosts = [
            Member(name, port, [f"127.0.0.1:{ports[0]}"], cluster, tables) for name, port in zip("ab", ports)
        ]
        for host in self.hosts:
            self.addCleanup(host.close)
            host.start()
        for name in TYPES:
            self.a.wait_shards(name, {"a": 1, "b": 1})

    def feed(self):
        rows = self.folder / "orders.csv"
        rows.write_text("id\n" + "".join(f"k{number}\n" for number in range(RECORDS)), encoding="utf-8")
        feed = ["feed", "csv", str(rows), "--topic", "orders", "--key", "id", "--bootstrap", self.bootstrap]
        subprocess.run([SHOAL, *feed], check=True, capture_output=True, timeout=60)

    def document(self, path):
        def whole():
            code, text = self.a.get(path)
            return code == 200 and not json.loads(text)["unanswered"] and json.loads(text)

        return self.a.wait(whole, f"all members answer {path}")

    def issues(self, code):
        return [issue for issue in self.document("/v1/why")["issues"] if issue["code"] == code]

    def test_a_mass_rejection_is_stopped_explained_and_resumed(self):
        self.feed()
        is_stopped = lambda: found if len(found := self.issues("breaker_open")) == 4 else None
        stopped = self.a.wait(is_stopped, "all breakers are open", every=0.2)
        self.assertRegex(stopped[0]["cause"], r"turn_failed: the record orders/\d offset \d+ for entity k")
        self.assertEqual((503, 200), (self.b.get("/healthz")[0], self.b.get("/livez")[0]))
        self.assertIn('shoal_type_breaker_trips_total{type="trouble"} 1\n', self.b.get("/metrics")[1])
        warning = self.issues("dead_letters")[0]
        self.assertRegex(warning["message"], r"(\d+) of \1 inputs on [ab] became dead letters.*not counting")
        self.assertIn("turn_failed, as for the record orders/", warning["cause"])

        page = self.document("/v1/dead-letters?limit=10000")
        letters = page["dead_letters"]
        self.assertEqual({"a", "b"}, {letter["host"] for letter in letters})
        for name in TYPES:
            self.assertLess(sum(letter["type"] == name for letter in letters), RECORDS / 2, name)

        for advice in {re.search(r"'shoal (.*)'", issue["next_step"])[1] for issue in stopped}:
            self.a.wait(lambda advice=advice: self.a.shoal(*shlex.split(advice))[0] == 0, advice)

        def has_listed_all():
            nonlocal page
            page = self.document(f"/v1/dead-letters?limit=10000&after={page['last']}")
            letters.extend(page["dead_letters"])
            return len(letters) >= len(TYPES) * RECORDS

        self.a.wait(has_listed_all, "all records are dead letters", every=0.2)
        wanted = sorted((name, f"k{number}") for name in TYPES for number in range(RECORDS))
        self.assertEqual(wanted, sorted((letter["type"], letter["id"]) for letter in letters))
        self.a.wait(lambda: not self.issues("breaker_open"), "the breakers are closed")
        recent = self.a.shoal("dead-letters", "recent", "--limit", "10000")[1]
        self.assertRegex(recent, r" offset \d+, on b\n")


if __name__ == "__main__":
    unittest.main()
