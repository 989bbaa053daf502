"""Dead letters reach their topic, whatever their records are: old, as large as can be, or too large for it.

One broker. Records whose values the module refuses, topics that refuse more than others, and two hosts whose
patterns find each other's dead letters. The value of no record is in a log or in what a host tells people.
"""

import random
import time
import unittest

import requirements
import shoal_host
import topics
from host_case import HostCase, records
from record_batch import GZIP
from shoal_host import Host

WEEK_MS = 7 * 24 * 3600 * 1000
CODEC_BYTE = 22  # of a batch


def noise(size):
    """Bytes that no compression makes smaller."""
    return random.Random(size).randbytes(size)


class DeadLetters(HostCase):
    def make(self, topic, letters_config=None):
        topics.create(self.bootstrap, {topic: 1})
        topics.create(self.bootstrap, {f"{topic}.dead-letters": 1}, letters_config)
        return self.make_host(topic)

    def letters(self, topic):
        return topics.read(self.bootstrap, f"{topic}.dead-letters")

    def committed(self, topic):
        return topics.committed(self.bootstrap, topic, topic)[0]

    def test_of_an_old_record(self):
        """With the record's own time the topic would refuse it, and another one delete it at once."""
        host = self.make("old", {"message.timestamp.before.max.ms": "3600000"})
        time_ms = int(time.time() * 1000) - 2 * WEEK_MS
        one = topics.producer(self.bootstrap)
        one.produce("old", key=b"key", value=b"fail", timestamp=time_ms)
        self.assertEqual(0, one.flush(60))
        host.start_ready()
        self.assertEqual(1, host.wait_finished(1)["dead_letters_total"])
        (letter,) = self.letters("old")
        self.assertEqual(time_ms, int(letter.headers["shoal-source-timestamp"]))

    def test_of_the_largest_record_that_clients_send(self):
        """A null key is what is wrong with it."""
        value = noise(999_900)
        host = self.make("large")
        self.produce("large", [*records(10), (None, value), *records(10)])
        host.start_ready()
        self.assertEqual(1, host.wait_finished(21)["dead_letters_total"])
        (letter,) = self.letters("large")
        self.assertEqual(value, letter.value)
        self.assertEqual("key_missing", letter.headers["shoal-reason"].decode())

    def test_larger_than_their_topic_takes(self):
        """Those that can be compressed arrive whole, others cut; so do many small ones in one batch."""
        host = self.make("tiny", {"max.message.bytes": "1000"})
        value = noise(20_000)
        small = [(b"key-%d" % number, b"fail") for number in range(40)]
        self.produce("tiny", [(None, b"x" * 20_000), (None, value), *small, *records(10)])
        host.start_ready()
        source = host.wait_finished(52)
        self.assertEqual((10, 42), (source["done_total"], source["dead_letters_total"]))
        self.assertEqual(0, host.stop())
        self.assertEqual(52, self.committed("tiny"))
        letters = {int(letter.headers["shoal-source-offset"]): letter for letter in self.letters("tiny")}
        self.assertEqual({*range(42)}, {*letters})
        self.assertEqual(b"x" * 20_000, letters[0].value)
        cut = letters[1]
        self.assertTrue(cut.value and value.startswith(cut.value), len(cut.value))
        self.assertRegex(cut.headers["shoal-cut"], rb"^the first \d+ of 20000 bytes: .*max.message.bytes")
        self.assertEqual({b"fail"}, {letters[offset].value for offset in range(2, 42)})

    def test_are_compressed_unless_the_client_says_none(self):
        """The Standard tier of Azure Event Hubs refuses compressed batches."""
        for topic, client, codec in (
            ("packed", {}, GZIP),
            ("plain", {"compression.codec": "none"}, 0),
            ("aliased", {"compression.type": "none"}, 0),
        ):
            topics.create(self.bootstrap, {topic: 1, f"{topic}.dead-letters": 1})
            self.produce(topic, [(None, b"x" * 20_000)])
            self.make_host(topic, kafka_client=client).start_ready().wait_finished(1)
            (segment,) = (self.broker.folder / "data" / f"{topic}.dead-letters-0").glob("*.log")
            self.assertEqual(codec, segment.read_bytes()[CODEC_BYTE], topic)

    def test_that_nobody_takes_wait_until_somebody_does(self):
        """Where a topic takes no letter at all the host says so, goes on, and sends them later by itself."""
        host = self.make("closed", {"max.message.bytes": "10"})
        self.produce("closed", [(b"key", b"fail"), *records(10)])
        host.start()
        self.wait_unhealthy(host, "outputs", "closed.dead-letters", "max.message.bytes")
        host.wait_equal(10, lambda: host.source()["done_total"], "finished records")
        topics.alter(self.bootstrap, "closed.dead-letters", {"max.message.bytes": "100000"})
        self.wait_ready(host)
        self.assertEqual(1, host.wait_finished(11)["dead_letters_total"])
        self.assertEqual(1, len(self.letters("closed")))

    def test_found_by_a_pattern_are_only_counted(self):
        """Two hosts read what begins with shop-, and so do their topics of dead letters."""
        all_topics = {"shop-orders": 1, "shop-a-letters": 1, "shop-b-letters": 1}
        topics.create(self.bootstrap, all_topics)
        self.produce("shop-orders", [(b"key", b"fail")])
        hosts = []
        for name in ("a", "b"):
            source = {"topics": ["^shop-"], "dead_letter_topic": f"shop-{name}-letters"}
            hosts.append(self.make_host(f"shop-{name}", **source))
            hosts[-1].start_ready()
        for host in hosts:
            self.assertEqual(2, host.wait_finished(2)["dead_letters_total"])
        self.produce("shop-orders", records(1))  # it comes behind all that a dead letter may have caused
        for host in hosts:
            source = host.wait_finished(3)
            self.assertEqual((1, 2), (source["done_total"], source["dead_letters_total"]))
        for name in ("a", "b"):
            (letter,) = topics.read(self.bootstrap, f"shop-{name}-letters")
            self.assertEqual(b"shop-orders", letter.headers["shoal-source-topic"])

    def test_no_value_is_told(self):
        """Neither in the log nor in the list of dead letters, the status and the metrics."""
        values = [
            b'{"distance": "canary"}',
            b'{"canary": canary}',
            b"canary",
            b'{"dest": "\xffcanary"',
            b"\0\0\0\0\7canary",
        ]
        topics.create(self.bootstrap, {"flights": 1, "alerts": 1})
        self.produce("flights", [(b"N%d" % number, value) for number, value in enumerate(values)])
        host = Host(shoal_host.aircraft(self.bootstrap, group="flights"))
        self.addCleanup(host.close)
        host.start_ready()
        self.assertEqual(5, host.wait_finished(5)["dead_letters_total"])
        code, list_of_letters = host.get("/v1/dead-letters")
        self.assertEqual(200, code)
        self.assertEqual(5, list_of_letters.count('"undecodable"'), list_of_letters)
        self.assertIn("a schema registry's framing", list_of_letters)
        told = [list_of_letters, host.get("/v1/status")[1], host.get("/metrics")[1], host.log(10_000)]
        self.assertEqual([], [text for text in told if "canary" in text])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
