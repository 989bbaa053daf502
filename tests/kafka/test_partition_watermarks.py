"""Goal: a partition's watermark neither passes a valid record nor stalls, through crashes, outages, open
transactions, growth and backfills. Method: meters count their readings in windows. Meter N belongs to shard
N % shards, and each reading names its partition."""

import json
import os
import tempfile
import time
import unittest

import confluent_kafka
import requirements
import shoal_host
import topics
from host_case import HostCase

AHEAD_RECORDS_MAX = 100_000
BACKLOG = 120_000
YEAR_2099_MS = 4_070_908_800_000


def now_ms():
    return int(time.time() * 1000)


class PartitionWatermarks(HostCase):
    def prepare(self, partitions, shards=None, **source):
        self.topic = self.id().rpartition(".test_")[2][:50]
        self.letter_topic = f"{self.topic}.dead-letters"
        topics.create(self.bootstrap, {self.topic: partitions, self.letter_topic: 1})
        self.source = {"name": "in", "topics": [self.topic], "type": "meter", "message": "reading"}
        self.source |= {"group": self.topic, "time": "message", "lateness": "1s", "idle_after": "never"}
        self.source |= source
        module = os.environ["SHOAL_METERS_MODULE"]
        self.tables = shoal_host.configuration(self.bootstrap, module, self.source, {})
        meter = {"durability": "state", "partitioner": "number", "shards": shards or partitions}
        self.tables["types.meter"] = meter
        directory = self.enterContext(tempfile.TemporaryDirectory())
        self.tables["journal"] = {"lease": "100ms", "directory": directory}
        self.producer = topics.producer(self.bootstrap)

    def start(self, **node):
        self.host = self.enterContext(shoal_host.Host(self.tables, lanes=2, **node)).start_ready()

    def crash(self):
        self.host.kill()
        self.start()

    def send(self, partition, meter, times):
        for count, time_ms in enumerate(times, 1):
            stamp = {"timestamp": time_ms} if self.source["time"] == "timestamp" else {}
            self.producer.produce(self.topic, json.dumps({"time": time_ms}), str(meter), partition, **stamp)
            if count % 50_000 == 0:
                self.producer.flush(120)
        self.assertEqual(0, self.producer.flush(120))

    def ask(self, meter, message="get", body=None):
        code, counts = self.host.ask("meter", str(meter), message, body)
        if code != 200:
            raise OSError(counts)
        return counts

    def expect(self, meter, **wanted):
        self.host.wait(
            lambda: wanted.items() <= self.ask(meter).items(),
            lambda: f"{wanted} in {self.ask(meter)} of meter {meter}",
            every=0.1,
            progress=lambda: self.host.source()["in_total"],
        )

    def expect_letters(self, *wanted):
        def read():
            letters = [one.headers for one in topics.read(self.bootstrap, self.letter_topic)]
            found = {(int(one["shoal-source-offset"]), one["shoal-reason"].decode()) for one in letters}
            return sorted(found)

        self.host.wait_equal(list(wanted), read, "the dead letters")

    def time_of(self, partition):
        found = [one for one in self.host.source()["partitions"] if one["partition"] == partition]
        return (found and found[0].get("event_time")) or {}

    def watermark(self, partition):
        return self.time_of(partition).get("watermark_ms") or -1

    def wait_watermark(self, partition, time_ms):
        self.host.wait(lambda: self.watermark(partition) >= time_ms, f"a watermark of {time_ms}", every=0.1)

    def command(self, *words, code=0):
        exit_code, out, err = self.host.shoal(*words, seconds=120)
        self.assertEqual(code, exit_code, out + err)
        return out + err

    def test_bad_times_become_letters_and_the_advice_for_late_ones_works(self):
        self.prepare(2)
        self.send(0, 0, [5_000, 4_000, 3_999, None, -5, "text", YEAR_2099_MS, 4_500, 1_000])
        self.producer.produce(self.topic, None, "0", 0)
        self.send(1, 1, [3_000])
        self.start()
        self.expect_letters(
            (2, "late"), (3, "no_time"), (4, "no_time"), (5, "undecodable"), (8, "late"), (9, "null_value")
        )
        self.expect(0, timed=4)
        wanted = {"late_total": 2, "no_time_total": 2, "future_total": 1, "disorder_max_ms": 4_000}

        def counters():
            status = self.host.status()["event_time"]["sources"][0]
            return {name: status[name] for name in wanted}

        self.host.wait_equal(wanted, counters, "the source's counters")
        self.host.wait_equal(
            2_000, lambda: self.host.status()["event_time"]["types"][0].get("watermark_ms"), "the watermark"
        )
        # The slower partition has kept the window of 3,999 open.
        replay = ("dead-letters", "replay", "--reason", "late", "--yes")
        self.assertIn("1 replayed, 1 failed again", self.command(*replay, code=1))
        self.expect(0, timed=5, untimed=0)
        self.assertIn("late_records", self.command("dead-letters", "list", "--reason", "late"))
        self.tables["sources"][0]["late_records"] = "run"
        self.host.apply(shoal_host.application_of(self.tables))
        self.command(*replay)
        self.send(1, 0, [10])
        self.expect(0, timed=5, untimed=2)

    def test_a_filtered_record_needs_no_valid_time(self):
        self.prepare(1)
        self.send(0, 0, [5_000])
        self.send(0, 99, [10, None, "text"])
        self.start()
        self.expect_letters(*((offset, "refused_by_admit") for offset in (1, 2, 3)))
        status = self.host.status()["event_time"]["sources"][0]
        self.assertEqual((0, 0), (status["late_total"], status["no_time_total"]))

    def test_a_burst_of_late_records_opens_no_circuit_breaker(self):
        self.prepare(1)
        self.send(0, 0, [5_000])
        for meter in (1, 2):
            self.send(0, meter, [10] * 500)
        self.send(0, 0, [9_000])
        self.start()
        self.expect(0, timed=2, closed=1)

    def forward_into_a_closed_window(self, **source):
        self.prepare(2, **source)
        self.send(0, 0, [9_000])
        self.send(1, 1, [5_000, 9_000])
        self.start()
        self.expect(1, closed=1)
        self.topic += "-added"
        self.letter_topic = f"{self.topic}.dead-letters"
        topics.create(self.bootstrap, {self.topic: 2, self.letter_topic: 1})
        added = {"name": "added", "topics": [self.topic], "group": self.topic}
        self.tables["sources"] += [self.source | added]
        self.host.apply(shoal_host.application_of(self.tables), "--allow", "dead-letters")
        self.send(0, 1, [5_000])

    def test_a_record_that_is_late_only_at_its_receiver_may_run(self):
        self.forward_into_a_closed_window(late_records="run")
        self.expect(1, timed=2, untimed=1, closed=1)

    def test_a_record_is_not_forwarded_into_a_closed_window(self):
        self.forward_into_a_closed_window()
        self.expect_letters((0, "late"))

    def test_a_stashed_record_is_punctual_after_a_crash_and_its_successors_still_count(self):
        self.prepare(1)
        self.start()
        self.ask(0, "shut", {"is_shut": True})
        self.send(0, 1, [2_000])
        self.send(0, 0, [2_500])
        self.send(0, 1, [50_000])
        self.expect(1, timed=2, closed=0)
        self.crash()
        self.send(0, 1, [10_000])
        self.expect_letters((3, "late"))
        self.expect(1, timed=2, closed=0)
        self.ask(0, "shut", {"is_shut": False})
        self.expect(0, timed=1, closed=1)
        self.expect(1, timed=2, closed=1)

    def test_an_unacknowledged_forward_holds_its_partition_through_a_crash(self):
        self.prepare(2)
        self.start()
        self.ask(1, "shut", {"is_shut": True})
        self.send(1, 3, [50_000])
        self.send(0, 1, [2_500])
        self.send(0, 0, [50_000])
        self.expect(0, timed=1)
        self.crash()
        self.wait_watermark(0, 1_500)
        self.assertEqual(1_500, self.watermark(0))
        self.ask(1, "shut", {"is_shut": False})
        self.expect(1, timed=1, closed=1)

    def test_a_pending_forward_is_punctual_after_a_change_to_hold(self):
        self.prepare(2)
        self.start()
        self.ask(1, "shut", {"is_shut": True})
        self.send(0, 1, [2_500])
        self.send(0, 0, [50_000])
        self.expect(0, timed=1)
        self.source["misplaced_records"] = "hold"
        self.host.apply(shoal_host.application_of(self.tables))
        self.crash()
        self.send(1, 3, [2_500, 50_000])
        self.wait_watermark(1, 49_000)
        self.expect(3, timed=2, closed=0)
        self.ask(1, "shut", {"is_shut": False})
        self.expect(1, timed=1, closed=1)
        self.expect(3, closed=1)

    def test_idleness_closes_the_last_window_and_survives_a_crash(self):
        self.prepare(2, idle_after="1s", idle_partitions="clock", time="timestamp")
        began_ms = now_ms()
        self.send(0, 0, [began_ms - 5_000])
        self.start()
        self.expect(0, closed=1)
        self.wait_watermark(1, began_ms)
        self.expect(1, timed=0)
        self.host.kill()
        self.send(1, 1, [began_ms - 5_000])
        self.start()
        self.expect_letters((0, "late"))

    def test_an_excluded_partition_follows_the_others_and_no_backlog_is_late(self):
        self.prepare(2, shards=1, idle_after="1s")
        self.send(0, 0, [5_000, 100_000])
        self.start()
        self.expect(0, closed=1)
        self.host.wait(lambda: all(self.time_of(one).get("idle") for one in (0, 1)), "all producers are down")
        self.crash()
        self.host.wait(lambda: all(self.time_of(one).get("idle") for one in (0, 1)), "they are still down")
        self.assertEqual(99_000, self.watermark(0))
        self.send(1, 0, [101_000, 200_000])
        self.expect(0, timed=4, closed=3)
        self.expect_letters()

    def test_why_names_the_windows_of_a_quiet_topic_and_its_advice_closes_them(self):
        self.prepare(2, idle_after="1s")
        self.send(0, 0, [5_000])
        self.start(progress_warning="1s")

        def why():
            return " ".join(self.host.shoal("why")[1].split())

        # The table of watermarks names the windows at once, and the advice follows after `progress_warning`.
        self.host.wait(lambda: 'idle_partitions = "clock" in source in' in why(), why, every=0.2)
        self.assertIn("wait for input", why())
        self.expect(0, timed=1, closed=0)
        self.source["idle_partitions"] = "clock"
        self.host.apply(shoal_host.application_of(self.tables))
        self.expect(0, closed=1)
        self.host.wait(lambda: "wait for input" not in why(), why, every=0.2)

    def test_an_open_transaction_is_not_idleness(self):
        self.prepare(2, idle_after="1s", idle_partitions="clock")
        settings = {"transactional.id": self.topic, "transaction.timeout.ms": 600_000}
        self.producer = confluent_kafka.Producer({"bootstrap.servers": self.bootstrap, **settings})
        self.producer.init_transactions()
        self.producer.begin_transaction()
        self.send(0, 0, [5_000])
        self.start()
        self.wait_watermark(1, now_ms())
        self.assertEqual(-1, self.watermark(0))
        self.producer.commit_transaction()
        self.expect(0, timed=1, closed=1)

    def test_neither_an_outage_nor_a_pause_is_idleness(self):
        self.prepare(1, idle_after="1s", idle_partitions="clock")
        self.start()
        self.addCleanup(self.broker.resume)
        pause = [lambda verb=verb: self.command("source", verb, "in") for verb in ("pause", "resume")]
        for begin, end in ((self.broker.pause, self.broker.resume), pause):
            self.host.wait(lambda: self.time_of(0).get("idle"), "the partition is idle")
            begin()
            began_ms = now_ms()
            self.host.wait(lambda: not self.time_of(0)["idle"], "the partition is not idle", every=0.1)
            self.assertLess(self.watermark(0), began_ms)
            end()
            self.wait_watermark(0, began_ms)

    def test_the_records_of_new_partitions_are_not_overtaken(self):
        self.prepare(1, shards=2)
        self.send(0, 0, [5_000])
        self.start()
        for added in range(1, 5):
            time_ms = added * 10_000
            topics.add_partitions(self.bootstrap, self.topic, added + 1)
            self.producer = topics.producer(self.bootstrap)
            self.send(added, added, [time_ms])
            for partition in range(added + 1):
                self.send(partition, partition, [time_ms + 5_000])
            self.expect(added, timed=2, closed=1)

    def check_backfill_beside_an_empty_partition(self, **settings):
        self.tables["types.meter"] |= settings
        self.send(0, 0, range(5_000, 5_000 + BACKLOG))
        self.start()
        self.host.wait(lambda: self.time_of(0).get("aligned"), "the partition pauses", 300, every=0.2)
        self.assertLess(self.host.source()["in_total"], AHEAD_RECORDS_MAX + 1_000)
        # This record is the oldest in event time, and the newest by its Kafka timestamp.
        self.send(1, 2, [2_000, 9_000])
        self.expect(2, timed=2, closed=1)

    def test_in_arrival_order_a_backfill_follows_its_slowest_partition(self):
        self.prepare(2, shards=1)
        self.check_backfill_beside_an_empty_partition(source_order="arrival")
        self.assertLess(self.host.source()["in_total"], AHEAD_RECORDS_MAX + 6_000)
        self.send(1, 2, [BACKLOG])
        self.expect(0, timed=BACKLOG)

    def test_alignment_bounds_a_backfill_and_yields_to_the_gate(self):
        self.prepare(2)
        self.check_backfill_beside_an_empty_partition(source_order="timestamp")
        self.expect(0, timed=BACKLOG)

    def test_alignment_bounds_a_backfill_and_yields_to_a_join(self):
        self.prepare(2, shards=1)
        self.check_backfill_beside_an_empty_partition(source_order="timestamp")
        self.expect(0, timed=BACKLOG)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
