"""Goal: each dead letter takes effect once and in order, whatever is killed. Method: three hosts run
payments_module.cpp, which makes 10,000 dead letters in two stages. After the fix is loaded, two commands
replay them at once, while hosts and commands are killed and new payments arrive."""

import collections
import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

import requirements  # noqa: E402
import topics  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from host_case import HostCase  # noqa: E402
from shoal_host import SHOAL  # noqa: E402
from waiting import wait_until  # noqa: E402

MODULES = os.environ.get("SHOAL_PAYMENTS_MODULES", "")
LETTERS = 10_000
CARDS = 499
MERCHANTS = 101
BEGIN_MS = int(time.time() - 86_400) * 1000
SECONDS = 300


class BadNight(HostCase):
    def start_cluster(self, topic, journal):
        self.topic, self.sent = topic, []
        topics.create(self.bootstrap, {topic: 6})
        source = {"name": "payments", "topics": [topic], "group": topic, "type": "card", "message": "pay"}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": f"{MODULES}/payments_faulty.so"}],
            "sources": [source],
            "types.card": {"durability": "state", "partitioner": "murmur2"},
            "types.merchant": {"durability": "state", "shards": 4},
            "sharding": {"quiet_period": "100ms", "cooldown": "0s"},
            "journal": journal,
        }
        key = self.enterContext(tempfile.NamedTemporaryFile(buffering=0))
        key.write(os.urandom(32).hex().encode())
        node = {"accept_modules": True, "module_key_file": key.name}
        ports = free_ports(3)
        seeds = [f"127.0.0.1:{port}" for port in ports]
        self.hosts = [
            self.enterContext(Member(name, port, seeds, PATIENT, tables, **node)).start()
            for name, port in zip("abc", ports)
        ]
        for host in self.hosts:
            self.wait_ready(host, SECONDS)

    def send(self, kinds):
        producer = topics.producer(self.bootstrap)
        for number, kind in enumerate(kinds, len(self.sent)):
            ids = {"card": f"c{number % CARDS}", "merchant": f"m{number % CARDS % MERCHANTS}"}
            self.sent.append({"number": number, "kind": kind, **ids})
            producer.produce(self.topic, json.dumps(self.sent[-1]), ids["card"], timestamp=BEGIN_MS + number)
        self.assertEqual(0, producer.flush(SECONDS))

    def crash(self, host):
        host.kill()
        self.wait_ready(host.start(), SECONDS)

    def output(self, *words):
        code, out, err = self.hosts[0].shoal(*words, seconds=SECONDS)
        self.assertEqual(0, code, out + err)
        return out

    def pending(self):
        return json.loads(self.output("dead-letters", "list", "--format", "json"))["pending"]

    def turns(self):
        pages = "".join(host.get("/metrics")[1] for host in self.hosts)
        return sum(map(int, re.findall(r"^shoal_turns_total.* (\d+)$", pages, re.M)))

    @contextlib.contextmanager
    def replaying(self, host):
        words = [SHOAL, "dead-letters", "replay", "--yes", "--management", f"127.0.0.1:{host.port}"]
        with subprocess.Popen(words) as command:
            try:
                yield command
            finally:
                command.kill()

    def interrupt_replays(self, victim, other):
        self.send(["sale"] * 100)
        wanted = self.turns() + 500
        with self.replaying(victim), self.replaying(other) as command:
            wait_until(lambda: self.turns() >= wanted or command.poll() is not None, "replays", SECONDS, 0)
            victim.kill()
        self.crash(victim)

    def books(self, kind):
        lines = map(json.loads, self.output("entity", "list", kind, "--states").splitlines())
        return {line["id"]: line["state"]["books"] for line in lines}

    def check_books(self, kind):
        expected = collections.defaultdict(collections.Counter)
        for payment in self.sent:
            number = payment["number"]
            expected[payment[kind]].update(count=1, numbers=number, times_ms=BEGIN_MS + number, overtaken=0)

        def is_complete():
            return sum(books["count"] for books in self.books(kind).values()) >= len(self.sent)

        wait_until(is_complete, f"each {kind} has its payments", SECONDS, 0.2)
        found = self.books(kind)
        self.assertEqual(expected.keys(), found.keys())
        for name, books in expected.items():
            self.assertEqual(dict(books), {field: found[name][field] for field in books}, name)

    def repair(self):
        self.send(["sale", "refund", "fee"] * (LETTERS // 2))
        # The shards' next owners write some dead letters again.
        letters = f"{self.topic}.dead-letters"
        wait_until(lambda: any(topics.watermarks(self.bootstrap, letters).values()), "a letter", SECONDS)
        self.crash(self.hosts[1])
        wait_until(lambda: self.pending() >= LETTERS, "all dead letters are listed", SECONDS, 0.5)
        self.assertEqual(LETTERS, self.pending())

        self.output("module", "load", f"{MODULES}/payments_fixed.so")
        for number, host in enumerate(self.hosts):
            self.interrupt_replays(host, self.hosts[number - 1])
            print(f"{self.pending()} dead letters are left after the kill of {host.name}", flush=True)
        self.output("dead-letters", "replay", "--yes")

        for host in self.hosts:
            host.kill()
        for host in [host.start() for host in self.hosts]:
            self.wait_ready(host, SECONDS)
        repeated = json.loads(self.output("dead-letters", "replay", "--yes", "--format", "json"))
        self.assertEqual((0, 0), (repeated["replayed"], self.pending()))
        self.check_books("card")
        self.check_books("merchant")

    def test_with_the_log_in_files(self):
        self.start_cluster("files", {"directory": self.enterContext(tempfile.TemporaryDirectory())})
        self.repair()

    def test_with_the_log_in_kafka(self):
        self.start_cluster("kafka", {"log": "kafka"})
        self.repair()


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
