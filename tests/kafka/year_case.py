"""Hosts of the aircraft module on a real broker, fed with the year of flights or its beginning, and compared
with what oracle.py makes of the same rows."""

import collections
import contextlib
import gzip
import itertools
import os
import random
import subprocess
import tempfile
import unittest

import oracle
import shoal_host
import topics
from alerts import Alerts
from broker import Broker
from shoal_host import Host

LONG = os.environ.get("SHOAL_TEST_LONG") == "1"
SAMPLE = os.environ.get("SHOAL_TEST_SAMPLE") == "1"
PARTITIONS = 8


class YearCase(unittest.TestCase):
    rows = None  # so many of the year; None: all
    broker_ip = "127.0.0.1"

    @classmethod
    def setUpClass(cls):
        cls.expected = oracle.read(limit=cls.rows)
        cls.broker = Broker(ip=cls.broker_ip).start()
        cls.addClassCleanup(cls.broker.close)

    @classmethod
    def feed_command(cls, topic, file=oracle.FLIGHTS):
        common = ["--topic", topic, "--key", "tailnum", "--bootstrap", cls.broker.bootstrap]
        limit = [] if cls.rows is None else ["--limit", str(cls.rows)]
        return [shoal_host.SHOAL, "feed", "csv", str(file), *common, *limit]

    def make_host(self, name, lanes, tables=None, **source):
        """A host whose group, alerts and dead letters are its own."""
        bootstrap = self.broker.bootstrap
        topics.create(bootstrap, {f"{name}.alerts": 2})
        own = {"group": name, "dead_letter_topic": f"{name}.dead", **source}
        host = Host({**shoal_host.aircraft(bootstrap, f"{name}.alerts", **own), **(tables or {})}, lanes)
        self.addCleanup(host.close)
        return host

    def check_aircraft(self, host):
        for tailnum, summary in self.expected.aircraft.items():
            code, reply = host.ask("aircraft", tailnum, "summary")
            self.assertEqual((200, summary), (code, reply), tailnum)
            self.assertFalse([value for value in reply.values() if isinstance(value, float)], tailnum)

    def check_stop(self, host, group, topic):
        """SIGTERM ends it with 0, and everything that was finished is committed."""
        self.assertEqual(0, host.stop())
        ends = topics.watermarks(self.broker.bootstrap, topic)
        committed = topics.committed(self.broker.bootstrap, group, topic)
        self.assertEqual(ends, committed, host.log())

    def durable_host(self, durability, lanes, **journal):
        """The name of a new topic and its group, and a host of durable aircraft that reads it."""
        name = f"durable-{durability}-{lanes}"
        topics.create(self.broker.bootstrap, {name: PARTITIONS})
        aircraft = {"durability": durability, "remember_entities": True}
        tables = {"types.aircraft": aircraft, "journal": {"lease": "100ms", **journal}}
        if durability == "events":
            tables["modules"] = [{"path": shoal_host.LOGBOOK_MODULE}]
        host = self.make_host(name, lanes, tables, topics=[name])
        return name, host

    def portions(self, count):
        """The rows in so many parts, each a list of lines that begins with the header. A test feeds one part
        for each fault, so that rows are left for it however long the faults before have taken."""
        rows = self.expected.rows
        with gzip.open(oracle.FLIGHTS, "rb") as file:
            header = file.readline()
            for index in range(count):
                yield [header, *itertools.islice(file, rows * (index + 1) // count - rows * index // count)]

    @contextlib.contextmanager
    def feeding(self, topic, portion, seconds):
        """The portion's rows come in over so many seconds; all are there when this ends."""
        with tempfile.NamedTemporaryFile(prefix="shoal-flights-", suffix=".csv") as file:
            file.writelines(portion)
            file.flush()
            command = [*self.feed_command(topic, file.name), "--rate", str(len(portion) // seconds)]
            with subprocess.Popen(command, stdout=subprocess.DEVNULL) as feed:
                try:
                    yield
                    self.assertEqual(0, feed.wait(seconds + 120))
                finally:
                    feed.kill()

    def durable_under_kills(self, durability, lanes, kills, **journal):
        """The host is killed so often, each time in the first half of a portion of the rows."""
        seed = int(os.environ.get("SHOAL_TEST_SEED", random.SystemRandom().randrange(1 << 32)))
        chance = random.Random(seed)
        name, host = self.durable_host(durability, lanes, **journal)
        host.start_ready()
        for portion in self.portions(kills):
            wanted = host.source()["in_total"] + chance.randrange(1, len(portion) // 2)
            with self.feeding(name, portion, seconds=2):
                host.wait(lambda: host.source()["in_total"] > wanted, f"{wanted} are in, seed {seed}")
                host.kill()
                host.start_ready()
        self.check_durable(host, name, f"seed {seed}")

    def check_durable(self, host, name, run):
        """The oracle and the host agree. All aircraft are in memory, since they are remembered."""
        self.wait_committed(host, name, run)
        count = len(self.expected.aircraft)
        host.wait(lambda: host.status()["entities"] == count, f"{count} aircraft are active, {run}")
        self.check_aircraft(host)
        host.wait(lambda: host.source()["in_flight"] == 0, f"no record is in flight, {run}")
        self.check_durable_alerts(name, run)
        self.check_stop(host, name, name)

    def wait_committed(self, host, name, run):
        ends = topics.watermarks(self.broker.bootstrap, name)

        def done():
            return topics.committed(self.broker.bootstrap, name, name) == ends

        host.wait(done, f"all is committed, {run}", 240, every=0.5)

    def check_durable_alerts(self, name, run):
        wanted = collections.defaultdict(list)
        for alert in self.expected.alerts:
            wanted[alert[0]].append(alert)
        alerts = Alerts(self.broker.bootstrap, f"{name}.alerts")
        alerts.refresh()
        self.assertEqual(wanted, alerts.of, run)
