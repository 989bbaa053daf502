"""The demo: three hosts share the aircraft of a month of real flights. Their module is replaced, one host
is killed, and a fourth joins.

Starts an embedded Kafka (or uses yours), shows a live line, checks every aircraft against the file, stops
everything in order and leaves nothing behind. README.md beside this file says more. Needs Python 3.11 alone.
"""

import argparse
import collections
import contextlib
import csv
import functools
import gzip
import itertools
import json
import os
import signal
import sys
import tempfile
import time

sys.dont_write_bytecode = True

from child import Child, ChildFailed  # noqa: E402
from host import Host, NoAnswer  # noqa: E402
from live_line import LiveLine  # noqa: E402
from progress import Progress  # noqa: E402
from stop import Stopped, StopSignals  # noqa: E402

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
FLIGHTS = os.path.join(ROOT, "tests", "data", "flights-2013.csv.gz")
TOPICS = ("flights", "alerts", "flights.dead-letters")
PARTITIONS = 8
JANUARY_RECORDS = 27_004
YEAR_RECORDS = 336_776
RECORDS_PER_SECOND = 3_000
# One with a usual month, and the one with January's longest delay.
AIRCRAFT = ("N14228", "N384HA")

STEP_SECONDS = 90  # the longest that any one step may take
POLL_SECONDS = 0.05
LINE_SECONDS = 1.0
HOST_GRACE_SECONDS = 30
OTHER_GRACE_SECONDS = 10


class DemoFailed(Exception):
    """Says what failed and what to do."""


def parse_arguments(arguments):
    parser = argparse.ArgumentParser(prog="./dev demo", description=__doc__.split("\n\n")[0])
    parser.add_argument(
        "--kafka", metavar="HOST:PORT", help="use your own broker, with exactly-once output"
    )
    parser.add_argument(
        "--records", type=int, default=JANUARY_RECORDS, help="rows to send (default: January)"
    )
    parser.add_argument(
        "--rate", type=float, default=RECORDS_PER_SECOND, help="rows per second (default: %(default)s)"
    )
    parser.add_argument(
        "--shoal", default=os.path.join(ROOT, "build", "release", "shoal"), help="the shoal binary"
    )
    parser.add_argument(
        "--config", default=os.path.join(ROOT, "configs", "aircraft.toml"), help="the hosts' config"
    )
    parser.add_argument(
        "--replacement",
        default=os.path.join(ROOT, "build", "release", "modules", "aircraft-1.1.so"),
        help="the module's next version",
    )
    parser.add_argument(
        "--set", action="append", default=[], metavar="KEY=VALUE", help="passed to each host"
    )
    options = parser.parse_args(arguments)
    if not 1 <= options.records <= YEAR_RECORDS or options.rate <= 0:
        parser.error(f"--records must be 1 to {YEAR_RECORDS}, and --rate above 0")
    return options


def flights_by_tailnum(records):
    """What the aircraft must have counted in the end, from the file alone."""
    with gzip.open(FLIGHTS, "rt", encoding="utf-8", newline="") as file:
        tailnums = [row["tailnum"] for row in itertools.islice(csv.DictReader(file), records)]
    return collections.Counter(tailnum for tailnum in tailnums if tailnum not in ("", "NA"))


def shares_text(homes):
    return ", ".join(f"{letter} has {count}" for letter, count in sorted(collections.Counter(homes).items()))


class Demo:
    def __init__(self, options, stops, directory):
        self._options = options
        self._replacement = os.path.abspath(options.replacement)
        self._stops = stops
        self._directory = directory
        self._line = LiveLine()
        self._kafka = None
        self._hosts = []  # those that run
        self._feed = None
        self._short = None
        self._bootstrap = options.kafka
        self._progress = None  # there while the live line is shown
        self._line_due = 0.0

    def run(self):
        if not os.access(self._options.shoal, os.X_OK):
            raise DemoFailed(f"{self._options.shoal} is missing: build it with ./dev build")
        if self._options.kafka:
            self._check_topics()
        else:
            self._start_kafka()
        self._start_cluster()
        flights = flights_by_tailnum(self._options.records)
        earlier = self._earlier_flights(flights)
        self._start_feed()
        self._replace_module()
        self._kill_host()
        self._add_host()
        self._finish_feed()
        self._check_aircraft(flights, earlier)
        self._show_aircraft()
        self._stop_gracefully()

    def _say(self, text):
        self._line.end()
        print(text)

    # --- Starting

    def _start_kafka(self):
        bootstrap_file = os.path.join(self._directory, "bootstrap")
        topics = [word for topic in TOPICS for word in ("--topic", f"{topic}:{PARTITIONS}")]
        command = [self._options.shoal, "dev", "kafka", *topics, "--bootstrap-file", bootstrap_file]
        self._kafka = Child("embedded Kafka", command, self._directory)
        self._wait(lambda: os.path.exists(bootstrap_file), "start", self._kafka)
        with open(bootstrap_file, encoding="utf-8") as file:
            self._bootstrap = file.read().strip()
        self._say(f"embedded Kafka at {self._bootstrap}")

    def _check_topics(self):
        """A feed of no rows checks broker and topic and names the command that creates a missing one."""
        for topic in ("flights", "alerts"):
            check = self._run("the check of topic " + topic, self._feed_command(topic, limit=0))
            if check.exit_code() != 0:
                raise DemoFailed(
                    f"the demo needs topic {topic} on your broker:\n{check.errors().strip()}"
                )
        self._say(f"your Kafka at {self._bootstrap}")

    def _start_host(self, letter):
        settings = [
            f"kafka.bootstrap_servers={self._bootstrap}",
            f"journal.directory={self._directory}/journal",
            "cluster.members_min=3",
            f"node.module_directories={json.dumps([os.path.dirname(self._replacement)])}",
            "sources.0.lost_journal=continue",  # that of the run before went with its directory
            # The embedded Kafka has no real transactions.
            f"types.aircraft.outputs={'exactly_once' if self._options.kafka else 'at_least_once'}",
            *self._options.set,
        ]
        command = [self._options.shoal, "run", "--config", self._options.config]
        command += [word for setting in settings for word in ("--set", setting)]
        self._hosts.append(Host(letter, command, self._directory, self._hosts))
        return self._hosts[-1]

    def _start_cluster(self):
        for letter in "abc":
            self._start_host(letter)
        for host in self._hosts:
            self._wait(host.is_ready, "get ready", host)
        homes = self._wait(self._even_homes, "see the shards shared")
        self._say("hosts " + ", ".join(f"{host.letter} at {host.management}" for host in self._hosts))
        self._say(f"they share the {len(homes)} shards of type aircraft: {shares_text(homes)}")

    def _open_homes(self):
        """The home of each shard, once all are open on hosts that run."""
        homes = self._hosts[0].homes()
        return homes if homes and set(homes) <= {host.letter for host in self._hosts} else None

    def _even_homes(self):
        """The same, once each host has its share."""
        homes = self._open_homes() or []
        counts = [homes.count(host.letter) for host in self._hosts]
        return homes if max(counts) - min(counts) <= 1 else None

    def _earlier_flights(self, tailnums):
        """What aircraft have counted of records that a stopped run has left in the topic."""
        self._wait(self._is_through, "get through the topic")
        counts = self._wait(lambda: [host.counts() for host in self._hosts], "answer")
        if not any(each.taken for each in counts):
            return collections.Counter()
        return {tailnum: self._flights_of(self._hosts[0], tailnum) for tailnum in tailnums}

    # --- The month

    def _feed_command(self, topic, limit):
        target = ["--topic", topic, "--key", "tailnum", "--bootstrap", self._bootstrap]
        return [self._options.shoal, "feed", "csv", FLIGHTS, *target, "--limit", str(limit)]

    def _start_feed(self):
        options = self._options
        self._say(f"replaying {options.records:,} flights at {options.rate:,.0f}/s")
        command = [*self._feed_command("flights", options.records), "--rate", str(options.rate)]
        self._feed = Child("the feed", command, self._directory)
        self._progress = Progress(time.monotonic())
        self._line_due = time.monotonic() + LINE_SECONDS

    def _feed_seconds(self):
        return self._options.records / self._options.rate + STEP_SECONDS

    def _wait_for_flights(self, fraction):
        enough = self._options.records * fraction
        self._wait(lambda: self._progress.finished() >= enough, "take flights", seconds=self._feed_seconds())

    def _replace_module(self):
        self._wait_for_flights(0.15)
        began = time.monotonic()
        self._say(f"shoal module load {os.path.basename(self._replacement)}")
        self._command(self._hosts[0], "module", "load", self._replacement)
        seconds = time.monotonic() - began
        (running,) = self._wait(self._hosts[0].generations, "answer")
        self._say(
            f"version {running['version']} runs on all hosts after {seconds:.1f} s: "
            f"{running['entities']:,} aircraft have the new field last_flight"
        )

    def _kill_host(self):
        """The first host stays: it is the one that a user's commands reach."""
        self._wait_for_flights(0.3)
        victim = self._hosts.pop(1)
        victim.stop(self._stops, signal.SIGKILL, OTHER_GRACE_SECONDS)
        began = time.monotonic()
        self._say(f"kill -9 host {victim.letter}")
        homes = self._wait(self._open_homes, "see its shards taken over")
        self._say(f"its shards are open again after {time.monotonic() - began:.1f} s: {shares_text(homes)}")
        # The cluster would remove it after 20 s. Until then no new host becomes a full member.
        self._say(f"shoal cluster down {victim.letter}")
        self._command(self._hosts[0], "cluster", "down", victim.letter)

    def _add_host(self):
        began = time.monotonic()
        host = self._start_host("d")
        self._say(f"host {host.letter} joins at {host.management}")
        self._wait(host.is_ready, "get ready", host)
        homes = self._wait(self._even_homes, "see the shards shared")
        self._say(f"it has its share after {time.monotonic() - began:.1f} s: {shares_text(homes)}")

    def _finish_feed(self):
        self._wait(lambda: self._feed.exit_code() == 0, "end", self._feed, self._feed_seconds())
        self._wait(self._is_through, "get through the topic")
        self._progress = None

    def _is_through(self):
        """Every record is finished and every alert acknowledged, as of the hosts' last look at the topic."""
        counts = [host.counts() for host in self._hosts]
        return all(each.lag == 0 and each.in_flight == 0 for each in counts)

    def _show_line(self):
        if self._progress is None or time.monotonic() < self._line_due:
            return
        self._line_due = time.monotonic() + LINE_SECONDS
        living = {}
        for host in self._hosts:
            with contextlib.suppress(NoAnswer):  # one that has just been started
                living[host.letter] = host.counts()
        if living:
            self._line.show(self._progress.text(living, time.monotonic()))

    # --- The aircraft

    def _flights_of(self, host, tailnum, at_least=0):
        def summary():
            answer = host.summary(tailnum)
            return answer if answer["flights"] >= at_least else None

        return self._wait(summary, f"see {at_least} flights of aircraft {tailnum}", host)["flights"]

    def _check_aircraft(self, flights, earlier):
        """Asks every aircraft, at each host in turn. The last records may still be on their way."""
        for (tailnum, count), host in zip(flights.items(), itertools.cycle(self._hosts)):
            wanted = earlier[tailnum] + count
            counted = self._flights_of(host, tailnum, wanted)
            if counted != wanted:
                raise DemoFailed(f"aircraft {tailnum} has counted {counted} flights instead of {wanted}")
        self._say(
            f"checked: {len(flights):,} aircraft have counted {flights.total():,} flights, none lost, none "
            f"twice ({self._options.records - flights.total():,} rows have no tailnum)"
        )

    def _show_aircraft(self):
        for tailnum, host in zip(AIRCRAFT, (self._hosts[0], self._hosts[-1])):
            summary = self._wait(functools.partial(host.summary, tailnum), "answer", host)
            self._say(f"{tailnum}, asked at {host.letter}: {json.dumps(summary)}")

    # --- Waiting and stopping

    def _run(self, name, command):
        """A short command, to its end."""
        child = self._short = Child(name, command, self._directory)
        self._wait(lambda: child.exit_code() is not None, "end", child)
        child.close()
        return child

    def _command(self, host, *words):
        command = [self._options.shoal, *words, "--management", host.management]
        child = self._run("shoal " + " ".join(words), command)
        if child.exit_code() != 0:
            raise child.failure(f"ended with exit code {child.exit_code()}")

    def _wait(self, condition, verb, child=None, seconds=STEP_SECONDS):
        """The first true value of `condition()`. Raises what ends the demo early: a stop signal, a program
        that died, or that `child` (else the first host) did not do what `verb` says in time."""
        deadline = time.monotonic() + seconds
        pause = 0
        while True:
            self._stops.wait(pause)
            self._check_programs()
            self._show_line()
            try:
                value, why = condition(), ""
            except NoAnswer as silence:
                value, why = None, f" ({silence})"
            if value:
                return value
            if time.monotonic() >= deadline:
                raise (child or self._hosts[0]).failure(f"did not {verb} within {seconds:.0f} s{why}")
            pause = POLL_SECONDS

    def _check_programs(self):
        for child in filter(None, (self._kafka, *self._hosts)):
            child.check_running()
        if self._feed is not None and self._feed.exit_code():
            self._feed.check_running()

    def _stop_all(self):
        """The reverse of the start. Hosts finish what they have taken, so Kafka goes last. They stop
        together, so that no shard moves to a host that is about to go."""
        for child, number in ((self._short, signal.SIGTERM), (self._feed, signal.SIGINT)):
            if child is not None:
                child.stop(self._stops, number, OTHER_GRACE_SECONDS)
        for host in self._hosts:
            host.tell_to_stop(signal.SIGTERM)
        for host in self._hosts:
            host.stop(self._stops, signal.SIGTERM, HOST_GRACE_SECONDS)
        if self._kafka is not None:
            self._kafka.stop(self._stops, signal.SIGTERM, OTHER_GRACE_SECONDS)

    def _stop_gracefully(self):
        self._say("stopping")
        self._stop_all()
        for child in filter(None, (*self._hosts, self._kafka)):
            if child.exit_code() != 0:
                raise child.failure(
                    f"ended with exit code {child.exit_code()} instead of 0 when it was asked to stop"
                )
        self._say("stopped, nothing is left behind")

    def end(self):
        """Whatever is still running ends. For every way out."""
        self._stop_all()
        self._line.end()


def main(arguments):
    sys.stdout.reconfigure(line_buffering=True)
    options = parse_arguments(arguments)
    with StopSignals() as stops, tempfile.TemporaryDirectory(prefix="shoal-demo-") as directory:
        demo = Demo(options, stops, directory)
        try:
            demo.run()
            return 0
        except Stopped as stopped:
            print(f"\n{stopped}: stopping", file=sys.stderr)
            return 128 + stopped.number
        except (DemoFailed, ChildFailed, OSError) as failed:
            demo.end()
            print(f"demo: {failed}", file=sys.stderr)
            return 1
        finally:
            demo.end()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
