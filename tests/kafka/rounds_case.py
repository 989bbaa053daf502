"""Hosts with the module `rounds`. A round has one record for each key, and each entity lists its rounds."""

import json
import os
import pathlib
import re
import sys
import tempfile

import shoal_host
import topics
from broker import free_ports
from host_case import HostCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import PATIENT, Member  # noqa: E402

KEYS = [str(number) for number in range(60)]
JAVA, PYTHON, SARAMA = "murmur2_random", "consistent_random", "fnv1a_random"
YEAR_2200_MS = 7_258_118_400_000


class RoundsCase(HostCase):
    SETTINGS = {"log.message.timestamp.after.max.ms": YEAR_2200_MS, "message.max.bytes": 2 << 20}

    def prepare(self, partitions, **settings):
        self.topic = self.id().rpartition(".test_")[2][:50]
        self.out = f"{self.topic}.out"
        topics.create(self.bootstrap, {self.topic: partitions, self.out: 1})
        self.source = {"name": "in", "topics": [self.topic], "type": "tally", "message": "round"}
        self.source |= {"group": self.topic, "dead_letter_topic": ""}
        module = os.environ["SHOAL_ROUNDS_MODULE"]
        self.tables = shoal_host.configuration(self.bootstrap, module, self.source, {"out": self.out})
        self.tables["types.tally"] = {"durability": "state", **settings}
        self.tables["types.viewer"] = {"shards": 1}
        directory = self.enterContext(tempfile.TemporaryDirectory())
        self.tables["journal"] = {"lease": "100ms", "directory": directory}
        self.rounds = 0

    def other_topic(self, partitions):
        topics.create(self.bootstrap, {f"{self.topic}.other": partitions})
        return f"{self.topic}.other"

    def start(self, **node):
        self.host = self.enterContext(shoal_host.Host(self.tables, lanes=2, **node))
        return self.host.start_ready()

    def start_cluster(self, **node):
        ports = free_ports(2)
        seeds, cluster = [f"127.0.0.1:{ports[0]}"], {**PATIENT, "members_min": 2}
        hosts = [Member(name, port, seeds, cluster, self.tables, **node) for name, port in zip("ab", ports)]
        for host in hosts:
            self.enterContext(host).start()
        for host in hosts:
            self.wait_ready(host)
        self.host = hosts[0]
        return hosts

    def send(self, count=1, partitioner=JAVA, topic=None):
        rounds = range(self.rounds, self.rounds + count)
        records = [(key, json.dumps({"round": number})) for number in rounds for key in KEYS]
        topics.produce(self.bootstrap, topic or self.topic, records, partitioner)
        self.rounds += count

    def grow(self, partitions):
        topics.add_partitions(self.bootstrap, self.topic, partitions)

    def rounds_of(self, key):
        code, state = self.host.ask("tally", key, "get")
        if code != 200:
            raise OSError(state)
        return state["rounds"]

    def expect(self, order=list, rounds=None):
        """Waits until each entity has had each round once. With `sorted`, their order does not matter."""
        wanted = list(range(self.rounds)) if rounds is None else rounds
        for key in KEYS:
            self.host.wait_equal(wanted, lambda key=key: order(self.rounds_of(key)), f"the rounds of {key}")

    def command(self, *words, code=0):
        exit_code, out, err = self.host.shoal(*words, seconds=120)
        self.assertEqual(code, exit_code, out + err)
        return out + err

    def why(self, pattern):
        """Waits until `shoal why` prints the pattern, and returns the match."""

        def text():
            return self.host.shoal("why")[1]

        return self.host.wait(lambda: re.search(pattern, text()), lambda: f"{pattern} in {text()}", every=0.2)

    def apply(self, *options, code=0):
        return self.host.apply(shoal_host.application_of(self.tables), *options, code=code)
