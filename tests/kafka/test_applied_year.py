"""Goal: an application is deployed into a running cluster, changed there and restored elsewhere, and nothing
is lost or counted twice. Method: three hosts start without an application, and get flights and keyed calls.
A host is killed during each apply, and once all of them lose their data directories. An export then moves the
application to new hosts. Every entity and output is what the input adds up to. SHOAL_TEST_SEED repeats a
run's choices."""

import collections
import contextlib
import http.client
import json
import os
import pathlib
import random
import secrets
import shutil
import subprocess
import tempfile
import threading
import time
import unittest

import oracle
import requirements
import shoal_host
import topics
from alerts import Alerts
from cluster_year_case import FEED_SECONDS, ClusterYearCase
from waiting import wait_until
from year_case import LONG, PARTITIONS

import traffic  # cluster_year_case has put these on the path
from cluster_hosts import SECONDS, Cluster
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards, caught_up_standbys

SHARDS = PARTITIONS + traffic.SHARDS
WORD_SHARDS = 3  # of each type of the second module
ASKS_MAX = 100  # in flight
CALLED = [f"called-{number}" for number in range(16)]  # aircraft that only calls reach
IDLE = [f"idle-{number}" for number in range(200)]  # more than the other types have entities
PASSIVATE_MS = 300
FLIGHT = {"dep_time": 1, "arr_delay": None, "distance": 1, "dest": "JFK", "time_hour": ""}


class Caller(threading.Thread):
    """Repeats each keyed call at any host until it is confirmed, and repeats confirmed calls at random."""

    def __init__(self, shards):
        super().__init__(daemon=True)
        self.hosts = shards.cluster.hosts
        self.chance = random.Random(shards.seed)
        self.confirmed = 0
        # 409 says that an earlier attempt is still running. The type is unknown until it is deployed.
        self.temporary = {None, 404, 409, 503, 504}
        self.wrong = []
        self.ended = threading.Event()

    def run(self):
        while not self.ended.wait(0.01):
            self.call(self.confirmed)
            self.confirmed += 1
            self.call(self.chance.randrange(self.confirmed))

    def call(self, number):
        def outcome():
            temporary = self.temporary
            answer = self.attempt(number)
            return answer[0] not in temporary and answer

        code, text = wait_until(outcome, f"call {number} is answered", 10 * SECONDS, every=0.05)
        if code >= 300:
            self.wrong.append(f"call {number}: {code} {text}")

    def attempt(self, number):
        path = f"/v1/entities/aircraft/{CALLED[number % len(CALLED)]}/tell"
        headers = {**traffic.JSON, "Idempotency-Key": str(number)}
        connection = self.chance.choice(self.hosts).connect()
        try:
            connection.request("POST", path, json.dumps({"message": "flight", "body": FLIGHT}), headers)
            response = connection.getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException):
            return None, b""
        finally:
            connection.close()


class AppliedShards(SharedShards):
    revision = 0

    def overview(self, host):
        return host.call("GET", "/v1/application")

    def change(self, *words):
        """Runs a command that commits one revision. A host is killed meanwhile, so the command is repeated
        until it succeeds."""
        self.revision += 1
        self.story.append(f"shoal {' '.join(words)}")
        coordinator, target = self.coordinator(), self.anyone()
        with self.begin(target, [*words, "--if-revision", str(self.revision - 1)]) as first:
            if self.chance.random() < 0.5:
                self.wait_committed(first, target)
            else:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    first.wait(self.chance.random() * 0.3)  # uploading, validating or committing
            self.restart(self.chance.choice([coordinator, target, self.anyone()]))
            first.kill()  # a committed revision converges without its client
        self.wait(lambda: self.succeeds(words), "the repeated command succeeds")
        self.wait_converged()

    def begin(self, host, words):
        options = ["--yes", "--wait", f"{SECONDS:.0f}s", "--management", f"127.0.0.1:{host.port}"]
        command = [shoal_host.SHOAL, *words, *options]
        return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def wait_committed(self, command, host):
        def is_committed():
            return command.poll() is not None or self.overview(host)["newest_revision"] == self.revision

        self.wait(is_committed, f"revision {self.revision} is committed")

    def succeeds(self, words):
        command = self.begin(self.anyone(), words)
        self.story.append(command.communicate()[0].strip().rpartition("\n")[2])
        return command.returncode == 0

    def restart(self, host):
        self.story.append(f"{host.name} is killed")
        host.kill_blamelessly()
        host.start()

    def wait_converged(self):
        """Also fails if a repeated command has added a revision, or if one was rolled back."""

        def is_converged(host):
            shown = self.overview(host)
            assert shown["newest_revision"] <= self.revision, f"{shown}; {self}{self.logs()}"
            return [member["revision"] for member in shown["members"]] == [self.revision] * 3

        self.wait(lambda: all(map(is_converged, self.running)), f"all members run revision {self.revision}")
        self.wait_settled()

    def lose_all_disks(self):
        self.story.append("all are killed, and lose their data directories")
        for host in self.running:
            host.kill()
        for host in self.running:
            shutil.rmtree(host.folder / "data")
        self.start().wait_converged()

    def reply(self, *ask):
        def answer():
            code, reply = self.anyone().ask(*ask)
            return code == 200 and reply

        return self.wait(answer, f"{ask} is answered")

    def summaries(self, tailnums):
        """{tailnum: summary}. Many asks are in flight at a time, because each may have to renew a lease."""
        found = {}

        def has_all():
            missing = [tailnum for tailnum in tailnums if tailnum not in found]
            for first in range(0, len(missing), ASKS_MAX):
                batch = missing[first : first + ASKS_MAX]
                asks = {each: self.anyone().begin_ask("aircraft", each, "summary", {}) for each in batch}
                for tailnum, connection in asks.items():
                    with contextlib.closing(connection), connection.getresponse() as response:
                        if response.status == 200:
                            found[tailnum] = json.load(response)
            return len(found) == len(tailnums)

        self.wait(has_all, "the aircraft answer")
        return found

    def entities(self):
        return sum(host.status()["entities"] for host in self.running)


class AppliedYear(ClusterYearCase):
    rows = None if LONG else 8_000

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-applied-")))
        self.bootstrap = self.broker.bootstrap
        self.words = collections.Counter()

    def test_with_logs_in_files(self):
        self.run_year("files", lambda name: {"directory": str(self.folder / name)})

    def test_with_logs_in_kafka(self):
        key = self.folder / "module.key"
        key.touch(0o600)
        key.write_text(secrets.token_hex(32), encoding="ascii")
        journal_of = lambda name: {"log": "kafka", "kafka_topic_prefix": f"journal-{name}-"}
        self.run_year("topics", journal_of, module_key_file=str(key))

    def run_year(self, name, journal_of, **node):
        self.topic = name
        own = {"": PARTITIONS, ".alerts": 2, ".dead": 1, ".lines": WORD_SHARDS, ".counts": 2}
        topics.create(self.bootstrap, {name + suffix: count for suffix, count in own.items()})
        self.shards = self.make_cluster(journal_of("first"), node).start()
        self.clients, self.caller = traffic.Traffic(self.shards), Caller(self.shards)
        self.caller.start()
        steps = [self.add_words, self.harden, self.change_setting, self.lose_disks, self.roll_back]
        steps.append(self.remove_words)
        first, *portions, last = self.portions(len(steps) + 2)
        with self.feeding(name, first, FEED_SECONDS):
            self.deploy()
        with self.clients:
            for step, portion in zip(steps, portions):
                with self.feeding(name, portion, FEED_SECONDS):
                    step()
                    self.clients.run_on(self.shards.running)
                    self.run_calls()
        self.caller.ended.set()
        self.shards.wait(lambda: not self.caller.is_alive(), "the last call is confirmed")
        self.check_clients()
        self.shards.wait(self.keeps_idle_aircraft, "the rollback has ended passivation")
        self.check_summaries(oracle.read(limit=self.expected.rows - (len(last) - 1)))
        self.move_to(self.make_cluster(journal_of("second"), node))
        with self.feeding(name, last, 1):
            self.caller.call(0)
        self.check_clients()
        self.check_flights()
        self.check_committed_alerts()

    def make_cluster(self, journal, node):
        tables = {"kafka": {"bootstrap_servers": self.bootstrap}, "sharding": SHARDING, "journal": journal}
        cluster = Cluster("abc", 3, cluster=CLUSTER, tables=tables, accept_modules=True, **NODE, **node)
        self.addCleanup(cluster.close)
        return AppliedShards(cluster, 0)

    def apply(self, *options):
        self.shards.change("apply", self.shards.running[0].write_application(self.application), *options)

    # The steps

    def deploy(self):
        """The modules of `traffic` never change, so their clients are bystanders."""
        source = {"topics": [self.topic], "group": self.topic, "dead_letter_topic": f"{self.topic}.dead"}
        flights = shoal_host.aircraft(self.bootstrap, f"{self.topic}.alerts", **source)
        self.aircraft = {"durability": "state", "partitioner": "murmur2", "request_window": "1h"}
        self.application = {**traffic.tables(), "types.aircraft": self.aircraft}
        self.application["modules"] += flights["modules"]
        self.application |= {"sources": flights["sources"], "sinks": flights["sinks"]}
        self.shards.count = SHARDS
        self.apply()
        self.caller.temporary = self.caller.temporary - {404}

    def add_words(self):
        lines = {"name": "lines", "topics": [f"{self.topic}.lines"], "type": "line", "message": "text"}
        self.application["modules"].append({"path": f"{os.environ['SHOAL_EXAMPLE_MODULES']}/word-count.so"})
        self.application["sources"].append({**lines, "group": f"{self.topic}.lines"})
        self.application["sinks"].append({"name": "counts", "topic": f"{self.topic}.counts"})
        self.application["types.line"] = {"durability": "state", "workers": "partitions"}
        self.application["types.word"] = {"durability": "state", "shards": WORD_SHARDS}
        self.shards.count += 2 * WORD_SHARDS
        self.send_lines()
        self.apply()

    def harden(self):
        self.aircraft |= {"outputs": "exactly_once", "standbys": 1}
        self.send_lines()
        self.apply()
        self.wait_standbys()
        self.exact_from = topics.watermarks(self.bootstrap, f"{self.topic}.alerts")

    def change_setting(self):
        self.aircraft["passivate_after"] = f"{PASSIVATE_MS}ms"
        self.send_lines()
        self.apply()
        self.wait_passivation()

    def lose_disks(self):
        self.send_lines()
        self.shards.lose_all_disks()
        self.wait_passivation()

    def roll_back(self):
        del self.aircraft["passivate_after"]
        self.send_lines()
        self.shards.change("app", "rollback", str(self.shards.revision - 1))
        self.check_words()

    def remove_words(self):
        for kind in ("modules", "sources", "sinks"):
            self.application[kind].pop()
        del self.application["types.line"], self.application["types.word"]
        self.shards.count = SHARDS
        self.apply(*(f"--allow=remove={name}" for name in ("word-count", "line", "word", "lines", "counts")))
        for host in self.shards.running:
            self.assertEqual(404, host.ask("word", "w0", "get")[0], self.shards)
            self.assertEqual(["flights"], [source["name"] for source in host.status()["sources"]])
            self.assertNotIn("would start empty", host.log(100_000))

    def move_to(self, shards):
        """The new hosts have only the export. They neither share a journal nor get an apply."""
        export = str(self.folder / "export")
        code, text = self.shards.anyone().run_with_configuration("journal", "export", "--to", export)
        self.assertEqual(0, code, text)
        self.shards.stop()
        code, text = shards.anyone().run_with_configuration("journal", "import", "--from", export)
        self.assertEqual(0, code, text)
        shards.count, shards.revision, shards.story = SHARDS, self.shards.revision, self.shards.story
        self.shards = self.clients.shards = shards
        self.caller.hosts = shards.running
        shards.start().wait_converged()
        self.wait_standbys()

    # Input and checks

    def send_lines(self):
        lines = [f"w{self.shards.chance.randrange(20)} w{number % 7}" for number in range(200)]
        self.words.update(" ".join(lines).split())
        records = [(None, line, number % WORD_SHARDS) for number, line in enumerate(lines)]
        topics.produce(self.bootstrap, f"{self.topic}.lines", records)

    def run_calls(self):
        wanted = self.caller.confirmed + 10
        self.shards.wait(lambda: self.caller.confirmed >= wanted, "keyed calls are confirmed")

    def wait_standbys(self):
        wanted = {("aircraft", shard) for shard in range(PARTITIONS)}
        self.shards.wait(lambda: set(caught_up_standbys(self.shards.anyone())) == wanted, "standbys follow")

    def wait_passivation(self):
        """Without the setting, these aircraft would stay in memory."""
        self.shards.summaries(IDLE)
        self.shards.wait(lambda: self.shards.entities() < len(IDLE), "idle aircraft are passivated")

    def keeps_idle_aircraft(self):
        self.shards.summaries(IDLE)
        overdue = time.monotonic() + 4 * PASSIVATE_MS / 1000
        self.shards.wait(lambda: self.shards.entities() < len(IDLE) or time.monotonic() > overdue, "the end")
        return self.shards.entities() >= len(IDLE)

    def check_summaries(self, expected):
        self.wait_committed(self.shards.running[0], self.topic, self.shards)
        for tailnum, summary in self.shards.summaries(expected.aircraft).items():
            self.assertEqual(expected.aircraft[tailnum], summary, f"{tailnum}, {self.shards}")

    def check_words(self):
        counts = Alerts(self.bootstrap, f"{self.topic}.counts")
        wanted = {word: [(count + 1,) for count in range(total)] for word, total in self.words.items()}
        self.shards.wait(lambda: counts.refresh() or counts.of == wanted, "each count has been emitted")
        for word, total in self.words.items():
            self.assertEqual({"count": total}, self.shards.reply("word", word, "get"), self.shards)

    def check_clients(self):
        self.clients.check()
        self.assertEqual([], self.caller.wrong[:3], f"{self.shards}{self.shards.logs()}")
        wanted = collections.Counter(CALLED[number % len(CALLED)] for number in range(self.caller.confirmed))
        flown = {tailnum: summary["flights"] for tailnum, summary in self.shards.summaries(CALLED).items()}
        self.assertEqual(wanted, flown, self.shards)

    def check_committed_alerts(self):
        """Every alert is committed. Those since `exactly_once` are in transactions, and none is repeated."""
        topic = f"{self.topic}.alerts"
        records = topics.read(self.bootstrap, topic, isolation="read_committed")
        self.assertEqual(len(self.expected.alerts), len({each.headers["shoal-emit-id"] for each in records}))
        later = [each for each in records if each.offset >= self.exact_from[each.partition]]
        self.assertEqual(len(later), len({each.headers["shoal-emit-id"] for each in later}), self.shards)
        offsets = sum(topics.watermarks(self.bootstrap, topic).values())
        self.assertGreater(offsets, len(topics.read(self.bootstrap, topic)), "commit markers take offsets")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
