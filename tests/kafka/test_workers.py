"""Goal: a durable singleton emits each number once through crashes and pauses of its homes, and a source
gives each partition to its worker. Method: real hosts with the module "ticker" and a real broker."""

import collections
import os
import pathlib
import sys
import unittest

import requirements
import topics
from broker import free_ports
from host_case import LONG, HostCase
from shoal_host import Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import PATIENT, SECONDS, Member  # noqa: E402

MODULE = str(pathlib.Path(os.environ.get("SHOAL_TEST_MODULES", "")) / "ticker.so")


class Workers(HostCase):
    TOPICS = {"counts": 1, "keyless": 3, "echoes": 1, "two": 2}

    def tables(self, out, **more):
        sinks = [{"name": "out", "topic": out}]
        kafka = {"bootstrap_servers": self.bootstrap}
        return {"kafka": kafka, "modules": [{"path": MODULE}], "sinks": sinks, **more}

    def fed_workers(self, topic):
        source = {"name": "in", "topics": [topic], "type": "ticker", "message": "do", "dead_letter_topic": ""}
        workers = {"workers": 3, "config": {"emits": False, "ends_every": 0}}
        tables = self.tables("echoes", sources=[source], **{"types.ticker": workers})
        return self.enterContext(Host(tables, lanes=2))

    def test_a_topic_without_keys_feeds_workers_while_it_has_a_partition_for_each(self):
        sent = [(None if number % 5 else b"key", b"%d" % number, number % 3) for number in range(300)]
        self.produce("keyless", sent)
        host = self.fed_workers("keyless").start_ready(SECONDS)
        host.wait_finished(len(sent))
        echoes = topics.read(self.bootstrap, "echoes")
        for worker in range(3):
            own = [record.value for record in echoes if record.key == b"echo ticker/%d" % worker]
            self.assertEqual([value for _, value, partition in sent if partition == worker], own)
        topics.add_partitions(self.bootstrap, "keyless", 4)
        self.wait_unhealthy(host, "topic keyless has 4 partitions, but type ticker has 3 workers")
        other = self.fed_workers("two").start()
        self.wait_unhealthy(other, "topic two has 2 partitions, but type ticker has 3 workers")

    def wait_counting(self, hosts):
        """Returns the one of these hosts that runs the singleton, once Kafka has 20 more of its counts."""

        def emitted():
            return topics.watermarks(self.bootstrap, "counts")[0]

        def home():
            names = hosts[0].open_shards("ticker-state")
            return next((host for host in hosts if host.name in names), None)

        hosts[0].wait(home, "the singleton has a home", SECONDS)
        before = emitted()
        hosts[0].wait(lambda: emitted() > before + 20, "the singleton counts", SECONDS)
        return hosts[0].wait(home, "the singleton has a home", SECONDS)

    def test_a_singleton_emits_each_count_once_through_kills_and_pauses(self):
        singleton = {"workers": 1, "durability": "state", "config": {"interval_ms": 10, "ends_every": 0}}
        tables = self.tables("counts", journal={"log": "kafka"}, **{"types.ticker-state": singleton})
        ports = free_ports(3)
        seeds = [f"127.0.0.1:{port}" for port in ports]
        hosts = [Member(name, port, seeds, PATIENT, tables) for name, port in zip("abc", ports)]
        for host in hosts:
            self.enterContext(host).start()
        for fault in ("pause", "kill") * (5 if LONG else 1):
            for host in hosts:
                host.wait_members(dict.fromkeys("abc", "Up"))
            victim = self.wait_counting(hosts)
            victim.pause() if fault == "pause" else victim.kill()
            self.wait_counting([host for host in hosts if host is not victim])
            victim.seeds = [host.address for host in hosts if host is not victim]
            victim.resume() if fault == "pause" else victim.start()
        self.wait_counting(hosts)
        for host in hosts:  # a reader may never reach the end of a topic that keeps growing
            host.kill()
        ids = collections.defaultdict(set)
        for record in topics.read(self.bootstrap, "counts"):
            ids[int(record.value)].add(record.headers["shoal-emit-id"])
        self.assertEqual(list(range(1, len(ids) + 1)), sorted(ids))
        self.assertEqual({}, {count: found for count, found in ids.items() if len(found) > 1})


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
