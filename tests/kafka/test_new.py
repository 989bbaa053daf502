"""Goal: after `shoal new --from-topic` and `shoal dev module`, a topic's records run without dead letters.

Method: projects are generated from a real broker, built with warnings as errors, tested and run. Their
entities' states are compared with the records. `Registry` uses Apicurio and Confluent's serializers.
The classes `…InPython` repeat the cases with --python.
"""

import collections
import csv
import datetime
import decimal
import gzip
import itertools
import json
import keyword
import os
import pathlib
import re
import shlex
import shutil
import struct
import subprocess
import sys
import unittest
from unittest import mock

import oracle
import requirements
import schema_registry
import topics
from fake_registry import FakeRegistry, avro, framed
from secure_case import PASSWORD, SecureCase
from shoal_host import SHOAL, Host

BUILD = pathlib.Path(SHOAL).parent


def record_schema(name, /, **fields):
    listed = [{"name": field, "type": kind} for field, kind in fields.items()]
    return {"type": "record", "name": name, "namespace": "com.example", "fields": listed}


class ProjectCase(SecureCase):
    maxDiff = None
    language_options = ()

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        prefix = cls.folder / "prefix"
        install = ["cmake", "--install", BUILD, "--component", "sdk", "--prefix", prefix]
        subprocess.run(install, check=True, capture_output=True)
        for folder in ("bin", "lib/shoal"):
            (prefix / folder).mkdir(parents=True)
        cls.program = shutil.copy(SHOAL, prefix / "bin")
        (prefix / "share/shoal").symlink_to(BUILD / "share")
        (prefix / "lib/shoal/modules").symlink_to(BUILD / "modules")

    def fill(self, topic, partitions, records, **options):
        topics.create(self.bootstrap, {topic: partitions})
        encoded = [[json.dumps(part) if isinstance(part, dict) else part for part in one] for one in records]
        topics.produce(self.bootstrap, topic, encoded, **options)

    def new(self, topic, *options, bootstrap=None, timeout="2m", code=0):
        command = [self.program, "new", "--from-topic", topic, "--bootstrap", bootstrap or self.bootstrap]
        command += ["--timeout", timeout, *self.language_options, *options]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(code, done.returncode, done.stderr)
        self.assertEqual(code == 0, (self.folder / topic).exists())
        return done.stdout + done.stderr

    def text_of(self, topic):
        return "".join(file.read_text(encoding="utf-8") for file in (self.folder / topic).iterdir())

    def run_project(self, output, total, **environment):
        """Runs the commands that `shoal new` has printed, and the project's test. Returns {id: state}."""
        run, show = (shlex.split(line) for line in re.findall(r"^  shoal (.*)", output, re.M))
        project = self.folder / run.pop()
        host = self.enterContext(Host({}))
        host.command = lambda: [self.program, *run, project]
        flags = "-Wall -Wextra -Werror -Wno-sequence-point"  # as sdk/turns.md advises for wide structs
        environment |= {"SHOAL_NODE__MANAGEMENT_PORT": str(host.port), "CXXFLAGS": flags}
        with mock.patch.dict(os.environ, environment):
            host.start()
        self.addCleanup(host.stop)
        host.wait(lambda: re.search("loaded in|build failed|host: ", host.log()), "the build ends", 900, 0.5)
        self.assertIn("loaded in", host.log(200))
        self.assertEqual(0, host.wait_finished(total, 300)["dead_letters_total"], host.log())
        code, lines, errors = host.shoal(*show)
        self.assertEqual(0, code, errors)
        self.assertEqual(0, host.stop())
        self.run_tests_of(project)
        return {line["id"]: line["state"] for line in map(json.loads, lines.encode().splitlines())}

    def run_tests_of(self, project):
        for command in (["cmake", "--build", "."], ["ctest", "--output-on-failure", "--no-tests=error"]):
            subprocess.run(command, cwd=project / "build/dev", check=True)


class Sampling(ProjectCase):
    def test_refusals(self):
        self.assertIn("topic absent does not exist", self.new("absent", code=1))
        self.assertNotIn("absent", topics.counts(topics.admin(self.bootstrap)))
        self.assertIn("127.0.0.1:1", self.new("absent", bootstrap="127.0.0.1:1", timeout="1s", code=69))
        self.fill("empty", 2, [])
        self.assertIn("topic empty is empty", self.new("empty", code=1))
        topics.produce(self.bootstrap, "empty", [("a", None)])
        self.assertIn("only tombstones", self.new("empty", code=1))

    def test_old_and_new_records_of_all_partitions_are_sampled(self):
        ends = [[("k", {f"{age}_{p}": 1}, p) for p in range(3)] for age in ("old", "new")]
        filler = [("k", {"small": 1}, 0)] * 30_000 + [("k", {"large": "x" * 100_000}, 1)] * 50
        self.fill("long", 4, ends[0] + filler + ends[1])
        self.assertLess(int(self.new("long").split()[1]), 20_000)
        for _, (field,), _ in ends[0] + ends[1]:
            self.assertIn(f"> {field};", self.text_of("long"))


class Json(ProjectCase):
    def test_flights_by_a_field_and_nothing_is_written_to_kafka(self):
        topics.create(self.bootstrap, {"flights": 5})
        feed = ["feed", "csv", oracle.FLIGHTS, "--topic", "flights", "--key", "tailnum", "--limit", "27004"]
        subprocess.run([SHOAL, *feed, "--bootstrap", self.bootstrap], check=True)
        self.assertIn("dead letters; --id-field avoids that", self.new("flights"))
        shutil.rmtree(self.folder / "flights")
        states = self.run_project(self.new("flights", "--id-field", "tailnum"), 27_004)
        with gzip.open(oracle.FLIGHTS, "rt") as file:
            tails = [row["tailnum"] for row in itertools.islice(csv.DictReader(file), 27_004)]
        wanted = collections.Counter("unknown" if oracle.is_null(tail) else tail for tail in tails)
        self.assertEqual(dict(wanted), {tail: state["records"] for tail, state in states.items()})
        self.assertEqual("2013-01-31T22:00:00Z", states["N14228"]["last"]["time_hour"])
        self.assertNotIn("flights.dead-letters", topics.counts(topics.admin(self.bootstrap)))
        self.assertEqual({0}, set(topics.committed(self.bootstrap, "flights", "flights").values()))

    def test_debezium_envelopes_with_tombstones(self):
        def declared(field, kind, name="", **keywords):
            return {"field": field, "type": kind, "optional": True, "name": name, **keywords}

        columns = [declared("id", "int32", optional=False), declared("email", "string")]
        columns += [
            declared("credit", "bytes", "org.apache.kafka.connect.data.Decimal", parameters={"scale": "2"}),
            declared("born", "int32", "io.debezium.time.Date"),
            declared("seen", "int64", "io.debezium.time.MicroTimestamp"),
        ]
        fields = [declared(side, "struct", "db.Value", fields=columns) for side in ("before", "after")]
        fields.append(declared("op", "string", optional=False))

        def change(number, op, before, after):
            key = {"schema": {"type": "struct", "fields": columns[:1]}, "payload": {"id": number}}
            source = {"connector": "postgresql", "schema": "public", "lsn": 33_227_720, "xmin": None}
            payload = {"before": before, "after": after, "source": source, "op": op, "transaction": None}
            return key, {
                "schema": {"type": "struct", "name": "db.Envelope", "fields": fields},
                "payload": payload,
            }

        anne, bob = ({"id": n, "email": f"user{n}@example.com", "credit": "BQ=="} for n in (1, 2))
        richer = anne | {"credit": "B88=", "born": 20516, "seen": 1_772_600_767_250_001}
        changes = [change(1, "r", None, anne), change(2, "c", None, bob)]
        changes += [change(1, "u", anne, richer), change(2, "d", bob, None)]
        self.fill("db.public.customers", 3, [*changes, (changes[-1][0], None)])
        output = self.new("db.public.customers")
        self.assertNotIn("example.com", self.text_of("db.public.customers"))
        later = change(1, "u", richer, anne)
        topics.produce(self.bootstrap, "db.public.customers", [map(json.dumps, later)])
        states = self.run_project(output, 6)
        self.assertEqual(["1"], list(states))
        row = states["1"]["last"]["before"]
        self.assertEqual(
            ("19.99", "2026-03-04", "2026-03-04T05:06:07.250001Z"),
            (row["credit"], row["born"][:10], row["seen"]),
        )

    def test_hostile_names_and_long_keys(self):
        names = ["class", "Class", "errno", "linux", "NULL", "assert", "std", "shoal", "entity_id", "1st", ""]
        names += ["a-b", "a_b", "aB", "größe", "名前", '")\n#error', ')"', "??/", "\\", "@name@", "*/", "_X"]
        value = {name: number for number, name in enumerate(names)}
        value |= {name: {name: [[1.5]]} for name in ("time", "entity", "get", "record", "e o f", "f i l e")}
        value |= {"flags": [True], "holes": [None, "a"], "big": 2**64 - 1, "by_id": {"17": {"n": 1}}, "o": {}}
        value |= {"until": "9999-12-31T23:59:59Z", "wide": {f"f{n}": n for n in range(256)}}
        value |= {"mixed\n#error \\": [1, {"a": None}]}
        omitted = {"nul\0": 1, "wide": value["wide"] | {"extra": 1}}
        records = [(struct.pack(">q", key), value | omitted) for key in range(-5, 20)]
        self.fill("test", 7, records, partitioner="consistent")
        states = self.run_project(self.new("test"), 25)
        self.assertEqual({str(key): {"records": 1, "last": value} for key in range(-5, 20)}, states)


class Registry(ProjectCase):
    shown_union = {"string": "late"}  # a std::variant names its alternative

    @classmethod
    def setUpClass(cls):
        from confluent_kafka.schema_registry import SchemaRegistryClient

        super().setUpClass()
        cls.url = cls.enterClassContext(schema_registry.Apicurio()).url
        cls.client = SchemaRegistryClient({"url": cls.url, "timeout": 120})

    def serialize(self, serializer, value, subject):
        from confluent_kafka.serialization import SerializationContext

        return serializer(value, SerializationContext(subject, "value"))

    def as_avro(self, schema, **value):
        from confluent_kafka.schema_registry.avro import AvroSerializer

        return self.serialize(AvroSerializer(self.client, json.dumps(schema)), value, schema["name"])

    def test_avro_with_versions_types_and_recursion(self):
        group = record_schema("Group", parts={"type": "array", "items": "Part"})
        parts = ["null", {"type": "array", "items": "Part"}]
        part = record_schema("Part", parts=parts, group=["null", group], next=["null", "Part"])
        old = record_schema("Order", count="int", dropped="string")
        new = record_schema(
            "Order",
            count="long",
            at={"type": "long", "logicalType": "timestamp-millis"},
            price={"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2},
            state={"type": "enum", "name": "State", "symbols": ["OPEN"]},
            weights={"type": "map", "values": "double"},
            part=part,
        )
        leaf = {"parts": None, "group": {"parts": []}, "next": None}
        tree = {"parts": [leaf], "group": None, "next": None}
        plain = {"count": 2**40, "state": "OPEN", "part": tree}
        rich = {"at": datetime.datetime(2013, 1, 31, tzinfo=datetime.UTC), "price": decimal.Decimal("9.50")}
        key = self.as_avro(record_schema("Key", id="long"), id=17)
        values = [self.as_avro(old, count=1, dropped="x")]
        values += [self.as_avro(new, **plain, **rich, weights={"a": float("nan")})]
        values += [self.as_avro(record_schema("Delete", reason=["long", "string"]), reason="late")]
        self.fill("orders", 3, [(key, value) for value in values])
        output = self.new("orders", "--registry", self.url)
        topics.produce(self.bootstrap, "orders", [(key, self.as_avro(record_schema("Later", n="int"), n=1))])
        order = {"at": "2013-01-31T00:00:00Z", "price": "9.50", "weights": {"a": "NaN"}, "dropped": None}
        state = {"last_order": plain | order, "last_delete": {"reason": self.shown_union}, "last_other": {}}
        self.assertEqual({"17": {"records": 4, **state}}, self.run_project(output, 4))

    def test_a_wide_record_whose_schema_id_is_in_a_header(self):
        columns = {f"column{number}": number for number in range(80)}
        value = self.as_avro(record_schema("Wide", **dict.fromkeys(columns, "long")), **columns)
        topics.create(self.bootstrap, {"wide": 1})
        producer = topics.producer(self.bootstrap)
        producer.produce("wide", value[5:], b"a", headers={"__value_schema_id": value[:5]})
        self.assertEqual(0, producer.flush(60))
        (state,) = self.run_project(self.new("wide", "--registry", self.url), 1).values()
        self.assertIn(columns, state.values())

    def test_protobuf_without_keys(self):
        from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
        from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format

        definition = """name: "node.proto" package: "example" syntax: "proto3" message_type { name: "Node"
            field { name: "id" number: 1 label: LABEL_OPTIONAL type: TYPE_UINT64 }
            field { name: "note" number: 2 label: LABEL_OPTIONAL type: TYPE_STRING }
            field { name: "nodes" number: 3 label: LABEL_REPEATED type: TYPE_MESSAGE
                    type_name: ".example.Node" } }"""
        pool = descriptor_pool.DescriptorPool()
        pool.Add(text_format.Parse(definition, descriptor_pb2.FileDescriptorProto()))
        node = message_factory.GetMessageClass(pool.FindMessageTypeByName("example.Node"))
        value = {"id": 2**63, "note": "root", "nodes": [{"id": 0, "note": "", "nodes": []}]}
        data = self.serialize(ProtobufSerializer(node, self.client), node(**value), "nodes")
        self.fill("nodes", 2, [(None, data, partition) for partition in range(2)])
        self.assertIn("add --registry URL", self.new("nodes", code=1))
        self.assertIn('--id-field, such as "id", "note"', self.new("nodes", "--registry", self.url, code=1))
        output = self.new("nodes", "--registry", self.url, "--id-field", "id")
        self.assertEqual({str(2**63): {"records": 2, "last": value}}, self.run_project(output, 2))

    def test_secrets_stay_out_of_the_project(self):
        registry = self.enterContext(FakeRegistry())
        registry.authorization = "Bearer t0ken"
        schema_id = registry.register("secured-value", record_schema("Click", page="string"))
        self.fill("secured", 1, [(struct.pack(">i", 7), framed(schema_id, avro("home")))])
        options = ["--registry", registry.url]
        self.assertIn("--registry-setting", self.new("secured", *options, timeout="20s", code=69))
        client = ["security.protocol=sasl_ssl", "sasl.mechanism=SCRAM-SHA-512", "sasl.username=shoal"]
        client += [f"sasl.password={PASSWORD}", f"ssl.ca.location={self.trusted.name}"]
        options += ["--registry-setting=token=t0ken", *(f"--client={one}" for one in client)]
        output = self.new("secured", *options, bootstrap=self.addresses["SCRAM"])
        self.assertNotRegex(output + self.text_of("secured"), f"t0ken|{PASSWORD}")
        secrets = dict(zip(re.findall(r"SHOAL_\w+", output), (PASSWORD, "t0ken"), strict=True))
        self.assertEqual({"page": "home"}, self.run_project(output, 1, **secrets)["7"]["last"])


class InPython(ProjectCase):
    language_options = ("--python",)

    @classmethod
    def setUpClass(cls):
        sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "python"))
        import environment

        cls.python = environment.activate()
        super().setUpClass()

    def run_tests_of(self, project):
        subprocess.run([self.python, "-m", "pytest", "-q"], cwd=project, check=True)


class JsonInPython(InPython, Json):
    def test_hostile_names_and_long_keys(self):
        names = [*keyword.kwlist, *keyword.softkwlist, "int", "str", "list", "datetime", "msgspec", "self"]
        names += ["entity_id", "event_time", "__init__", "mro", "1st", "", "a-b", "a_b", "aB", "class_"]
        names += ["größe", "名前", "🐟", "\u2028", "\x7f", "it's", "??/", "{0}", "@name@", "#"]
        value = {name: number for number, name in enumerate(names)}
        value |= {name: {name: [[1.5]]} for name in ("none", "any", "literal", "nonFinite", "entity")}
        value |= {"flags": [True], "holes": [None, "a"], "big": 2**64 - 1, "by_id": {"17": {"n": 1}}, "o": {}}
        value |= {"mixed": [1, {"a": None}], "scalars": [True, 1.5, "a"], "reals": [1.5, "NaN"], "null": None}
        value |= {"date": "2013-01-31", "local": "2013-01-31T05:40:00", "zoned": "2013-01-31T05:40:00+01:00"}
        value |= {"loose": "2013-01-31 05:40+01", "until": "9999-12-31T23:59:59.9999999Z"}
        omitted = dict.fromkeys(["nul\0", '"""\nraise', "\\"], 1)
        self.fill("import", 2, [(struct.pack(">q", -5), value | omitted), (struct.pack(">q", 7), {})])
        output = self.new("import")
        self.assertIn("omitted fields: 3; the comments in messages.py", output)
        states = {key: state["last"] for key, state in self.run_project(output, 2).items()}
        value |= {"local": "2013-01-31T05:40:00Z", "loose": "2013-01-31T05:40:00+01:00"}
        value |= {"until": "9999-12-31T23:59:59.999999Z"}
        self.assertEqual({"-5": value, "7": dict.fromkeys(value)}, states)

    def test_the_first_id_field_that_is_set(self):
        values = [{"from": {"id": 0}, "name": "x"}, {"from": {}, "name": "anne"}, {"name": ""}]
        self.fill("ids", 1, [(None, value) for value in values])
        output = self.new("ids", "--id-field", "from.id", "--id-field", "name")
        self.assertEqual({"0", "anne", "unknown"}, set(self.run_project(output, 3)))


class RegistryInPython(InPython, Registry):
    shown_union = "late"


if __name__ == "__main__":
    is_plain = sys.argv[1:] and not any(name.startswith("Registry") for name in sys.argv)
    requirements.main_guard(unittest.main, requirements.check if is_plain else schema_registry.check)
