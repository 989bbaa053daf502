"""Goal: for everything that blocks, `shoal why` prints a command that turns exactly that into dead letters,
and a kill does not undo it. Method: blocked_module.cpp runs on a real broker whose output topic is compacted,
and so rejects records without a key. The tests run the printed commands."""

import json
import os
import pathlib
import random
import shlex
import sys
import tempfile
import unittest

import requirements
import shoal_host
import topics
from broker import free_ports
from host_case import HostCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import PATIENT, Member  # noqa: E402

DURABLE = {"durability": "state"}
EXACTLY_ONCE = {**DURABLE, "outputs": "exactly_once"}
SMALL = {"max.message.bytes": "5000"}
LARGE = random.Random(1).randbytes(10_000).hex()


class SkipCase(HostCase):
    def prepare(self, policy, kind="stage", partitions=1, letters=None):
        self.name = self.id().rpartition(".test_")[2][:40]
        self.out, self.dead = f"{self.name}.out", f"{self.name}.dead"
        topics.create(self.bootstrap, {self.name: partitions})
        topics.create(self.bootstrap, {self.dead: 1}, letters)
        topics.create(self.bootstrap, {self.out: 1}, {"cleanup.policy": "compact", **SMALL})
        source = {"name": "in", "topics": [self.name], "type": kind, "message": "do", "group": self.name}
        source["dead_letter_topic"] = self.dead
        module = os.environ["SHOAL_BLOCKED_MODULE"]
        self.tables = shoal_host.configuration(self.bootstrap, module, source, {"out": self.out})
        self.tables[f"types.{kind}"] = {"partitioner": "murmur2", **policy}
        self.tables["types.peer"] = {**DURABLE, "shards": 2}
        directory = self.enterContext(tempfile.TemporaryDirectory())
        self.tables["journal"] = {"lease": "100ms", "kafka_topic_prefix": self.name, "directory": directory}

    def start(self):
        host = shoal_host.Host(self.tables, lanes=2, progress_warning="2s", lag_warning="1s")
        self.host = self.enterContext(host)
        host.start()

    def begin(self, policy, *texts, **options):
        self.prepare(policy, **options)
        self.send(*texts)
        self.start()

    def send(self, *texts):
        self.produce(self.name, [("a b", text) for text in texts])

    def read(self, topic):
        """Returns the committed records. Only at-least-once output may repeat an id."""
        records = topics.read(self.bootstrap, topic, isolation="read_committed")
        if "outputs" in self.tables.get("types.stage", {}):
            return records
        return list({one.headers.get("shoal-emit-id", one.offset): one for one in records}.values())

    def expect(self, topic, texts):
        def values():
            return sorted(one.value.decode() for one in self.read(topic))

        self.host.wait_equal(sorted(texts), values, f"the records of {topic}")

    def printed(self, code, other_than=None):
        def command():
            for issue in json.loads(self.host.get("/v1/why")[1]).get("issues", []):
                words = shlex.split(issue["command"])[1:]
                if issue["code"] == code and words[:1] == ["skip"] and words != other_than:
                    return words
            return None

        return self.host.wait(command, f"{code} has a command", 120, every=0.1)

    def skip(self, command):
        """Returns the number of skipped items."""
        code, out, errors = self.host.shoal(*command, "--yes", "--format", "json", seconds=300)
        self.assertEqual(0, code, errors + self.host.log())
        return sum(one["skipped"] for one in json.loads(out)["blockages"])

    def skip_all(self, code, count):
        """A command covers only what had arrived when it was printed, so a slow host may need several."""
        command = None
        while count > 0:
            command = self.printed(code, command)
            count -= self.skip(command)
        self.assertEqual(0, count)
        return command

    def replay(self):
        code, out, errors = self.host.shoal("dead-letters", "replay", "--yes", seconds=300)
        self.assertEqual(0, code, out + errors)

    def kill(self):
        self.host.kill()
        self.host.start()

    def expect_stored(self, is_stored):
        letters = json.loads(self.host.get("/v1/dead-letters")[1])["dead_letters"]
        self.assertEqual({is_stored}, {one["stored"] for one in letters if one["reason"] == "skipped"})

    def check_emits(self, policy, count):
        good, bad = [f"good {n}" for n in range(count)], [f"keyless {n}" for n in range(count)]
        self.begin(policy, *(text for pair in zip(good, bad) for text in pair))
        code, out, errors = self.host.shoal(*self.printed("emits_rejected"))
        self.assertEqual((1, []), (code, self.read(self.dead)))
        self.assertIn("become dead letters", out)
        self.assertIn("add --yes", errors)
        self.assertNotIn("not stored", out)
        if policy:
            self.printed("journal_unavailable")
        command = self.skip_all("emits_rejected", count)
        self.expect_stored(True)
        self.kill()
        self.send("later")
        self.expect(self.out, [*good, "later"])
        self.send("keyless next")
        self.printed("emits_rejected")
        self.assertEqual(0, self.skip(command))
        self.expect(self.dead, bad)
        headers = self.read(self.dead)[0].headers
        self.assertEqual((b"skipped", b"out"), (headers["shoal-reason"], headers["shoal-sink"]))

    def check_turns(self, policy, kind):
        self.begin(policy, "retry 1", "retry 2", "after", kind=kind)
        first = self.printed("turns_retried")
        self.assertEqual(1, self.skip(first))
        second = self.printed("turns_retried", first)
        self.assertEqual(0, self.skip(first))
        self.expect(self.dead, ["retry 1"])
        self.assertEqual(1, self.skip(second))
        if policy:
            self.kill()
        self.expect(self.out, ["after"])
        self.expect(self.dead, ["retry 1", "retry 2"])

    def check_letter_in_log(self, policy):
        self.begin(policy, LARGE, letters=SMALL)
        self.skip_all("emits_rejected", 1)
        self.kill()
        self.send("after")
        self.expect(self.out, ["after"])
        self.expect(self.dead, [])
        letters = json.loads(self.host.get("/v1/dead-letters")[1])["dead_letters"]
        self.assertEqual([("emit", len(LARGE))], [(one["kind"], one["body_bytes"]) for one in letters])
        topics.alter(self.bootstrap, self.out, {"max.message.bytes": "100000"})
        self.replay()
        self.expect(self.out, ["after", LARGE])


class Skip(SkipCase):
    def test_emits_in_transactions(self):
        self.check_emits(EXACTLY_ONCE, 2)

    def test_retried_turns(self):
        self.check_turns(DURABLE, "stage")
        self.wait_ready(self.host)
        for name in ("turn", "turn:1:5", "what:0:5"):
            code, _, errors = self.host.shoal("skip", "stage", name, "--yes")
            self.assertEqual(1, code)
            self.assertIn(f"'{name}' is not the name of a blockage", errors)

    def test_retrying_asks(self):
        self.begin(DURABLE, "ask 1", "ask 2", "ask 3")
        oldest = self.printed("asks_retried")
        self.assertEqual(1, self.skip(oldest))
        self.expect_stored(True)
        self.kill()
        self.printed("asks_retried")
        self.assertEqual(0, self.skip(oldest))
        self.expect(self.dead, ["ask 1"])

        def all_asks():
            return [word for word in self.host.shoal("skip", "stage")[1].split() if word.startswith("asks:")]

        self.assertEqual(2, self.skip(["skip", "stage", *self.host.wait(all_asks, "both asks fail")]))
        self.send("after")
        self.expect(self.out, ["the deadline passed"] * 3 + ["after"])
        self.expect(self.dead, ["ask 1", "ask 2", "ask 3"])


class SkipMore(SkipCase):
    def test_many_durable_emits(self):
        self.check_emits(DURABLE, 200)

    def test_many_emits_without_a_log(self):
        self.check_emits({}, 200)

    def test_replayed_emit_without_a_log(self):
        self.begin({}, LARGE)
        self.skip_all("emits_rejected", 1)
        self.expect(self.dead, [LARGE])
        self.assertIn("1 skipped", self.host.shoal("dead-letters", "replay", "--yes", seconds=300)[1])
        topics.alter(self.bootstrap, self.out, {"max.message.bytes": "100000"})
        self.host.wait(lambda: self.host.shoal("dead-letters", "replay", "--yes")[0] == 0, "it is replayed")
        self.replay()
        self.expect(self.out, [LARGE])

    def test_repaired_topic_needs_no_command(self):
        self.begin({}, "keyless")
        self.printed("emits_rejected")
        self.send("after")
        topics.alter(self.bootstrap, self.out, {"cleanup.policy": "delete"})
        self.expect(self.out, ["keyless", "after"])
        self.wait_ready(self.host)

    def test_transactions_to_a_removed_sink(self):
        texts = [f"keyless {n}" for n in range(2_000)]
        self.begin(EXACTLY_ONCE, *texts)
        self.host.wait_finished(len(texts))
        self.assertEqual(0, self.host.stop())
        del self.tables["sinks"]
        self.tables["application"] = {"allow": ["remove=out"]}
        self.start()
        self.skip_all("emits_rejected", len(texts))
        self.expect(self.dead, texts)

    def test_published_state(self):
        self.begin({**DURABLE, "publish": "out"}, f"keep {LARGE}")
        self.skip_all("emits_rejected", 1)
        self.assertEqual([{"last": f"keep {LARGE}"}], [json.loads(one.value) for one in self.read(self.dead)])

    def test_large_letter_stays_in_the_log(self):
        self.check_letter_in_log(DURABLE)

    def test_large_letter_of_a_transaction(self):
        self.check_letter_in_log(EXACTLY_ONCE)

    def test_full_log_drops_no_letter(self):
        self.begin({**DURABLE, "dead_letter_topic": ""}, *[LARGE] * 700)

        # If Kafka rejects the outputs early enough, the shard stalls before its last records.
        def has_run():
            health = self.host.get("/healthz?verbose")[1]
            return self.host.source()["done_total"] == 700 or "no input" in health

        self.host.wait(has_run, "all records have run, or the shard has stalled")

        def is_refused():
            errors = self.host.shoal(*self.printed("emits_rejected"), "--yes", seconds=300)[2]
            return "no space for more dead letters" in errors

        self.host.wait(is_refused, "the command stops", 300)

    def test_skipped_input_displaces_no_letter(self):
        self.prepare(DURABLE)
        self.tables["types.peer"] |= {"shards": 1, "dead_letter_topic": ""}
        self.produce(self.name, [(f"k{n % 11}", "tell") for n in range(1_001)])
        self.start()

        def stashes():
            names = [word for word in self.host.shoal("skip", "peer")[1].split() if word.startswith("stash:")]
            return self.host.shoal("skip", "peer", *names)[1].count(" 91 waiting") == 11 and names

        *others, last = self.host.wait(stashes, "all tells are stashed")
        self.assertEqual(910, self.skip(["skip", "peer", *others]))
        self.assertEqual(91, self.skip(["skip", "peer", last]))
        listed = self.host.shoal("dead-letters", "list", "--format", "json", seconds=300)[1]
        self.assertEqual(1_001, json.loads(listed)["pending"])

    def check_not_stored(self, policy, text, code):
        self.prepare(policy)
        self.tables["sources"][0]["dead_letter_topic"] = ""
        self.send(text)
        self.start()
        command = self.printed(code)
        self.assertIn("not stored", self.host.shoal(*command)[1])
        self.assertIn("not stored", self.host.shoal(*command, "--yes", seconds=300)[1])
        self.expect_stored(False)

    def test_record_without_a_letter_topic(self):
        self.check_not_stored(DURABLE, "retry", "turns_retried")

    def test_emit_without_a_letter_topic(self):
        self.check_not_stored({}, "keyless", "emits_rejected")

    def test_rejected_letter_without_a_log(self):
        self.begin({}, letters={"cleanup.policy": "compact"})
        self.produce(self.name, [(None, "no key")])
        self.skip_all("dead_letters_rejected", 1)
        self.assertEqual({0: 1}, topics.committed(self.bootstrap, self.name, self.name))

    def test_turns_of_a_blocking_type(self):
        self.check_turns({}, "pooled")

    def test_retried_reminder(self):
        self.begin(DURABLE, "remind")
        self.skip_all("turns_retried", 1)
        self.kill()
        self.send("after")
        self.expect(self.out, ["after"])
        self.expect(self.dead, [""])
        self.assertEqual(b"wake", self.read(self.dead)[0].headers["shoal-reminder"])
        self.assertEqual("no blockages\n", self.host.shoal("skip", "stage")[1])

    def test_stashed_records(self):
        self.begin(DURABLE, "stash 1", "stash 2")
        command = self.skip_all("records_stashed", 2)
        self.kill()
        self.send("stash 3")
        self.printed("records_stashed")
        self.assertEqual(0, self.skip(command))
        self.expect(self.dead, ["stash 1", "stash 2"])

    def test_misplaced_records(self):
        self.prepare(DURABLE, partitions=2)
        self.tables["sources"][0]["misplaced_records"] = "hold"
        self.send("first")
        self.start()
        wrong = 1 - topics.read(self.bootstrap, self.name)[0].partition
        self.produce(self.name, [("a b", "stray 1", wrong), ("a b", "stray 2", wrong)])
        first = self.skip_all("record_misplaced", 1)
        self.kill()
        second = self.printed("record_misplaced")
        self.assertEqual((0, 1), (self.skip(first), self.skip(second)))
        self.expect(self.dead, ["stray 1", "stray 2"])
        self.wait_ready(self.host)
        self.replay()
        self.expect(self.out, ["first", "stray 1", "stray 2"])

    def test_tells_without_a_receiver(self):
        self.begin(DURABLE)
        texts = [f"tell {n}" for n in range(1_500)]
        self.produce(self.name, [(text, text) for text in texts])
        self.host.wait_finished(len(texts))
        self.assertEqual(0, self.host.stop())
        self.tables["modules"][0]["path"] = os.environ["SHOAL_ALONE_MODULE"]
        self.start()
        self.skip_all("tells_undeliverable", len(texts))
        self.expect_stored(True)
        self.kill()
        self.wait_ready(self.host)
        self.expect(self.dead, texts)
        self.assertEqual(b"peer", self.read(self.dead)[0].headers["shoal-entity-type"])
        self.assertEqual("no blockages\n", self.host.shoal("skip", "stage")[1])

        def obstacles():
            causes = json.loads(self.host.shoal("dead-letters", "list", "--format", "json")[1])["causes"]
            return [(one["obstacle"], one["count"]) for one in causes]

        self.assertEqual([("unknown_message", len(texts))], obstacles())
        for words in ("pause in", "seek in --to earliest --reset-state --yes"):
            self.assertEqual(0, self.host.shoal("source", *words.split(), seconds=120)[0])
        self.assertEqual([("obsolete", len(texts))], obstacles())  # the sender will tell them again

    def test_any_member_skips_in_all_shards(self):
        self.prepare(DURABLE, partitions=4)
        ports = free_ports(2)
        for name, port in zip("ab", ports):
            self.host = self.enterContext(Member(name, port, [f"127.0.0.1:{ports[0]}"], PATIENT, self.tables))
            self.host.start_ready()
        self.host.wait_shards("stage", {"a": 2, "b": 2})
        texts = [f"keyless {n}" for n in range(40)]
        good = [f"good {n}" for n in range(40)]
        self.produce(self.name, [(text, text) for pair in zip(good, texts) for text in pair])
        self.skip_all("emits_rejected", len(texts))
        self.expect(self.dead, texts)
        self.expect(self.out, good)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
