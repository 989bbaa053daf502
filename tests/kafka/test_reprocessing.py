"""Goal: a pipeline on event time gives the same windows after a reset, an interrupted reset, an import and a
change of the application. Method: real hosts sum tolls in two stages, and are compared with a batch sum."""

import collections
import json
import os
import pathlib
import random
import subprocess
import sys
import time
import unittest

import requirements
import topics
from broker import free_ports
from host_case import HostCase
from shoal_host import SHOAL, Host, application_of

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member  # noqa: E402

MODULE = os.environ.get("SHOAL_TOLLS_MODULE", "")
UNTIMED_MODULE = os.environ.get("SHOAL_UNTIMED_TOLLS_MODULE", "")
REPEATS_MODULE = os.environ.get("SHOAL_REPEATS_MODULE", "")
SOURCES = ("booths", "ferries")
RESET = ("seek", *SOURCES, "--to", "earliest", "--reset-state")
BEGIN_MS = int(time.time() - 86_400) * 1000


class Reprocessing(HostCase):
    def setUp(self):
        self.prefix = self.id().rpartition(".")[2]
        topics.create(self.bootstrap, {self.topic(name): 2 for name in (*SOURCES, "totals")})
        self.cents = collections.Counter()  # by second
        self.checked = set()  # emit ids
        self.seeds = []

    def topic(self, name):
        return f"{self.prefix}.{name}"

    def tables(self):
        def source(name, **keys):
            own = {"name": name, "topics": [self.topic(name)], "group": self.topic(name), "message": "toll"}
            return {**own, "commit_interval": "50ms", "lateness": "0s", "idle_after": "never", **keys}

        return {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": MODULE}],
            "sources": [
                source("booths", type="booth", time="message", id="message"),
                source("ferries", type="ferry", time="timestamp"),
            ],
            "sinks": [{"name": "totals", "topic": self.topic("totals")}],
            "types.booth": {"durability": "state", "shards": 3},
            "types.ferry": {"durability": "state", "workers": "partitions"},
            "types.road": {"durability": "state", "shards": 2, "upstream": ["booth", "ferry"]},
        }

    def host(self, tables=None, **node):
        return self.enterContext(Host(tables or self.tables(), lanes=2, **node))

    def member(self, name, tables, role):
        port = free_ports(1)[0]
        self.seeds = self.seeds or [f"127.0.0.1:{port}"]
        journal = {"log": "kafka", "kafka_topic_prefix": f"{self.prefix}-journal-"}
        more = {"sharding": {"quiet_period": "100ms", "cooldown": "0s"}, "journal": journal}
        cluster = {"downing_stable_after": "10m", "roles": [role]}
        return self.enterContext(Member(name, port, self.seeds, cluster, {**tables, **more})).start()

    def send(self, seconds, sources=SOURCES, from_ms=0):
        producer = topics.producer(self.bootstrap)
        for second in seconds:
            for number in range(10):
                time_ms = BEGIN_MS + second * 1000 + from_ms + number
                toll = json.dumps({"booth": f"b{number}", "time_ms": time_ms, "cents": second + number})
                for name in sources:
                    producer.produce(self.topic(name), toll, partition=number % 2, timestamp=time_ms)
                    self.cents[second] += second + number
        self.assertEqual(0, producer.flush(60))

    def check_totals(self, host, seconds):
        """Exactly these windows have been emitted since the last check."""
        found = {}

        def totals():
            for record in topics.read(self.bootstrap, self.topic("totals")):
                if (emit := record.headers["shoal-emit-id"]) not in self.checked:
                    found[emit] = ((int(record.key) - BEGIN_MS) // 1000, json.loads(record.value)["cents"])
            return sorted(found.values())

        host.wait_equal([(second, self.cents[second]) for second in seconds], totals, "the totals")
        self.checked.update(found)

    def do(self, host, *words, code=0):
        exit_code, out, err = host.shoal("source", *words, seconds=300)
        self.assertEqual(code, exit_code, out + err + host.log())
        return out + err

    def wait_resettable(self, host):
        host.wait(lambda: host.shoal("source", "pause", *SOURCES, seconds=120)[0] == 0, "a pause", every=0.2)
        host.wait(lambda: "add --yes" in host.shoal("source", *RESET)[2], "all shards are open", every=0.2)

    def reprocess(self, host):
        self.wait_resettable(host)
        self.do(host, *RESET, "--yes")
        self.do(host, "resume", *SOURCES)

    def step(self, host, step, epoch=0):
        return json.loads(host.request("POST", "/v1/pipelines/road/reset", {"step": step, "epoch": epoch})[1])

    def begin_reset(self, host, *steps):
        """Does what a command would that is killed after these steps."""
        self.wait_resettable(host)
        types = [one for part in self.step(host, "inspect")["hosts"] for one in part["types"]]
        epoch = max(one["epoch"] for one in types) + 1
        for step in steps:
            self.assertEqual({None}, {part["obstacle"] for part in self.step(host, step, epoch)["hosts"]})
        return epoch

    def test_only_a_whole_reset_moves_backwards(self):
        self.send(range(5))
        host = self.host().start_ready()
        self.check_totals(host, range(4))
        self.do(host, "pause", "booths")
        for words in (["--to", "earliest"], ["--to", "0=3"], ["--to", "earliest", "--reset-state"]):
            refusal = self.do(host, "seek", "booths", *words, "--yes", code=1)
            self.assertIn(f"'shoal source {' '.join(RESET)}'", refusal)
        self.do(host, "pause", *SOURCES)
        seek = {"to": "earliest", "reset_state": True, "apply": True}
        self.assertIn("has not begun", host.request("POST", "/v1/sources/booths/seek", seek)[1])
        listed = "  booth (3 shards)\n  ferry (2 shards)\n  road (2 shards)\n"
        self.assertIn(listed, self.do(host, *RESET, code=1))
        self.assertIn(listed, self.do(host, *RESET, "--yes"))
        for name in ("booth", "road"):
            self.assertEqual([], json.loads(host.get(f"/v1/entities/{name}")[1])["ids"])
        self.do(host, "resume", *SOURCES)
        self.check_totals(host, range(4))

        self.do(host, "pause", *SOURCES)
        self.send([5, 6])
        self.do(host, "seek", *SOURCES, "--to", "latest", "--yes")
        self.do(host, "resume", *SOURCES)
        self.send([7, 8])
        self.check_totals(host, [4, 7])

    def test_a_seek_in_a_truncated_topic_stops_at_its_first_new_record(self):
        def send(*tolls):
            producer = topics.producer(self.bootstrap)
            for time_ms, cents in tolls:
                toll = json.dumps({"booth": "b", "time_ms": 0, "cents": cents})
                producer.produce(topic, toll, partition=0, timestamp=BEGIN_MS + time_ms)
            self.assertEqual(0, producer.flush(60))

        topic, tables = self.topic("ferries"), self.tables()
        tables["sources"][1]["lateness"] = "1s"
        kept = [(100, 1), (400, 2)]
        send(*kept, (300, 4))
        host = self.host(tables).start_ready()
        host.wait_equal(3, lambda: host.status()["sources"][1]["done_total"], "the records")
        self.assertEqual(0, host.stop())
        topics.delete(self.bootstrap, topic)
        topics.create(self.bootstrap, {topic: 2})
        send(*kept, (500, 8), (600, 16))
        self.wait_unhealthy(host.start(), "offset 2 differs")
        self.wait_resettable(host)
        for offset in (0, 1):
            refusal = self.do(host, "seek", "ferries", "--to", f"0={offset}", "--yes", code=1)
            self.assertIn(f"'--to {topic}/0=2'", refusal)
        self.do(host, "seek", "ferries", "--to", f"{topic}/0=2", "--yes")
        self.do(host, "resume", *SOURCES)
        self.cents[0] = 31
        self.send([3])
        self.check_totals(host, [0])

    def test_a_reset_makes_the_letters_of_forwarded_records_obsolete(self):
        def letters(*words):
            return json.loads(host.shoal("dead-letters", *words, "--format", "json", seconds=300)[1])

        def replay():
            totals = letters("replay", "--yes")
            return totals["replayed"], totals["failed_again"]

        def pending():
            causes = letters("list")["causes"]
            return sum(one["count"] for one in causes if one.get("obstacle") != "obsolete")

        def written():
            records = topics.read(self.bootstrap, self.topic("booths") + ".dead-letters")
            return len({record.headers["shoal-letter-id"] for record in records})

        self.send([0, 1, 2])
        host = self.host().start_ready()
        self.check_totals(host, range(2))
        self.send([1], ["booths"])
        host.wait_equal(10, pending, "the letters")
        self.wait_resettable(host)
        self.do(host, *RESET, "--yes")
        host.kill()
        self.wait_resettable(host.start())
        self.assertEqual(0, pending())
        self.assertEqual((0, 0), replay())

        self.do(host, "resume", *SOURCES)
        host.wait_equal(20, written, "the records are late again")
        self.assertEqual(10, pending())
        self.assertEqual(10, sum(replay()))  # each runs or is late, depending on its shard's watermark

    def test_rows_expire_alike_after_a_kill_and_a_reset(self):
        def send(seconds, booths=("a", "b", "c"), cents=1):
            producer = topics.producer(self.bootstrap)
            for second in seconds:
                for number, booth in enumerate(booths):
                    toll = {"booth": booth, "time_ms": BEGIN_MS + second * 1000, "cents": cents}
                    producer.produce(self.topic("booths"), json.dumps(toll), partition=number % 2)
            self.assertEqual(0, producer.flush(60))

        def passed():
            records = topics.read(self.bootstrap, self.topic("totals"))
            tolls = {one.headers["shoal-emit-id"]: json.loads(one.value) for one in records}
            return collections.Counter((toll["time_ms"] - BEGIN_MS) // 1000 for toll in tolls.values())

        def left():
            return json.loads(host.get("/v1/entities/booth")[1]).get("ids")

        tables = {
            key: table for key, table in self.tables().items() if key not in ("types.ferry", "types.road")
        }
        tables.update(modules=[{"path": REPEATS_MODULE}], sources=tables["sources"][:1])
        reset = ("seek", "booths", *RESET[3:])
        send(range(5))
        host = self.host(tables).start_ready()
        host.wait_equal({0: 3, 3: 3}, passed, "the first tolls")
        host.kill()
        send(range(5, 8))
        send([20], booths=("z", "z"), cents=0)
        host.start_ready()
        for runs in (1, 2):
            host.wait_equal(dict.fromkeys((0, 3, 6), 3 * runs), passed, "the tolls that are no repeats")
            host.wait_equal(["z"], left, "only the entity that has never had a row is left")
            host.kill()
            host.start_ready().wait_equal(["z"], left, "no entity has returned")
            if runs == 1:
                self.do(host, "pause", "booths")
                host.wait(lambda: "add --yes" in host.shoal("source", *reset)[2], "open shards", every=0.2)
                self.do(host, *reset, "--yes")
                self.do(host, "resume", "booths")

    def test_a_kill_after_any_step_of_a_reset_mixes_nothing(self):
        self.send(range(3))
        host = self.host().start_ready()
        self.check_totals(host, range(2))
        for last, steps in enumerate((["begin"], ["begin", "drain", "erase"]), start=3):
            epoch = self.begin_reset(host, *steps)
            if "erase" in steps:
                seek = {"to": "earliest", "reset_state": True, "apply": True}
                self.assertIn('"obstacle":null', host.request("POST", "/v1/sources/ferries/seek", seek)[1])
            self.do(host, "resume", *SOURCES)
            host.kill()
            self.send([last])
            host.start().wait(lambda: " ".join(RESET[:3]) in host.shoal("why")[1], "advice", 120, every=0.5)
            self.assertEqual([0, 0], [source["in_total"] for source in host.status()["sources"]])
            self.wait_resettable(host)
            self.do(host, *RESET, "--yes")
            for step in ("begin", "erase", "finish"):
                self.assertIsNotNone(self.step(host, step, epoch)["hosts"][0]["obstacle"])
            host.kill()
            self.wait_resettable(host.start())
            self.do(host, "resume", *SOURCES)
            self.check_totals(host, range(last))

    def test_kills_at_random_points_of_a_run_and_its_reset_mix_nothing(self):
        seed = random.randrange(1 << 32)
        print("seed", seed, flush=True)
        chance = random.Random(seed)
        tables = self.tables()
        tables["types.road"]["outputs"] = "exactly_once"
        self.send(range(300))
        host = self.host(tables).start()
        command = [SHOAL, "source", *RESET, "--yes", "--management", f"127.0.0.1:{host.port}"]
        for _ in range(6):
            self.wait_resettable(host)
            with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as reset:
                reset.stdout.readline()  # the list of types precedes the first step
                size = host.log_path.stat().st_size + chance.randrange(2000)  # each step is logged
                host.wait(lambda: host.log_path.stat().st_size >= size or reset.poll() is not None, "a step")
                host.kill()
            self.wait_resettable(host.start())
            self.do(host, "resume", *SOURCES)
            self.reprocess(host)
            count = chance.randrange(3000)
            host.wait(lambda: host.source()["in_total"] >= count, "some records are read")

        def all_totals():
            records = topics.read(self.bootstrap, self.topic("totals"), isolation="read_committed")
            return {((int(one.key) - BEGIN_MS) // 1000, json.loads(one.value)["cents"]) for one in records}

        self.send([300])
        host.wait_equal({(second, self.cents[second]) for second in range(300)}, all_totals, "all totals")
        for name in SOURCES:
            self.assertEqual([], topics.read(self.bootstrap, self.topic(name) + ".dead-letters"))

    def test_a_cluster_with_roles_is_reset_while_members_come_and_go(self):
        tables = self.tables()
        for name, role in (("booth", "in"), ("ferry", "in"), ("road", "out")):
            tables[f"types.{name}"]["role"] = role
        first = self.member("a", tables, "in")
        second = self.member("b", tables, "in")
        last = self.member("c", tables, "out")
        self.send(range(4))
        self.check_totals(first, range(3))
        second.wait_shards("ferry", {"a": 1, "b": 1})
        self.reprocess(last)
        self.check_totals(first, range(3))

        self.assertEqual(0, last.stop())
        self.send([3], ["ferries"], from_ms=500)
        self.do(first, "pause", *SOURCES)
        self.assertIn("shards of type road", self.do(first, *RESET, "--yes", code=1))
        other = {**tables, "types.road": {**tables["types.road"], "upstream": ["booth"]}}
        dissenter = self.member("d", other, "out")
        self.assertEqual(78, dissenter.process.wait(120))
        self.assertIn("upstream", dissenter.log())
        self.begin_reset(last.start(), "begin")
        self.assertEqual(0, second.stop())
        self.reprocess(first)
        self.send([4])
        self.check_totals(first, range(4))

    def test_a_stopped_shard_discards_the_tells_in_flight(self):
        self.send(range(3))
        host = self.host().start_ready()
        self.check_totals(host, range(2))
        epoch = self.begin_reset(host, "begin")
        tell = {"message": "toll", "body": {"cents": 7}, "receipt": "persisted"}
        self.assertLess(host.request("POST", "/v1/entities/ferry/0/tell", tell)[0], 300)
        self.assertIsNone(self.step(host, "drain", epoch)["hosts"][0]["obstacle"])
        self.assertNotIn("road", host.get("/v1/dead-letters")[1])  # the untimed tell would have failed

    def test_an_import_continues_the_open_windows(self):
        self.send(range(3))
        host = self.host().start_ready()
        self.check_totals(host, range(2))
        self.reprocess(host)
        self.check_totals(host, range(2))
        self.assertEqual(0, host.stop())
        export = str(host.folder / "export")
        self.assertEqual(0, host.run_with_configuration("journal", "export", "--to", export)[0])
        self.send([1], ["ferries"])
        self.send([3, 4])
        for resume in ("offset", "timestamp"):
            copy = self.host()
            words = ("journal", "import", "--from", export, "--resume", resume)
            code, text = copy.run_with_configuration(*words)
            self.assertEqual(0, code, text)
            self.check_totals(copy.start(), [2, 3])
            late = "type road: 10 of"  # the first stage has no window, and passes them on
            copy.wait(lambda copy=copy, late=late: late in str(copy.status()["issues"]), "the late records")
            self.assertEqual(0, copy.stop())

    def untimed(self):
        tables = self.tables()
        del tables["types.road"], tables["types.ferry"], tables["sources"][1]
        for key in ("time", "lateness", "idle_after"):
            del tables["sources"][0][key]
        return {**tables, "modules": [{"path": UNTIMED_MODULE}]}

    def test_an_application_grows_into_a_pipeline_and_back(self):
        self.send([0], ["booths"])
        host = self.host(self.untimed(), accept_modules=True).start_ready()
        host.wait_finished(10)
        self.do(host, "pause", "booths")
        whole = application_of(self.tables())
        half = application_of(self.tables())
        del half["types.ferry"], half["sources"][1], half["types.road"]["upstream"][1]
        self.assertIn("on_alarm", host.shoal("module", "load", MODULE)[2])
        host.apply(half, "--allow", "reset")
        self.do(host, "resume", "booths")
        self.send([1, 2], ["booths"])
        self.check_totals(host, [1])
        self.do(host, "pause", "booths")
        self.do(host, "seek", "booths", "--to", "earliest", "--reset-state", "--yes")
        self.do(host, "resume", "booths")
        self.check_totals(host, [0, 1])

        self.assertIn("--allow dead-letters", host.apply(whole, code=1))
        host.apply(whole, "--allow", "dead-letters", "--allow", "reset")
        self.send([3, 4])
        self.check_totals(host, [2, 3])
        whole["sources"][0]["lateness"] = "1s"
        host.apply(whole)
        self.send([5, 6, 7])
        self.check_totals(host, [4, 5])

        untimed = application_of(self.untimed())
        untimed.update({"types.ferry": whole["types.ferry"], "types.road": whole["types.road"]})
        untimed["sources"].append(whole["sources"][1])
        untimed["types.road"]["upstream"] = ["ferry"]
        host.apply(untimed, "--allow", "dead-letters", "--allow", "stored-data")
        self.wait_ready(host)

    def test_a_module_that_does_not_fit_its_keys_is_refused(self):
        without_time = self.tables()
        without_time["sources"][1]["time"] = "message"
        without_upstream = self.tables()
        del without_upstream["types.road"]["upstream"]
        for tables, words in ((without_time, "has no event_time()"), (without_upstream, "road.upstream")):
            host = self.host(tables)
            code, text = host.run_with_configuration("check-config")
            self.assertEqual(78, code, text)
            self.assertIn(words, text)
            self.wait_unhealthy(host.start(), words)
            host.kill()


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
