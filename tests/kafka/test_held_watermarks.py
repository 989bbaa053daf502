"""Goal: `shoal why`, /healthz, the metrics and the overview name what holds a watermark, from any host, and
their advice frees it. Method: each hold is planted in a pipeline of three stages on three hosts."""

import json
import os
import pathlib
import re
import shlex
import time
import unittest

from confluent_kafka import Producer

import requirements
import shoal_host
import topics
from host_case import HostCase
from planted_causes import PARTITIONS, keys_of, why
from test_why import has_been_quiet

from cluster_hosts import Cluster  # planted_causes has put it on the path
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards, homes_of

MODULES = pathlib.Path(os.environ["SHOAL_HELD_MODULES"])
HOUR_MS = 3_600_000
LATENESS_MS = 10_000
ALL = range(PARTITIONS)
KEYS = [keys_of(partition)[0] for partition in ALL]


class HeldWatermarks(HostCase):
    def configure(self, topic, idle_after="never"):
        self.topic, self.now_ms = topic, 400_000 * HOUR_MS
        topics.create(self.bootstrap, {topic: PARTITIONS})
        self.source = {"name": topic, "topics": [topic], "group": topic, "type": "first", "message": "event"}
        self.source |= {"time": "message", "lateness": f"{LATENESS_MS}ms", "idle_after": idle_after}
        self.source["idle_partitions"] = "clock"
        durable = {"durability": "state", "shards": PARTITIONS}
        self.tables = shoal_host.configuration(self.bootstrap, str(MODULES / "held.so"), self.source, {}) | {
            "journal": {"log": "kafka", "kafka_topic_prefix": f"{topic}-log-"},
            "sharding": SHARDING,
            "types.first": durable | {"partitioner": "crc32"},
            "types.second": durable | {"upstream": ["first"]},
            "types.third": durable | {"upstream": ["second"]},
            "types.service": {"shards": PARTITIONS},
        }

    def start(self, topic, progress_warning="2s", **options):
        self.configure(topic, **options)
        node = NODE | {"lanes": 1, "progress_warning": progress_warning, "lag_warning": "1s"}
        node["module_directories"] = [str(MODULES)]
        cluster = Cluster(["a", "b", "c"], cluster=CLUSTER, tables=self.tables, **node)
        self.addCleanup(cluster.close)
        self.shards = SharedShards(cluster, 4 * PARTITIONS).start()
        self.wait, self.host = self.shards.wait, cluster.hosts[0]

    def send(self, partitions, times_ms=None, verb=""):
        values = [json.dumps({"time_ms": time_ms, "verb": verb}) for time_ms in times_ms or [self.now_ms]]
        self.produce(self.topic, [(KEYS[p], value, p) for p in partitions for value in values])

    def advance(self, partitions=ALL):
        self.now_ms += HOUR_MS
        self.send(partitions)

    def apply(self, **source):
        self.source |= source
        self.host.apply(shoal_host.application_of(self.tables))

    def run_command(self, command):
        code, out, errors = self.host.shoal(*shlex.split(command)[1:], seconds=300)
        self.assertIn(code, (0, 10), f"{command}: {out}{errors}")
        return out

    def wait_issue(self, code, words, about="third"):
        def found():
            issues = why(self.host, about)["issues"]
            return next((one for one in issues if one["code"] == code and words in one["cause"]), None)

        return self.wait(found, f"{code}: {words}")

    def wait_stuck(self, kind, words):
        """Every host names the root cause for the last stage, and the cause's host is unhealthy."""
        issue = self.wait_issue("watermark_stuck", words)

        def names_it(document):
            hold = document["event_time"]["types"][-1]["held_by"]
            return hold and (hold["kind"], hold["state"]) == (kind, "stuck") and words in hold["cause"]

        for host in self.shards.running:
            self.wait(lambda: names_it(why(host, "third")), f"{host.name} names {words}")
        self.wait(lambda: names_it(self.host.call("GET", "/v1/overview")), f"the overview names {words}")
        (home,) = [host for host in self.shards.running if host.name == issue["host"]]
        self.wait_unhealthy(home, "watermarks", words)
        self.wait(lambda: 'shoal_type_watermark_stuck{type="third"} 1' in home.get("/metrics")[1], "it is 1")
        return issue

    def wait_free(self):
        def is_free():
            answer = why(self.host)
            watermarks = [one["watermark_ms"] or 0 for one in answer["event_time"]["types"]]
            errors = [issue for issue in answer["issues"] if issue["severity"] == "error"]
            return min(watermarks) >= self.now_ms - LATENESS_MS and not errors

        self.wait(is_free, "the watermarks have caught up")

    def wait_source(self, **wanted):
        def matches():
            return wanted.items() <= why(self.host)["event_time"]["sources"][0].items()

        self.wait(matches, f"the source has {wanted}")

    def wait_printed(self, command, pattern):
        self.wait(lambda: re.search(pattern, self.run_command(command)), f"{command} prints {pattern}")

    def skip(self, command):
        names = self.wait(lambda: re.findall(r"\b(?:stash|asks?):\S+", self.run_command(command)), command)
        self.run_command(f"{command} {names[0]} --yes")
        self.wait_free()

    def plant(self, verb):
        self.send([1], verb=verb)
        self.advance()

    def test_a_failing_alarm_is_reported_at_once(self):
        self.start("warned", progress_warning="1h")
        self.advance()
        self.wait_free()
        self.plant("alarm")
        self.wait_issue("watermark_waiting", "planted failure")

    def test_partitions(self):
        self.start("quiet")
        self.advance([0, 1])
        issue = self.wait_stuck("partition", "quiet/2, which has had no record")
        self.host = next(host for host in self.shards.running if host.name != issue["host"])
        self.wait_printed("shoal status", r"third +none .* another host: run 'shoal why third'")
        self.wait_printed("shoal why third", r"third +none .* partition quiet/2")
        self.send([2])
        self.wait_free()
        self.wait_issue("watermark_waiting", "never becomes idle")

        self.run_command("shoal source pause quiet")
        self.advance()
        self.run_command(self.wait_issue("watermark_waiting", "source is paused")["command"])
        self.wait_free()

        self.advance([0, 2])
        self.wait_stuck("partition", "quiet/1, which has been silent")
        self.apply(idle_after="1h")
        self.wait_issue("watermark_waiting", "becomes idle after 60 min")
        transaction = {"transactional.id": "open", "transaction.timeout.ms": 900_000}
        producer = Producer({"bootstrap.servers": self.bootstrap, **transaction})
        producer.init_transactions()
        producer.begin_transaction()
        producer.produce("quiet", "{}", KEYS[1], partition=1)
        producer.flush()
        self.apply(idle_after="1s")
        self.wait_stuck("partition", "not known to be fully read")
        producer.abort_transaction()
        self.wait_free()
        self.wait_source(idle_partitions=PARTITIONS)
        self.wait(lambda: not why(self.host)["issues"], "an idle pipeline has no issue")

    def test_entities(self):
        self.start("busy")
        self.advance()
        self.plant("stash")
        self.assertEqual("shoal why busy/1", self.wait_stuck("partition", "has stashed")["command"])
        self.skip("shoal skip first")
        self.plant("tell")
        self.skip(self.wait_stuck("tell", "a tell of shard first/1 that shard second/")["command"])
        self.plant("ask")
        self.skip(self.wait_stuck("ask", f"an ask of first {KEYS[1]}")["command"])
        self.plant("alarm")
        issue = self.wait_stuck("alarm", "planted failure")
        self.wait_printed(issue["command"], "watermark_stuck")
        self.run_command(f"shoal entity erase {issue['about']}")
        self.wait_free()
        self.plant("alarm")
        self.wait_stuck("alarm", "planted failure")
        self.tables["modules"] = [{"path": str(MODULES / "held_fixed.so")}]
        self.apply()
        self.wait_free()

    def test_a_failed_partition_and_frozen_hosts(self):
        self.start("failing")
        self.apply(misplaced_records="hold")
        self.advance()
        self.wait_free()
        self.produce("failing", [(KEYS[0], json.dumps({"time_ms": self.now_ms, "verb": ""}), 1)])
        self.advance()
        self.wait_stuck("partition", "failing/1, which is blocked")
        self.run_command(self.wait_issue("record_misplaced", "", "failing/1")["command"] + " --yes")
        self.wait_free()

        # The shards of a single host would fail over.
        frozen = [self.shards.running.pop() for _ in range(2)]
        for host in frozen:
            host.pause()
        self.advance()
        self.wait_stuck("shard", "shard first/")
        for host in frozen:
            host.resume()
        self.wait_free()

    def test_a_missing_topic(self):
        self.configure("present")
        self.tables["sources"] += [self.source | {"name": "absent", "topics": ["absent"], "group": "absent"}]
        host = self.host = self.enterContext(shoal_host.Host(self.tables, progress_warning="2s")).start()
        self.wait = host.wait
        self.advance()
        self.wait_issue("watermark_stuck", "type first", "")
        self.topic = "absent"
        topics.create(self.bootstrap, {self.topic: PARTITIONS})
        self.send(ALL)
        self.wait_free()

    def test_records_with_bad_times(self):
        self.start("bad")
        self.advance()
        self.send([0], [self.now_ms - 4_000])
        self.wait_source(lateness_ms=LATENESS_MS, disorder_max_ms=4_000, late_total=0)
        self.send([1, 2], [self.now_ms - 45_000, -1, int(time.time() * 1e6)])
        late = self.wait_issue("late_records", "the largest disorder is 45000 ms", "bad")
        no_time = self.wait_issue("no_time_records", "", "bad")
        self.wait_issue("future_records", "", "bad")
        self.wait_printed("shoal why", r"bad +10 s +45 s +2 +2 +2 +never")
        self.wait_printed(late["command"], "below the watermark")
        self.wait_printed(no_time["command"], r"2 .*no_time|no_time.* 2")
        self.apply(lateness="45s")
        self.advance()
        self.send([1], [self.now_ms - 45_000], "alarm")
        self.advance()
        self.wait_issue("watermark_stuck", "planted failure")  # so that record was not late

    def test_timestamps_in_seconds_from_the_first_record(self):
        self.start("seconds")
        producer = topics.producer(self.bootstrap)
        value = json.dumps({"time_ms": self.now_ms, "verb": ""})
        for partition in ALL:
            producer.produce(self.topic, value, KEYS[partition], partition, timestamp=self.now_ms // 1_000)
        self.assertEqual(0, producer.flush(60))
        self.wait_issue("timestamps_in_seconds", "1970-01-17", "seconds")
        self.send(ALL, [self.now_ms // 1_000 + 2 * 24 * HOUR_MS])  # now only the event times are wrong
        self.wait_issue("timestamps_in_seconds", "1970-01-19", "seconds")
        self.advance()
        self.wait_free()
        self.wait(lambda: "timestamps_in_seconds" not in str(why(self.host)["issues"]), "the warning ends")

    def test_partitions_become_idle_after_their_topic_has_grown(self):
        self.start("grown", idle_after="1s")
        self.advance()
        self.wait_source(idle_partitions=PARTITIONS)
        topics.add_partitions(self.bootstrap, self.topic, PARTITIONS + 2)
        self.produce(self.topic, [(KEYS[0], json.dumps({"time_ms": self.now_ms, "verb": ""}), PARTITIONS)])
        self.wait_source(idle_partitions=PARTITIONS + 2)

    def test_a_partition_that_alignment_pauses_is_not_late(self):
        self.start("dense", idle_after="1h")
        self.advance()
        self.send([0], [self.now_ms + 1] * 120_000)
        self.wait_source(aligned_partitions=1)
        self.wait_printed("shoal why dense/0", "unfinished records, watermark .* paused by alignment")
        (home,) = [host for host in self.shards.running if host.name == homes_of(host)["first", 0]]
        self.assertRegex(home.get("/metrics")[1], r'shoal_source_partition_aligned\{.*partition="0"\} 1')
        self.wait(has_been_quiet(self.host, 6, lambda: None), "no issue")

        self.apply(idle_after="never")
        self.send([0], [self.now_ms + 2] * 120_000)
        self.wait_printed(self.wait_issue("alignment_stuck", "", "dense/0")["command"], "never becomes idle")
        self.advance()
        self.wait_free()


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
