"""Goal: a sink writes its format, and neither a wrong schema nor an outage loses input. Method: real
hosts with the format `registry` and a fake registry; the topics are compared with hand-encoded Avro."""

import json
import os
import pathlib
import signal
import sys
import tempfile
import unittest

import requirements
import schema_registry
import topics
from broker import free_ports
from fake_registry import FakeRegistry, avro, error, framed
from host_case import HostCase
from schema_registry import REGISTRY_MODULE
from shoal_host import ECHO_MODULE, Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member  # noqa: E402

SCORES, RENAMED = (f"{os.path.dirname(ECHO_MODULE)}/{name}.so" for name in ("scores", "scores_renamed"))
POINTS = {"name": "points", "type": "int"}
UNIT = {"name": "unit", "type": "string", "default": "m"}
KEYS = range(12)


def schema(*fields):
    return json.dumps({"type": "record", "name": "Score", "fields": fields})


def write_only(format_name):
    return {"path": f"{os.path.dirname(ECHO_MODULE)}/writes_{format_name}.so"}


class SinkCase(HostCase):
    def setUp(self):
        self.name = self.id().rpartition(".")[2]
        self.out, self.changes = f"{self.name}-out", f"{self.name}-changes"
        topics.create(self.bootstrap, {self.name: 4, self.out: 5, self.changes: 5})
        self.registry = self.enterContext(FakeRegistry())
        self.subject = f"{self.out}-value"
        self.first = self.registry.register(self.subject, schema(POINTS))
        self.kafka = {"kafka": {"bootstrap_servers": self.bootstrap}}
        self.sink = {"name": "out", "topic": self.out, "format": "registry"}
        source = {"name": "in", "topics": [self.name], "type": "score", "message": "add", "group": self.name}
        self.app = {
            "modules": [{"path": SCORES}, schema_registry.module(self.registry.url)],
            "types.score": {"durability": "state", "partitioner": "murmur2"},
            "sources": [source],
            "sinks": [self.sink],
        }

    def host(self, application):
        journal = {"mode": "on", "kafka_topic_prefix": f"{self.name}-"}
        tables = {**self.kafka, "journal": journal, **application}
        return self.enterContext(Host(tables, lanes=2, accept_modules=True))

    def add(self, keys=(1,), points=1):
        self.produce(self.name, [(str(key), json.dumps({"points": points})) for key in keys])

    def read(self, topic):
        return topics.read(self.bootstrap, topic, isolation="read_committed")

    def expect(self, host, wanted, topic=None):
        def read():
            return sorted(((one.key, one.value) for one in self.read(topic or self.out)), key=repr)

        host.wait_equal(sorted(wanted, key=repr), read, "the sink's records")

    def check_next(self, host, value):
        before = len(self.read(self.out))
        self.add()
        host.wait_equal([value], lambda: [one.value for one in self.read(self.out)[before:]], "the output")

    def set_down(self, is_down):
        self.registry.intercept = lambda path: error(503, "under repair") if is_down else None

    def wait_why(self, host, *words):
        def has_words():
            text = host.shoal("why", "--format", "json")[1]
            return all(word in text for word in words)

        host.wait(has_words, f"`shoal why` says {words}", every=0.2)


class Emits(SinkCase):
    def test_durable_outputs(self):
        key_id = self.registry.register(f"{self.changes}-key", '"long"')
        changes = {"name": "changes", "topic": self.changes, "subject": self.subject}
        changes["key_format"] = "registry"
        self.app["sinks"] = [self.sink | {"key_format": "long"}, self.sink | changes]
        self.app["types.score"] |= {"outputs": "exactly_once", "publish": "changes"}
        self.app["types.ledger"] = {"durability": "events", "publish": "changes", "shards": 1}
        host = self.host(self.app).start_ready()
        self.add([1], points=1 << 40)
        self.add(["one", *KEYS], points=7)
        value = framed(self.first, avro(7))
        wanted = [(key.to_bytes(8, "big"), value) for key in KEYS]
        self.expect(host, wanted)
        letters = f"{self.name}.dead-letters"
        host.wait_equal(2, lambda: len(self.read(letters)), "the dead letters")
        reasons = {one.key: str(one.headers) for one in self.read(letters)}
        self.assertRegex(reasons[b"1"], "cannot write the value.*points")
        self.assertIn("not a 64-bit integer", reasons[b"one"])

        self.assertRegex(str(host.ask("ledger", "98", "add", {"points": 1 << 40})), "be published.*points")
        for points in (7, 0):
            self.assertEqual(204, host.ask("ledger", "99", "add", {"points": points})[0])
        published = [(framed(key_id, avro(key)), value) for key in [*KEYS, 99]]
        self.expect(host, [*published, (framed(key_id, avro(99)), None)], self.changes)

        # Another client puts the same keys into the same partitions.
        self.produce(self.out, wanted)
        self.assertEqual(len(KEYS), len({(one.key, one.partition) for one in self.read(self.out)}))

    def test_raw_values_nulls_and_sizes(self):
        item = {"type": "record", "name": "Item", "fields": [UNIT | {"default": "x" * 10_000}]}
        items = {"name": "items", "type": {"type": "array", "items": item}}
        value_id = self.registry.register(self.subject, schema(items))
        key_id = self.registry.register(f"{self.out}-key", schema(POINTS))
        self.sink["key_format"] = "registry"
        host = self.host(self.app).start_ready()

        def emit(entity, key, raw, spaces=0):
            return host.ask("relay", entity, "emit", {"key": key, "raw": raw, "spaces": spaces})

        self.assertIn("cannot write the value", str(emit("a", None, "not JSON")))
        self.assertRegex(str(emit("b", '{"points": "x"}', None)), "cannot write the key.*points")
        self.assertRegex(str(emit("c", None, json.dumps({"items": [{}] * 120}))), "too.large")
        self.assertEqual(204, emit("d", None, '{"items": []}', spaces=2 << 20)[0])
        self.assertEqual(204, emit("d", '{"points": 3}', None)[0])
        self.expect(host, [(None, framed(value_id, avro(0))), (framed(key_id, avro(3)), None)])

    def test_codecs(self):
        long_id = self.registry.register("long", '"long"')
        changes = {"name": "changes", "topic": self.changes, "subject": self.subject}
        self.app["sinks"] = [self.sink | {"subject": "long"}, self.sink | changes]
        self.app["types.number"] = {"durability": "state", "publish": "changes", "shards": 1}
        host = self.host(self.app).start_ready()
        self.assertIn("needs the value's codec", str(host.ask("number", "a", "add", {"points": 0})))
        numbers = [-1, 7, 48, 57, 300]  # in MessagePack, 48 to 57 are the bytes of JSON's digits
        for number in numbers:
            self.assertEqual(204, host.ask("number", "b", "add", {"points": number})[0])
        keys = b"json", b"msgpack", b"raw"
        self.expect(host, [(key, framed(long_id, avro(number))) for key in keys for number in numbers])
        self.expect(host, [(b"b", framed(self.first, avro(number))) for number in numbers], self.changes)

    def test_start_during_an_outage(self):
        self.app["types.score"]["durability"] = "none"
        self.add([*KEYS, *KEYS])
        self.set_down(True)
        host = self.host(self.app).start()
        self.wait_why(host, "sink_not_open", "under repair")
        self.assertEqual(0, host.stop())
        self.wait_why(host.start(), "sink_not_open", "under repair")
        self.set_down(False)
        self.expect(host, [(b"%d" % key, framed(self.first, avro(n))) for key in KEYS for n in (1, 2)])
        self.assertEqual(0, host.source()["dead_letters_total"])
        self.wait_ready(host)


class Keys(SinkCase):
    def set_order(self, names):
        self.app["modules"][1] = {
            "path": schema_registry.REGISTRY_MODULE,
            "config.url": self.registry.url,
            f"config.key_fields.{self.out}-key": names,
        }

    def round_trip(self, key_schema, schema_type, keys):
        """A source turns each key into an id, from which the sink must make the same key."""
        key_id = self.registry.register(f"{self.out}-key", key_schema, schema_type)
        self.sink["key_format"] = self.app["sources"][0]["key_format"] = "registry"
        host = self.host(self.app).start_ready()
        self.produce(self.name, [(framed(key_id, key), '{"points": 1}') for key in keys])
        self.expect(host, [(framed(key_id, key), framed(self.first, avro(1))) for key in keys])
        return host

    def check_refused(self, host, patterns):
        for number, (key, pattern) in enumerate(patterns.items()):
            reply = host.ask("relay", str(number), "emit", {"key": key, "spaces": 0})
            self.assertRegex(str(reply), f"cannot write the key.*{pattern}")

    def test_one_number(self):
        host = self.round_trip(schema(POINTS), "AVRO", [avro(17), avro(-3)])
        self.check_refused(host, dict.fromkeys(["x", "", "017", "1/2", '1,"points":2'], "points"))

    def test_one_string(self):
        host = self.round_trip(schema(UNIT), "AVRO", [avro("17"), avro('a/"b%2F')])
        self.check_refused(host, {'{"unit": 5}': "unit"})

    def test_another_order(self):
        fields = [{"name": name, "type": "string"} for name in ("from", "to")]
        key_id = self.registry.register(f"{self.out}-key", schema(*fields))
        self.sink["key_format"], self.app["sources"][0]["key_format"] = "registry", "json"
        host = self.host({}).start_ready()
        host.apply(self.app)
        self.check_refused(host, {"LAX/JFK": "config.key_fields.*from/to"})
        for wrong in ("to", "to/to", "to/from/via"):
            self.set_order(wrong)
            self.assertIn("each of the key's fields once", host.apply(self.app, code=1))
        self.set_order("to/from")
        host.apply(self.app)
        self.add(['{"to": "LAX", "from": "JFK"}'])
        self.expect(host, [(framed(key_id, avro("JFK", "LAX")), framed(self.first, avro(1)))])

    def test_composite(self):
        self.set_order("unit/points")
        keys = [avro(unit, 1, 17) for unit in ("acme", "17", "", "a/b%2F")]
        host = self.round_trip(schema(UNIT, POINTS | {"type": ["null", "long"]}), "AVRO", keys)
        self.check_refused(host, {"acme": "unit/points", "a/1/2": "unit/points", "a/null": "points"})

    def test_union(self):
        self.round_trip(["null", "long"], "AVRO", [avro(1, 17)])

    def test_protobuf(self):
        self.set_order("shop/id")
        text = 'syntax = "proto3"; message Key { int64 id = 2; string shop = 1; }'
        self.round_trip(text, "PROTOBUF", [b"\0\x0a\x04acme\x10\x11", b"\0\x10\x11"])

    def test_json_schema(self):
        self.set_order("shop/open")
        properties = {"shop": {"type": "string"}, "open": {"type": "boolean"}}
        self.round_trip({"type": "object", "properties": properties}, "JSON", [b'{"shop":"7","open":true}'])


class Changes(SinkCase):
    def test_plans(self):
        host = self.host({}).start_ready()

        def refusal(**keys):
            return host.apply(self.app | {"sinks": [self.sink | keys]}, code=1)

        # The format is new in the first round, and loaded in the second.
        for count, unit in enumerate(["m", "km"], 1):
            (host.folder / "score.avsc").write_text(schema(POINTS, UNIT | {"default": unit}))
            self.assertIn("Subject 'absent' not found", refusal(subject="absent"))
            self.assertIn("needs format regsitry", refusal(format="regsitry"))
            self.registry.incompatibility = "the unit is unwelcome"
            self.assertIn("the unit is unwelcome", refusal(schema_file="score.avsc"))
            self.registry.incompatibility = None
            changed = self.app | {"sinks": [self.sink | {"schema_file": "score.avsc"}]}
            self.assertEqual(3, host.shoal("apply", host.write_application(changed))[0])
            self.assertEqual(count, len(self.registry.schemas))
            host.apply(changed)
            self.check_next(host, framed(count + 1, avro(count, unit)))
        self.assertIn("needs format registry", host.shoal("module", "unload", "registry")[2])
        self.set_down(True)
        self.assertIn("under repair", host.shoal("apply", host.write_application(self.app), seconds=300)[2])

    def test_correcting_a_sink_that_never_opened(self):
        host = self.host(self.app | {"sinks": [self.sink | {"subject": "absent"}]}).start()
        self.wait_why(host, "sink_not_open", "Subject 'absent' not found")
        host.apply(self.app)
        self.check_next(host, framed(self.first, avro(1)))

    def test_outage_between_the_plan_and_the_registration(self):
        host = self.host(self.app).start_ready()
        route = self.registry.route

        def refuse_registration(method, path, body):
            is_registration = (method, path) == ("POST", f"/subjects/{self.subject}/versions")
            return error(503, "read-only") if is_registration else route(method, path, body)

        # First the sink alone changes, and then the module together with it.
        rounds = [(SCORES, [POINTS, UNIT], avro(1), avro(2, "m"))]
        rounds += [(RENAMED, [POINTS | {"name": "sum"}], avro(3, "m"), avro(4))]
        self.sink["schema_file"] = "score.avsc"
        for old_id, (module, fields, old_value, new_value) in enumerate(rounds, self.first):
            self.registry.route = refuse_registration
            (host.folder / "score.avsc").write_text(schema(*fields))
            self.app["modules"][0] = {"path": module}
            host.shoal("apply", host.write_application(self.app), "--yes", "--wait", "1s")
            self.wait_why(host, "sink_not_updated", "read-only")
            self.check_next(host, framed(old_id, old_value))
            self.registry.route = route
            host.apply(self.app)
            self.check_next(host, framed(old_id + 1, new_value))

    def test_newest_schema_and_rehearsal(self):
        host = self.host(self.app).start_ready()
        second = self.registry.register(self.subject, schema(POINTS, UNIT))
        self.check_next(host, framed(self.first, avro(1)))
        self.set_down(True)
        host.process.send_signal(signal.SIGHUP)
        self.wait_why(host, "sink_not_updated", "under repair")
        self.check_next(host, framed(self.first, avro(2)))
        self.assertIn("emits were not checked", host.shoal("module", "rehearse", RENAMED)[1])
        self.set_down(False)
        host.wait(lambda: "under repair" not in host.shoal("why")[1], "the sink is updated")
        self.check_next(host, framed(second, avro(3, "m")))

        self.assertEqual(0, host.shoal("module", "rehearse", SCORES)[0])
        self.assertIn("cannot write the value", host.shoal("module", "rehearse", RENAMED)[1])
        third = self.registry.register(self.subject, schema(POINTS | {"name": "sum"}))
        self.app["modules"][0] = {"path": RENAMED}
        host.apply(self.app)
        self.check_next(host, framed(third, avro(4)))

    def test_replacing_the_format(self):
        host = self.host(self.app).start_ready()
        self.check_next(host, framed(self.first, avro(1)))
        self.assertEqual(204, host.ask("relay", "a", "emit", {"key": "1", "spaces": 0})[0])
        self.expect(host, [(b"1", framed(self.first, avro(1))), (b"1", None)])
        self.assertIn("compares entity types", str(host.shoal("module", "rehearse", REGISTRY_MODULE)))
        self.app["modules"][1]["role"] = "writer"
        self.assertIn("remove its role", host.apply(self.app, code=1))
        other = self.enterContext(FakeRegistry())
        self.app["modules"][1] = schema_registry.module(other.url)
        self.assertIn("not found", host.apply(self.app, code=1))
        other_id = other.register(self.subject, schema(POINTS, UNIT))
        self.assertIn("has formats", host.apply(self.app, "--share", "10", code=1))
        host.apply(self.app)
        host.says("of module registry", "has been unloaded")
        self.check_next(host, framed(other_id, avro(2, "m")))
        self.assertEqual(0, host.shoal("app", "rollback", "--yes")[0])
        self.check_next(host, framed(self.first, avro(3)))
        self.assertEqual(0, host.stop())

    def test_takeover_during_an_outage(self):
        ports = free_ports(3)
        journal = {"mode": "on", "log": "kafka", "kafka_topic_prefix": f"{self.name}-journal-"}
        tables = {**self.kafka, "journal": journal, "sharding": {"quiet_period": "100ms", "cooldown": "0s"}}
        seeds, cluster = [f"127.0.0.1:{ports[0]}"], {"downing_stable_after": "10m"}
        key = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "module.key"
        key.touch(0o600)
        key.write_text(os.urandom(32).hex())
        node = {"accept_modules": True, "module_key_file": str(key)}
        first, second, late = (
            self.enterContext(Member(f"m{port}", port, seeds, cluster, tables, **node)) for port in ports
        )
        first.start_ready()
        second.start_ready()
        file = first.folder / "score.avsc"
        file.write_text(schema(POINTS, UNIT))
        self.sink["schema_file"] = file.name
        first.apply(self.app)
        file.unlink()

        def totals(*counts):
            return [(b"%d" % key, framed(2, avro(count, "m"))) for key in KEYS for count in counts]

        self.set_down(True)
        self.wait_why(late.start(), "sink_not_open", "under repair")
        self.assertEqual(0, first.stop())
        self.add(KEYS)
        self.expect(second, totals(1))
        self.assertEqual(0, second.stop())
        self.add(KEYS)
        self.set_down(False)
        self.expect(late, totals(1, 2))


class Limits(SinkCase):
    def test_message_max_bytes(self):
        topics.create(self.bootstrap, {"large": 1}, {"max.message.bytes": "3000000"})
        self.app["sinks"] = [{"name": "out", "topic": "large"}]
        raised = {"message.max.bytes": "3000000"}
        limits = [({}, 1_000_000), (raised, 3_000_000 - 4096), ({"message.max.bytes": "9000"}, 9000 - 4096)]
        limits += [(raised | {"queue.buffering.max.kbytes": "2048"}, 2 << 20)]
        written = []
        for client, limit in limits:
            self.kafka["kafka"]["client"] = client
            host = self.host(self.app).start_ready()
            over = host.ask("relay", "a", "emit", {"raw": "x", "spaces": limit})
            self.assertRegex(str(over), "too.large")
            self.assertEqual(204, host.ask("relay", "b", "emit", {"raw": "", "spaces": limit})[0])
            written.append(limit)
            host.wait_equal(written, lambda: [len(one.value) for one in self.read("large")], "the sizes")
            self.assertEqual(0, host.stop())

    def test_reserved_and_duplicate_format_names(self):
        host = self.host(self.app).start_ready()
        built_in = "has the name of a built-in"
        for name, reason in {"json": built_in, "long": built_in, "registry": "is already provided"}.items():
            changed = self.app | {"modules": [*self.app["modules"], write_only(name)]}
            in_plan = "both provide format registry" if name == "registry" else reason
            self.assertIn(in_plan, host.apply(changed, code=1))
            unplanned = self.host(changed | {"sources": [], "types.score": {}}).start()
            self.wait_why(unplanned, "module_failed", f"format {name} {reason}")
        self.check_next(host, framed(self.first, avro(1)))

    def test_write_only_format_on_a_source(self):
        self.app["modules"][1] = write_only("registry")
        host = self.host({}).start_ready()
        # The format is new in the first round, and loaded in the second.
        for key in ("key_format", "format"):
            changed = self.app | {"sources": [self.app["sources"][0] | {key: "registry"}]}
            self.assertIn("source 'in' has format registry, which cannot read", host.apply(changed, code=1))
            host.apply(self.app)
        self.assertEqual(0, host.stop())

        # A host's own file has no plan, so the records wait until the source is corrected.
        host = self.host(changed).start()
        self.add()
        self.wait_why(host, "format_waiting", "format registry")
        host.apply(self.app)
        self.expect(host, [(b"1", b"\x81\xa6points\x01")])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
