"""Goal: a flow turns each record into its outputs in order, also with ordered asks, and through a module
replacement, a move and a crash. Method: real hosts with the module "flows" and a real broker."""

import collections
import json
import os
import pathlib
import sys
import tempfile
import unittest

import requirements
import topics
from broker import free_ports
from host_case import LONG, HostCase
from shoal_host import Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import PATIENT, SECONDS, Member  # noqa: E402

MODULE = pathlib.Path(os.environ.get("SHOAL_FLOWS_MODULE", ""))
PARTITIONS = 3
# If a flow backed off after a failure, no test would finish.
FLOW = {"workers": "partitions", "backoff_min": "10m", "backoff_max": "10m"}


def outputs_of(command):
    verb, _, argument = command.partition(" ")
    if verb == "copy":
        return [str(copy) for copy in range(int(argument))]
    return [] if argument in ("", "poison") else ["the deadline passed" if argument == "silent" else argument]


class Flows(HostCase):
    def tables(self, name, entity_type, settings):
        topics.create(self.bootstrap, {name: PARTITIONS, f"{name}.out": 1})
        source = {"name": name, "topics": [name], "type": entity_type, "message": "do", "group": name}
        return {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": str(MODULE)}],
            "sources": [source],
            "sinks": [{"name": "out", "topic": f"{name}.out"}],
            f"types.{entity_type}": settings,
            "types.lookup": {"shards": 4, "durability": settings.get("durability", "none")},
        }

    def check(self, name, host):
        """Each key of each partition has exactly its outputs in order, and each failure one dead letter."""
        wanted, failed = collections.defaultdict(list), []
        for record in topics.read(self.bootstrap, name):
            command = record.value.decode()
            place = f"{record.partition} {record.offset}"
            wanted[record.partition, record.key] += [f"{place} {text}" for text in outputs_of(command)]
            if command in ("fail", "ask poison"):
                failed.append((record.partition, record.offset, record.key, record.value))

        def distinct(topic):
            """A durable type may repeat an emit after a crash, with the same id."""
            read = enumerate(topics.read(self.bootstrap, topic))
            return {one.headers.get("shoal-emit-id", number): one for number, one in read}.values()

        count = sum(map(len, wanted.values()))
        host.wait(lambda: len(distinct(f"{name}.out")) >= count, "all outputs", 2 * SECONDS, every=0.2)
        found = collections.defaultdict(list, {key: [] for key in wanted})
        for record in distinct(f"{name}.out"):
            found[int(record.value.split()[0]), record.key].append(record.value.decode())
        for key, outputs in found.items():
            self.assertEqual(wanted[key], outputs, key)
        host.wait(lambda: len(distinct(f"{name}.dead-letters")) >= len(failed), "all letters", every=0.2)
        letters = []
        for letter in distinct(f"{name}.dead-letters"):
            partition, offset = (int(letter.headers[f"shoal-source-{n}"]) for n in ("partition", "offset"))
            letters.append((partition, offset, letter.key, letter.value))
        self.assertEqual(sorted(failed), sorted(letters))

    def produce_keyless(self, name, commands):
        self.produce(name, [(None, one.encode(), number % PARTITIONS) for number, one in enumerate(commands)])

    def test_a_flow_filters_and_splits_a_topic_without_keys_and_reads_added_partitions(self):
        commands = ["copy 1", "copy 0", "fail", "copy 3"] * 150
        host = self.enterContext(Host(self.tables("copies", "flow", FLOW | {"durability": "state"}), lanes=2))
        self.produce_keyless("copies", commands)
        self.check("copies", host.start_ready(SECONDS))
        topics.add_partitions(self.bootstrap, "copies", PARTITIONS + 1)
        self.produce("copies", [(None, b"copy 2", PARTITIONS)])
        self.check("copies", host)

    def test_replies_and_timeouts_run_in_the_order_of_the_records(self):
        ids = [*map(str, range(20)), "slow", "poison", "slow"] * 30
        commands = [f"ask {'silent' if number % 200 == 7 else one}" for number, one in enumerate(ids)]
        for name in ("flow", "blocking"):
            with self.subTest(name), Host(self.tables(name, name, FLOW), lanes=2) as host:
                self.produce_keyless(name, commands)
                self.check(name, host.start_ready(SECONDS))
        keyed = {"durability": "state", "active_entities_max": 1, "partitioner": "murmur2"}
        with self.subTest("entities"), Host(self.tables("keyed", "flow", keyed), lanes=2) as host:
            self.produce("keyed", [(b"%d" % (at % 7), one.encode()) for at, one in enumerate(commands)])
            self.check("keyed", host.start_ready(SECONDS))

    def test_a_flow_without_a_log_repeats_nothing_after_a_shutdown(self):
        host = self.enterContext(Host(self.tables("stopped", "flow", FLOW), lanes=2))
        self.produce_keyless("stopped", ["ask slow", "ask a", "ask b"] * 2_000)
        host.start().wait(lambda: host.source()["done_total"] > 0, "the flow emits", SECONDS, every=0)
        self.assertEqual(0, host.stop())
        self.check("stopped", host.start_ready(SECONDS))

    def replace_module(self, host):
        copy = host.folder / "next.so"
        copy.write_bytes(MODULE.read_bytes() + os.urandom(8))
        code, text = host.load_module(copy)
        self.assertEqual(202, code, text)
        host.wait(lambda: json.loads(host.get("/v1/modules/flows")[1])["phase"] == "steady", "its end")

    def test_a_durable_flow_keeps_its_order_through_a_replacement_a_move_and_a_crash(self):
        tables = self.tables("moving", "flow", FLOW | {"durability": "state"})
        tables["journal"] = {"directory": self.enterContext(tempfile.TemporaryDirectory())}
        tables["sharding"] = {"quiet_period": "100ms"}
        ports = free_ports(3)
        seeds = [f"127.0.0.1:{port}" for port in ports]
        node = {"accept_modules": True}
        cluster = {**PATIENT, "members_min": 3}
        hosts = [Member(name, port, seeds, cluster, tables, **node) for name, port in zip("abc", ports)]
        for host in hosts:
            self.enterContext(host).start()
        for host in hosts:
            self.wait_ready(host)

        def emitted():
            return topics.watermarks(self.bootstrap, "moving.out")[0]

        count = 20_000 if LONG else 3_000
        commands = [f"ask {number % 50}" if number % 97 else "ask poison" for number in range(count)]
        for fault in (lambda: self.replace_module(hosts[0]), hosts[2].stop, hosts[1].kill):
            before = emitted()
            self.produce_keyless("moving", commands)
            hosts[0].wait(lambda before=before: emitted() > before, "the flow emits", SECONDS, every=0)
            fault()
        self.check("moving", hosts[0])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
