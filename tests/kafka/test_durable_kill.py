"""Goal: of a host that is killed at any instant all that it has said outside holds: what it has answered,
the offsets it has committed and the alerts it has sent are in the states of its entities, each record once,
and no alert is missing. Method: a real host takes records and asks for the same entities, and each record
makes an alert; it is killed under them, and often again while it starts. SHOAL_TEST_SEED repeats a run's
choices."""

import collections
import json
import os
import pathlib
import random
import sys
import threading
import unittest

import requirements
import topics
from alerts import Alerts
from broker import Broker
from shoal_host import DURABLE_MODULE, Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "durable"))

from clients import Client, tallies_of  # noqa: E402

ROUNDS = 200 if os.environ.get("SHOAL_TEST_LONG") == "1" else 30
TYPES = {"account": "events", "register": "state"}
PARTITIONS = 4
CLIENTS = 4
BY_RECORD = 1_000_000  # an ask adds one, so that the sum tells the two apart


class Asks(Client):
    def added(self, state):
        return state["sum"] % BY_RECORD


class Records(threading.Thread):
    """Sends records for the entities until it is told to end."""

    def __init__(self, bootstrap, names):
        super().__init__(daemon=True)
        self.producer = topics.producer(bootstrap)
        self.names = names
        self.sent = collections.Counter()
        self.entities = collections.defaultdict(list)  # of each partition, by offset
        self.ended = threading.Event()
        self.errors = []

    def run(self):
        value = json.dumps({"by": BY_RECORD, "then": "alert"})
        while not self.ended.wait(0.002):
            for name in self.names:
                kind, entity = name.split("/")
                self.sent[name] += 1
                self.producer.produce(kind, key=entity, value=value, on_delivery=self.on_delivery)
            self.producer.poll(0)
        self.errors += [None] * self.producer.flush(60)

    def on_delivery(self, error, message):
        if error:
            self.errors.append(error)
            return
        entities = self.entities[message.topic(), message.partition()]
        assert len(entities) == message.offset()
        entities.append(f"{message.topic()}/{message.key().decode()}")


class DurableKill(unittest.TestCase):
    def setUp(self):
        self.seed = int(os.environ.get("SHOAL_TEST_SEED") or random.SystemRandom().randrange(1 << 32))
        self.random = random.Random(self.seed)
        broker = self.enterContext(Broker())
        self.bootstrap = broker.bootstrap
        topics.create(self.bootstrap, {**dict.fromkeys(TYPES, PARTITIONS), "alerts": 2})
        self.alerts = Alerts(self.bootstrap, "alerts")
        # An alert says its entity's id alone, so that no two types have the same.
        self.names = [[f"{kind}/{kind[0]}{client}" for kind in TYPES] for client in range(CLIENTS)]
        self.tallies = tallies_of(name for each in self.names for name in each)

    def make_host(self):
        def source_of(kind):
            own = {"message": "add", "commit_interval": "20ms"}
            return {"name": kind, "topics": [kind], "type": kind, "group": kind, **own}

        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": DURABLE_MODULE}],
            "journal": {"lease": "100ms"},
            "sources": [source_of(kind) for kind in TYPES],
            "sinks": [{"name": "alerts", "topic": "alerts"}],
            **{f"types.{kind}": {"durability": durability} for kind, durability in TYPES.items()},
        }
        host = Host(tables, lanes=2)
        self.addCleanup(host.close)
        return host

    def kill_under_asks(self, host):
        clients = [Asks(host.port, each, self.tallies) for each in self.names]
        for client in clients:
            client.start()
        clients[0].join(self.random.uniform(0.02, 0.5))
        host.kill()
        for client in clients:
            client.join()
            self.assertEqual([], client.wrong[:3], f"seed {self.seed}")

    def kill_while_it_starts(self, host):
        looks = iter(range(self.random.randrange(60)))
        host.start()
        host.wait(lambda: next(looks, None) is None, "some looks", every=0.005)
        host.kill()

    def committed(self):
        """Of each entity the records that stand before the committed offsets."""
        counts = collections.Counter()
        for kind in TYPES:
            for partition, end in topics.committed(self.bootstrap, kind, kind).items():
                counts.update(self.records.entities[kind, partition][:end])
        return counts

    def check(self, host, committed):
        """Gives how many records each entity has taken in."""
        taken = {}
        for name, tally in self.tallies.items():
            code, state = host.ask(*name.split("/"), "look", {})
            self.assertEqual(200, code, state)
            taken[name], asked = divmod(state["sum"], BY_RECORD)
            told = f"{name}: {state} {tally}, seed {self.seed}"
            self.assertEqual(state["changes"], taken[name] + asked, told)
            self.assertLessEqual(tally["answered"], asked, f"an answer is lost: {told}")
            self.assertLessEqual(asked, tally["sent"], f"an ask happened twice: {told}")
            self.assertLessEqual(committed[name], taken[name], f"a committed record is lost: {told}")
            alerts = len(self.alerts.of[name.split("/")[1]])
            self.assertLessEqual(alerts, taken[name], f"an alert of a lost record: {told}")
            self.assertLessEqual(taken[name], self.records.sent[name], f"a record counts twice: {told}")
            tally["sent"] = tally["answered"] = asked
        return taken

    def test_what_was_said_outside_holds(self):
        self.records = Records(self.bootstrap, list(self.tallies))
        self.records.start()
        self.addCleanup(self.records.ended.set)
        host = self.make_host().start_ready()
        for _ in range(ROUNDS):
            self.kill_under_asks(host)
            for _ in range(self.random.randrange(3)):
                self.kill_while_it_starts(host)
            committed = self.committed()
            self.alerts.refresh()
            self.check(host.start_ready(), committed)
        self.records.ended.set()
        self.records.join()
        self.assertEqual([], self.records.errors[:3])
        self.finish(host)

    def finish(self, host):
        """Every record has been taken in once, and has made its alert, in order."""
        ends = {kind: topics.watermarks(self.bootstrap, kind) for kind in TYPES}

        def is_done():
            return all(topics.committed(self.bootstrap, kind, kind) == ends[kind] for kind in TYPES)

        host.wait(is_done, "all is committed", every=0.2)
        self.assertEqual(dict(self.records.sent), self.check(host, self.committed()), f"seed {self.seed}")
        self.assertEqual(0, host.stop())
        self.alerts.refresh()
        for name, sent in self.records.sent.items():
            numbers = [total // BY_RECORD for total, _ in self.alerts.of[name.split("/")[1]]]
            self.assertEqual(list(range(1, sent + 1)), numbers, f"alerts of {name}, seed {self.seed}")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
