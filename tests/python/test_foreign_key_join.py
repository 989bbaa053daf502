"""Goal: a foreign-key join gives a left join's rows, each once, through kills, and both SDKs share its rows
and messages. Method: random changes of two tables, in which one customer has most of the orders. The host is
killed while that customer's change fans out, once in C++ and once in Python."""

import collections
import json
import os
import random
import unittest

import environment
import requirements
import topics
from broker import Broker
from scripted_case import ScriptedCase, bundle
from shoal_host import Host

TWIN = os.environ["SHOAL_BUYERS_MODULE"]
SOURCE = (environment.ROOT / "tests/python/twins/buyers.py").read_text(encoding="utf-8")
SEED = int(os.environ.get("SHOAL_TEST_SEED") or random.randrange(2**32))
POPULAR, SUBSCRIBERS = "pöpular", 20_000
CUSTOMERS = [f"c{number}" for number in range(30)]


class ForeignKeyJoin(ScriptedCase):
    def setUp(self):
        self.bootstrap = self.enterContext(Broker()).bootstrap
        topics.create(self.bootstrap, {"customers": 2, "orders": 3, "out": 1})
        source = {"start": "earliest", "dead_letter_topic": ""}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"log": "file", "lease": "100ms"},
            "modules": [{"path": TWIN}],
            "types.customer": {"durability": "state"},
            "types.order": {"durability": "state", "outputs": "exactly_once"},
            "types.stray": {"durability": "state", "shards": 1},
            "sources": [
                {"name": f"{name}s", "group": name, "topics": [f"{name}s"], "type": name, "message": message}
                | source
                for name, message in (("customer", "put"), ("order", "placed"))
            ],
            "sinks": [{"name": "out", "topic": "out"}],
        }
        self.host = self.enterContext(Host(tables, 2, accept_modules=True))
        self.random, self.number = random.Random(SEED), 0
        self.tables = {"customers": {}, "orders": {}}
        self.results, self.offset = collections.defaultdict(list), 0

    def change(self, topic, rows):
        """Each value gets a greater number than all before it."""
        records = []
        for key, fields in rows:
            self.number += 1
            value = self.tables[topic][key] = None if fields is None else {"number": self.number, **fields}
            records.append((key, value and json.dumps(value)))
        topics.produce(self.bootstrap, topic, records)

    def change_at_random(self):
        choice, fields = self.random.choice, [{"customer": key} for key in (*CUSTOMERS, None, POPULAR)]
        ids = [b"\xff%d" % number for number in range(0, SUBSCRIBERS, 100)]
        self.change("orders", [(choice(ids), choice([*fields, None, None])) for _ in range(1000)])
        self.change("customers", [(choice(CUSTOMERS), choice([{}, {}, None])) for _ in range(100)])

    def wrong_orders(self):
        for record in topics.read(self.bootstrap, "out", {0: self.offset}, "read_committed"):
            self.offset = record.offset + 1
            self.results[record.key].append(record.value and tuple(json.loads(record.value)))

        def joined(order):
            customer = order and self.tables["customers"].get(order["customer"])
            return order and (order["number"], customer["number"] if customer else -1)

        return [id for id, order in self.tables["orders"].items() if self.results[id][-1:] != [joined(order)]]

    def wait_joined(self):
        def failure():
            return f"seed {SEED}: wrong orders, such as {self.wrong_orders()[:5]}"

        self.host.wait(lambda: not self.wrong_orders(), failure, 120, 0.2, progress=lambda: self.offset)

    def kill_during_fan_out(self):
        def turns():
            return sum(one["messages_total"] for one in self.host.status()["lanes"])

        before = turns()
        self.change("customers", [(POPULAR, {})])
        self.host.wait(lambda: turns() > before, "the fan-out begins", every=0.002)
        self.host.kill_blamelessly()
        self.change_at_random()
        self.host.start_ready()
        self.wait_joined()

    def check_missing_types(self, join):
        status, body = self.host.ask("stray", join, "placed", {"number": 1, "customer": "c"})
        self.assertEqual(500, status, body)
        self.assertIn("'buyer' cannot send to type 'client': the application needs that type", body["detail"])

        line = {"id": "lonely", "map": "value", "key": ["removed", join, "o", 1], "value": {}}
        (path := self.host.folder / "subscriber.jsonl").write_text(json.dumps(line), encoding="utf-8")
        self.shoal("entity", "import", "customer", str(path), "--yes")
        self.change("customers", [("lonely", {})])
        self.host.says(f"'value' drops subscribers of the join '{join}' of type 'removed'")
        self.assertNotIn("removed", self.shoal("entity", "show", "customer", "lonely", "--rows"))

    def test_each_result_comes_once_through_kills(self):
        self.change("orders", [(b"\xff%d" % n, {"customer": POPULAR}) for n in range(SUBSCRIBERS)])
        self.change("customers", [(POPULAR, {})])
        self.change_at_random()
        self.host.start_ready()
        self.wait_joined()
        self.kill_during_fan_out()
        self.check_missing_types("first")

        self.change("customers", [(POPULAR, None)])
        self.shoal("module", "load", bundle(SOURCE, name="buyers"))
        self.wait_joined()
        self.kill_during_fan_out()
        self.check_missing_types("second")

        for id, results in self.results.items():
            matches = [result for result in results if result and result[1] >= 0]
            self.assertEqual(
                sorted(set(matches)), matches, f"seed {SEED}: {id} has repeated or stale results"
            )


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
