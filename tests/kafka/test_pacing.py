"""Goal: a host makes few requests on an ordinary day, and pacing changes no guarantee. Method: a proxy counts
and delays the requests. All limits on rates are upper ones, which a slow machine cannot exceed."""

import os
import unittest

import requirements
from distant_broker import DistantBroker
from shoal_host import Host, application_of
from word_stream import WordStream

SECONDS = 3


class Pacing(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.broker = cls.enterClassContext(DistantBroker())

    def start(self, shards, outputs="at_least_once", **node):
        self.stream = WordStream(self.broker.bootstrap, self.broker.far, shards)
        self.host = self.enterContext(self.stream.host(outputs, **node)).start_ready()

    def feed(self, rate):
        feed = self.stream.feed(rate)
        self.addCleanup(feed.finish)
        self.wait_for_records(rate)
        return feed

    def wait_for_records(self, count):
        before = self.host.source()["in_total"]
        self.host.wait(lambda: self.host.source()["in_total"] >= before + count, "records flow", every=0.1)

    def wait_for_rates(self, are_low, what):
        """A start or a burst makes more requests for a moment."""
        seen = []
        self.host.wait(
            lambda: seen.append(self.broker.rates(SECONDS)) or are_low(seen[-1]), lambda: f"{what}: {seen}"
        )

    def test_requests_follow_the_latency_and_not_the_records(self):
        self.start(shards=2)
        self.feed(2_000).finish()
        self.wait_for_rates(lambda rates: rates.total() <= 15, "an idle host is quiet")
        self.feed(2_000)
        # Twenty times a second: a fetch, two shards of each stage, and two partitions of the sink.
        self.wait_for_rates(lambda rates: rates["FETCH"] <= 25 and rates["PRODUCE"] <= 150, "it is paced")

    def test_an_ask_does_not_wait_for_the_latency(self):
        self.start(shards=1, latency="10s", lag_warning="0s")
        for count in range(1, 4):
            told = {"message": "add", "body": {"count": 1}}
            self.assertLess(self.host.request("POST", "/v1/entities/word/a/tell", told)[0], 300)
            ask = {"message": "get", "body": {}, "timeout_ms": 8_000}
            self.assertIn(f'"count":{count}', self.host.request("POST", "/v1/entities/word/a/ask", ask)[1])

    def test_apply_checks_a_latency_against_the_hosts_own_timeouts(self):
        stream = WordStream(self.broker.bootstrap, self.broker.far, shards=1)
        tables = stream.tables()
        application = application_of(tables)
        own = {name: table for name, table in tables.items() if name not in application}
        folders = [os.environ["SHOAL_EXAMPLE_MODULES"]]
        host = self.enterContext(Host(own, lag_warning="8s", module_directories=folders)).start_ready()
        application["types.word"]["latency"] = "3s"
        self.assertIn("lower types.word.latency, or raise node.lag_warning", host.apply(application, code=1))
        application["types.word"]["latency"] = "2s"
        host.apply(application)

        self.assertEqual(0, host.stop())
        file = host.folder / "shoal.toml"
        file.write_text(file.read_text(encoding="utf-8").replace('"8s"', '"1s"'), encoding="utf-8")
        host.start_ready()
        self.assertEqual(200, host.ask("word", "a", "get")[0], "a lower threshold stops no type")

    def test_kills_with_uncommitted_turns_lose_and_double_nothing(self):
        self.start(shards=8, outputs="exactly_once", latency="1s")
        feed = self.feed(500)
        for _ in range(2):
            self.host.kill()
            self.host.start_ready()
            self.wait_for_records(1_000)
        feed.finish()
        self.stream.check_exactly_once(self.host)

    def test_why_tells_its_own_queue_from_a_slow_broker(self):
        self.start(shards=32)
        self.feed(500)
        self.addCleanup(self.broker.delay, 0)
        for replication_ms, cause in ((60, "own queue"), (3_000, "its storage has taken")):
            self.broker.delay(0, replication_ms)
            self.host.wait(lambda: cause in self.host.shoal("why")[1], f"`why` says '{cause}'", every=0.2)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
