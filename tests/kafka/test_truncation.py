"""Goal: after a broker has lost records that were read, the printed seek processes no new record twice.
Method: the logs are changed while the broker is down. They have grown beyond the host's position before it
looks again, because it is stopped or a proxy holds its requests."""

import re
import time
import unittest
from typing import ClassVar

import requirements
import topics
from broker import free_ports, proxied_listener
from broker_disk import cut_log, replace_log
from host_case import LOOK_SECONDS, HostCase, Quiet
from silent_proxy import Request, SilentProxy

PROXY, BEHIND = free_ports(2)
BEGIN_MS = int(time.time() * 1000)


class Truncation(HostCase):
    SETTINGS: ClassVar = proxied_listener(PROXY, BEHIND)

    def send(self, topic, times_ms):
        producer = topics.producer(self.bootstrap)
        for number, time_ms in enumerate(times_ms):
            producer.produce(topic, b"value", b"key-%d" % number, timestamp=BEGIN_MS + time_ms)
        self.assertEqual(0, producer.flush(60))

    def folder(self, topic, partition=0):
        return self.broker.folder / "data" / f"{topic}-{partition}"

    def follow_advice(self, host):
        for command in re.findall(r"'shoal (source [^']+)'", host.get("/healthz?verbose")[1])[:3]:
            code, _, err = host.shoal(*command.split(), seconds=120)
            self.assertEqual(0, code, err)
        self.wait_ready(host)

    def check_done(self, host, topic, total):
        """The host has reached the topic's end, and has processed `total` records on its way."""
        ends = topics.watermarks(self.bootstrap, topic)
        host.wait_equal(ends, lambda: topics.committed(self.bootstrap, topic, topic), "the group's offsets")
        self.assertEqual(total, host.source()["done_total"])

    def test_no_record_of_a_new_leader_epoch_runs_before_the_seek(self):
        """All timestamps are equal, so the host's periodic check is as blind as one that comes too early."""
        topics.create(self.bootstrap, {"cut": 2})
        for _ in range(4):
            self.send("cut", [0] * 20)
        host = self.make_host("cut", dead_letter_topic="").start_ready()
        self.check_done(host, "cut", 80)
        Quiet(host).check(LOOK_SECONDS)  # it has looked at the topic meanwhile
        host.pause()
        self.broker.stop()
        ends = {partition: cut_log(self.folder("cut", partition)) for partition in range(2)}
        self.broker.start()
        self.send("cut", [0] * 200)
        host.resume()

        seek = f"'shoal source seek {host.source()['name']} --to cut/0={ends[0]} --to cut/1={ends[1]} --yes'"
        self.wait_unhealthy(host, "lost records that were already read", seek)
        host.wait_equal(ends, lambda: topics.committed(self.bootstrap, "cut", "cut"), "the group's offsets")
        self.assertEqual(80, host.source()["in_total"])
        self.follow_advice(host)
        self.check_done(host, "cut", 280)

    def test_the_advice_accounts_for_new_records_that_have_run(self):
        """The new records have the old leader epoch, as with a broker that does not count epochs."""
        proxy = SilentProxy(PROXY, BEHIND)
        self.addCleanup(proxy.close)
        topics.create(self.bootstrap, {"refilled": 1, "other": 1})
        self.send("refilled", range(40))
        self.send("other", [*range(20), *range(100, 140)])
        host = self.make_host("refilled", proxy.address, dead_letter_topic="").start_ready()
        self.check_done(host, "refilled", 40)
        Quiet(host).check(LOOK_SECONDS)
        proxy.hold(Request.LIST_OFFSETS)
        self.broker.stop()
        (segment,) = self.folder("other").glob("*.log")
        replace_log(self.folder("refilled"), segment.read_bytes())
        self.broker.start()
        host.wait_finished(60, seconds=120)
        proxy.let_go()

        choices = ("--to refilled/0=60 --yes'", "process some twice, seek with --to refilled/0=20 instead")
        self.wait_unhealthy(host, "from offset 20 on", *choices)
        self.follow_advice(host)
        self.send("refilled", [200])
        self.check_done(host, "refilled", 61)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
