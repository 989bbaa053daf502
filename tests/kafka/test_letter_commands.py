"""Goal: `shoal dead-letters` lists, shows, replays and discards as docs/operations/dead-letters.md says.
Method: entities of entries_module.cpp refuse entries until they are allowed, on a real broker."""

import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

import requirements  # noqa: E402
import topics  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from delete_records import delete_records  # noqa: E402
from host_case import HostCase  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402

TYPES = ("desk", "book")
ALL = 10**9


class LettersCase(HostCase):
    def topic(self, name):
        return f"{self._testMethodName}.{name}"

    @staticmethod
    def without_kafka(durability="state"):
        types = {name: {"durability": durability, "shards": 2} for name in TYPES}
        return {"modules": [{"path": os.environ["SHOAL_ENTRIES_MODULE"]}], "types": types}

    def start(self, durability="state", token_file=None, flows=(), **node):
        """Each type has a source, and so a dead-letter topic, of its own."""
        names = (*TYPES, *flows)
        topics.create(self.bootstrap, {self.topic(name): 2 for name in names})
        tables = {**self.without_kafka(durability), "kafka": {"bootstrap_servers": self.bootstrap}}
        tables["sources"] = [
            {"name": name, "type": name, "message": "entry", "topics": [topic], "group": topic}
            for name, topic in zip(names, map(self.topic, names))
        ]
        tables["types"].update({name: {"durability": durability, "workers": "partitions"} for name in flows})
        node |= {"management_auth": "token"} if token_file else {}
        tables["ingress"] = {"token_file": token_file} if token_file else {}
        self.host = self.enterContext(Host(tables, lanes=2, **node)).start()
        probe = "/readyz" if token_file else "/healthz"
        self.host.wait(lambda: self.host.get(probe)[0] == 200, "the host is ready")

    def send(self, kind, entity, numbers, **more):
        values = [json.dumps({"number": number, **more}).encode() for number in numbers]
        self.produce(self.topic(kind), [(entity, value) for value in values])

    def allow(self, entity, limit=ALL):
        """Returns the numbers that the book has accepted."""
        return self.host.ask("book", entity, "allow", {"limit": limit})[1]

    def letters(self, *words, code=0):
        found, out, err = self.host.shoal("dead-letters", *words, "--format", "json", seconds=300)
        self.assertEqual(code, found, out + err)
        return [json.loads(line) for line in out.splitlines()]

    def pending(self, *filters):
        return self.letters(*filters)[0]["pending"]

    def wait_pending(self, count):
        self.host.wait_equal(count, self.pending, "pending dead letters")

    def settle(self, *words, code=0):
        return {name: count for name, count in self.letters(*words, "--yes", code=code)[0].items() if count}

    def wait_why(self, code):
        self.host.wait(lambda: code in self.host.shoal("why")[1], f"`shoal why` reports {code}", every=0.2)

    def copy_letters(self, kind, changes=None):
        """Writes each dead letter again, to the other partition, with the changed headers."""
        topic = self.topic(f"{kind}.dead-letters")
        producer = topics.producer(self.bootstrap)
        for one in topics.read(self.bootstrap, topic):
            headers = {**one.headers, **(changes or {})}
            producer.produce(topic, one.value, one.key, 1 - one.partition, headers=headers)
        self.assertEqual(0, producer.flush(60))


class Commands(LettersCase):
    def test_order_copies_and_filters(self):
        self.start()
        for number in range(4):
            self.send(TYPES[number % 2], b"ann", [number], to=None if number % 2 else "ann")
            self.wait_pending(number + 1)
        self.send("book", b"bob", [7, 8])
        self.wait_pending(6)
        self.copy_letters("book")
        (summary,) = self.letters("list")
        (cause,) = summary["causes"]
        self.assertEqual((6, "entry * of * is too high"), (cause["count"], cause["error"]))
        self.assertEqual([], summary["lost"])
        self.assertEqual(2, self.pending("--id", "bob", "--since", "1h", "--cause", cause["cause"]))
        for option in ("--type=desk", "--reason=parked", "--until=1h", "--cause=0"):
            self.assertEqual(0, self.pending(option), option)
        self.assertEqual([0, 1, 2, 3], [one["body"]["number"] for one in self.letters("show", "--id", "ann")])

        self.allow("ann", 2)
        self.assertEqual(6, self.letters("replay", code=1)[0]["pending"])
        self.letters("--id", "bob", "discard", "--yes", code=2)
        self.letters("discard", "--id", "", "--yes", code=2)
        self.assertEqual({"discarded": 2}, self.settle("discard", "--id", "bob"))
        self.assertEqual({"replayed": 2, "failed_again": 2}, self.settle("replay", code=1))
        self.wait_pending(2)
        self.allow("ann")
        self.assertEqual({"replayed": 2}, self.settle("replay"))
        self.assertEqual({}, self.settle("replay"))
        self.assertEqual([0, 1, 2, 3], self.allow("ann"))

    def test_without_a_durable_receiver(self):
        self.start("none")
        self.send("book", b"ann", [1, 2])
        self.wait_pending(2)
        self.copy_letters("book")
        self.send("book", None, [3])
        self.produce(self.topic("book.dead-letters"), [(b"ann", b"a stranger's")])
        self.send("desk", b"ann", [4], to="ann")
        self.wait_pending(4)
        self.host.wait_equal([1], lambda: [one["count"] for one in self.letters()[0]["lost"]], "lost tells")
        self.assertEqual({"failed_again": 2}, self.settle("replay", "--id", "ann", code=1))
        self.wait_pending(4)
        self.allow("ann")
        self.assertEqual({"replayed": 2, "skipped": 2}, self.settle("replay", code=1))
        self.assertEqual([1, 2], self.allow("ann"))
        self.assertEqual({"foreign", "no_receiver"}, {one["obstacle"] for one in self.letters()[0]["causes"]})
        self.assertEqual({"discarded": 2}, self.settle("discard"))
        self.assertEqual(0, self.host.stop())
        self.host.start_ready()
        self.assertEqual(0, self.pending())

    def test_rights(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "tokens"
        tokens = {}
        for right in ("read:desk", "operate"):
            words = [SHOAL, "token", "add", right[:4], "--file", file, "--allow", right]
            tokens[right] = subprocess.run(words, check=True, capture_output=True, text=True).stdout.strip()
        self.start(token_file=str(file))
        self.send("desk", b"ann", [1])
        self.send("desk", b"ann", [2], to="ann")  # its dead letter is in the same topic
        with mock.patch.dict(os.environ, SHOAL_TOKEN=tokens["operate"]):
            self.wait_pending(2)
            self.assertEqual([], self.letters("show", code=1))
        with mock.patch.dict(os.environ, SHOAL_TOKEN=tokens["read:desk"]):
            self.assertEqual([1], [one["body"]["number"] for one in self.letters("show", "--type", "desk")])
            self.assertEqual([], self.letters("show", "--type", "book", code=1))
        path = f"/v1/dead-letters/pending/desk?cursor={self.topic('desk')}/0.0.9"
        code, text = self.host.request("GET", path, None, {"Authorization": "Bearer " + tokens["read:desk"]})
        self.assertEqual(400, code, text)

    def test_a_cluster_without_kafka(self):
        tables = {**self.without_kafka(), "sharding": {"quiet_period": "100ms"}}
        tables["journal"] = {"directory": self.enterContext(tempfile.TemporaryDirectory())}
        ports = free_ports(2)
        seeds, cluster = [f"127.0.0.1:{ports[0]}"], {**PATIENT, "members_min": 2}
        hosts = [self.enterContext(Member(*one, seeds, cluster, tables)).start() for one in zip("ab", ports)]
        for self.host in hosts:
            self.wait_ready(self.host)
        for number in range(12):
            self.host.ask("desk", "d", "entry", {"number": number, "to": str(number % 6)})
        self.wait_pending(12)
        self.assertEqual(5, len(self.letters("show", "--limit", "5")))
        self.assertEqual({"discarded": 2}, self.settle("discard", "--id", "0"))
        self.assertEqual([[]] * 6, [self.allow(book) for book in "012345"])
        self.host = hosts[0]
        self.assertEqual({"replayed": 10}, self.settle("replay"))
        self.assertEqual([[], [1, 7], [2, 8], [5, 11]], [self.allow(book) for book in "0125"])
        self.assertEqual(0, self.pending())


class NothingIsForgotten(LettersCase):
    def start_without_kafka(self):
        self.host = self.enterContext(Host(self.without_kafka(), progress_warning="1s")).start_ready()

    def tell(self, times):
        entry = {"number": 0, "to": "ann", "times": times}
        self.assertEqual(204, self.host.ask("desk", "d", "entry", entry)[0])

    def test_tells_wait_behind_a_full_stash(self):
        self.start_without_kafka()
        self.allow("ann", -1)
        self.tell(20_000)
        self.wait_why("tells_stashed")
        self.host.wait_equal(20_000, lambda: len(self.allow("ann")), "the accepted entries")
        self.assertEqual((list(range(20_000)), 0), (self.allow("ann"), self.pending()))

    def test_tells_wait_behind_a_full_log_of_dead_letters(self):
        self.start_without_kafka()
        self.tell(1_500)
        self.wait_why("dead_letters_full")
        self.allow("ann")
        self.settle("replay")
        self.host.wait_equal(list(range(1_500)), lambda: sorted(self.allow("ann")), "the accepted entries")

    def check_cycle(self, limit):
        """A shard that is blocked by its own tells to `ann` still accepts the message that ends her wait."""
        tables = self.without_kafka()
        tables["types"]["book"]["shards"] = 1
        self.host = self.enterContext(Host(tables)).start_ready()
        self.allow("ann", limit)
        for first in range(1_000_000, 1_180_000, 60_000):
            self.host.ask("book", "bob", "entry", {"number": first, "to": "ann", "times": 60_000})
        self.host.wait(lambda: self.host.ask("book", "ann", "allow", {"limit": ALL})[0] == 200, "a reply")

    def test_a_cycle_behind_a_stash_can_be_released(self):
        self.check_cycle(-1)

    def test_a_cycle_behind_dead_letters_can_be_released(self):
        self.check_cycle(0)
        self.assertGreaterEqual(self.settle("replay")["replayed"], 1_000)

    def test_pending_letters_are_reported_before_they_expire(self):
        topics.create(self.bootstrap, {self.topic("book.dead-letters"): 2}, {"retention.ms": "200000"})
        self.start()
        self.send("book", b"ann", [1])
        self.wait_why("dead_letters_expiring")

    def test_a_truncated_letter_is_replayed_from_its_source(self):
        topics.create(self.bootstrap, {self.topic("book.dead-letters"): 2}, {"max.message.bytes": "2000"})
        self.start()
        self.send("book", b"ann", [1], padding=random.Random(1).randbytes(9_000).hex())
        self.wait_pending(1)
        self.allow("ann")
        self.assertEqual({"replayed": 1}, self.settle("replay"))
        self.assertEqual([1], self.allow("ann"))

    def test_a_forged_letter_runs_only_with_a_consent(self):
        key = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "key"
        key.touch(0o600)
        key.write_text("k" * 64)
        self.start(module_key_file=str(key))
        self.send("desk", b"ann", [1], to="ann")
        self.wait_pending(1)
        self.copy_letters("desk", {"shoal-entity-type": "desk", "shoal-letter-id": "0000000000000002-1"})
        self.wait_pending(2)
        self.allow("ann")
        self.host.ask("desk", "ann", "allow", {"limit": ALL})
        self.assertEqual({"replayed": 1, "skipped": 1}, self.settle("replay", code=1))
        self.assertEqual(["unsigned"], [one["obstacle"] for one in self.letters()[0]["causes"]])
        self.assertEqual([], self.host.ask("desk", "ann", "allow", {"limit": ALL})[1])
        self.assertEqual({"replayed": 1}, self.settle("replay", "--allow-unsigned"))


class Faults(LettersCase):
    def obstructed_letter(self, durability):
        """Makes a dead letter, and returns the file that makes its replay retry."""
        self.start(durability)
        obstacle = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "obstacle"
        self.send("book", b"ann", [1], obstacle=str(obstacle))
        self.wait_pending(1)
        obstacle.touch()
        return obstacle

    def post(self, verb, letter):
        return self.host.request("POST", f"/v1/dead-letters/{verb}", {"letters": [letter["place"]]})

    def queue_letter(self):
        (letter,) = self.letters("show")

        def is_retried():
            self.assertEqual(503, self.post("replay", letter)[0])
            return "turn:" in self.host.shoal("skip", "book")[1]

        self.host.wait(is_retried, "the entity retries the letter")
        return letter

    def test_late_success_outlasts_a_restart(self):
        obstacle = self.obstructed_letter("none")
        self.allow("ann")
        self.queue_letter()
        obstacle.unlink()
        self.wait_pending(0)
        self.assertEqual(0, self.host.stop())
        self.host.start_ready()
        self.assertEqual(0, self.pending())

    def test_late_failure_is_reported(self):
        obstacle = self.obstructed_letter("state")
        letter = self.queue_letter()
        obstacle.unlink()
        self.host.wait(lambda: letter not in self.letters("show"), "the letter has run")
        self.assertEqual(1, json.loads(self.post("replay", letter)[1])["failed_again"])

    def test_discarding_a_queued_letter(self):
        self.obstructed_letter("state")
        self.assertIn("'shoal skip book'", self.post("discard", self.queue_letter())[1])
        name = next(word for word in self.host.shoal("skip", "book")[1].split() if word.startswith("turn:"))
        self.assertEqual(0, self.host.shoal("skip", "book", name, "--yes", seconds=300)[0])
        self.wait_pending(1)
        self.assertEqual({"discarded": 1}, self.settle("discard"))

    def test_discarded_record_fails_after_a_seek(self):
        self.start("none")
        self.send("book", b"ann", [1])
        self.wait_pending(1)
        self.assertEqual({"discarded": 1}, self.settle("discard"))
        for words in ("pause book", "seek book --to earliest --yes", "resume book"):
            code, _, errors = self.host.shoal("source", *words.split(), seconds=300)
            self.assertEqual(0, code, errors)
        self.wait_pending(1)

    def test_flow_reruns_records_without_effects(self):
        self.start(flows=["relay"])
        self.send("relay", b"any", range(5))
        self.wait_pending(5)
        self.allow("ann")
        self.assertEqual({"replayed": 3, "failed_again": 2}, self.settle("replay", code=1))
        self.host.wait_equal([0, 1, 4], lambda: self.allow("ann"), "the checked entries")
        self.wait_pending(2)

    def test_many_pages(self):
        """The padding makes the host cut a batch short."""
        self.start("none")
        self.send("book", b"ann", range(25_000))
        self.send("book", b"bob", range(100), padding="x" * 500_000)
        topic = self.topic("book.dead-letters")
        self.host.wait_equal(25_100, lambda: sum(topics.watermarks(self.bootstrap, topic).values()), topic)
        self.assertEqual([[], []], [self.allow("ann"), self.allow("bob")])
        self.assertEqual({"replayed": 25_100}, self.settle("replay"))
        self.assertTrue([*range(25_000)] == self.allow("ann"))
        self.assertEqual([*range(100)], self.allow("bob"))

    def test_letters_that_cannot_be_replayed(self):
        topics.create(self.bootstrap, {self.topic("desk.dead-letters"): 2}, {"max.message.bytes": "2000"})
        self.start("none")
        self.send("desk", b"ann", [1], padding=random.Random(1).randbytes(9_000).hex())
        self.send("book", b"ann", [2])
        self.wait_pending(2)
        self.copy_letters("book", {"shoal-message": "gone", "shoal-letter-id": "0000000000000002-1"})
        self.copy_letters("book", {"shoal-entity-type": "gone", "shoal-letter-id": "0000000000000002-2"})
        self.allow("ann")
        source = self.topic("desk")
        delete_records(self.bootstrap, source, topics.watermarks(self.bootstrap, source))
        self.assertEqual({"replayed": 1, "skipped": 3}, self.settle("replay", code=1))
        obstacles = {one["obstacle"] for one in self.letters()[0]["causes"]}
        self.assertEqual({"truncated", "unknown_message", "unknown_type"}, obstacles)
        self.assertEqual({"discarded": 3}, self.settle("discard"))
        self.assertEqual(0, self.pending())

    def test_aborted_records_and_a_recreated_topic(self):
        self.start()
        topic = self.topic("book.dead-letters")
        self.produce(topic, [(None, b"old", 0)])
        producer = topics.Producer({"bootstrap.servers": self.bootstrap, "transactional.id": topic})
        producer.init_transactions(120)
        producer.begin_transaction()
        producer.produce(topic, b"aborted", partition=0)
        self.assertEqual(0, producer.flush(60))
        producer.abort_transaction(120)
        self.assertEqual({"discarded": 1}, self.settle("discard"))
        self.assertEqual(0, self.host.stop())
        topics.delete(self.bootstrap, topic)
        self.host.start_ready()
        self.produce(topic, [(None, b"new", 0)])
        self.assertEqual(1, self.pending())

    def test_with_a_silent_broker(self):
        """This test runs last, because the broker needs time to recover."""
        self.start()
        self.broker.pause()
        self.addCleanup(self.broker.resume)

        def names_the_topic():
            code, out, err = self.host.shoal("dead-letters", "--timeout", "6s")
            self.assertEqual((True, ""), (code != 0, out))
            return ".dead-letters cannot be read" in err

        self.host.wait(names_the_topic, "the command names the topic")
        self.letters("recent")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
