"""Goal: a compacted topic works as a global table. Method: flights are joined with a table of carriers while
three hosts are killed and restarted, and the counts are compared with a calculation from the rows. The first
flights are already waiting when the hosts start, so a reader that opened early would miss carriers."""

import collections
import csv
import gzip
import itertools
import json
import os
import pathlib
import sys
import tempfile
import unittest

import oracle
import requirements
import topics
from year_case import LONG, PARTITIONS, SAMPLE, YearCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards  # noqa: E402

CARRIER_PARTITIONS = 3
# Carriers that are deleted again, so that the table takes a while to read.
DEFUNCT = 2_000 if SAMPLE else 10_000
UNUSED_TYPES = ("model", "loader", "reader", "slow-reader", "watcher", "slow-watcher")


class JoinedYear(YearCase):
    rows = None if LONG else 2_000 if SAMPLE else 20_000

    def read_flights(self):
        with gzip.open(oracle.FLIGHTS, "rt", encoding="utf-8") as file:
            rows = itertools.islice(csv.DictReader(file), self.rows)
            return [row for row in rows if row["tailnum"] != "NA"]

    def produce_carriers(self, codes):
        """Each carrier is deleted once, and gets its final name only at the end of the topic."""

        def rows(keys, name):
            return [(key.encode(), json.dumps({"name": f"{name} {key}"}).encode()) for key in keys]

        former = [*codes, *(f"defunct-{number}" for number in range(DEFUNCT))]
        records = rows(former, "Former") + [(key.encode(), None) for key in former] + rows(codes, "Airline")
        topics.create(self.broker.bootstrap, {"carriers": CARRIER_PARTITIONS}, {"cleanup.policy": "compact"})
        topics.produce(self.broker.bootstrap, "carriers", records)

    def start_cluster(self):
        def source(topic, kind, message):
            own = {"name": topic, "topics": [topic], "group": topic, "type": kind, "message": message}
            return {**own, "start": "earliest", "dead_letter_topic": ""}

        tables = {
            "kafka": {"bootstrap_servers": self.broker.bootstrap},
            "modules": [{"path": str(pathlib.Path(os.environ["SHOAL_TEST_MODULES"]) / "replicas.so")}],
            "journal": {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-log-"))},
            "sharding": SHARDING,
            "sources": [source("flights", "tail", "flight"), source("carriers", "carrier", "row")],
            "types.carrier": {"durability": "state", "replicated": True},
            "types.tail": {"durability": "state", "reads": ["carrier"]},
            **{f"types.{kind}": {"local": True} for kind in UNUSED_TYPES},
        }
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=tables, **NODE)
        self.addCleanup(cluster.close)
        return SharedShards(cluster, PARTITIONS + CARRIER_PARTITIONS).start()

    def test_no_flight_misses_its_carrier(self):
        flights = self.read_flights()
        expected = collections.defaultdict(collections.Counter)
        for flight in flights:
            expected[flight["tailnum"]][f"Airline {flight['carrier']}"] += 1
        codes = sorted({flight["carrier"] for flight in flights})
        self.produce_carriers(codes)
        topics.create(self.broker.bootstrap, {"flights": PARTITIONS})
        portions = self.portions(2 if SAMPLE else 4)
        with self.feeding("flights", next(portions), 1):
            pass
        shards = self.start_cluster()
        for host, portion in zip(list(shards.running), portions):
            with self.feeding("flights", portion, 3):
                shards.kill(host)
        self.wait_committed(shards.running[0], "flights", shards)
        for (tailnum, counts), host in zip(expected.items(), itertools.cycle(shards.running)):

            def answer(tailnum=tailnum, host=host):
                code, reply = host.ask("tail", tailnum, "get")
                return code == 200 and [reply]

            self.assertEqual([counts], shards.wait(answer, f"{tailnum} answers"), f"{tailnum}, {shards}")
        for host in shards.running:
            self.assertEqual([len(codes)], [replica["entities"] for replica in host.status()["replicas"]])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
