"""Goal: a topic that a type begins to publish to gets all states in order, and an erased entity leaves a
Kafka journal. Method: real hosts and a real broker; the shards' home is killed while it works."""

import json
import pathlib
import sys
import tempfile
import unittest
from typing import ClassVar

from confluent_kafka import OFFSET_BEGINNING

import java_group
import requirements
import shoal_host
import topics
from broker import free_ports
from host_case import HostCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member

COUNT = 20_000
MODULES = [{"path": shoal_host.DURABLE_MODULE}]


class TypeJobs(HostCase):
    SETTINGS: ClassVar = {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
    }
    TOPICS: ClassVar = {"states": 3}

    def succeed(self, host, *words):
        code, out, err = host.shoal(*words, seconds=180)
        self.assertEqual(0, code, err + host.log())
        return out

    def published(self):
        return topics.read(self.bootstrap, "states", isolation="read_committed")

    def test_existing_states_arrive_through_a_kill_and_a_move(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        register = {"durability": "state", "shards": 2, "active_entities_max": 100}
        tables = {"modules": MODULES, "types.register": register}
        settings = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"lease": "100ms", "directory": str(folder / "journal")},
            "sharding": {"quiet_period": "100ms"},
        }
        ports = free_ports(2)
        seeds, patient = [f"127.0.0.1:{ports[0]}"], {"downing_stable_after": "10m"}
        a, b = (
            self.enterContext(Member(name, port, seeds, patient, {**tables, **settings}))
            for name, port in zip("ab", ports, strict=True)
        )
        a.start_ready()
        state = {"sum": 1, "changes": 1, "filling": "x" * 500}
        lines = (json.dumps({"id": f"e{number}", "state": state}) for number in range(COUNT))
        (folder / "states").write_text("\n".join(lines), encoding="utf-8")
        self.succeed(a, "entity", "import", "register", str(folder / "states"), "--yes")
        self.assertIn("set types.register.publish", a.shoal("type", "publish", "register")[2])

        sinks = [{"name": "states", "topic": "states"}]
        publishing = {**register, "publish": "states", "outputs": "exactly_once"}
        file = a.write_application({**tables, "types.register": publishing, "sinks": sinks})
        self.succeed(a, "apply", file, "--yes")
        a.wait(
            lambda: sum(topics.watermarks(self.bootstrap, "states").values()) > 0, "a state is sent", every=0
        )
        a.kill()
        a.start_ready()
        b.start()
        wanted = {f"e{number}".encode(): 1 for number in range(COUNT)}
        changed = sorted(wanted)[::100]
        (folder / "ids").write_bytes(b"\n".join(changed))
        self.succeed(a, "tell", "register", "--ids", str(folder / "ids"), "add", '{"by":1}', "--yes")
        self.succeed(a, "entity", "erase", "register", "e1")
        wanted |= dict.fromkeys(changed, 2) | {b"e1": None}

        def sums():
            found = {}
            for record in self.published():
                value = record.value and json.loads(record.value)["sum"]
                self.assertTrue(value is None or value >= found.get(record.key, 0), record)
                found[record.key] = value
            return found

        a.wait(lambda: sums() == wanted, "the topic has all states", 120, every=1)
        a.wait_shards("register", {"a": 1, "b": 1})
        a.wait(lambda: "publish_incomplete" not in a.shoal("why")[1], "nothing is reported")
        before = len(self.published())
        self.assertLess(before, COUNT + 2_000, "a new owner continues")
        self.assertEqual("published\n", self.succeed(b, "type", "publish", "register"))
        a.wait(lambda: len(self.published()) == before + COUNT - 1, "they are sent again", 120, every=1)
        self.assertEqual(wanted, sums())

    def test_a_state_that_is_too_large_is_reported(self):
        topics.create(self.bootstrap, {"large": 1})
        register = {"durability": "state", "shards": 1}
        tables = {"modules": MODULES, "types.register": register}
        settings = {"kafka": {"bootstrap_servers": self.bootstrap}}
        host = self.enterContext(shoal_host.Host({**tables, **settings})).start_ready()
        for entity, size in (("small", 1), ("large", 2_000_000)):
            self.assertEqual(200, host.ask("register", entity, "fill", {"bytes": size})[0])
        sinks = [{"name": "large", "topic": "large"}]
        host.apply({**tables, "types.register": {**register, "publish": "large"}, "sinks": sinks})
        host.wait(lambda: "entity large" in host.shoal("why")[1], "the entity is named", every=0.2)
        self.assertIn("publish_incomplete", host.shoal("why")[1])
        code, _, err = host.shoal("type", "publish", "register")
        self.assertEqual(1, code)
        self.assertIn("too large to publish", err)
        self.succeed(host, "entity", "erase", "register", "large")
        host.wait(lambda: "publish_incomplete" not in host.shoal("why")[1], "it continues", every=0.2)
        host.wait(lambda: b"small" in {one.key for one in topics.read(self.bootstrap, "large")}, "it arrives")

    def test_an_erased_entity_leaves_the_kafka_journal(self):
        tables = {
            "modules": MODULES,
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"log": "kafka", "lease": "100ms", "kafka_topic_prefix": "erasing."},
            "types.register": {"durability": "state", "shards": 2},
            "types.account": {"durability": "events", "shards": 2, "erase_within": "2s"},
        }
        host = self.enterContext(shoal_host.Host(tables)).start_ready()

        def is_in_journal(name, text):
            records = topics.read(self.bootstrap, f"erasing.{name}", dict.fromkeys((0, 1), OFFSET_BEGINNING))
            return any(text in record.value for record in records)

        for name in ("register", "account"):
            for entity in ("forgotten", "retained"):
                self.assertEqual(200, host.ask(name, entity, "add", {"by": 1})[0])
            self.assertTrue(is_in_journal(name, b"forgotten"))
            self.succeed(host, "entity", "erase", name, "forgotten")
        host.wait(lambda: not is_in_journal("account", b"forgotten"), "the deadline is kept", every=0.5)
        self.assertTrue(is_in_journal("register", b"forgotten"))
        # A deletion that the broker refuses is repeated without another checkpoint.
        acl = ("--force", "--topic", "erasing.register", "--allow-principal", "User:ANONYMOUS")
        rights = ("--operation=Read", "--operation=Write", "--operation=DescribeConfigs")
        java_group.administer("AclCommand", self.bootstrap, "--add", *acl, *rights)
        code, out, err = host.shoal("type", "purge", "register", seconds=180)
        self.assertEqual((1, ""), (code, out))
        self.assertIn("--operation Delete", err)
        host.wait(lambda: "journal_undeleted" in host.shoal("why")[1], "it is reported", every=0.2)
        self.assertTrue(is_in_journal("register", b"forgotten"))
        java_group.administer("AclCommand", self.bootstrap, "--add", *acl, "--operation=Delete")
        host.wait(lambda: "journal_undeleted" not in host.shoal("why")[1], "it is retried", every=0.5)
        self.assertFalse(is_in_journal("register", b"forgotten"))
        self.assertEqual("purged\n", self.succeed(host, "type", "purge", "register"))
        self.assertTrue(is_in_journal("register", b"retained") and is_in_journal("account", b"retained"))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
