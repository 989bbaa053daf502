"""Goal: records reach their entities by `id` and `key_format` as docs/guide/entity-ids.md says.
Method: the entities of trips_module.cpp list the records that they get from a real broker."""

import collections
import json
import os
import pathlib
import struct
import sys
import tempfile
import unittest
import uuid

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

import requirements  # noqa: E402
import topics  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from host_case import HostCase  # noqa: E402
from shoal_host import Host, application_of  # noqa: E402

DURABLE = {"durability": "state", "shards": 4}


def module(edition):
    return str(pathlib.Path(os.environ["SHOAL_TRIPS_MODULES"]) / f"trips_{edition}.so")


def trip(number, **fields):
    return json.dumps({"number": number, **fields}).encode()


class IdsCase(HostCase):
    def setUp(self):
        self.topic = self._testMethodName
        topics.create(self.bootstrap, {self.topic: 3})

    def source(self, message="departure", **keys):
        own = {"name": message, "topics": [self.topic], "group": f"{self.topic}.{message}"}
        return {**own, "type": "stop", "message": message, **keys}

    def by_both_ends(self):
        return [self.source(id="message"), self.source("arrival", id="message", offsets_name="arrivals")]

    def configure(self, sources, **types):
        self.tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": module("faulty")}, {"path": os.environ["SHOAL_TAGGED_MODULE"]}],
            "types": types,
            "sources": sources,
        }
        self.host = self.enterContext(Host(self.tables, lanes=2, accept_modules=True))
        return self.host

    def numbers(self, entity, kind="stop"):
        return self.host.ask(kind, str(entity), "get")[1].get("numbers", [])

    def expect(self, wanted, kind="stop"):
        for entity, numbers in wanted.items():
            self.host.wait_equal(sorted(numbers), lambda one=entity: sorted(self.numbers(one, kind)), entity)

    def run_json(self, *words):
        _, out, err = self.host.shoal(*words, "--format", "json", seconds=300)
        self.assertTrue(out, err)
        return json.loads(out)

    def wait_pending(self, count):
        self.host.wait_equal(count, lambda: self.run_json("dead-letters", "list")["pending"], "dead letters")

    def reasons(self):
        letters = topics.read(self.bootstrap, f"{self.topic}.dead-letters")
        return {(one.key, one.value): one.headers["shoal-reason"].decode() for one in letters}

    def fix_and_replay(self):
        code, out, err = self.host.shoal("module", "load", module("fixed"), seconds=300)
        self.assertEqual(0, code, out + err)
        self.run_json("dead-letters", "replay", "--yes")


class Ids(IdsCase):
    def test_one_topic_by_three_fields(self):
        sources = [*self.by_both_ends(), self.source("shift", id="message", type="driver")]
        self.configure(sources, stop=DURABLE, driver={"durability": "state"})
        stops, drivers = collections.defaultdict(list), collections.defaultdict(list)
        for first in (1, 301):
            self.host.start_ready()
            records = []
            for n in range(first, first + 300):
                value = trip(n, origin=f"s{n % 7}", destination=f"s{n % 5}", driver=n % 4 - 1)
                records.append((None if n % 2 else b"bus", value, n % 3))
                stops[f"s{n % 7}"].append(n)
                stops[f"s{n % 5}"].append(-n)
                drivers[n % 4 - 1].append(n)
            self.produce(self.topic, records)
            self.host.wait(lambda n=first: n in self.numbers(f"s{n % 7}"), "the first record has run")
            self.host.kill()
        self.host.start_ready()
        self.expect(stops)
        self.expect(drivers, "driver")
        of_one_partition = [n for n in self.numbers(0, "driver") if n % 3 == 0]
        self.assertEqual(sorted(of_one_partition), of_one_partition)

    def test_bad_ids_are_replayed_after_a_fix(self):
        self.configure([self.source(id="message")], stop=DURABLE).start_ready()
        bad = {
            (b"bus", trip(1)): "key_missing",
            (b"bus", trip(2, origin="x" * 1025)): "key_too_long",
            (None, trip(3, origin="throw")): "undecodable",
            (b"bus", b"{"): "undecodable",
            (b"bus", None): "null_value",
            (None, trip(4, origin="refuse")): "refused_by_turn",
        }
        self.produce(self.topic, bad)
        self.wait_pending(6)
        self.assertEqual(bad, self.reasons())
        code, out, err = self.host.shoal("module", "load", module("keyed"))
        self.assertNotEqual(0, code)
        self.assertIn("has no entity_id()", out + err)
        self.fix_and_replay()
        self.wait_pending(2)
        self.run_json("dead-letters", "replay", "--yes")
        self.expect({"nowhere": [1], "x" * 8: [2], "throw": [3], "refuse": [4], "bus": []})
        self.run_json("dead-letters", "discard", "--yes")
        self.wait_pending(0)

    def test_long_keys_reach_a_type_that_cannot_forward(self):
        ids = [*range(-20, 20), 2**63 - 1]
        records = [(struct.pack(">q", one), value) for one in ids for value in (trip(1), None)]
        topics.produce(self.bootstrap, self.topic, [*records, (b"17", b"{}"), (None, b"{}")], "consistent")
        self.configure([self.source(key_format="long")]).start_ready()
        self.expect({one: [1, 0] for one in ids})
        self.wait_pending(2)
        self.assertEqual({(b"17", b"{}"): "undecodable", (None, b"{}"): "key_missing"}, self.reasons())


class MoreIds(IdsCase):
    def test_keys_of_a_format(self):
        self.configure([self.source(key_format="tagged")], stop=DURABLE).start_ready()
        keys = {b'a|{"id":17}': trip(1), b"b|17": None, b'a|{"shop":"acme","id":17}': trip(2)}
        self.produce(self.topic, [*keys.items(), (b"a|[]", b"{}"), (b"a|null", b"{}")])
        self.expect({17: [1, 0], "acme/17": [2]})
        self.wait_pending(2)
        self.assertEqual({(b"a|[]", b"{}"): "undecodable", (b"a|null", b"{}"): "key_missing"}, self.reasons())
        unknown = {**application_of(self.tables), "sources": [self.source(key_format="integer")]}
        self.assertIn("integer", self.host.apply(unknown, code=1))

    def test_a_replay_after_a_reset_repeats_no_record(self):
        source = self.source(id="message")
        self.configure([source], stop=DURABLE).start_ready()
        self.produce(self.topic, [(str(n) if n % 2 else None, trip(n, origin="throw")) for n in range(20)])
        self.wait_pending(20)
        self.assertEqual(0, self.host.shoal("module", "load", module("fixed"), seconds=300)[0])
        for verb, *more in (["pause"], ["seek", "--to", "earliest", "--reset-state", "--yes"], ["resume"]):
            self.run_json("source", verb, source["name"], *more)
        self.expect({"throw": range(20)})
        self.assertEqual(0, self.run_json("dead-letters", "replay", "--yes")["replayed"])
        self.expect({"throw": range(20)})
        self.run_json("dead-letters", "discard", "--yes")
        self.wait_pending(0)

    def test_all_forms_of_a_uuid(self):
        self.configure([self.source(key_format="uuid")], stop=DURABLE).start_ready()
        one = uuid.UUID("123e4567-e89b-12d3-a456-426614174000")
        self.produce(self.topic, [(key, trip(1)) for key in (str(one), str(one).upper(), one.bytes)])
        self.expect({one: [1, 1, 1]})

    def test_a_running_type_adopts_integer_keys(self):
        self.configure([], stop={"shards": 3}).start_ready()
        self.produce(self.topic, [(struct.pack(">i", n), trip(n)) for n in range(30)])
        fed = {**application_of(self.tables), "sources": [self.source(key_format="int")]}
        self.host.apply(fed, "--allow", "reset")
        self.expect({n: [n] for n in range(30)})

    def test_a_wrong_key_format_is_corrected(self):
        self.produce(self.topic, [(struct.pack(">q", n), trip(n)) for n in range(30)])
        self.configure([self.source(key_format="int")], stop={**DURABLE, "partitioner": "auto"}).start_ready()
        self.wait_pending(30)
        fixed = {**application_of(self.tables), "sources": [self.source(key_format="long")]}
        self.assertIn('set partitioner = "murmur2-int"', self.host.apply(fixed, code=1))
        fixed["types"] = {"stop": {**DURABLE, "partitioner": "murmur2-int"}}
        self.host.apply(fixed, "--allow", "stored-data")
        self.run_json("dead-letters", "replay", "--yes")
        self.produce(self.topic, [(struct.pack(">q", n), None) for n in range(30)])
        self.expect({n: [n, 0] for n in range(30)})

    def test_each_source_has_its_own_letters_and_offsets(self):
        self.configure(self.by_both_ends(), stop=DURABLE).start_ready()
        self.produce(self.topic, [(None, trip(1)), (None, trip(2, origin="a", destination="a"))])
        self.wait_pending(2)
        self.fix_and_replay()
        self.wait_pending(1)
        self.expect({"nowhere": [1], "a": [2, -2]})
        for words in (["pause"], ["seek", "--to", "earliest", "--yes"], ["resume"]):
            code, out, err = self.host.shoal("source", words[0], "arrival", *words[1:])
            self.assertEqual(0, code, out + err)
        self.expect({"a": [2, -2, -2], "nowhere": [1]})

    def test_an_import_restores_the_offsets_of_each_source(self):
        sources = self.by_both_ends()
        sources[1]["partitions"] = [1]
        self.configure(sources, stop=DURABLE).start_ready()
        self.produce(self.topic, [(None, trip(n, origin="a", destination="a"), n) for n in (1, 2)])
        self.expect({"a": [1, -1, 2]})
        self.host.stop()
        export = str(self.host.folder / "export")
        code, text = self.host.run_with_configuration("journal", "export", "--to", export)
        self.assertEqual(0, code, text)
        for source in sources:
            topics.commit(self.bootstrap, source["group"], self.topic, {1: 0, 2: 0})
        self.configure(sources, stop=DURABLE)
        code, text = self.host.run_with_configuration("journal", "import", "--from", export)
        self.assertEqual(0, code, text)
        found = [topics.committed(self.bootstrap, source["group"], self.topic) for source in sources]
        self.assertEqual([{0: 0, 1: 1, 2: 1}, {0: 0, 1: 1, 2: 0}], found)
        self.produce(self.topic, [(None, trip(3, origin="a", destination="a"), 1)])
        self.host.start_ready()
        self.expect({"a": [1, -1, 2, 3, -3]})

    def test_a_cluster_joins_long_keys_and_forwards_by_message(self):
        both = [self.topic, f"{self.topic}-more"]
        topics.create(self.bootstrap, {both[1]: 3})
        records = [(struct.pack(">q", n), trip(n, origin="a", destination="b", driver=0)) for n in range(30)]
        for topic in both:
            topics.produce(self.bootstrap, topic, records, "fnv1a")
        join = self.source("shift", type="driver", key_format="long", topics=both)
        driver = {"durability": "state", "partitioner": "auto"}
        self.configure([join, *self.by_both_ends()], stop=DURABLE, driver=driver)
        journal = {"directory": self.enterContext(tempfile.TemporaryDirectory())}
        tables = {**self.tables, "journal": journal, "sharding": {"quiet_period": "100ms"}}
        ports = free_ports(2)
        seeds, cluster = [f"127.0.0.1:{ports[0]}"], {**PATIENT, "members_min": 2}
        hosts = [self.enterContext(Member(*one, seeds, cluster, tables)).start() for one in zip("ab", ports)]
        for self.host in hosts:
            self.wait_ready(self.host)
            self.expect({n: [n, n] for n in range(30)}, "driver")
            self.expect({"a": range(30), "b": range(-29, 1)})

    def test_a_crash_in_entity_id(self):
        self.configure([self.source(id="message")], stop=DURABLE).start_ready()
        values = [trip(1, origin="a"), trip(2, origin="crash"), trip(3, origin="a")]
        self.produce(self.topic, [(None, value, 0) for value in values])
        self.assertNotEqual(0, self.host.process.wait(120))
        self.host.start()
        self.expect({"a": [1, 3]})
        self.wait_pending(1)
        self.assertEqual({(None, values[1]): "crashed"}, self.reasons())
        self.fix_and_replay()
        self.expect({"crash": [2]})

    def test_a_rehearsal_compares_ids(self):
        self.configure([self.source(id="message")], stop=DURABLE).start_ready()
        self.produce(self.topic, [(None, trip(n, origin=f"s{n}")) for n in range(8)])
        self.expect({f"s{n}": [n] for n in range(8)})
        report = self.run_json("module", "rehearse", module("fixed"))
        self.assertEqual(("same", 8), (report["verdict"], sum(one["records"] for one in report["types"])))
        self.produce(self.topic, [(None, trip(9, origin="a long name"))])
        self.expect({"a long name": [9]})
        report = self.run_json("module", "rehearse", module("fixed"))
        self.assertEqual(["entity_id"], [one["field"] for one in report["findings"]], report)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
