"""Goal: with nothing but a supervisor, bad releases do no harm, and releases with new libraries take effect.
Method: while flights and clients' calls come in, three hosts load the bundles of releases/. At the end every
aircraft and every alert is what oracle.py says, and only flights without a tail number are dead letters."""

import functools
import os
import pathlib
import subprocess
import tempfile
import unittest

import requirements
import shoal_host
from cluster_year_case import FEED_SECONDS, ClusterYearCase
from cluster_hosts import SECONDS, Cluster  # cluster_year_case has put it on the path
from test_replaced_year import ReplacedShards
from waiting import wait_until
from year_case import LONG

FATAL_TAILNUM = b"N711MQ"  # as in releases/release.cpp
# Each release, the one that runs afterwards, and the number of host restarts that it costs.
RELEASES = [
    ("first", "first", 0),
    ("throws", "first", 0),
    ("exits", "first", 1),
    ("loops", "first", 1),
    ("new_proto", "new_proto", 0),
    ("new_library", "new_library", 0),
]


def bundle_of(release):
    return pathlib.Path(os.environ["SHOAL_RELEASES"], f"release_{release}.shoal")


class SupervisedShards(ReplacedShards):
    node = {**ReplacedShards.node, "turn_timeout": "5s"}
    restarts = 0

    def supervise(self, condition, what):
        """Restarts the hosts that end, until the condition holds."""

        def holds():
            self.restarts += self.restart_crashed()
            try:
                return condition()
            except OSError:
                return False

        return wait_until(holds, lambda: f"{what}; {self}{self.logs()}", SECONDS, 0.1)

    def load(self, release):
        """The command's result does not matter: a bad release may fail before or after it has ended."""
        self.story.append(f"{release} is loaded")
        address = f"127.0.0.1:{self.anyone().port}"
        words = [shoal_host.SHOAL, "module", "load", bundle_of(release), "--management", address]
        with subprocess.Popen(words) as command:
            try:
                self.supervise(lambda: command.poll() is not None, "the command ends")
            finally:
                command.kill()

    def wait_running(self, release):
        def runs():
            return self.is_settled() and self.shown("steady", bundle_of(release))

        return self.supervise(runs, f"{release} runs")


class ReleasedYear(ClusterYearCase):
    rows = None if LONG else 36_000

    def test_every_aircraft_is_right_after_five_releases(self):
        directory = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        make = functools.partial(Cluster, "abc", seeds=3)
        self.start_cluster(make, "released", {"directory": directory}, SupervisedShards)
        shards, portions = self.shards, self.portions(2 * len(RELEASES))
        with self.clients:
            for release, survivor, restarts in RELEASES:
                shards.restarts = 0
                with self.feeding(self.topic, next(portions), FEED_SECONDS):
                    shards.load(release)
                # These flights meet the release however long the load has taken.
                portion = next(portions)
                self.assertTrue(not restarts or any(FATAL_TAILNUM in row for row in portion))
                with self.feeding(self.topic, portion, FEED_SECONDS):
                    note = shards.wait_running(survivor)["note"]
                self.assertEqual(restarts, shards.restarts, f"{shards}{shards.logs()}")
                if release == "throws":
                    self.assertIn("the aircraft is unknown", note)
                self.clients.run_on(shards.running)
        self.clients.check()
        self.check_flights()


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
