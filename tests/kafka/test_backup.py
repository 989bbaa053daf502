"""Goal: an export under load moves a service from files to the Kafka log and back, and to another Kafka
cluster, without losing or repeating a record. Method: the flights and the two-stage word count run on real
brokers, and are compared with what the input adds up to. SHOAL_TEST_LONG=1 takes the whole year."""

import collections
import os
import pathlib
import random
import subprocess
import tempfile
import unittest

import requirements
import shoal_host
import topics
from broker import Broker
from waiting import wait_until
from year_case import LONG, PARTITIONS, YearCase

MOVED_LINES = 4_000


def journal(host, *words):
    """(exit code, stdout and stderr) of `shoal journal` with the host's configuration."""
    command = [shoal_host.SHOAL, "journal", *map(str, words), "--config", host.folder / "shoal.toml"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    return done.returncode, done.stdout + done.stderr


def kafka_log(name):
    return {"log": "kafka", "kafka_topic_prefix": f"journal-{name}-"}


def produce_timed(bootstrap, topic, records):
    """Sends (partition, timestamp, value)."""
    producer = topics.producer(bootstrap)
    for partition, timestamp, value in records:
        producer.produce(topic, value=value, partition=partition, timestamp=timestamp)
    assert producer.flush(60) == 0


class Backup(YearCase):
    rows = None if LONG else 30_000

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-backup-")))

    def succeeds(self, host, *words):
        code, text = journal(host, *words)
        self.assertEqual(0, code, text)
        print(text, end="")
        return text

    def fails(self, why, host, *words):
        code, text = journal(host, *words)
        self.assertEqual(1, code, text)
        self.assertIn(why, text)

    def export_under_load(self, host, name, done):
        """Returns the export, which is taken when the host has finished so many records."""
        host.wait(lambda: host.source()["done_total"] >= done, f"{done} records are done", 600)
        self.succeeds(host, "export", "--to", self.folder / name, "--pause", "5s")
        return self.folder / name

    def wait_drained(self, host, bootstrap, name):
        def is_drained():
            is_read = topics.committed(bootstrap, name, name) == topics.watermarks(bootstrap, name)
            return is_read and sum(lane["tells"] for lane in host.status()["lanes"]) == 0

        host.wait(is_drained, "all records have passed all stages", 900, every=0.5)

    def aircraft(self, **log):
        tables = shoal_host.aircraft(self.broker.bootstrap, topics=["year"], group="year")
        tables |= {"types.aircraft": {"durability": "state"}, "journal": {"checkpoint_size": "1MiB", **log}}
        return self.enterContext(shoal_host.Host(tables, lanes=2))

    def import_with_interruption(self, host, export):
        """The import fails at its last step, because the consumer group has a member."""
        member = topics.consumer(self.broker.bootstrap, "year")
        member.subscribe(["year"])
        wait_until(lambda: member.poll(0.1) is not None, "the consumer joins its group")
        self.fails("it still has members", host, "import", "--from", export)
        member.close()
        host.start()
        host.wait(lambda: "has not finished" in host.get("/healthz?verbose")[1], "the host waits")
        host.kill()
        self.fails("has not finished", host, "export", "--to", self.folder / "half")
        self.assertIn("resume by offset", self.succeeds(host, "import", "--from", export))
        self.fails("is not empty", host, "import", "--from", export)

    def test_aircraft_move_from_files_to_kafka_and_back(self):
        topics.create(self.broker.bootstrap, {"year": PARTITIONS, "alerts": 2})
        first_half, second_half = self.portions(2)
        on_files, on_kafka, back = self.aircraft(), self.aircraft(**kafka_log("year")), self.aircraft()
        on_files.start_ready()
        with self.feeding("year", first_half, seconds=15):
            export = self.export_under_load(on_files, "files", len(first_half) // 2)
        self.assertEqual(0, on_files.stop())
        self.import_with_interruption(on_kafka, export)
        on_kafka.start_ready()
        self.wait_drained(on_kafka, self.broker.bootstrap, "year")
        done = on_kafka.source()["done_total"]
        self.assertLess(done, len(first_half) // 2)
        with self.feeding("year", second_half, seconds=15):
            export = self.export_under_load(on_kafka, "kafka", done + len(second_half) // 2)
        self.check_year(on_kafka)
        self.succeeds(back, "import", "--from", export)
        self.check_year(back.start_ready())

    def check_year(self, host):
        self.wait_drained(host, self.broker.bootstrap, "year")
        self.check_aircraft(host)
        self.assertEqual(0, host.stop())

    def word_count(self, bootstrap, name, line="state", word=None, **log):
        source = {"name": "lines", "topics": [name], "type": "line", "message": "text", "group": name}
        module = f"{os.environ['SHOAL_EXAMPLE_MODULES']}/word-count.so"
        tables = shoal_host.configuration(bootstrap, module, source, {"counts": f"{name}.counts"})
        tables["types.line"] = {"workers": "partitions", "durability": line}
        tables["types.word"] = {"durability": "state", "shards": 8, **(word or {})}
        tables["journal"] = {"checkpoint_size": "1MiB", **log}
        return self.enterContext(shoal_host.Host(tables, lanes=2))

    def check_words(self, host, bootstrap, name, lines):
        self.wait_drained(host, bootstrap, name)
        wanted = collections.Counter(word for line in lines for word in line.decode().lower().split())
        self.assertEqual(wanted, {word: host.ask("word", word, "get")[1]["count"] for word in wanted})

    def test_words_are_counted_once_across_a_move_from_files_to_kafka(self):
        bootstrap = self.broker.bootstrap
        topics.create(bootstrap, {"words": 4, "words.counts": 2})
        header, *rows = next(self.portions(1))
        columns = [header.strip().split(b",").index(name) for name in (b"carrier", b"origin", b"dest")]
        lines = [b" ".join(row.strip().split(b",")[column] for column in columns) for row in rows]
        records = [(None, line, number % 4) for number, line in enumerate(lines)]
        half = len(records) // 2
        once = {"outputs": "exactly_once"}
        on_files = self.word_count(bootstrap, "words", word=once)
        on_kafka = self.word_count(bootstrap, "words", word=once, **kafka_log("words"))
        topics.produce(bootstrap, "words", records[:half])
        export = self.export_under_load(on_files.start_ready(), "files", half // 4)
        on_files.kill()
        self.succeeds(on_kafka, "import", "--from", export)
        on_kafka.start_ready()
        topics.produce(bootstrap, "words", records[half:])
        self.check_words(on_kafka, bootstrap, "words", lines)
        self.wait_last_counts(on_kafka, collections.Counter(b" ".join(lines).lower().split()))

    def wait_last_counts(self, host, wanted):
        """The restored shards send their exactly-once output without any reset of marks."""
        start, last = {}, {}

        def are_sent():
            for record in topics.read(self.broker.bootstrap, "words.counts", start, "read_committed"):
                start[record.partition] = record.offset + 1
                last[record.key] = record.value
            return last == {word: b'{"count":%d}' % count for word, count in wanted.items()}

        host.wait(are_sent, "each word's last output is its total", 300, every=0.5)

    def test_sources_resume_by_timestamp_in_another_cluster(self):
        other = self.enterContext(Broker())
        for durability in ("state", "none"):
            with self.subTest(f"lines with durability {durability}"):
                self.move(self.broker.bootstrap, other.bootstrap, f"moved-{durability}", durability)

    def move(self, old, new, name, durability):
        """Timestamps repeat and are out of order, and the mirror has other offsets and the same id."""
        for bootstrap in (old, new):
            topics.create(bootstrap, {name: 4, f"{name}.counts": 1}, {"retention.ms": "-1"})
        chance = random.Random(1)
        lines = [b"the w%d" % (number % 500) for number in range(MOVED_LINES)]
        records = [(n % 4, 1_000_000 + n // 10 + chance.randrange(30), line) for n, line in enumerate(lines)]
        before = self.word_count(old, name, durability, **kafka_log(name))
        after = self.word_count(new, name, durability, **kafka_log(name))
        produce_timed(old, name, records[: MOVED_LINES // 2])
        self.wait_drained(before.start_ready(), old, name)
        self.assertEqual(0, before.stop())
        export = self.folder / name
        self.succeeds(before, "export", "--to", export)
        produce_timed(new, name, [(n % 4, 1_000, b"older") for n in range(101)] + records[:100])
        self.fails(f"at which the export stopped in {name}", after, "import", "--from", export)
        lenient = self.succeeds(after, "import", "--from", export, "--allow-unmatched", "--dry-run")
        self.assertIn("are read from their beginning", lenient)
        produce_timed(new, name, records[100:])
        self.assertIn("resume by timestamp", self.succeeds(after, "import", "--from", export))
        self.check_words(after.start_ready(), new, name, lines)
        self.assertEqual(MOVED_LINES // 2, after.source()["done_total"])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
