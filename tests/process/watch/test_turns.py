"""Goal: a watch shows each kind of turn with its changes and effects, and counts the turns that it drops.
Method: the command watches entities of a real host, which do not exist yet when the watch begins."""

import pathlib
import signal
import subprocess
import tempfile
import unittest

from watcher import SHOAL, TABLES, Watcher, act, child, wait_until

# isort: split
from shoal_host import Host


def total(before, after):
    return [{"field": "total", "before": before, "after": after}]


class Turns(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        file = cls.folder / "bootstrap"
        topics = [f"--topic={topic}:1" for topic in ("acts", "out", "acts.dead-letters")]
        kafka = child.start([SHOAL, "dev", "kafka", *topics, f"--bootstrap-file={file}"], cls.folder / "log")
        cls.addClassCleanup(kafka.wait)
        cls.addClassCleanup(kafka.kill)
        wait_until(file.exists, "the embedded Kafka has started")
        cls.bootstrap = file.read_text(encoding="utf-8").strip()
        tables = TABLES | {
            "kafka": {"bootstrap_servers": cls.bootstrap},
            "sources": [{"name": "acts", "topics": ["acts"], "type": "stated", "message": "act"}],
            "sinks": [{"name": "out", "topic": "out"}],
        }
        cls.host = cls.enterClassContext(Host(tables)).start_ready()

    def watch(self, kind, name, *options):
        address = f"--management=127.0.0.1:{self.host.port}"
        return self.enterContext(Watcher(kind, name, address, *(options or ["--format=json"])))

    def feed(self, *rows):
        (self.folder / "acts.csv").write_text("\n".join(["id,verb,amount", *rows, ""]), encoding="utf-8")
        target = ["--topic", "acts", "--key", "id", "--bootstrap", self.bootstrap]
        subprocess.run([SHOAL, "feed", "csv", self.folder / "acts.csv", *target], check=True, timeout=120)

    def expect(self, watch, **fields):
        turn = watch.next()
        self.assertEqual(fields, {name: turn.get(name) for name in fields}, turn)
        return turn

    def test_messages_replies_timers_and_failures(self):
        for kind in ("plain", "stated", "blocking"):
            with self.subTest(kind):
                watch = self.watch(kind, "a")
                act(self.host, kind, "bystander")
                act(self.host, kind, "a", "timer", 5)
                body = {"verb": "timer", "amount": 5}
                effects = [{"kind": "reply", "body": 5}, {"kind": "timer", "name": "soon", "delay_ms": 1}]
                turn = self.expect(watch, kind="ask", name="act", sender="client", body=body, effects=effects)
                self.assertGreater(turn["duration_ns"], 0)
                self.expect(watch, kind="timer", name="soon", outcome="ok", changes=total(5, 6))

                self.host.shoal("tell", kind, "a", "act", '{"verb": "ask", "amount": 0}')
                ask = {"kind": "ask", "name": "act", "to": "plain/other", "body": {"verb": "", "amount": 0}}
                self.expect(watch, kind="tell", changes=[], effects=[ask])
                self.expect(watch, kind="reply", body=0, changes=total(6, 7))

                act(self.host, kind, "a", "refuse")
                act(self.host, kind, "a", amount="many")
                act(self.host, kind, "a", "fail")
                self.expect(watch, outcome="refused_by_turn", error="not wanted", changes=total(7, 8))
                self.expect(watch, outcome="undecodable")
                self.expect(watch, outcome="turn_failed", error="fail", changes=[], effects=[])

    def test_records_emits_and_reminders(self):
        watch = self.watch("stated", "fed")
        self.feed("fed,emit,2", "fed,remind,0")
        emit = {"kind": "emit", "to": "out", "key": "fed", "body": {"verb": "emit", "amount": 2}}
        offset = self.expect(watch, kind="record", effects=[emit])["record"]["offset"]
        turn = self.expect(watch, record={"topic": "acts", "partition": 0, "offset": offset + 1})
        self.assertEqual(["reminder"], [effect["kind"] for effect in turn["effects"]])
        self.expect(watch, kind="reminder", name="later", changes=total(2, 3), effects=[])

    def test_events_and_rows(self):
        act(self.host, "evented", "a", "first")
        watch = self.watch("evented", "a")
        act(self.host, "evented", "a", "second")
        effects = [
            {"kind": "event", "name": "acted", "body": {"verb": "second", "amount": 1}},
            {"kind": "erase_row", "body": {"map": "verbs", "key": 1, "value": "first"}},
            {"kind": "put_row", "body": {"map": "verbs", "key": 2, "value": "second"}},
        ]
        self.expect(watch, changes=total(1, 2), effects=effects)
        self.host.shoal("entity", "set", "evented", "a", "--map=verbs", "--key=2", "--delete", "--yes")
        self.expect(watch, kind="set", name="verbs[2]", changes=[{"field": "", "before": "second"}])

    def test_an_edit_appears_but_its_preview_does_not(self):
        for kind in ("stated", "blocking"):
            act(self.host, kind, "edited")
            watch = self.watch(kind, "edited")
            self.host.shoal("entity", "set", kind, "edited", "--patch", '{"total": 8}')
            self.host.shoal("entity", "set", kind, "edited", "--patch", '{"total": 9}', "--yes")
            self.expect(watch, kind="set", outcome="ok", changes=total(1, 9))

    def test_a_stop_and_the_rejected_and_replayed_input_of_a_parked_entity(self):
        watch = self.watch("stated", "stops")
        act(self.host, "stated", "stops", "stop")
        self.expect(watch, effects=[{"kind": "reply", "body": 1}, {"kind": "stop"}])
        self.assertEqual(["evented/last"], [one["to"] for one in self.expect(watch, kind="stop")["effects"]])
        act(self.host, "stated", "stops")
        self.expect(watch, changes=total(1, 2))
        self.host.shoal("entity", "park", "stated", "stops")
        act(self.host, "stated", "stops")
        self.expect(watch, kind="ask", outcome="parked", body={"verb": "add", "amount": 1})
        self.feed("stops,add,5")
        self.expect(watch, kind="record", outcome="parked")
        self.host.shoal("entity", "unpark", "stated", "stops")

        def is_replayed():
            self.host.shoal("dead-letters", "replay", "--type=stated", "--id=stops", "--yes")
            return '"replay"' in watch.text()

        self.host.wait(is_replayed, "the dead letter is stored and replayed", every=0.5)
        self.expect(watch, kind="replay", name="act", changes=total(2, 7))

    def test_each_turn_of_a_hot_entity_is_shown_or_counted(self):
        sender, receiver = self.watch("stated", "teller"), self.watch("stated", "told")
        act(self.host, "stated", "teller", "tell", 1_000)
        self.expect(sender, notes=["969 more effects"])
        turns = 0
        while turns < 1_000:
            line = receiver.next()
            turns += line["dropped_before"]
            if line["kind"] != "dropped":
                turns += 1
                self.assertEqual("stated/teller", line["sender"])
                self.assertEqual(total(turns - 1, turns), line["changes"])
        self.assertEqual(1_000, turns)

    def test_a_large_state_is_not_compared(self):
        watch = self.watch("plain", "large")
        for verb in ("grow", "add"):
            act(self.host, "plain", "large", verb)
            self.assertIn("256 KiB", self.expect(watch, outcome="ok", changes=[])["notes"][0])

    def test_the_text_has_no_control_characters(self):
        counted, endless = self.watch("plain", "text", "--count", 2), self.watch("plain", "text")
        act(self.host, "plain", "text", amount=2**62 + 1)
        act(self.host, "plain", "text", "fail\x1b[2J\x9b\n")
        self.assertEqual(0, counted.process.wait(60))
        self.assertRegex(counted.text(), r"\d\.\d{3}Z ask act from client \(.*s\) \{")
        self.assertIn(f"\n    total: 0 -> {2**62 + 1}\n    reply {2**62 + 1}\n", counted.text())
        self.assertIn(r"    turn_failed: fail\u001b[2J\u009b\u000a", counted.text())
        self.assertNotRegex(counted.text(), "[\x1b\x9b]")
        self.expect(endless, outcome="ok")
        endless.process.send_signal(signal.SIGINT)
        self.assertEqual(0, endless.process.wait(60))

    def test_bad_input(self):
        code, _, errors = self.host.shoal("entity", "watch", "nothing", "a")
        self.assertEqual((1, True), (code, "nothing" in errors), errors)
        self.assertEqual(400, self.host.get("/v1/entities/plain/a/turns?cursor=1-x")[0])


if __name__ == "__main__":
    unittest.main()
