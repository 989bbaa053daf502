"""Goal: with `outputs = "exactly_once"`, a read_committed consumer finds nothing twice, missing or out of
order, whatever happens to hosts and broker. Method: the flights run through an asking flow and durable
aircraft, while hosts are killed, paused, added and removed, and the broker restarts. Java's consumer and kcat
read the outputs, which are compared with a calculation from the input topic. With `at_least_once`, the same
comparison must find repeats. SHOAL_TEST_SEED repeats a run's choices."""

import collections
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import java_group
import oracle
import requirements
import topics
from year_case import LONG, PARTITIONS, YearCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards  # noqa: E402

AIRCRAFT_SHARDS = 4
ROUNDS = 3 if LONG else 1
FEED_SECONDS = 2  # for the rows of one fault


def lines_of(command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()


def by_key(lines):
    """{key: values in order} from lines "KEY<tab>VALUE"."""
    found = collections.defaultdict(list)
    for line in lines:
        key, value = line.split("\t")
        found[key].append(value)
    return found


class EnrichedYear(YearCase):
    rows = None if LONG else 18_000

    def start_cluster(self, name, journal, outputs):
        self.name = name
        sinks = {"enriched": f"{name}.enriched", "alerts": f"{name}.alerts"}
        topics.create(self.broker.bootstrap, {name: PARTITIONS, f"{name}.dead": 1})
        topics.create(self.broker.bootstrap, dict.fromkeys(sinks.values(), 3))
        source = {"name": name, "topics": [name], "group": name, "type": "enrich", "message": "flight"}
        durable = {"durability": "state", "outputs": outputs}
        tables = {
            "kafka": {"bootstrap_servers": self.broker.bootstrap},
            "modules": [{"path": os.environ["SHOAL_ENRICH_MODULE"]}],
            "journal": {**journal, "kafka_topic_prefix": f"{name}-"},
            "sharding": SHARDING,
            "sources": [{**source, "dead_letter_topic": f"{name}.dead"}],
            "sinks": [{"name": sink, "topic": topic} for sink, topic in sinks.items()],
            "types.enrich": {"workers": "partitions", **durable},
            "types.aircraft": {"shards": AIRCRAFT_SHARDS, **durable},
        }
        cluster = Cluster("abcd", seeds=3, cluster=CLUSTER, tables=tables, **NODE)
        self.addCleanup(cluster.close)
        self.shards = SharedShards(cluster, PARTITIONS + AIRCRAFT_SHARDS).start()

    def file_journal(self):
        return {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))}

    def kill(self):
        self.shards.kill(self.shards.anyone())

    def restart_broker(self):
        self.shards.story.append("the broker restarts")
        self.broker.restart()
        self.shards.wait_settled()

    def all_faults(self):
        shards = self.shards

        def move():
            shards.join()
            shards.leave(shards.anyone())

        kinds = [self.kill, shards.kill_coordinator, move, self.restart_broker]
        kinds.append(lambda: shards.pause(shards.anyone(), lambda others: None))
        return [fault for _ in range(ROUNDS) for fault in shards.chance.sample(kinds, len(kinds))]

    def outputs_written(self):
        return sum(topics.watermarks(self.broker.bootstrap, f"{self.name}.enriched").values())

    def run_through(self, faults):
        """Each fault strikes while outputs are being written."""
        for fault, portion in zip(faults, self.portions(len(faults))):
            wanted = self.outputs_written() + self.shards.chance.randrange(1, len(portion) // 4)
            with self.feeding(self.name, portion, FEED_SECONDS):
                self.shards.wait(lambda wanted=wanted: self.outputs_written() >= wanted, "outputs flow")
                fault()

    def read_input(self):
        """{tailnum: [("PARTITION OFFSET", is very late)]} from the input topic."""
        flights = collections.defaultdict(list)
        for record in topics.read(self.broker.bootstrap, self.name):
            if record.key not in (None, b"", b"NA"):
                is_late = (json.loads(record.value)["arr_delay"] or 0) >= oracle.ALERT_MINUTES_MIN
                flights[record.key.decode()].append((f"{record.partition} {record.offset}", is_late))
        counts = {tailnum: state["flights"] for tailnum, state in self.expected.aircraft.items()}
        self.assertEqual(counts, {tailnum: len(own) for tailnum, own in flights.items()})
        return flights

    def read_with_kcat(self, topic, line="%k\t%s\n"):
        command = ["kcat", "-b", self.broker.bootstrap, "-C", "-e", "-q", "-t", topic, "-f", line]
        command += ["-X", "isolation.level=read_committed", "-X", "fetch.wait.max.ms=50"]
        return lines_of(command)

    def read_with_java(self, topic, count):
        command = java_group.java("org.apache.kafka.tools.consumer.ConsoleConsumer", "--topic", topic)
        command += ["--bootstrap-server", self.broker.bootstrap, "--isolation-level", "read_committed"]
        option = "--property" if requirements.KAFKA_VERSION.startswith("3.") else "--formatter-property"
        command += ["--from-beginning", "--max-messages", str(count), option, "print.key=true"]
        return lines_of(command)

    def finish(self):
        """Waits until no output is missing, and stops the hosts. Returns {topic: its lines}."""
        counts = {
            f"{self.name}.enriched": self.expected.rows - self.expected.without_tailnum,
            f"{self.name}.alerts": len(self.expected.alerts),
        }
        self.wait_committed(self.shards.running[0], self.name, self.shards)
        for topic, count in counts.items():

            def is_complete(topic=topic, count=count):
                return len(set(self.read_with_kcat(topic))) >= count

            self.shards.wait(is_complete, f"{topic} is complete")
        self.shards.stop()
        return {topic: self.read_with_kcat(topic) for topic in counts}

    def check(self, flights, lines, reader):
        """A retried ask may reach its aircraft after later ones, so the counts need not ascend."""
        enriched, alerts = map(by_key, lines)
        self.assertEqual(flights.keys(), enriched.keys(), f"{reader}, {self.shards}")
        for tailnum, own in flights.items():
            what = f"{reader}, {tailnum}, {self.shards}"
            places, counts = zip(*(value.rsplit(" ", 1) for value in enriched[tailnum]))
            self.assertEqual([place for place, _ in own], list(places), what)
            self.assertEqual(list(range(1, len(own) + 1)), sorted(map(int, counts)), what)
            late = [count for count, (_, is_late) in zip(counts, own) if is_late]
            self.assertEqual(sorted(late, key=int), alerts[tailnum], what)

    def check_exactly_once(self, name, journal):
        self.start_cluster(name, journal, "exactly_once")
        self.run_through(self.all_faults())
        outputs, flights = self.finish(), self.read_input()
        self.check(flights, outputs.values(), "kcat")
        self.check(flights, [self.read_with_java(topic, len(outputs[topic])) for topic in outputs], "Java")
        letters = self.read_with_kcat(f"{name}.dead", "%h\n")
        self.assertEqual([self.expected.without_tailnum] * 2, [len(letters), len(set(letters))], self.shards)

    def test_with_logs_in_files(self):
        self.check_exactly_once("files", self.file_journal())

    def test_with_logs_in_kafka(self):
        self.check_exactly_once("topics", {"log": "kafka"})

    def test_at_least_once_repeats_outputs_but_loses_none(self):
        self.start_cluster("repeats", self.file_journal(), "at_least_once")
        self.run_through(self.all_faults() if LONG else [self.kill] * 3)
        outputs = self.finish().values()
        self.check(self.read_input(), map(dict.fromkeys, outputs), "the distinct records")
        self.assertGreater(sum(len(lines) - len(set(lines)) for lines in outputs), 0, self.shards)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
