"""Goal: a source's format converts, waits, fails and crashes as docs/guide/formats.md says, and no record is
lost or reordered. Method: real hosts run the module "clicks" behind tagged_module.cpp, whose tags select the
faults."""

import json
import os
import pathlib
import shlex
import tempfile
import unittest

import child
import requirements
import topics
from clicks_case import BEGIN_MS, MODULE, ClicksCase
from shoal_host import SHOAL, Host

CLICK = "click|{}"


def move(region, tag="move"):
    return f"{tag}|{json.dumps({'region': region})}"


class FormatCase(ClicksCase):
    def prepare(self, durability="state", source=None, **user):
        """The topic `moves` has both messages. The users `a` and `c` are in different partitions."""
        self.begin(self._testMethodName[5:40])
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.gate = self.directory / "gate"
        self.settings = {"gate": str(self.gate)}
        self.all = self.tables(durability, **user)
        self.all["modules"].append({"path": os.environ["SHOAL_TAGGED_MODULE"], "config": self.settings})
        self.source = self.all["sources"][1]
        self.source.update(format="tagged", messages={"click": "click"}, dead_letter_topic=self.topic("dead"))
        self.source.update(source or {})
        if "source_order" not in user:
            del self.all["sources"][0]

    def start(self):
        self.running = self.enterContext(Host(self.all, lanes=2, accept_modules=True)).start_ready()
        return self.running

    def put(self, key, *values):
        self.produce(self.topic("moves"), [(key, value) for value in values])

    def expect_clicks(self, *regions):
        records = self.wait_emitted(self.running, "users", len(regions))
        self.assertEqual(list(regions), [json.loads(one.value)["region"] for one in records])
        return records

    def waiting(self, cause):
        def issue():
            issues = json.loads(self.running.get("/v1/why")[1]).get("issues", [])
            waits = (one for one in issues if one["code"] == "format_waiting")
            return next((one for one in waits if cause in one["cause"]), None)

        return self.running.wait(issue, f"a partition waits: {cause}", 120, every=0.1)

    def shoal(self, *words, code=0):
        found, out, errors = self.running.shoal(*words, "--format", "json", seconds=300)
        self.assertEqual(code, found, out + errors + self.running.log())
        return json.loads(out)

    def replay(self, code=0):
        counts = self.shoal("dead-letters", "replay", "--yes", code=code)
        return {name: count for name, count in counts.items() if count}

    def wait_pending(self, count):
        self.running.wait_equal(count, lambda: self.shoal("dead-letters")["pending"], "pending dead letters")

    def fix_format(self):
        self.settings["is_fixed"] = True
        self.apply()

    def apply(self):
        self.running.apply({name: table for name, table in self.all.items() if name != "kafka"})

    def check_letters(self, durability):
        self.prepare(durability)
        refused = [move("two", "huge"), move("three", "bad")]
        self.put("a", move("one", "large"), *refused, None, CLICK)
        self.start()
        self.expect_clicks("one")
        self.wait_pending(3)
        letters = self.wait_emitted(self.running, "dead", 3)
        self.assertEqual([*map(str.encode, refused), None], [one.value for one in letters])
        reasons = [one.headers["shoal-reason"] for one in letters]
        self.assertEqual([b"undecodable", b"undecodable", b"null_value"], reasons)
        self.assertIn(b"16 MiB", letters[0].headers["shoal-error"])
        self.assertEqual(b"format tagged: a bad tag", letters[1].headers["shoal-error"])
        self.shoal("dead-letters", "discard", "--reason", "null_value", "--yes")
        self.assertEqual({"failed_again": 2}, self.replay(code=1))
        self.wait_pending(2)
        self.fix_format()
        self.assertEqual({"replayed": 2}, self.replay())
        self.put("a", CLICK, move("four", "bad"), CLICK)
        self.expect_clicks("one", "three", "four")

    def check_waiting(self):
        self.put("a", move("one"), CLICK, move("two", "late"), CLICK, move("three", "never"), CLICK)
        host = self.start()
        self.waiting("format tagged: the tag late is unknown")
        self.expect_clicks("one")
        self.put("c", CLICK)
        self.expect_clicks("one", "unknown")
        self.assertEqual(0, host.stop())
        host.start_ready()
        self.waiting("late")
        self.gate.touch()
        self.shoal(*shlex.split(self.waiting("never")["command"])[1:], "--yes")
        self.expect_clicks("one", "unknown", "two", "two")
        (letter,) = self.wait_emitted(host, "dead", 1)
        self.assertEqual(b"skipped", letter.headers["shoal-reason"])
        self.assertEqual(move("three", "never").encode(), letter.value)


class Formats(FormatCase):
    def test_dead_letters_are_replayed_through_a_fixed_format(self):
        self.check_letters("state")

    def test_a_partition_waits_alone_and_in_order(self):
        self.prepare()
        self.check_waiting()


class MoreFormats(FormatCase):
    def test_a_header_selects_the_message(self):
        self.prepare(source={"format": "", "message_header": "ce_type"})
        self.source["messages"] = {"com.shop.Click": "click", "com.shop.Move": self.source["message"]}
        producer = topics.producer(self.bootstrap)

        def send(value, *types):
            producer.produce(self.topic("moves"), value, "a", headers=[("ce_type", one) for one in types])
            self.assertEqual(0, producer.flush(60))

        send('{"region":"one"}', "com.shop.Move")
        send('{"region":"ignored"}', "com.shop.Move", "com.shop.Click")
        send('{"region":"two"}')
        send('{"region":"three"}', None)
        send("{}", "com.shop.Click")
        send('{"region":"unlisted"}', "com.shop.Tap")
        self.start()
        self.expect_clicks("one", "three")
        self.wait_pending(1)
        self.source["messages"]["com.shop.Tap"] = "click"
        self.apply()
        self.assertEqual({"replayed": 1}, self.replay())
        self.expect_clicks("one", "three", "three")
        self.source["format"] = "tagged"
        self.source["messages"]["click"] = "click"
        self.apply()
        send(move("four", "click"), "com.shop.Move")
        send(move("ignored"), "com.shop.Click")
        self.expect_clicks("one", "three", "three", "four")

    def test_a_new_source_of_declared_types_needs_their_format(self):
        def envelope(field, name, payload, **keywords):
            declared = {"field": field, "name": f"org.apache.kafka.connect.data.{name}", **keywords}
            return json.dumps(
                {"schema": {"type": "struct", "fields": [declared]}, "payload": {field: payload}}
            )

        def refusal():
            return self.running.apply(
                {name: one for name, one in self.all.items() if name != "kafka"}, code=1
            )

        self.prepare(source={"format": "", "messages": {}, "key_format": "json"})
        key = envelope("day", "Date", 20516, type="int32")
        self.put(key, envelope("region", "Decimal", "B88=", type="bytes", parameters={"scale": "2"}))
        application, self.all = self.all, {"kafka": self.all["kafka"], "journal": {"mode": "on"}}
        self.start()
        self.all = application
        for advice in (
            'Decimal, which would be misread: give the source format = "connect"',
            "key_format = ",
        ):
            self.assertIn(advice, refusal())
        self.all["modules"].append({"path": os.environ["SHOAL_CONNECT_MODULE"]})
        self.source["format"] = "connect"
        self.assertIn('Date, which would be misread: give the source key_format = "connect"', refusal())
        del self.source["key_format"]
        self.assertIn('part of the entity\'s id: give the source key_format = "connect"', refusal())
        self.source.update(key_format="connect", messages={"Click": "click"})
        self.apply()
        self.put(
            key, json.dumps({"schema": {"type": "struct", "name": "Click", "fields": []}, "payload": {}})
        )
        (click,) = self.expect_clicks("19.99")
        self.assertEqual(b"2026-03-04", click.key)
        self.source.update(format="", messages={})
        self.apply()  # only a new source is checked

    def test_dead_letters_without_durability(self):
        self.check_letters("none")

    def test_waiting_in_a_consumer_group(self):
        self.prepare("none", {"assignment": "group"})
        self.check_waiting()
        code, out, errors = self.running.shoal("dead-letters", "replay", "--yes", seconds=300)
        self.assertEqual(1, code)
        self.assertIn("the tag never is unknown", out + errors)
        self.wait_pending(1)

    def test_waiting_of_workers(self):
        self.prepare("none", workers="partitions")
        del self.all["types.user"]["partitioner"]
        self.check_waiting()

    def test_a_join_waits_for_its_partition(self):
        self.prepare(source_order="timestamp")
        producer = topics.producer(self.bootstrap)
        for step, value in enumerate([move("one"), move("two", "late"), move("three")]):
            producer.produce(self.topic("moves"), value, "a", timestamp=BEGIN_MS + 2 * step)
            producer.produce(self.topic("clicks"), "{}", "a", timestamp=BEGIN_MS + 2 * step + 1)
        self.assertEqual(0, producer.flush(60))
        self.start()
        self.waiting("late")
        self.gate.touch()
        self.expect_clicks("one", "two", "three")

    def test_a_waiting_partition_is_handed_over(self):
        self.prepare()
        self.put("a", CLICK, move("one", "late"), CLICK)
        first = self.running = self.member("a", self.all)
        self.waiting("late")
        self.running = self.member("b", self.all)
        self.wait_ready(self.running)
        self.assertEqual(0, first.stop())
        self.waiting("late")
        self.gate.touch()
        self.expect_clicks("unknown", "one")

    def test_a_replay_finds_an_entity_that_was_unknown(self):
        self.prepare(source={"key_format": "tagged"})
        users = [f"u{number}" for number in range(12)]
        for user in users:
            self.put(f'bad|"{user}"', CLICK)
        self.start()
        self.wait_pending(len(users))
        letters = topics.read(self.bootstrap, self.topic("dead"))
        self.assertEqual({"skipped": len(users)}, self.replay(code=1))
        self.fix_format()
        self.assertEqual({"replayed": len(users)}, self.replay())
        self.wait_pending(0)
        producer = topics.producer(self.bootstrap)
        for one in letters:
            producer.produce(self.topic("dead"), one.value, one.key, headers=one.headers)
        self.assertEqual(0, producer.flush(60))
        self.assertEqual({"already_settled": len(users)}, self.replay())
        clicks = self.expect_clicks(*["unknown"] * len(users))
        self.assertCountEqual(users, [one.key.decode() for one in clicks])

    def test_crashes_cost_their_records_and_then_stop_the_partitions(self):
        self.prepare()
        host = self.start()
        for crashes in range(1, 6):
            self.put("a", move("one", "fatal"))
            self.assertNotEqual(0, host.process.wait(120))
            self.assertIn("while converting the record at offset", host.log())
            host.start_ready()
            if crashes < 5:
                letters = self.wait_emitted(host, "dead", crashes)
                self.assertEqual(b"crashed", letters[-1].headers["shoal-reason"])
        self.waiting("shoal type resume user")
        self.assertEqual(0, host.shoal("type", "resume", "user")[0])
        self.wait_pending(5)
        self.assertEqual({"skipped": 5}, self.replay(code=1))
        self.fix_format()
        self.assertEqual({"replayed": 5}, self.replay())
        self.put("a", CLICK)
        self.expect_clicks("one")

    def test_a_replacement_that_crashes_is_rolled_back(self):
        self.prepare()
        self.settings["is_fixed"] = True
        host = self.start()
        self.settings["is_fixed"] = False
        self.apply()
        self.put("a", move("one", "fatal"), CLICK)
        self.assertNotEqual(0, host.process.wait(120))
        host.start_ready()
        self.expect_clicks("one")

    def test_a_forgotten_format_is_added_before_the_replay(self):
        self.prepare(source={"format": "", "messages": {}})
        self.put("a", move("one"), CLICK)
        self.start()
        self.wait_pending(2)
        self.source.update(format="tagged", messages={"click": "click"})
        self.apply()
        self.assertEqual({"replayed": 2}, self.replay())
        self.expect_clicks("one")

    def test_a_watch_and_a_rehearsal_see_converted_messages(self):
        self.prepare()
        host = self.start()
        shown = self.directory / "watch"
        words = ["entity", "watch", "user", "a", f"--management=127.0.0.1:{host.port}"]
        watch = child.start([SHOAL, *words], shown)
        self.addCleanup(watch.wait)
        self.addCleanup(watch.kill)
        host.wait(lambda: "watching" in shown.read_text(), "the watch has begun")
        self.put("a", move("one"), CLICK, "junk")
        host.wait(lambda: "there is no tag" in shown.read_text(), "the watch shows the dead letter")
        self.assertNotIn("move|", shown.read_text())
        report = self.shoal("module", "rehearse", MODULE)
        (user,) = [one for one in report["types"] if one["name"] == "user"]
        self.assertEqual((2, 0), (user["records"], user["rejected"]))
        self.assertEqual("same", report["verdict"])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
