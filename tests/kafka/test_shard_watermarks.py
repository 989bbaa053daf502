"""Goal: watermarks pass through three stages, also across hosts, kills, moves and the growth of a topic.
Method: real hosts find each hour's best tips, and are compared with a batch calculation."""

import collections
import json
import os
import pathlib
import random
import sys
import unittest

import requirements
import topics
from broker import free_ports
from host_case import HostCase, Quiet
from shoal_host import Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member  # noqa: E402

HOUR_MS = 3_600_000


class ShardWatermarks(HostCase):
    def setUp(self):
        self.name = self.id().rpartition(".")[2]
        self.partitions = 2
        topics.create(self.bootstrap, {self.name: 2, f"{self.name}.best": 1, f"{self.name}.letters": 1})
        self.producer = topics.producer(self.bootstrap)
        self.cents = collections.defaultdict(collections.Counter)  # by hour and driver
        self.random = random.Random(1)
        self.source = {"name": "fares", "topics": [self.name], "group": self.name, "type": "by-driver"}
        self.source |= {"message": "fare", "time": "message", "lateness": "1m", "idle_after": "never"}
        self.tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": os.environ["SHOAL_FARES_MODULE"]}],
            "sources": [self.source],
            "sinks": [{"name": "best", "topic": f"{self.name}.best"}],
            "types.by-driver": {"durability": "state", "workers": "partitions"},
            "types.driver": {"durability": "state", "upstream": ["by-driver"]},
            "types.best": {"durability": "state", "upstream": ["driver"], "shards": 1},
        }

    def send_fare(self, partition, **fare):
        self.producer.produce(self.name, json.dumps(fare), fare["driver"], partition=partition)

    def send(self, hours):
        for hour in hours:
            for minute in range(60):
                driver, cents = f"d{self.random.randrange(9)}", self.random.randrange(20)
                time_ms = hour * HOUR_MS + minute * 60_000
                self.send_fare(minute % self.partitions, driver=driver, time_ms=time_ms, cents=cents)
                self.cents[hour][driver] += cents
        self.assertEqual(0, self.producer.flush(60))

    def check(self, host, hours):
        def results():
            emits = {r.headers["shoal-emit-id"]: r for r in topics.read(self.bootstrap, f"{self.name}.best")}
            return sorted((int(r.key), json.loads(r.value)["cents"]) for r in emits.values())

        host.wait_equal([(hour, max(self.cents[hour].values())) for hour in range(hours)], results, "results")

    def reasons(self):
        return [r.headers["shoal-reason"] for r in topics.read(self.bootstrap, f"{self.name}.letters")]

    def test_a_kill_makes_nothing_late_and_a_quiet_pipeline_rests(self):
        self.send(range(20))
        host = self.enterContext(Host(self.tables, lanes=2)).start_ready()
        self.check(host, 19)
        self.send(range(20, 60))
        host.kill()
        self.check(host.start(), 59)
        self.assertEqual(0, host.source()["dead_letters_total"])
        Quiet(host).check(3)

    def test_a_shard_gets_its_first_partition(self):
        self.tables["types.by-driver"] = {"durability": "state", "shards": 4}
        self.source |= {"misplaced_records": "forward", "topic_refresh_interval": "1s"}
        self.send(range(5))
        host = self.enterContext(Host(self.tables, lanes=2)).start_ready()
        self.check(host, 4)
        self.partitions = 3
        topics.add_partitions(self.bootstrap, self.name, 3)
        host.says("now also reads partitions")
        self.producer = topics.producer(self.bootstrap)
        self.send(range(5, 10))
        self.check(host, 9)

    def test_a_replayed_tell_is_late_once_the_watermark_has_passed_it(self):
        self.tables["types.driver"]["dead_letter_topic"] = f"{self.name}.letters"
        self.send_fare(0, driver="cheat", time_ms=5, cents=-1)
        self.send(range(3))
        host = self.enterContext(Host(self.tables, lanes=2)).start_ready()
        self.check(host, 2)
        host.wait(self.reasons, "the dead letter")
        self.assertIn("1 failed again", host.shoal("dead-letters", "replay", "--yes", seconds=300)[1])
        host.wait_equal([b"turn_failed", b"late"], self.reasons, "the reasons")
        self.assertEqual(0, host.shoal("dead-letters", "discard", "--yes", seconds=300)[0])

    def test_watermarks_cross_hosts_while_members_join_leave_and_die(self):
        self.tables["types.driver"] |= {"shards": 6, "standbys": 1}
        self.tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{self.name}-journal-"}
        self.tables["sharding"] = {"quiet_period": "100ms", "cooldown": "0s"}
        ports = free_ports(3)
        seeds, cluster = [f"127.0.0.1:{ports[0]}"], {"downing_stable_after": "10m"}
        a, b, c = (self.enterContext(Member(*one, seeds, cluster, self.tables)) for one in zip("abc", ports))
        self.send(range(10))
        self.check(a.start(), 9)
        b.start()
        c.start()
        a.wait_shards("driver", {"a": 2, "b": 2, "c": 2})
        self.send(range(10, 20))
        self.check(a, 19)
        self.send(range(20, 40))
        c.kill()
        self.check(c.start(), 39)
        self.send(range(40, 60))
        self.assertEqual(0, b.stop())
        self.check(a, 59)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
