"""Brokers as few people have them: with limits of their own, behind a wrong address, with damaged disks.

The host goes on where it can. Where it can't, it says the true cause and what helps.
"""

import socket
import struct
import unittest

from confluent_kafka import Producer, TopicPartition

import requirements
import topics
from broker_disk import cut_log, damage_record
from host_case import LOOK_SECONDS, HostCase, Quiet, records

NODE = {"progress_warning": "2s"}


class OddBrokers(HostCase):
    SETTINGS = {"offset.metadata.max.bytes": "8"}  # no room for a host's name beside an offset

    def make(self, topic, *arguments, **source):
        out = f"{topic}.out"
        return self.make_host(topic, *arguments, out=out, dead_letter_topic="", node=NODE, **source)

    def begin(self, topic, count=20):
        """A topic with so many finished and committed records; the host that did them."""
        topics.create(self.bootstrap, {topic: 1, f"{topic}.out": 1})
        host = self.make(topic).start_ready()
        self.add(host, topic, count)
        return host

    def add(self, host, topic, count):
        """In batches of 10, one after another."""
        for _ in range(0, count, 10):
            self.produce(topic, records(10))
            done = topics.watermarks(self.bootstrap, topic)[0]
            host.wait_finished(done)

    def wait_committed(self, host, topic, wanted):
        def is_committed():
            return topics.committed(self.bootstrap, topic, topic) == {0: wanted}

        host.wait(is_committed, f"the group has offset {wanted}", every=0.1)

    def offsets_out(self, topic, skipped=0):
        """Of the records that have come out, without the first ones."""
        return [int(r.value.split()[1]) for r in topics.read(self.bootstrap, f"{topic}.out")[skipped:]]

    # Limits

    def test_a_broker_that_takes_no_notes_beside_offsets(self):
        host = self.begin("noted")
        self.wait_committed(host, "noted", 20)
        Quiet(host).check(2)  # it looks at what the group has meanwhile
        self.assertEqual([], host.source()["warnings"])
        self.add(host, "noted", 10)
        self.assertEqual(0, host.stop())
        self.assertEqual({0: 30}, topics.committed(self.bootstrap, "noted", "noted"))

    def test_records_larger_than_this_client_takes(self):
        topics.create(self.bootstrap, {"wide": 1, "wide.out": 1})
        self.produce("wide", records(1, b"x" * 100_000))
        sizes = {"receive.message.max.bytes": "50000"}
        sizes |= {name: "40000" for name in ("fetch.max.bytes", "message.max.bytes")}
        host = self.make("wide", None, kafka_client=sizes).start()
        self.wait_unhealthy(host, "topic wide", "Invalid response size", "receive.message.max.bytes")
        self.assertEqual(0, host.stop())

    # Addresses

    def test_an_address_that_is_no_brokers(self):
        """Here another host's management answers."""
        other = self.begin("web")
        host = self.make("web", f"127.0.0.1:{other.port}").start()
        address = f"127.0.0.1:{other.port}"
        self.wait_unhealthy(host, address, "Invalid response size", "address of a Kafka broker")
        self.assertEqual(0, host.stop())

    # Groups

    def test_offsets_that_a_transaction_holds(self):
        """As a stream processor leaves them that was killed, and whose group the host takes over."""
        topics.create(self.bootstrap, {"left": 1, "left.out": 1})
        self.produce("left", records(20))
        before = topics.consumer(self.bootstrap, "left")
        before.subscribe(["left"])
        while not before.assignment():
            before.poll(0.1)
        processor = Producer({"bootstrap.servers": self.bootstrap, "transactional.id": "left"})
        processor.init_transactions(60)
        processor.begin_transaction()
        half = [TopicPartition("left", 0, 10)]
        processor.send_offsets_to_transaction(half, before.consumer_group_metadata(), 60)
        before.close()
        host = self.make("left").start()
        self.wait_unhealthy(host, "group left", "an open transaction", "transaction.timeout.ms")
        processor.commit_transaction(60)
        self.wait_ready(host)
        self.assertEqual(10, host.wait_finished(10)["in_total"])

    # Disks

    def test_disks_that_lose_and_damage_records(self):
        """One log ends earlier than before, another has other records there already, a third has a damaged
        one."""
        short, grown, damaged = (self.begin(topic) for topic in ("short", "grown", "damaged"))
        Quiet(grown).check(LOOK_SECONDS)
        for host, topic in ((short, "short"), (grown, "grown")):
            self.add(host, topic, 40)
        Quiet(grown).check(LOOK_SECONDS)
        self.assertEqual(0, damaged.stop())
        for _ in range(3):
            self.produce("damaged", records(10))
        grown.pause()
        self.broker.stop()
        data = self.broker.folder / "data"
        lost_from = {topic: cut_log(data / f"{topic}-0") for topic in ("short", "grown")}
        damaged_from = damage_record(data / "damaged-0", 35)
        self.broker.start()
        self.produce("grown", records(60))
        grown.resume()
        damaged.start()
        for host, topic in ((short, "short"), (grown, "grown")):
            end = lost_from[topic]
            self.assertLess(20, end)
            self.wait_unhealthy(host, f"{topic}/0 lost records", f"from offset {end} on", "source seek")
            self.wait_committed(host, topic, end)
            self.assertEqual(0, host.stop())
            before = len(self.offsets_out(topic))
            host.start_ready()
            self.produce(topic, records(10))
            there = topics.watermarks(self.bootstrap, topic)[0]
            self.wait_committed(host, topic, there)
            self.assertEqual([*range(end, there)], self.offsets_out(topic, before))
        where = f"offset {damaged_from}"
        self.wait_unhealthy(damaged, "damaged/0", "damaged", where, "shoal source seek")
        damaged.wait_equal(damaged_from - 20, lambda: damaged.source()["in_total"], "records before it")
        for step in (["pause"], ["seek", "--to", "0=40", "--yes"], ["resume"]):
            code, _, errors = damaged.shoal("source", step[0], "records", *step[1:], "--timeout", "60s")
            self.assertEqual(0, code, errors)
        self.wait_committed(damaged, "damaged", 50)
        self.wait_ready(damaged)


class Quotas(HostCase):
    def limit_producers(self, bytes_a_second):
        """Sets the default of all client ids, with version 0 of the request AlterClientQuotas."""

        def text(value):
            return struct.pack(">h", len(value)) + value.encode()

        request = struct.pack(">hhi", 49, 0, 1) + text("test") + struct.pack(">ii", 1, 1) + text("client-id")
        request += struct.pack(">hi", -1, 1) + text("producer_byte_rate")
        request += struct.pack(">d??", bytes_a_second, False, False)
        with socket.create_connection(("127.0.0.1", self.broker.port), 30) as connection:
            connection.sendall(struct.pack(">i", len(request)) + request)
            self.assertEqual(b"\0\0", connection.makefile("rb").read(18)[16:], "the error code")

    def test_a_throttle_is_reported(self):
        topics.create(self.bootstrap, {"in": 1})
        self.produce("in", records(100_000))
        self.limit_producers(10_000)
        host = self.make_host("in", dead_letter_topic="").start_ready()
        why = host.wait(lambda: "kafka_throttled" in (out := host.shoal("why")[1]) and out, "the warning")
        self.assertIn(f"broker {self.bootstrap} has delayed", why)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
