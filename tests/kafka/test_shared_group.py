"""Goal: a plan warns if hosts of another cluster use a new source's consumer group, and only then.
Method: two standalone hosts with journals of their own, and one topic."""

import unittest

import requirements
import shoal_host
import topics
from host_case import HostCase
from shoal_host import Host, application_of

IN_USE = "consumer group shared appears to be in use by another cluster"


class SharedGroup(HostCase):
    def start(self, tables):
        host = Host(tables, lanes=1, accept_modules=True)
        self.addCleanup(host.close)
        return host.start_ready()

    def tables(self, group="shared", **source):
        return shoal_host.echo(self.bootstrap, "in", "out", dead_letter_topic="", group=group, **source)

    def plan(self, host, tables):
        code, printed, error = host.shoal("apply", host.write_application(application_of(tables)))
        self.assertIn("source", printed, f"{code}: {error}")
        return printed

    def test_a_running_and_a_stopped_cluster(self):
        topics.create(self.bootstrap, {"in": 2})
        second = self.start({"kafka": {"bootstrap_servers": self.bootstrap}})
        self.assertNotIn("another cluster", self.plan(second, self.tables()))
        self.assertIn("from start_offsets", self.plan(second, self.tables(start_offsets=["in/0=0"])))
        first = self.start(self.tables())
        load = self.make_load("in")
        second.wait(lambda: IN_USE in self.plan(second, self.tables()), "the plan warns", every=0.2)
        load.finish()
        self.assertRegex(self.plan(second, self.tables()), r"process \d+ on .*a group of its own")
        self.assertNotIn("another cluster", self.plan(second, self.tables("other")))
        self.assertNotIn("another cluster", self.plan(second, self.tables(offsets="none")))
        self.assertNotIn("another cluster", self.plan(first, self.tables(in_flight_records_max=1_234)))

        self.assertEqual(0, first.stop(), first.log())
        self.assertNotIn("another cluster", self.plan(second, self.tables()))
        durable = shoal_host.aircraft(self.bootstrap, "out", topics=["in"], group="shared")
        durable["types.aircraft"] = {"durability": "state", "partitioner": "crc32"}
        self.assertIn("may wait for a journal that this cluster lacks", self.plan(second, durable))
        file = second.write_application(application_of(durable))
        code, printed, error = second.shoal("apply", file, "--yes", "--wait", "1s")
        self.assertIn("a group of its own", printed + error, code)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
