"""A cluster of real hosts that share the durable aircraft, and the entities of process/cluster/traffic.py.
Flights and asks come in while something happens to the hosts. The first rows of the year; with
SHOAL_TEST_LONG=1 all of them."""

import itertools
import pathlib
import sys

import shoal_host
import topics
from year_case import LONG, PARTITIONS, SAMPLE, YearCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

import traffic  # noqa: E402
from shared_shards import CLUSTER, NODE, SharedShards  # noqa: E402

FEED_SECONDS = 3  # of the rows of one fault


class ClusterYearCase(YearCase):
    rows = None if LONG else 4_000 if SAMPLE else 40_000

    def start_cluster(self, make, name, journal, shards=SharedShards):
        """`make(**options)` gives a Cluster. It reads the new topic `name`, in a group of that name."""
        bootstrap = self.broker.bootstrap
        topics.create(bootstrap, {name: PARTITIONS, f"{name}.alerts": 2, f"{name}.dead": 1})
        source = {"topics": [name], "group": name, "dead_letter_topic": f"{name}.dead"}
        flights = shoal_host.aircraft(bootstrap, f"{name}.alerts", **source)
        tables = {**flights, **traffic.tables(), "sharding": shards.tables["sharding"], "journal": journal}
        tables["modules"] += flights["modules"] + shards.tables["modules"]
        tables["types.aircraft"] = {"durability": "state"}
        for kind in shards.types_with_standbys:
            tables[f"types.{kind}"]["standbys"] = 1
        cluster = make(cluster=CLUSTER, tables=tables, **NODE, **shards.node)
        self.addCleanup(cluster.close)
        self.topic = name
        self.shards = shards(cluster, PARTITIONS + traffic.SHARDS).start()
        self.clients = traffic.Traffic(self.shards)

    def outlive(self, faults):
        """Each of these functions is called while flights come in, and leaves a settled cluster."""
        with self.clients:
            for fault, portion in zip(faults, self.portions(len(faults))):
                wanted = self.taken() + self.shards.chance.randrange(1, len(portion) // 4)
                with self.feeding(self.topic, portion, FEED_SECONDS):
                    self.shards.wait(lambda wanted=wanted: self.taken() >= wanted, "flights come in")
                    fault()
                    self.clients.run_on(self.shards.running)
        self.clients.check()
        self.check_flights()

    def taken(self):
        return sum(host.source()["in_total"] for host in self.shards.running)

    def check_summaries(self, expected):
        shards = self.shards
        self.wait_committed(shards.running[0], self.topic, shards)
        for (tailnum, summary), host in zip(expected.aircraft.items(), itertools.cycle(shards.running)):

            def answer(tailnum=tailnum, host=host):
                code, reply = host.ask("aircraft", tailnum, "summary")
                return code == 200 and reply

            self.assertEqual(summary, shards.wait(answer, f"{tailnum} answers"), f"{tailnum}, {shards}")

    def check_flights(self):
        shards, name = self.shards, self.topic
        self.check_summaries(self.expected)
        shards.stop()
        self.check_durable_alerts(name, shards)
        letters = [letter.headers for letter in topics.read(self.broker.bootstrap, f"{name}.dead")]
        places = {(each["shoal-source-partition"], each["shoal-source-offset"]) for each in letters}
        self.assertEqual(self.expected.without_tailnum, len(places), f"dead letters, {shards}")
