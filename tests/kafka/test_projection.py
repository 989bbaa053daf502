"""Goal: a projection counts each published event once, whatever crashes. Method: the example `shopping-cart`
runs with its own configuration on a real broker, and is killed while carts change. The published records and
the SQLite table are compared with the acknowledged commands."""

import collections
import contextlib
import itertools
import os
import pathlib
import sqlite3
import tempfile
import tomllib
import unittest

import requirements
import shoal_host
import topics
from host_case import HostCase

CONFIG = pathlib.Path(__file__).resolve().parents[2] / "configs" / "shopping-cart.toml"
KILLS = 3
COMMANDS_PER_KILL = 100


class Projection(HostCase):
    TOPICS = {"cart-events": 3}

    def setUp(self):
        self.database = f"{self.enterContext(tempfile.TemporaryDirectory())}/carts.db"
        tables = tomllib.loads(CONFIG.read_text(encoding="utf-8"))
        del tables["node"]
        tables["kafka"]["bootstrap_servers"] = self.bootstrap
        path = f"{os.environ['SHOAL_EXAMPLE_MODULES']}/shopping-cart.so"
        tables["modules"] = [{"path": path, "config": {"database": self.database}}]
        self.host = self.enterContext(shoal_host.Host(tables, lanes=2, takes_defaults=True))

    def popularity(self):
        with contextlib.closing(sqlite3.connect(self.database, timeout=60)) as database:
            return dict(database.execute("SELECT item, quantity FROM popularity"))

    def outlast_a_locked_database(self):
        def is_reported():
            issues = self.host.status()["issues"]
            return any(one["code"] == "turns_retried" and "is locked" in one["cause"] for one in issues)

        with contextlib.closing(sqlite3.connect(self.database, timeout=60)) as database:
            database.execute("BEGIN IMMEDIATE")
            adjust = {"item": "locked", "quantity": 1}
            self.assertEqual(200, self.host.ask("cart", "cart-1", "adjust", adjust)[0])
            self.host.wait(is_reported, "the retried turn is reported")

    def test_each_event_is_counted_once_across_kills(self):
        totals, events = collections.Counter(), collections.Counter()
        numbers = itertools.count(1)
        for _ in range(KILLS):
            self.host.start_ready()
            for number in itertools.islice(numbers, COMMANDS_PER_KILL):
                cart, item = f"cart-{number % 10}", f"item-{number % 7}"
                adjust = {"item": item, "quantity": number}
                self.assertEqual(200, self.host.ask("cart", cart, "adjust", adjust)[0])
                totals[item] += number
                events[cart.encode()] += 1
                if number % COMMANDS_PER_KILL == COMMANDS_PER_KILL // 2:
                    self.host.wait_equal(totals, self.popularity, "the projection catches up")
            self.host.kill()
        self.host.start_ready()
        self.outlast_a_locked_database()
        totals["locked"] += 1
        events[b"cart-1"] += 1
        self.assertEqual(200, self.host.ask("cart", "cart-0", "check-out")[0])
        self.assertEqual(0, self.host.shoal("entity", "erase", "cart", "cart-0")[0])
        self.assertEqual(200, self.host.ask("cart", "cart-0", "adjust", {"item": "last", "quantity": 1})[0])
        self.host.wait_equal({**totals, "last": 1}, self.popularity, "the projection is complete")
        self.assertEqual(0, self.host.stop())

        published = collections.defaultdict(list)
        for record in topics.read(self.bootstrap, "cart-events", isolation="read_committed"):
            names = ("shoal-event", "shoal-version", "shoal-revision")
            published[record.key].append(record.value and tuple(record.headers[name] for name in names))
        wanted = {key: [(b"adjusted", b"1", b"%d" % (n + 1)) for n in range(events[key])] for key in events}
        checked_out = (b"checked-out", b"1", b"%d" % (events[b"cart-0"] + 1))
        wanted[b"cart-0"] += [checked_out, None, (b"adjusted", b"1", b"1")]
        self.assertEqual(wanted, published)
        self.assertEqual([], topics.read(self.bootstrap, "cart-events.dead-letters"))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
