"""Batches with a real broker: they fill, and no failure loses a record or reorders those of a key.

The module "batches" appends each batch to a file, which stands for a database (see batches_module.cpp).
"""

import collections
import concurrent.futures
import os
import pathlib
import signal
import sys
import tempfile
import unittest

import requirements
import topics
from broker import free_ports
from host_case import HostCase
from shoal_host import Host, application_of
from test_blocking import Gate

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member

MODULE = os.environ.get("SHOAL_BATCHES_MODULE", "")
Row = collections.namedtuple("Row", "key value edition size")


def numbered(count, keys=200, first=0):
    return [(b"key-%d" % (number % keys), b"%d" % number) for number in range(first, first + count)]


class BatchCase(HostCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        (self.folder / "rows").touch()
        self.topic = self._testMethodName
        self.letters = f"{self.topic}.dead"

    def tables(self, edition="first", **policy):
        source = {"name": "in", "topics": [self.topic], "type": "rows", "message": "do", "group": self.topic}
        return {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": MODULE}],
            "sources": [{**source, "commit_interval": "50ms", "dead_letter_topic": self.letters}],
            "types.rows": {"config": {"folder": str(self.folder), "edition": edition}, **policy},
        }

    def start(self, records, partitions=4, **policy):
        topics.create(self.bootstrap, {self.topic: partitions, self.letters: 1})
        self.produce(self.topic, records)
        host = Host(self.tables(**policy), 2, accept_modules=True)
        self.addCleanup(host.close)
        return host.start()

    def rows(self):
        lines = (self.folder / "rows").read_text(encoding="ascii").split("\n")[:-1]
        return [Row(*line.split()) for line in lines]

    def committed(self):
        return sum(max(0, at) for at in topics.committed(self.bootstrap, self.topic, self.topic).values())

    def wait_committed(self, host, total):
        host.wait_equal(total, self.committed, "the committed offsets")

    def check_rows(self, records, may_repeat=False):
        """Each key has its values in order. A repetition must go on from an earlier value."""
        wanted, found = collections.defaultdict(list), collections.defaultdict(list)
        for key, value in records:
            wanted[key.decode()].append("null" if value is None else value.decode().split()[0])
        for row in self.rows():
            if may_repeat and row.value in found[row.key]:
                del found[row.key][found[row.key].index(row.value) :]
            found[row.key].append(row.value)
        self.assertEqual(wanted, found)

    def dead_letters(self):
        return [(one.value, one.headers["shoal-reason"]) for one in topics.read(self.bootstrap, self.letters)]


class Batches(BatchCase):
    def test_many_keys_fill_batches_and_a_bad_record_is_one_dead_letter(self):
        good = [*numbered(5_000, keys=5_000), (b"key-1", None), *numbered(5_000, first=5_000)]
        host = self.start([*good[:3_000], (b"key-1", b"bad"), *good[3_000:]])
        self.wait_committed(host, len(good) + 1)
        self.check_rows(good)
        self.assertEqual([(b"bad", b"turn_failed")], self.dead_letters())
        self.assertGreater(sum(row.size == "100" for row in self.rows()), len(good) / 2)
        host.says("inputs has failed, so each of them runs alone: a bad row")
        self.assertEqual((200, "asked"), host.ask("rows", "somebody", "do", "asked"))

    def test_why_reports_batches_whose_inputs_succeed_only_alone(self):
        records = [(key, b"lone" + value) for key, value in numbered(1_000)]
        host = self.start(records)
        self.wait_committed(host, len(records))
        self.check_rows(records)
        host.wait(lambda: "batches keep failing" in host.shoal("why")[1], "the warning")
        self.assertIn("too many rows", host.shoal("why")[1])

    def test_a_flow_outlasts_an_outage_and_a_kill_within_a_batch(self):
        gate = Gate(self.folder, "gate")
        self.addCleanup(gate.open)
        records = [*numbered(1_000), (b"key-0", b"block %s" % bytes(gate.path)), *numbered(500, first=1_000)]
        (self.folder / "down").touch()
        host = self.start(records, partitions=1, workers="partitions", backoff_max="200ms")
        host.wait(lambda: "the database is down" in host.shoal("why")[1], "`shoal why` has the outage")
        self.assertEqual(0, self.committed())
        (self.folder / "down").unlink()
        gate.wait_reached()
        self.wait_committed(host, len(self.rows()))
        self.assertLessEqual(self.committed(), 1_000)
        host.kill()
        gate.open()
        host.start()
        gate.wait_reached()
        gate.open()
        self.wait_committed(host, len(records))
        self.check_rows(records)
        self.assertEqual([], self.dead_letters())


class BatchesMore(BatchCase):
    def feed_until(self, host, records, condition, what):
        """Keeps producing, with a bad record now and then. Adds the good ones to `records`."""

        def feed():
            more = numbered(500, first=len(records))
            self.produce(self.topic, [*more[:250], (b"key-0", b"bad"), *more[250:]])
            records.extend(more)
            return condition()

        host.wait(feed, what)

    def check_hot_load(self, **policy):
        host = self.start([], **policy).wait_ready()
        records = []

        def feed():  # without bad records, whose failures would roll the module back
            more = numbered(500, first=len(records))
            self.produce(self.topic, more)
            records.extend(more)

        host.wait(lambda: feed() or self.rows(), "the first edition runs")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            applied = pool.submit(host.apply, application_of(self.tables("second", **policy)))
            host.wait(lambda: feed() or applied.done(), "the apply ends")
            applied.result()
        host.wait(lambda: feed() or self.rows()[-1].edition == "second", "the second edition runs")
        self.wait_committed(host, len(records))
        self.check_rows(records)

    def test_a_hot_load_repeats_nothing(self):
        self.check_hot_load()

    def test_a_hot_load_of_a_flow_repeats_nothing(self):
        self.check_hot_load(workers="partitions")

    def test_reliable_tells_outlast_an_outage_and_a_kill(self):
        topics.create(self.bootstrap, {self.topic: 1, self.letters: 1})
        records = numbered(2_000)
        self.produce(self.topic, records)
        tables = {**self.tables(backoff_max="200ms"), "types.relay": {"workers": 1, "durability": "state"}}
        tables["sources"][0]["type"] = "relay"
        (self.folder / "down").touch()
        host = Host(tables, 2)
        self.addCleanup(host.close)
        self.wait_committed(host.start(), len(records))
        host.wait(lambda: "the database is down" in host.shoal("why")[1], "`shoal why` has the outage")
        host.kill()
        (self.folder / "down").unlink()
        host.start().wait(lambda: len(self.rows()) >= len(records), "all rows are written")
        self.assertEqual(0, host.stop())
        self.check_rows(records)

    def test_a_stop_does_not_wait_for_an_outage(self):
        (self.folder / "down").touch()
        records = numbered(2_000)
        host = self.start(records)
        host.wait(lambda: "the database is down" in host.shoal("why")[1], "`shoal why` has the outage")
        host.wait(lambda: "input is held up at 200 entities, such as" in host.shoal("why")[1], "all retry")
        self.assertEqual(0, host.stop())
        self.assertEqual(0, self.committed())
        (self.folder / "down").unlink()
        self.wait_committed(host.start(), len(records))
        self.check_rows(records)

    def test_a_move_repeats_nothing(self):
        topics.create(self.bootstrap, {self.topic: 4, self.letters: 1})
        ports = free_ports(2)
        tables = {**self.tables(partitioner="murmur2"), "sharding": {"quiet_period": "100ms"}}
        cluster = {"downing_stable_after": "10m"}
        first, second = (Member(f"m{at}", at, [f"127.0.0.1:{ports[0]}"], cluster, tables) for at in ports)
        self.addCleanup(first.close)
        self.addCleanup(second.close)
        records = []
        self.feed_until(first.start().wait_ready(), records, self.rows, "the first member reads")
        self.feed_until(second.start(), records, lambda: second.source()["done_total"], "shards move")
        bad = len(records) // 500
        self.wait_committed(first, len(records) + bad)
        self.check_rows(records)
        self.assertEqual([(b"bad", b"turn_failed")] * bad, self.dead_letters())

    def test_a_stop_commits_its_running_batch_and_leaves_the_rest(self):
        gate = Gate(self.folder, "gate")
        self.addCleanup(gate.open)
        records = [(b"key-0", b"block %s" % bytes(gate.path)), *numbered(1_000)]
        host = self.start(records, partitions=1, workers="partitions")
        gate.wait_reached()
        host.process.send_signal(signal.SIGTERM)
        host.says("type rows starts no more turns for records")
        gate.open()
        self.assertEqual(0, host.process.wait(60))
        self.assertEqual(int(self.rows()[0].size), self.committed())
        self.wait_committed(host.start(), len(records))
        self.check_rows(records)

    def test_a_crash_in_a_batch_is_blamed_only_on_its_cause(self):
        good = numbered(60)
        host = self.start([*good[:30], (b"key-0", b"crash"), *good[30:]], partitions=1, workers="partitions")
        for place in ("in a batch of type rows", "caused by the record at offset 30"):
            self.assertEqual(-signal.SIGABRT, host.process.wait(60))
            self.assertIn(place, host.log(1_000))
            host.start()
        self.wait_committed(host, len(good) + 1)
        self.check_rows(good, may_repeat=True)
        self.assertEqual([(b"crash", b"crashed")], self.dead_letters())


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
