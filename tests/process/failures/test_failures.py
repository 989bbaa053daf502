"""Goal: an entity in trouble is named and the rest goes on. Method: a real host with a module that fails and
blocks when it is told so; it is asked and looked at by the command line and over HTTP."""

import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

from shoal_host import SHOAL, Host  # noqa: E402

MODULE = os.environ["SHOAL_TROUBLE_MODULE"]
GRACE_MS = 5_000  # the steps of a stop that do end have to do so within it, also on a machine that stalls


class Failures(unittest.TestCase):
    def start_host(self, lanes=1, policy=None, config=None, **node):
        tables = {"modules": [{"path": MODULE, "config": config or {}}]}
        if policy:
            tables["types.trouble"] = policy
        host = Host(tables, lanes=lanes, **node)
        self.addCleanup(host.close)
        return host.start_ready()

    def metric(self, host, sample):
        lines = host.get("/metrics")[1].splitlines()
        return [float(line.split(" ")[1]) for line in lines if line.startswith(sample + " ")][0]

    def ask_in_vain(self, host, *words):
        """The host says that the deadline of this ask has passed."""

        def answered():
            done = host.shoal("ask", "trouble", *words, "--timeout", "200ms")
            return None if done[0] == os.EX_UNAVAILABLE else done  # the command gives a stalled host up

        code, _, err = host.wait(answered, "the host answers the command")
        self.assertEqual(1, code)
        self.assertIn("(HTTP 504)", err)

    def test_a_metric_with_too_many_label_values_overflows_and_is_named(self):
        host = self.start_host(config={"callers": 2_005})
        series = 'shoal_module_calls_total{module="trouble",'
        self.assertEqual(2_001, host.get("/metrics")[1].count("\n" + series))
        self.assertEqual(5, self.metric(host, series + 'generation="1",overflow="true"}'))
        self.assertEqual(1, self.metric(host, series + r'caller="\"\n2005",generation="1"}'))
        host.wait(lambda: "[metric_overflow]" in host.shoal("why")[1], "the overflow is reported", every=0.2)
        self.assertIn("calls_total of module trouble", host.shoal("why")[1])

    def test_parked_entities_are_shown_and_let_go_on(self):
        host = self.start_host(lanes=2, policy={"on_failure": "park"})
        self.assertEqual((0, "no parked entities\n", ""), host.shoal("entity", "parked", "trouble"))
        for entity in ("a b", "c", "d", "e"):
            self.assertEqual(1, host.shoal("ask", "trouble", entity, "fail", '"told so"')[0])
        code, out, _ = host.shoal("entity", "parked", "trouble", "--format", "json")
        parked = json.loads(out)
        self.assertEqual((0, ["a%20b", "c", "d", "e"]), (code, [one["id"] for one in parked["parked"]]))
        self.assertEqual({"told so"}, {one["reason"] for one in parked["parked"]})
        self.assertEqual({1}, {one["failures"] for one in parked["parked"]})
        self.assertFalse(parked["truncated"])
        self.assertEqual(4, host.status()["types"][0]["parked"])
        codes = {warning["code"] for warning in host.status()["issues"]}
        self.assertEqual({"dead_letters", "parked_entities"}, codes)
        code, out, _ = host.shoal("status")
        self.assertEqual(0, code)
        self.assertRegex(out, "warning: type trouble has 4 parked .*: run 'shoal entity parked trouble'")
        self.assertEqual(4, self.metric(host, 'shoal_type_parked_entities{type="trouble"}'))

        code, out, err = host.shoal("ask", "trouble", "a b", "ping")
        self.assertEqual((1, ""), (code, out))
        self.assertIn("parked after a failure: told so", err)
        self.assertEqual(1, self.metric(host, 'shoal_message_dead_letters_total{reason="parked"}'))
        self.assertEqual(1, host.status()["message_dead_letters"]["parked"])

        self.assertEqual((0, "unparked\n", ""), host.shoal("entity", "unpark", "trouble", "a b"))
        self.assertEqual((0, '"pong"\n', ""), host.shoal("ask", "trouble", "a b", "ping"))
        self.assertEqual(3, host.status()["types"][0]["parked"])
        code, _, err = host.shoal("entity", "unpark", "trouble", "a b")
        self.assertEqual(1, code)
        self.assertIn("is not parked", err)
        code, out, err = host.shoal("entity", "parked", "trouble", "--limit", "2")
        self.assertEqual((0, 3), (code, len(out.splitlines())))
        self.assertIn("there are more", err)
        self.assertEqual(0, host.stop())

    def test_a_host_that_runs_alone_is_the_home_of_all_its_shards(self):
        host = self.start_host(lanes=2, policy={"shards": 3})
        self.assertEqual(0, host.shoal("ask", "trouble", "a b", "ping")[0])
        shards = json.loads(host.shoal("shard", "list", "trouble", "--format", "json")[1])["shards"]
        seen = [(one["shard"], one["home"]["name"], one["phase"]) for one in shards]
        self.assertEqual([(shard, "test", "open") for shard in range(3)], seen)
        self.assertEqual(1, sum(one["entities"] for one in shards))
        self.assertEqual(3, host.status()["types"][0]["shards_here"])
        self.assertEqual(404, host.get("/v1/shards/nothing")[0])

    def test_a_receipt_says_what_became_of_a_tell(self):
        host = self.start_host(policy={"on_failure": "park"})

        def tell(level, entity, *message):
            return host.shoal("tell", "trouble", entity, *message, "--receipt", level)

        self.assertEqual((0, "accepted\n", ""), tell("none", "a b", "ping"))
        self.assertEqual((0, "processed\n", ""), tell("processed", "a b", "ping"))
        code, out, err = tell("persisted", "a b", "ping")
        self.assertEqual((1, ""), (code, out))
        self.assertIn('the durability of type trouble is none: use "processed" (HTTP 501)', err)
        self.assertIn("turn_failed: told so (HTTP 500)", tell("processed", "c", "fail", '"told so"')[2])
        self.assertEqual((0, "accepted\n", ""), tell("accepted", "a b", "fail", '"told so"'))
        for level in ("accepted", "processed"):
            self.assertIn("parked after a failure: told so (HTTP 422)", tell(level, "a b", "ping")[2])
        counts = host.status()["message_dead_letters"]
        self.assertEqual((2, 2), (counts["turn_failed"], counts["parked"]))
        self.assertEqual(0, host.stop())

    def test_a_turn_that_does_not_end_is_named_and_the_host_stays_alive(self):
        host = self.start_host(turn_warning="300ms")
        fifo = host.folder / "fifo"
        os.mkfifo(fifo)
        self.assertIsNone(host.status()["lanes"][0]["stuck"])
        body = json.dumps(str(fifo))

        def block():
            """An ask that the lane finds after its deadline gets no turn, and the fifo does not open."""
            self.ask_in_vain(host, "a b", "block", body)
            return os.open(fifo, os.O_WRONLY | os.O_NONBLOCK)

        writer = host.wait(block, "the turn has begun")
        stuck = host.wait(lambda: host.status()["lanes"][0]["stuck"], "the turn is named")
        self.assertEqual(("trouble", "a%20b", 3), (stuck["type"], stuck["id"], stuck["id_bytes"]))
        self.assertEqual(("trouble", "1.2.3", False), (stuck["module"], stuck["version"], stuck["on_stop"]))
        self.assertGreaterEqual(self.metric(host, 'shoal_lane_turn_seconds{lane="0"}'), 0.3)
        code, text = host.get("/readyz?verbose")
        self.assertEqual(503, code)
        self.assertEqual(200, host.get("/livez")[0])
        self.assertIn("[-]lanes failed: lane 0 has been running one turn for", text)
        self.assertIn("type trouble, entity a%20b, module trouble 1.2.3", text)
        host.wait(lambda: "entity a%20b, module trouble 1.2.3" in host.log(), "the log names the turn")
        self.assertEqual(1, host.log().count("has been running one turn"))
        self.ask_in_vain(host, "other", "ping")
        self.assertEqual(10, host.shoal("status")[0])

        os.close(writer)
        host.wait(lambda: host.get("/readyz")[0] == 200, "the lane goes on")
        self.assertIsNone(host.status()["lanes"][0]["stuck"])
        self.assertEqual((0, '"pong"\n', ""), host.shoal("ask", "trouble", "other", "ping"))
        self.assertEqual(0, host.stop())

    def test_why_explains_an_entity_behind_a_lane_that_hangs(self):
        host = self.start_host(turn_warning="300ms", policy={"on_failure": "park"})
        code, out, _ = host.shoal("why", "trouble", "c")
        self.assertEqual((0, "trouble c was not found"), (code, out.splitlines()[0]))
        self.assertEqual(1, host.shoal("ask", "trouble", "c", "fail", '"told so"')[0])
        fifo = host.folder / "fifo"
        os.mkfifo(fifo)

        def block():
            self.ask_in_vain(host, "a b", "block", json.dumps(str(fifo)))
            return os.open(fifo, os.O_WRONLY | os.O_NONBLOCK)

        self.addCleanup(os.close, host.wait(block, "the turn has begun"))
        host.wait(lambda: host.status()["lanes"][0]["stuck"], "the turn is named")
        code, out, _ = host.shoal("why", "trouble", "c", "--json")
        answer = json.loads(out)
        (issue,) = (one for one in answer["issues"] if one["code"] != "dead_letters")
        self.assertEqual((10, "turn_stuck", "error"), (code, issue["code"], issue["severity"]))
        self.assertEqual(("trouble a%20b", "test"), (issue["about"], issue["host"]))
        self.assertIn({"name": "parked", "value": "unknown, because its lane is busy"}, answer["facts"])
        self.assertIn("error [turn_stuck] lane 0 has been running", host.shoal("why", issue["about"])[1])

    def test_entities_that_do_not_stop_in_time_are_stopped_counted_and_named(self):
        policy = {"stop_message": "linger", "stop_timeout": "50ms", "shards": 1}
        host = self.start_host(policy=policy)
        count, counter = 12, 'shoal_type_stop_timeouts_total{type="trouble"}'
        self.assertEqual(0, self.metric(host, counter))
        for number in range(count):
            self.assertEqual(0, host.shoal("tell", "trouble", f"a {number}", "passivate")[0])
        host.wait(lambda: self.metric(host, counter) == count, "all are counted")
        host.wait(lambda: host.status()["entities"] == 0, "all are gone")
        self.assertEqual(1, self.metric(host, 'shoal_module_made_total{module="trouble",generation="1"}'))
        self.assertEqual(count, host.status()["types"][0]["stop_timeouts_total"])
        named = "type trouble, entity a 0, module trouble 1.2.3: the entity has not stopped within 50 ms"
        host.says(named)
        host.says("or raise types.trouble.stop_timeout")

        def told():
            more = re.findall(r"lane 0: (\d+) more entities did not stop in time", host.log())
            return host.log().count("the entity has not stopped within") + sum(map(int, more))

        host.wait(lambda: told() == count, "each is named or told as one of a number")
        self.assertEqual(0, host.stop())

    def test_dead_letters_are_shown_and_followed(self):
        host = self.start_host(lanes=2, policy={"on_failure": "park"})
        self.assertEqual((0, "", ""), host.shoal("dead-letters", "recent"))
        for entity in ("a b", "c"):
            self.assertEqual(1, host.shoal("ask", "trouble", entity, "fail", '"told so"')[0])
        code, out, _ = host.shoal("dead-letters", "recent")
        self.assertEqual(0, code)
        self.assertRegex(
            out.splitlines()[0],
            r"^\d{4}-.*Z ask trouble/a%20b fail, 7 bytes: turn_failed: told so$",
        )
        words = [SHOAL, "dead-letters", "recent", "-f", "100ms", "--format", "json"]
        words += ["--management", f"127.0.0.1:{host.port}"]
        with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as follower:
            try:
                first = [json.loads(follower.stdout.readline()) for _ in range(2)]
                self.assertEqual([1, 2], [letter["number"] for letter in first])
                self.assertEqual(1, host.shoal("ask", "trouble", "c", "ping")[0])
                third = json.loads(follower.stdout.readline())
            finally:
                follower.terminate()
        shown = [third[member] for member in ("number", "reason", "id", "message")]
        self.assertEqual([3, "parked", "c", "ping"], shown)
        self.assertEqual(0, follower.returncode)
        page = json.loads(host.get("/v1/dead-letters?after=1&limit=1")[1])
        self.assertEqual([2], [letter["number"] for letter in page["dead_letters"]])
        self.assertEqual(("2", 0), (page["last"], page["missed"]))
        self.assertEqual(0, host.stop())

    def test_an_on_stop_that_does_not_end_is_named_as_that_and_what_comes_waits_for_it(self):
        host = self.start_host(turn_warning="300ms", progress_warning="600ms", turn_timeout="0s")
        fifo = host.folder / "fifo"
        os.mkfifo(fifo)
        body = json.dumps(str(fifo))
        self.assertEqual(0, host.shoal("ask", "trouble", "a b", "block_at_stop", body)[0])
        self.assertEqual(0, host.shoal("tell", "trouble", "a b", "passivate")[0])
        writer = host.wait(lambda: os.open(fifo, os.O_WRONLY | os.O_NONBLOCK), "on_stop has begun")
        stuck = host.wait(lambda: host.status()["lanes"][0]["stuck"], "on_stop is named")
        self.assertEqual(("trouble", "a%20b", True), (stuck["type"], stuck["id"], stuck["on_stop"]))
        self.assertIn("now in on_stop, for", host.get("/readyz?verbose")[1])
        host.wait(lambda: host.get("/livez")[0] == 503, "the host asks for a restart")
        host.wait(lambda: "now in on_stop, for" in host.log(), "the log names it")
        host.says("type trouble, entity a%20b, module trouble 1.2.3")
        self.ask_in_vain(host, "a b", "ping")
        os.close(writer)
        host.wait(lambda: host.get("/readyz")[0] == 200, "the lane goes on")
        self.assertEqual((0, '"pong"\n', ""), host.shoal("ask", "trouble", "a b", "ping"))
        self.assertEqual(0, host.stop())

    def test_a_stop_names_what_does_not_end(self):
        fifos = pathlib.Path(tempfile.mkdtemp(prefix="shoal-trouble-"))
        self.addCleanup(shutil.rmtree, fifos)
        os.mkfifo(fifos / "module")
        os.mkfifo(fifos / "entity")
        whole = {"fifo_at_end": str(fifos / "module")}
        host = self.start_host(config=whole, shutdown_grace=f"{GRACE_MS}ms")
        self.assertEqual(1, host.stop())
        host.says("forced shutdown: a loaded module did not stop")
        host = self.start_host(shutdown_grace=f"{GRACE_MS}ms")
        body = json.dumps(str(fifos / "entity"))
        self.assertEqual(0, host.shoal("ask", "trouble", "a", "block_at_stop", body)[0])
        self.assertEqual(1, host.stop())
        waiting = "waiting for lane 0: the last turns of its entities"
        host.says("stopping: waiting for lane 0: ")  # with the step that the lane has reached after a second
        host.says(f"forced shutdown (the grace period has expired) while {waiting}")

    def test_why_names_what_a_stop_is_waiting_for(self):
        host = self.start_host(turn_warning="300ms", shutdown_grace="2m")
        fifo = host.folder / "fifo"
        os.mkfifo(fifo)
        self.assertEqual(0, host.shoal("ask", "trouble", "a", "block_at_stop", json.dumps(str(fifo)))[0])
        host.process.send_signal(signal.SIGTERM)
        named = "host test is shutting down", "it is waiting for lane 0: ", "[turn_stuck]"
        host.wait(lambda: all(words in host.shoal("why")[1] for words in named), "it is named", every=0.5)
        self.assertEqual(200, host.get("/livez")[0])

    def test_a_stop_does_not_wait_for_a_module_that_does_not_begin(self):
        folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-trouble-"))
        self.addCleanup(shutil.rmtree, folder)
        fifo = folder / "fifo"
        os.mkfifo(fifo)
        tables = {"modules": [{"path": MODULE, "config": {"fifo_at_begin": str(fifo)}}]}
        host = Host(tables, shutdown_grace=f"{GRACE_MS}ms")
        self.addCleanup(host.close)
        host.start()
        # This fails until the module has its end, and keeps it there.
        writer = host.wait(lambda: os.open(fifo, os.O_WRONLY | os.O_NONBLOCK), "the module is being loaded")
        self.addCleanup(os.close, writer)
        reason = f"module {MODULE} is being loaded"
        host.wait(lambda: reason in host.get("/readyz?verbose")[1], "the host says what it waits for")
        host.process.send_signal(signal.SIGTERM)
        self.assertEqual(1, host.process.wait(60))
        host.says(f"forced shutdown: module {MODULE}, which is being loaded, did not stop")


if __name__ == "__main__":
    unittest.main()
