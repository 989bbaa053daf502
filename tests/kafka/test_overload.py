"""Ten times more than the lanes can do, from Kafka, by tells and by asks: bounded memory, answers in time.

While it lasts the process stays within its bounds, and who asks is told. Then everything drains: every record
has run once, every message has run or was counted as refused, and the group's offsets are at the end.
SHOAL_TEST_LONG=1 makes it last a minute. A host with a memory limit stays within it during a backlog.
"""

import os
import re
import subprocess
import unittest

from confluent_kafka import Producer

import overload
import requirements
import shoal_host
import topics
from host_case import LONG, HostCase, records
from overload import LANES, RECORD_BYTES, SLOW_LANES, Overload, memory_bytes

SECONDS = 60 if LONG else 6
WORK_US = 500
PEAK = SLOW_LANES * 1_000_000 // WORK_US  # turns a second with a processor for each slow lane: never more
MIB = 1 << 20

# The bounds that this load reaches. Those of host/engine: each lane's inbox, and of the driver's lane its
# mail, the mail that waits and one that is on its way.
LANE_BYTES = LANES * 2 * MIB + 3 * 16 * MIB
# kafka.client's: what is fetched ahead of a partition, and the answer to one fetch. librdkafka bounds keys
# and values; what it needs for a record beside them was measured.
QUEUED_KIB = 16_384
FETCH_BYTES = 2 * MIB
LIBRDKAFKA_RECORD_BYTES = 480
QUEUE_BYTES = SLOW_LANES * (QUEUED_KIB * 1024 + FETCH_BYTES)
KAFKA_BYTES = QUEUE_BYTES + QUEUE_BYTES // RECORD_BYTES * LIBRDKAFKA_RECORD_BYTES


class OverloadTest(HostCase):
    def test_ten_times_the_peak(self):
        client = {"queued.max.messages.kbytes": QUEUED_KIB}
        load = Overload(self.bootstrap, os.environ["SHOAL_OVERLOAD_MODULE"], "work", WORK_US, client)
        self.addCleanup(load.host.close)
        load.start()
        pid = load.host.process.pid
        idle = memory_bytes(pid, "VmRSS")
        load.begin(SECONDS, records=2 * PEAK, tells=7 * PEAK, asks=PEAK, askers=4)
        load.wait_sent(SECONDS)
        report = load.wait_drained(60 + 10 * SECONDS)
        self.check_memory(idle, memory_bytes(pid, "VmHWM"))
        self.check_asks(load, report)
        self.check_nothing_lost(load, report)

    def test_a_backlog_of_large_compressed_batches_fits_the_limit_that_the_host_asks_for(self):
        partitions, each = 48, 50_000 if LONG else 10_000
        topics.create(self.bootstrap, {"backlog": partitions})
        refused = self.make_host("backlog", node={"memory_limit": "90MiB"}).start()
        refused.says(f"too small for the {partitions} partitions of source records")
        limit = int(re.search(r"to at least (\d+)MiB", refused.log()).group(1)) * MIB
        refused.close()

        topics.produce(self.bootstrap, "backlog", [(b"key-%d" % number, b"") for number in range(1_000)])
        keys = {record.partition: record.key for record in topics.read(self.bootstrap, "backlog")}
        batching = {"compression.type": "lz4", "linger.ms": 1_000}
        producer = Producer({"bootstrap.servers": self.bootstrap, **batching})
        for partition, key in keys.items():
            for _ in range(each):
                producer.produce("backlog", b"v" * 80, key, partition)
            self.assertEqual(0, producer.flush(60))
        total = 1_000 + partitions * each

        host = self.make_host("backlog", node={"memory_limit": f"{limit}B"}).start()
        self.assertEqual(total, host.wait_finished(total, 600)["done_total"])
        self.assertLessEqual(memory_bytes(host.process.pid, "VmHWM") // MIB, limit // MIB)

    def test_a_backlog_that_compresses_well_fits_the_limit(self):
        """It follows records that do not compress at all, so the past does not predict its size."""
        limit_mib, total = 160, 16_000
        for codec, partitions in (("zstd", 1), ("gzip", 1), ("lz4", 1), ("snappy", 1), ("zstd", 8)):
            with self.subTest(codec=codec, partitions=partitions):
                topic = f"sparse-{codec}-{partitions}"
                topics.create(self.bootstrap, {topic: partitions, f"{topic}-out": 1})
                batching = {"compression.type": codec, "linger.ms": 100, "partitioner": "murmur2"}
                producer = Producer({"bootstrap.servers": self.bootstrap, **batching})
                for number in range(total):
                    value = os.urandom(20_000) if number < 500 else b"0," * 10_000
                    producer.produce(topic, value, b"key-%d" % (number // 50))
                self.assertEqual(0, producer.flush(120))
                node = {"memory_limit": f"{limit_mib}MiB"}
                host = self.make_host(topic, lanes=1, node=node, out=f"{topic}-out").start()
                self.assertEqual(total, host.wait_finished(total, 600)["done_total"])
                self.assertLessEqual(memory_bytes(host.process.pid, "VmHWM") // MIB, limit_mib)
                self.assertEqual(0, host.stop())

    def test_an_idle_host_returns_the_memory_of_a_backlog(self):
        partitions, total = 8, 600_000
        topics.create(self.bootstrap, {"returned": partitions})
        host = self.make_host("returned", lanes=1).start_ready()
        idle = memory_bytes(host.process.pid, "VmRSS")
        host.pause()
        self.produce("returned", records(1_000, b"v" * 300) * (total // 1_000))
        host.resume()
        host.wait_finished(total, 600)
        most = memory_bytes(host.process.pid, "VmHWM")
        bound = idle + max((most - idle) // 2, 32 * MIB)
        host.wait(lambda: memory_bytes(host.process.pid, "VmRSS") <= bound, "the memory is returned", 60)

    def test_a_limit_that_is_too_small_for_the_configured_partitions_is_refused(self):
        host = self.make_host("wide", node={"memory_limit": "128MiB"}, partitions=list(range(200)))
        for verb in ("check-config", "run"):
            command = [shoal_host.SHOAL, verb, "--config", str(host.folder / "shoal.toml")]
            done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(78, done.returncode, done.stderr)
            self.assertRegex(done.stderr, r"200 partitions .* node.memory_limit.* 286MiB")

    def check_memory(self, idle, most):
        bound = (idle + LANE_BYTES + KAFKA_BYTES) * 11 // 10
        self.assertLessEqual(most // MIB, bound // MIB, f"MiB; {idle // MIB} idle")

    def check_asks(self, load, report):
        """Nobody waits longer than its deadline, and most are told before it that there is no room."""
        asked = report["asks_sent"]
        ends = {end: report[end] for end in ("answered", "overloaded", "deadline", "failed")}
        self.assertEqual((asked, 0), (sum(ends.values()), ends["failed"]), report)
        self.assertGreater(ends["overloaded"], asked // 2, report)
        self.assertLess(report["overloaded_ms_max"], overload.ASK_TIMEOUT_MS, report)
        answers = load.http_answers()
        self.assertTrue(answers)
        self.assertLessEqual({code for code, _ in answers}, {200, 503, 504})
        refused = [ms for code, ms in answers if code == 503]
        self.assertLess(max(refused, default=0), overload.ASK_TIMEOUT_MS)

    def check_nothing_lost(self, load, report):
        self.assertEqual(load.feed.sent, report["record_turns"])
        status = load.host.status()
        letters = {reason: count for reason, count in status["message_dead_letters"].items() if count}
        nobody_waits = letters.pop("nobody_waits", 0)
        self.assertLessEqual(set(letters), {"overloaded", "deadline"})
        self.assertLessEqual(nobody_waits, report["deadline"] + len(load.http_answers()))
        over_http = sum(code != 503 for code, _ in load.http_answers())
        sent = report["tells_sent"] + report["asks_sent"] + over_http
        turns = report["tell_turns"] + report["ask_turns"]
        self.assertEqual(sent, turns + sum(letters.values()), (report, letters))
        self.assertEqual((200, {}), load.host.ask("slow", "asked", "ask"))
        self.assertEqual(0, load.host.stop())
        self.assertEqual(load.feed.sent, sum(topics.committed(self.bootstrap, "work", "work").values()))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
