"""Goal: a key's records that are in Kafka run in timestamp order, whichever partition, topic or shard they
come through. Method: each round has one record for each key, and each entity lists its rounds."""

import json
import random
import re
import time
import unittest

import requirements
import topics
from rounds_case import JAVA, KEYS, PYTHON, RoundsCase


class Order(RoundsCase):
    def test_a_new_type_reads_a_topic_that_has_grown(self):
        self.prepare(4, partitioner="murmur2")
        self.send(100)
        self.grow(6)
        self.send(5)
        self.start()
        self.expect()
        self.assertEqual(6, next(t["shards"] for t in self.host.status()["types"] if t["name"] == "tally"))

    def test_a_topic_grows_twice_while_its_host_is_down(self):
        self.prepare(4)
        self.send()
        self.start().wait_finished(len(KEYS))
        self.host.kill()
        for count in (6, 8):  # the second count is a multiple of the shards' again
            self.send(40)
            self.grow(count)
        self.send(2)
        self.host.start_ready()
        self.expect()

    def test_times_from_messages_keep_the_order_of_a_grown_topic(self):
        self.prepare(2)
        self.source |= {"time": "message", "lateness": "1h", "idle_after": "never"}
        self.send()
        self.start().wait_finished(len(KEYS))
        self.command("source", "pause", "in")
        self.send(100)
        self.grow(4)
        self.send(5)
        self.host.wait_equal(4, lambda: len(self.host.source()["partitions"]), "the partitions")
        self.command("source", "resume", "in")
        self.expect()

    def test_a_cluster_joins_topics_that_are_not_co_partitioned(self):
        self.prepare(3, shards=4, partitioner="murmur2")
        other = self.other_topic(5)
        self.tables["sources"].append({**self.source, "name": "more", "topics": [other]})

        def send_to_both():
            for _ in range(10):
                self.send(3, PYTHON, other)
                self.send(3, JAVA)

        send_to_both()
        hosts = self.start_cluster()
        self.expect()
        self.command("source", "pause", "in", "more")
        send_to_both()
        hosts[1].kill()
        hosts[1].start()
        self.wait_ready(hosts[1])
        self.command("source", "resume", "in", "more")
        self.expect()

    def test_a_source_that_is_added_to_a_running_type_forwards(self):
        self.prepare(4)
        self.send()
        self.start().wait_finished(len(KEYS))
        other = self.other_topic(3)
        self.send(3, PYTHON, other)
        self.tables["sources"].append({**self.source, "name": "more", "topics": [other]})
        self.apply()
        self.expect()

    def test_records_wait_for_a_stopped_partition_of_another_host(self):
        self.prepare(2, partitioner="number")
        self.tables["journal"]["turn_size_max"] = "1MiB"
        oversized = json.dumps({"round": 0, "filling": random.Random(1).randbytes(550_000).hex()})
        self.produce(self.topic, [("1", '{"round": 0}', 0)])
        self.start_cluster(progress_warning="1s")
        self.host.wait_equal([0], lambda: self.rounds_of("1"), "the rounds")
        self.produce(self.topic, [("3", oversized, 0), ("1", '{"round": 1}', 0)])
        skip = self.why(r"run: +shoal (skip .*)")[1].split()
        self.command("source", "pause", "in")
        self.produce(self.topic, [("1", '{"round": 2}', 1)])
        self.command("source", "resume", "in")
        self.why(rf"partition_awaited.*\n.*shard 1 has waited .* {self.topic}/0, which shard 0 reads")
        self.assertEqual([0], self.rounds_of("1"))
        self.command(*skip, "--yes")
        self.host.wait_equal([0, 1, 2], lambda: self.rounds_of("1"), "the rounds")

    def test_the_advice_of_a_refused_reset_works_in_a_join(self):
        self.prepare(2, partitioner="number")
        self.tables["journal"]["turn_size_max"] = "1MiB"
        other = self.other_topic(1)
        self.tables["sources"].append({**self.source, "name": "more", "topics": [other]})
        oversized = json.dumps({"round": 0, "filling": random.Random(1).randbytes(550_000).hex()})
        self.start()
        self.produce(other, [("1", oversized, 0)])
        self.why("record_misplaced")
        self.produce(self.topic, [("0", '{"round": 1}', 1)])
        self.host.wait_equal(1, lambda: self.host.source()["forwards_pending"], "the pending records")
        self.command("source", "pause", "in", "more")
        reset = ("source", "seek", "in", "more", "--to", "latest", "--reset-state", "--yes")
        self.command(*re.search("'shoal (.*)'", self.command(*reset, code=1))[1].split())
        self.host.wait(lambda: self.host.shoal(*reset)[0] == 0, "the records have run, and are erased")
        self.assertEqual([], self.rounds_of("0"))

    def reorder(self):
        """The record of round 0 has the older timestamp, but is written when that of round 1 has run."""
        self.prepare(2, partitioner="number")
        self.start()
        producer, now_ms = topics.producer(self.bootstrap), int(time.time() * 1000)
        for number, partition, rounds in ((1, 0, [1]), (0, 1, [1, 0])):
            value, timestamp = json.dumps({"round": number}), now_ms - 1 + number
            producer.produce(self.topic, key="0", value=value, partition=partition, timestamp=timestamp)
            self.assertEqual(0, producer.flush(60))
            self.host.wait_equal(rounds, lambda: self.rounds_of("0"), "the rounds")
        self.why(r"\[records_reordered\]")

    def test_a_reordering_is_reported_until_the_order_is_turned_off(self):
        self.reorder()
        self.assertEqual(0, self.host.stop())
        self.host.start_ready()
        self.why(r"\[records_reordered\]")
        self.tables["types.tally"]["source_order"] = "arrival"
        self.apply("--yes")
        self.host.wait(lambda: "out of order" not in self.host.shoal("why")[1], "the warning ends")

    def test_a_rebuild_repairs_a_reordering(self):
        self.reorder()
        self.command("source", "pause", "in")
        reset = ("source", "seek", "in", "--to", "earliest", "--reset-state", "--yes")
        self.host.wait(lambda: self.host.shoal(*reset)[0] == 0, "the shards have settled, and are reset")
        self.command("source", "resume", "in")
        self.host.wait_equal([0, 1], lambda: self.rounds_of("0"), "the rounds")
        self.host.wait(lambda: self.host.shoal("why")[0] == 0, "the warning ends")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
