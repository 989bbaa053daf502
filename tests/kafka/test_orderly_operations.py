"""Goal: an orderly operation drops neither acknowledged work nor an operator's decision. Method: three real
hosts get every kind of both before and during a rolling restart, a rebalance, an apply and a full restart."""

import json
import os
import pathlib
import secrets
import sys
import tempfile
import threading
import unittest

import requirements
from host_case import HostCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

import distributed_data  # noqa: E402
from cluster_hosts import PATIENT, Cluster  # noqa: E402

MODULES = [os.environ[f"SHOAL_{name}_MODULE"] for name in ("DURABLE", "BANK", "REMINDED", "DEPOT")]
TYPES = {"register": "state", "account": "events", "chest": "state", "pad": "state", "depot": "state"}
IDS = [f"id{number}" for number in range(12)]
SHARDS = 3
DAY_MS = 86_400_000


class Increments(threading.Thread):
    """Updates a distributed counter on one host until it is stopped, and counts the acknowledgements."""

    def __init__(self, host):
        super().__init__(daemon=True)
        self.host = host
        self.ended = threading.Event()
        self.acknowledged = self.unanswered = 0

    def run(self):
        body = {"key": "hits", "operation": "increment"}
        while not self.ended.wait(0.005):
            try:
                connection = self.host.begin_ask("distributed-data", "0", "update", body)
            except OSError:
                continue
            try:
                self.acknowledged += connection.getresponse().status == 200
            except OSError:
                self.unanswered += 1
            connection.close()


class OrderlyOperations(HostCase, distributed_data.DataCase):
    TOPICS = {"adds": SHARDS, "held": SHARDS}

    def application(self, paused="held", **register):
        tables = {name: table for name, table in distributed_data.TABLES.items() if name != "sharding"}
        tables["modules"] = [*tables["modules"], *({"path": path} for path in MODULES)]
        for name, durability in TYPES.items():
            tables[f"types.{name}"] = {"durability": durability, "shards": SHARDS, "partitioner": "murmur2"}
        tables["types.register"] |= register
        source = {"message": "add", "dead_letter_topic": "", "start": "earliest"}
        tables["sources"] = [
            {**source, "name": "adds", "topics": ["adds"], "group": "adds", "type": "register"},
            {**source, "name": paused, "topics": ["held"], "group": "held", "type": "account"},
        ]
        return tables

    def setUp(self):
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"log": "kafka", "lease": "100ms"},
            "sharding": {"quiet_period": "100ms", "cooldown": "0s", "plan_interval": "100ms"},
        }
        key = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print(secrets.token_hex(32), file=key, flush=True)
        node = {"accept_modules": True, "module_key_file": key.name}
        self.cluster = Cluster("abc", 3, cluster=PATIENT, tables=tables, **node)
        self.addCleanup(self.cluster.close)
        self.hosts = self.cluster.start().wait_up().hosts
        self.hosts[0].apply(self.application())
        self.cluster.wait_up()
        self.rounds = self.hits = 0

    def shoal(self, *words):
        code, out, err = self.hosts[0].shoal(*words, seconds=240)
        self.assertEqual(0, code, f"{words}: {out}{err}")
        return out

    def call(self, kind, entity, message, body=None, key=None):
        host = self.hosts[1]

        def answer():
            code, reply = host.ask(kind, entity, message, body, key)
            return code != 503 and (code, reply)

        code, reply = host.wait(answer, f"{kind} {entity} answers")
        self.assertEqual(200, code, reply)
        return reply

    def decide(self):
        self.shoal("source", "pause", "held")
        self.produce("held", [(entity, json.dumps({"by": 1_000})) for entity in IDS])
        self.shoal("entity", "park", "register", "suspect")
        self.shoal("shard", "pin", "depot", "0", "c")
        self.shoal("strategy", "pause", "depot", "--for", "1h")

    def work(self):
        self.rounds += 1
        self.produce("adds", [(entity, json.dumps({"by": 1})) for entity in IDS])
        for entity in IDS:
            self.call("account", entity, "add", {"by": 1}, f"{entity}-{self.rounds}")
            self.call("chest", entity, "send", {"type": "chest", "id": "heir", "coins": 1})
            self.call("depot", entity, "deliver", {"articles": 50, "amount": 1})
            self.call("pad", entity, "remind", {"name": f"r{self.rounds}", "in_ms": DAY_MS, "by": 1})

    def check_work(self):
        host = self.hosts[0]
        for entity in IDS:
            host.wait_equal(self.rounds, lambda: self.call("register", entity, "look")["sum"], "the records")
            repeated = self.call("account", entity, "add", {"by": 1}, f"{entity}-1")
            self.assertEqual((1, self.rounds), (repeated["sum"], self.call("account", entity, "look")["sum"]))
            stock = self.call("depot", entity, "deliver", {"articles": 50, "amount": 0})
            self.assertEqual(self.rounds, stock[0])
            self.call("pad", entity, "look")
            self.assertEqual(self.rounds, len(host.call("GET", f"/v1/entities/pad/{entity}")["reminders"]))
        tells = self.rounds * len(IDS)
        book = {"coins": 1_000 + tells, "sent": 0, "got": tells, "wrong": 0}
        host.wait_equal(book, lambda: self.call("chest", "heir", "look"), "the tells")

    def check_decisions(self):
        host = self.hosts[0]
        host.wait(lambda: "suspect" in host.get("/v1/parked/register")[1], "the entity is parked")
        self.assertIn("parked", json.dumps(host.ask("register", "suspect", "look")))
        (depot,) = (one for one in host.call("GET", "/v1/strategies")["types"] if one["name"] == "depot")
        self.assertEqual((1, True), (depot["pins"], depot["paused_until_ms"] is not None))

    def outlast(self, operation):
        self.work()
        clients = [Increments(host) for host in self.hosts]
        for client in clients:
            self.addCleanup(client.ended.set)
            client.start()
        self.hosts[0].wait(lambda: all(client.acknowledged for client in clients), "updates flow")
        operation()
        self.cluster.wait_up()
        for client in clients:
            client.ended.set()
            client.join()
        self.wait_serving(*self.hosts)
        for host in self.hosts:
            host.wait(lambda: self.ask(host, "get", {"key": "hits"})["synchronized"], "it has synchronized")
        least = self.hits + sum(client.acknowledged for client in clients)
        host.wait(lambda: self.ask(host, "get", {"key": "hits"})["value"] >= least, f"{least} updates count")
        self.hits = self.ask(host, "get", {"key": "hits"})["value"]
        self.assertLessEqual(self.hits, least + sum(client.unanswered for client in clients))
        self.check_work()
        self.check_decisions()

    def restart_in_turn(self):
        for host in self.hosts:
            self.assertEqual(0, host.stop(), host.log())
            host.start()
            self.cluster.wait_up()

    def move_shards(self):
        for name in TYPES.keys() - {"depot"}:
            for shard in self.hosts[0].call("GET", f"/v1/shards/{name}")["shards"]:
                other = "a" if shard["home"]["name"] != "a" else "b"
                self.shoal("shard", "move", name, str(shard["shard"]), other)

    def apply(self):
        self.hosts[0].apply(self.application("renamed", passivate_after="10m"), "--allow", "remove=held")

    def restart_all(self):
        for host in self.hosts:
            host.process.terminate()
        for host in self.hosts:
            self.assertEqual(0, host.wait_end(), host.log())
        self.cluster.start()

    def test_everything_outlasts_each_operation(self):
        self.decide()
        for operation in (self.restart_in_turn, self.move_shards, self.apply, self.restart_all):
            with self.subTest(operation.__name__):
                self.outlast(operation)
        self.shoal("source", "resume", "renamed")
        self.shoal("entity", "unpark", "register", "suspect")
        self.assertEqual(0, self.call("register", "suspect", "look")["sum"])
        for entity in IDS:
            total = 1_000 + self.rounds
            self.hosts[0].wait_equal(total, lambda: self.call("account", entity, "look")["sum"], "its sum")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
