"""Hosts and clusters that run the module "clicks": the sources `clicks` and `moves` feed the type `user`,
which tells the type `region`. Each test has its own topics, whose names begin with its prefix."""

import json
import os
import pathlib
import sys
import time

import topics
from broker import free_ports
from host_case import HostCase
from shoal_host import Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member  # noqa: E402

MODULE = os.environ.get("SHOAL_CLICKS_MODULE", "")
PARTITIONS = 4
USERS = 20
BEGIN_MS = int(time.time() - 86_400) * 1000  # in the past, but within the topics' retention


class ClicksCase(HostCase):
    def begin(self, prefix):
        self.prefix = prefix
        self.seeds = []
        counts = {"clicks": PARTITIONS, "moves": PARTITIONS, "users": 1, "regions": 1}
        topics.create(self.bootstrap, {self.topic(name): count for name, count in counts.items()})

    def topic(self, name):
        return f"{self.prefix}.{name}"

    def tables(self, durability="none", **user):
        def source(name, message):
            own = {"name": name, "topics": [self.topic(name)], "group": self.topic(name), "message": message}
            return {**own, "type": "user", "commit_interval": "50ms", "dead_letter_topic": ""}

        return {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": MODULE}],
            "sources": [source("clicks", "click"), source("moves", "moved")],
            "sinks": [{"name": name, "topic": self.topic(name)} for name in ("users", "regions")],
            "types.user": {"durability": durability, "partitioner": "murmur2", **user},
            "types.region": {"durability": durability, "shards": PARTITIONS},
        }

    def host(self, tables):
        return self.enterContext(Host(tables, lanes=2))

    def member(self, name, tables, **cluster):
        """Starts a member. The first one is the seed."""
        port = free_ports(1)[0]
        self.seeds = self.seeds or [f"127.0.0.1:{port}"]
        journal = {"log": "kafka", "kafka_topic_prefix": f"{self.prefix}-journal-"}
        more = {"sharding": {"quiet_period": "100ms", "cooldown": "0s"}, "journal": journal}
        cluster = {"downing_stable_after": "10m", **cluster}
        member = Member(name, port, self.seeds, cluster, {**tables, **more})
        return self.enterContext(member).start()

    def send(self, name, times, producer=None):
        """Sends a record for each number n: of user n % USERS, at BEGIN_MS + n. A move is to region "rN"."""
        producer = producer or topics.producer(self.bootstrap)
        for number in times:
            value = json.dumps({"region": f"r{number}"} if name == "moves" else {})
            producer.produce(self.topic(name), value, f"u{number % USERS}", timestamp=BEGIN_MS + number)
        self.assertEqual(0, producer.flush(60))

    def wait_emitted(self, host, name, count):
        """Returns the records of an output topic once it has exactly so many, without those that a durable
        shard has sent again after a crash."""
        found = {}

        def distinct():
            for record in topics.read(self.bootstrap, self.topic(name)):
                found.setdefault(record.headers.get("shoal-emit-id", record.offset), record)
            return len(found)

        host.wait_equal(count, distinct, f"the records of {name}")
        return list(found.values())
