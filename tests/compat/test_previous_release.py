"""Goal: a cluster of the previous release upgrades to this build, and loses nothing. Method: three hosts and
their C++ and Python modules are built from that release's commit. With either journal, they go forward, half
back and forward again, and raise a new version, while clients call them and records flow through a broker.
The application sets none of the keys whose defaults have changed, and is probed for them at each step."""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time
import unittest
from unittest import mock

import previous_release
from upgrade_case import UpgradeCase  # puts the following on the path
import requirements
import samples
import topics
import traffic
from broker import Broker, free_ports
from callers import Callers
from cluster_hosts import SECONDS, Cluster, shoal_host
from rounds_case import KEYS, RoundsCase
from samples import SampleHost, environment
from shared_shards import SharedShards, homes_of

OLD, NEW = str(previous_release.LAUNCHER), shoal_host.SHOAL
NEW_VERSION = samples.VERSION
HAS_NEW_VERSION = int(NEW_VERSION) > previous_release.VERSION
NEXT_STEP = f"shoal cluster raise-version {NEW_VERSION}"
# The bank and the tally keep their old builds until the version has been raised.
REBUILT = [shoal_host.DURABLE_MODULE, previous_release.MODULES[1], os.environ["SHOAL_METER_MODULE"]]
TALLY = pathlib.Path(__file__).with_name("tally.py")
FORMER = TALLY.with_name("former.py")
PYTHON_SHARDS = {"tally": 3, "total": 1, "ticker": 1}
UNDECIDED = ["scratch", "relay"]  # these types have no `durability`
OLD_MS = 1_000_000_000_000  # far beyond the retention of the topic `echoes`
FED = [f"fed{number}" for number in range(8)]
METERS = [str(number) for number in range(3)]
# The partitions differ from the shards, so hosts forward records and watermarks to each other.
TOPICS = {"adds": 3, "readings": 1, "alerts": 1, "late": 1, "pings": 1, "begin": 1}
TIME = {"time": "timestamp", "lateness": "0s", "idle_after": "never", "dead_letter_topic": "late"}


def modules(files):
    return {"modules": [{"path": str(file)} for file in files]}


def application(*bundles):
    tables = {**traffic.tables(), **modules([*previous_release.MODULES, *bundles])}
    tables |= {f"types.{name}": {"shards": 1} for name in UNDECIDED}
    for name, shards in PYTHON_SHARDS.items():
        tables[f"types.{name}"] = {"durability": "state", "shards": shards, "partitioner": "murmur2"}
    tables["types.account"].update(partitioner="murmur2", outputs="exactly_once")
    tables["types.meter"] = {"durability": "state", "shards": len(METERS), "partitioner": "number"}
    idle = {"time": "timestamp", "lateness": "0s", "idle_after": "1s"}
    tables["sources"] = [
        *({"name": name, "topics": ["pings"], "type": name, "message": "ping"} for name in UNDECIDED),
        {"name": "begin", "topics": ["begin"], "type": "ticker", "message": "begin", **idle},
        {"name": "adds", "topics": ["adds"], "type": "account", "message": "add"},
        {"name": "tallies", "topics": ["adds"], "type": "tally", "message": "add"},
        {"name": "readings", "topics": ["readings"], "type": "meter", "message": "reading", **TIME},
    ]
    return {**tables, "sinks": [{"name": name, "topic": name} for name in ("alerts", "echoes")]}


class PartlyDurableShards(SharedShards):
    def wait_taken_by(self, hosts):
        """A shard without a log moves only when its member has been downed."""

        def homes():
            return {home for (kind, _), home in homes_of(hosts[0]).items() if kind not in UNDECIDED}

        self.wait(lambda: set() < homes() <= {host.name for host in hosts}, "the durable shards have moved")


class FromPreviousRelease(UpgradeCase):
    old_program, new_version, shards_class = OLD, NEW_VERSION, PartlyDurableShards

    def setUp(self):
        self.bootstrap = self.enterContext(Broker()).bootstrap
        topics.create(self.bootstrap, TOPICS, {"retention.ms": "-1"})
        topics.create(self.bootstrap, {"echoes": 1}, {"retention.ms": "86400000"})
        topics.produce(self.bootstrap, "begin", [("one", "{}")])
        self.producer = topics.producer(self.bootstrap)
        self.readings = []
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def pack(self, program, source, name):
        subprocess.run([program, "pack", source, "--output", self.folder / name], check=True)
        return self.folder / name

    @contextlib.contextmanager
    def records_flow(self):
        """Afterwards, each record must have changed its account and its tally once, and have one output."""
        ended = threading.Event()

        def feed():
            rounds = 0
            while not ended.wait(0.1):
                for key in FED:
                    # An account that stops at the sum 777 emits another alert, so the sums are even.
                    self.producer.produce("adds", '{"by": 2, "then": "alert"}', key)
                self.assertEqual(0, self.producer.flush(120))
                rounds += 1
            return rounds

        def outputs():
            found = collections.defaultdict(list)
            for record in topics.read(self.bootstrap, "alerts", isolation="read_committed"):
                found[record.key.decode()].append(json.loads(record.value)["changes"])
            return {key: found[key] for key in FED}

        with concurrent.futures.ThreadPoolExecutor() as pool:
            feeder = pool.submit(feed)
            try:
                yield
            finally:
                ended.set()
        count = feeder.result()
        self.shards.wait(lambda: sum(map(len, outputs().values())) >= count * len(FED), "all outputs arrive")
        found = outputs()
        for key in FED:
            self.assertEqual(list(range(1, count + 1)), found[key], key)
            self.assertEqual(count, self.clients.look(f"account/{key}")["changes"], key)
        self.wait_shown("total", "all", count * len(FED))
        for key in FED:
            self.wait_shown("tally", key, list(range(1, count + 1)))

    def wait_shown(self, kind, key, reply):
        host = self.shards.anyone()
        host.wait_equal((200, reply), lambda: host.ask(kind, key, "show"), f"{kind} {key}")

    def send_reading(self, text, time_ms):
        for meter in METERS:
            self.producer.produce("readings", json.dumps({"text": text}), meter, timestamp=time_ms)
        self.assertEqual(0, self.producer.flush(120))

    def wait_notes(self, operator, texts):
        def notes(meter):
            found = self.shards.anyone().ask("meter", meter, "show")[1].get("notes", [])
            return [note.split()[1] for note in found if note.startswith(operator)]

        self.shards.wait(lambda: all(notes(one) == texts for one in METERS), f"{operator} reports {texts}")

    def advance_event_time(self):
        """A reading releases the previous one. All belong to a window that stays open during the upgrade."""
        self.readings.append(f"L{len(self.readings)}")
        self.send_reading(self.readings[-1], 1000 * len(self.readings))
        self.wait_notes("ordered", self.readings[:-1])

    def show(self, kind):
        code, answer = self.shards.anyone().ask(kind, "one", "show")
        if code != 200:
            raise OSError(answer)
        return answer

    def ping(self):
        self.producer.produce("pings", "{}", "one", timestamp=OLD_MS)
        self.assertEqual(0, self.producer.flush(120))

    def pings_after_a_failure(self):
        self.shards.wait(lambda: self.show("scratch") > 0 or self.ping(), "a ping arrives")
        self.shards.wait(lambda: self.shards.anyone().ask("scratch", "one", "fail")[0] == 500, "a turn fails")
        return self.shards.wait(lambda: [self.show("scratch")], "the pings")[0]

    def check_former_defaults(self):
        def echoes():
            return topics.watermarks(self.bootstrap, "echoes")[0]

        before, now_ms = echoes(), time.time() * 1000
        self.ping()
        self.shards.wait(lambda: echoes() > before, "an emit that is older than the retention is sent")
        self.assertLessEqual({one.timestamp_ms for one in topics.read(self.bootstrap, "echoes")}, {OLD_MS})
        self.shards.wait(lambda: self.pings_after_a_failure() == 0, "a failed turn loses the state")
        self.shards.wait(lambda: self.show("ticker") > now_ms, "an idle partition follows the clock")

    def check_meaning(self):
        self.advance_event_time()
        self.check_former_defaults()

    def plan_of_the_former_file(self, host):
        """It changes exactly the defaults, once it says where the type that becomes durable continues."""
        tables = shoal_host.application_of(self.tables)
        self.assertRegex(
            host.apply(tables, code=1), 'type scratch becomes durable.*lost_journal = "continue"'
        )
        scratch, *others = tables["sources"]
        tables["sources"] = [{**scratch, "lost_journal": "continue"}, *others]
        code, plan, _ = host.shoal("apply", host.write_application(tables))
        self.assertEqual(3, code, plan)
        changes = [f"type {name} durability none -> state" for name in UNDECIDED]
        changes += [f"source {name} idle_partitions clock -> exclude" for name in ("begin", "readings")]
        changes += [f"sink {name} timestamp event -> auto" for name in ("alerts", "echoes")]
        listed = [" ".join(line.split()[1:7]) for line in plan.splitlines() if line[0] in "+-~"]
        self.assertCountEqual([*changes, "source scratch lost_journal hold -> continue"], listed, plan)
        self.assertRegex(plan, r"needs --allow reset\n  .*type scratch.*\n\S")
        return tables

    def save_and_replace(self, host, former, bundle):
        file = pathlib.Path(host.write_application(shoal_host.application_of(self.tables)))
        self.assertEqual(0, host.shoal("app", "save", file)[0])
        self.assertEqual(0, host.shoal("apply", file)[0])
        file.write_text(file.read_text("utf-8").replace(former.name, bundle.name), "utf-8")
        code, *text = host.shoal("apply", file, "--yes", "--wait", "4m", seconds=300)
        self.assertEqual(0, code, text)

    def take_the_new_defaults(self, host, tables):
        host.apply(tables, "--allow", "reset")
        self.assertGreater(self.pings_after_a_failure(), 0)
        self.ping()
        self.shards.wait(lambda: "retention of its topic" in host.shoal("why")[1], "the old emit is held")

    def roll(self, program, *hosts):
        for host in hosts:
            self.change(host, program)
            self.check_meaning()

    def kill(self, host):
        self.shards.kill(host)
        self.clients.run_on(self.shards.running)
        self.check_meaning()

    def exported_shapes(self, host):
        """The exit code and the output of a comparison with an export."""
        export = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), "export")
        self.assertEqual(0, host.run_with_configuration("journal", "export", "--to", export)[0])
        return host.run_with_configuration("module", "check", REBUILT[0], "--against", export)

    def upgrade(self, journal):
        tally, former = self.pack(OLD, TALLY, "old.shoal"), self.pack(OLD, FORMER, "former.shoal")
        tables = {**application(tally, former), **journal, "kafka": {"bootstrap_servers": self.bootstrap}}
        folders = sorted({os.path.dirname(file) for file in (*previous_release.MODULES, *REBUILT, tally)})
        shard_count = traffic.SHARDS + len(METERS) + sum(PYTHON_SHARDS.values()) + len(UNDECIDED)
        cluster, shards = self.start(tables, shard_count, module_directories=folders, takes_defaults=True)
        a, b, c = cluster.hosts
        with traffic.Traffic(shards) as self.clients, Callers(cluster.hosts) as callers, self.records_flow():
            self.clients.run_on(shards.running)
            self.check_meaning()
            self.roll(NEW, a, b, c)
            self.assertEqual(HAS_NEW_VERSION, NEXT_STEP in a.shoal("why")[1])
            self.roll(OLD, c, b)
            if HAS_NEW_VERSION:
                self.raise_version(a, says="member b runs Shoal", code=1)
            self.kill(a)  # the old hosts take over its logs
            self.kill(b)
            self.roll(NEW, b, c)

            self.tables.update(modules([*REBUILT, tally, former]))
            a.apply(shoal_host.application_of(self.tables))
            self.check_meaning()
            self.raise_version(b)
            for host in cluster.hosts:
                host.wait_equal(int(NEW_VERSION), lambda: host.cluster()["cluster_version"], "the version")
            a.wait(lambda: self.exported_shapes(a)[0] == 0, "the journal has the shapes")
            self.check_meaning()

            shards.leave(c)
            if HAS_NEW_VERSION:
                self.is_too_old(c, "history")
            c.program = NEW
            shards.join()
            shards.kill_coordinator()
            self.clients.run_on(shards.running)
            self.check_meaning()
            with_new_defaults = self.plan_of_the_former_file(a)
            repacked = self.pack(NEW, TALLY, "new.shoal")
            self.save_and_replace(a, tally, repacked)
            self.check_meaning()
        shards.kill_all()  # the hosts' files are still those of the previous release
        self.check_meaning()
        self.take_the_new_defaults(a, with_new_defaults | modules([*REBUILT, repacked, former]))
        self.send_reading("tick", 99_000)
        self.wait_notes("custom", ["".join(self.readings)])
        self.clients.check()
        for name, count in callers.counts.items():
            self.assertEqual(count, self.clients.look(name)["changes"], name)
        self.assertEqual([], topics.read(self.bootstrap, "late"))

    def test_with_the_file_log(self):
        self.upgrade({})

    def test_with_the_kafka_log(self):
        self.upgrade({"journal": {"log": "kafka"}})


class WithoutAJournal(UpgradeCase):
    """The hosts' files give no type a durability, and leave `journal.mode` to its default."""

    new_version = NEW_VERSION

    def setUp(self):
        self.tables = {**modules(previous_release.MODULES[:1]), "types.register": {"shards": 3}}

    def restart(self, hosts, program):
        for host in hosts:
            if host.process is not None:
                self.assertEqual(0, host.stop(SECONDS))
        for host in hosts:
            host.program = program
            host.start()
        for host in hosts:
            host.wait_ready(SECONDS)

        def loses_state():
            answers = [host.ask("register", "0", "add", {"by": 1, "then": then}) for then in ("", "fail", "")]
            return [code for code, _ in answers] == [200, 500, 200] and answers[2][1]["changes"] == 1

        host.wait(loses_state, "a failed turn loses the state")

    def upgrade(self, hosts):
        self.restart(hosts, OLD)
        for program in (NEW, OLD, NEW):
            for host in hosts:
                self.restart([host], program)
        self.raise_version(hosts[0])
        self.restart(hosts[:1], NEW)
        self.restart(hosts, NEW)

    def test_a_standalone_host(self):
        self.upgrade([self.enterContext(shoal_host.Host(self.tables, takes_defaults=True))])

    def test_a_cluster(self):
        cluster = Cluster("ab", seeds=2, tables=self.tables, takes_defaults=True)
        self.addCleanup(cluster.close)
        self.upgrade(cluster.hosts)


class WithForwardedRecords(RoundsCase, UpgradeCase):
    new_version = NEW_VERSION

    def test_pending_records_keep_their_order_through_an_upgrade(self):
        self.enterContext(mock.patch.dict(os.environ, SHOAL_ROUNDS_MODULE=str(previous_release.ROUNDS)))
        self.prepare(3, shards=2)
        with mock.patch.object(shoal_host, "SHOAL", OLD):
            hosts = self.start_cluster()

        def close(key, closed):
            self.host.wait(lambda: self.host.ask("tally", key, "close", {"closed": closed})[0] == 200, key)

        def wait_pending(count):
            def pending():
                return sum(host.source()["forwards_pending"] for host in hosts)

            self.host.wait(lambda: pending() > count, f"more than {count} forwarded records are pending")
            return pending()

        for key in KEYS:
            close(key, True)
        self.send(3)
        wait_pending(0)
        for host in hosts:
            self.assertEqual(0, host.stop())
            host.program = NEW
            self.wait_ready(host.start())
            self.send()
        before = wait_pending(0)
        self.assertEqual(previous_release.VERSION, self.host.cluster()["cluster_version"])
        self.raise_version(self.host)
        self.send(10)
        wait_pending(before)
        for key in KEYS:
            close(key, False)
        self.send(3)
        self.expect()


class AtAnOlderVersion(unittest.TestCase):
    """The previous release runs a journal whose version nobody has raised."""

    def setUp(self):
        self.release = [release for release in samples.releases() if not samples.is_recent(release)][-1]
        self.version = int(samples.version_of(self.release))

    def start_old(self, host):
        host.program = OLD
        shutil.copy(previous_release.MODULES[0], host.folder / "durable.so")
        shutil.copy(previous_release.MODULES[2], host.folder / "meter.so")
        shutil.copy(previous_release.SHELF, host.folder / "shelf.so")
        samples.build_module(host.folder, samples.FOLDER / previous_release.NAME)
        self.assertEqual(self.version, host.start_ready().cluster_version())

    def test_a_new_member_exits_until_the_version_is_raised(self):
        old = self.enterContext(SampleHost())
        new = self.enterContext(SampleHost(name="new", directory=str(old.folder / "journal")))
        ports = free_ports(2)
        old.join(ports[0], ports[0])
        new.join(ports[1], ports[0])
        samples.unpack(self.release, "journal", old)
        self.start_old(old)
        self.assertEqual(78, new.start().process.wait(120), new.log())
        self.assertIn(f"go through {previous_release.NAME}, until", new.log())
        self.assertEqual(self.version, old.cluster_version())
        old.wait(lambda: old.shoal("cluster", "raise-version", samples.VERSION_MIN)[0] == 0, "the raise")
        new.check(self.release)

    def test_a_second_standalone_host_does_not_migrate_a_journal_in_use(self):
        broker = self.enterContext(Broker())
        old, new = (self.enterContext(SampleHost(broker=broker, name=name)) for name in ("old", "new"))
        samples.restore_topics(self.release, broker)
        self.start_old(old)
        self.assertEqual(78, new.start().process.wait(120), new.log())
        self.assertEqual(0, old.stop())
        self.start_old(old)
        self.assertEqual(0, old.stop())
        new.check(self.release, has_meter=True)


if __name__ == "__main__":
    requirements.main_guard(
        unittest.main, needs=lambda: (requirements.check(), environment.activate(), previous_release.build())
    )
