"""An emit that its topic's retention would delete at once is held, and each advised step releases it.

A host echoes records of last month from a topic that keeps them to a topic that keeps a day.
"""

import os
import time
import typing
import unittest

import java_group
import requirements
import shoal_host
import topics
from host_case import HostCase
from shoal_host import Host

DAY_MS = 86_400_000
COUNT = 5


def now_ms():
    return int(time.time() * 1000)


class OutputRetention(HostCase):
    SETTINGS: typing.ClassVar = {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
        "log.initial.task.delay.ms": "3600000",  # the tests read what Kafka would delete
    }

    def make(self, topic, **settings):
        """Creates the topics, and returns the application."""
        self.topic, self.out, self.old_ms = topic, f"{topic}.out", now_ms() - 30 * DAY_MS
        topics.create(self.bootstrap, {topic: 1})
        topics.create(self.bootstrap, {self.out: 1}, {"retention.ms": str(DAY_MS), **settings})
        application = shoal_host.echo(self.bootstrap, topic, self.out, None, group=topic)
        self.kafka = application.pop("kafka")
        return application

    def send(self, topic, times, value=b'{"by": 1}'):
        producer = topics.producer(self.bootstrap)
        for time_ms in times:
            producer.produce(topic, key=b"key", value=value, timestamp=time_ms)
        self.assertEqual(0, producer.flush(60))

    def start(self, application, code=0):
        host = Host({"kafka": self.kafka}, accept_modules=True)
        self.addCleanup(host.close)
        host.start()
        host.wait(lambda: host.shoal("status")[0] == 0, "the host answers")
        return host, host.apply(application, code=code)

    def held(self, application, **record):
        self.send(self.topic, [self.old_ms] * COUNT, **record)
        host, _ = self.start(application)
        words = ("retention", 'timestamp = "now"', 'timestamp = "event"')

        def explains():
            text = " ".join(host.shoal("why")[1].split())
            return all(word in text for word in words)

        host.wait(explains, "`shoal why` names the choices")
        self.assertEqual({0: 0}, topics.watermarks(self.bootstrap, self.out))
        return host

    def output_times(self, host, count=COUNT):
        host.wait_finished(count)
        outputs = topics.read(self.bootstrap, self.out)
        self.assertEqual(
            [b"0 %d" % offset for offset in range(count)], [one.value for one in outputs[-count:]]
        )
        return [one.timestamp_ms for one in outputs[-count:]]

    def test_the_present_releases_held_emits(self):
        application = self.make("present")
        host, before_ms = self.held(application), now_ms()
        application["sinks"][0]["timestamp"] = "now"
        host.apply(application)
        self.assertLessEqual(before_ms, min(self.output_times(host)))
        self.assertEqual(COUNT, host.ask("echo", "key", "count")[1])  # the hold has kept its state

    def test_the_event_time_releases_the_emits_of_an_exactly_once_type(self):
        application = self.make("event")
        application["modules"] = [{"path": shoal_host.DURABLE_MODULE}]
        application["sources"][0] |= {"type": "register", "message": "add"}
        settings = {"durability": "state", "outputs": "exactly_once", "publish": "out"}
        application["types"] = {"register": settings}
        host = self.held(application)
        application["sinks"][0]["timestamp"] = "event"
        host.apply(application)
        host.wait_finished(COUNT)

        def times():
            return [
                one.timestamp_ms for one in topics.read(self.bootstrap, self.out, isolation="read_committed")
            ]

        host.wait_equal([self.old_ms] * COUNT, times, "the outputs' timestamps")
        self.assertEqual(COUNT, host.ask("register", "key", "look")[1]["sum"])

    def relaying(self, topic):
        """The application emits from at-most-once tells, for which no record waits."""
        application = self.make(topic)
        application["modules"] = [{"path": os.environ["SHOAL_SCRIPT_MODULE"]}]
        application["sources"][0] |= {"type": "script", "message": "do"}
        return application

    def times(self):
        return [one.timestamp_ms for one in topics.read(self.bootstrap, self.out)]

    def test_an_emit_that_no_input_waits_for_is_held_too(self):
        application = self.relaying("untracked")
        host, before_ms = self.held(application, value=b"tell other emit text"), now_ms()
        application["sinks"][0]["timestamp"] = "now"
        host.apply(application)
        host.wait_equal(COUNT, lambda: len(self.times()), "the number of outputs")
        self.assertLessEqual(before_ms, min(self.times()))
        host.wait_ready()

    def test_emits_that_cannot_be_held_any_longer_are_sent_and_reported(self):
        host, _ = self.start(self.relaying("full"))
        self.send(self.topic, [self.old_ms] * 12, b"tell other emit " + b"x" * 900_000)
        counts = "holds 10 in memory, and has had to send 2"
        host.wait(lambda: counts in " ".join(host.shoal("why")[1].split()), "`shoal why` counts them")
        host.says("outputs to topic full.out can no longer be held")
        host.wait_equal([self.old_ms] * 2, self.times, "the outputs beyond the limit")
        self.assertEqual(0, host.stop())
        self.assertEqual([self.old_ms] * 12, self.times())

    def test_a_longer_retention_releases_held_emits(self):
        host = self.held(self.make("longer"))
        topics.alter(self.bootstrap, self.out, {"retention.ms": str(40 * DAY_MS)})
        self.assertEqual([self.old_ms] * COUNT, self.output_times(host))

    def test_a_straggler_is_not_held(self):
        """Whether the newer record comes from this host or was in the topic before."""
        for topic, earlier, own in (("behind-own", [], [now_ms()]), ("behind-other", [now_ms()], [])):
            application = self.make(topic)
            times = [*own, self.old_ms]
            self.send(self.out, earlier)
            self.send(topic, times)
            host, _ = self.start(application)
            self.assertEqual(times, self.output_times(host, len(times)))
            self.assertNotIn("retention", host.log(5_000))

    def test_a_topic_that_replaces_timestamps_holds_nothing(self):
        application = self.make("replaced", **{"message.timestamp.type": "LogAppendTime"})
        self.send(self.topic, [self.old_ms] * COUNT)
        self.assertLess(self.old_ms, min(self.output_times(self.start(application)[0])))

    def test_the_plan_asks_if_the_retention_cannot_be_read(self):
        application = self.make("unreadable")
        rights = "--allow-principal", "User:ANONYMOUS", "--operation", "Write", "--operation", "Read"
        java_group.administer("AclCommand", self.bootstrap, "--add", *rights, "--topic", self.out)
        topics.wait_applied(self.bootstrap)
        self.send(self.topic, [self.old_ms] * COUNT)
        host, refusal = self.start(application, code=1)
        for words in ("DescribeConfigs", 'timestamp = "event"', 'timestamp = "now"'):
            self.assertIn(words, " ".join(refusal.split()))
        application["sinks"][0]["timestamp"] = "event"
        host.apply(application)
        self.assertEqual([self.old_ms] * COUNT, self.output_times(host))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
