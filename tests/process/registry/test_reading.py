"""Goal: a source reads what registries and their clients really send, and bad input neither stops it nor is
lost. Method: hand-encoded records pass through a real host, whose registry is a fake."""

import json
import pathlib
import subprocess
import time
import unittest
import uuid

from registry_case import FORMAT, PROTO3, SHOAL, RegistryCase, avro, framed, record, reference

import schema_registry


class Reading(RegistryCase):
    def test_framings_and_dialects(self):
        register = self.registry.register
        old = register("in-value", record("Leg", miles="int"))
        new = register("in-value", record("Leg", dest="string", miles="long"))
        self.registry.schemas[new] |= {"references": None, "ruleSet": None, "compatibility": "FULL"}
        text = "message A { int32 a = 1; } message B { int32 b = 1; message C { int32 c = 1; } }"
        proto = register("proto", PROTO3 + text, "PROTOBUF")
        cases = [
            (framed(old, avro(7)), {"miles": 7}),
            (framed(new, avro("IAH", 8)), {"dest": "IAH", "miles": 8}),
            (framed(old, avro(9)), {"miles": 9}),
            (framed(register("empty", record("Empty")), b""), {}),
            (framed(register("bare", '"bytes"'), b"abc"), "YWJj"),
            (framed(register("json", {"type": "object"}, "JSON"), b'{"a": [1]}'), {"a": [1]}),
            (framed(proto, b"\0"), {"a": 0}),
            (framed(proto, b"\2\0\x08\5"), {"a": 5}),  # the first message without the abbreviation
            (framed(proto, b"\1\1\x08\5"), {"b": 5}),  # indexes without zigzag
            (framed(proto, b"\4\2\0\x08\5"), {"c": 5}),
        ]
        guid = uuid.uuid4()
        self.registry.intercept = {f"/schemas/guids/{guid}": (200, self.registry.schemas[proto])}.get
        source = {**FORMAT, "key_format": "registry"}
        self.start(source=source, url=self.registry.url + "/")
        key = framed(register("in-key", '"string"'), avro("N14228"))
        self.produce(*(value for value, _ in cases), key=key)
        headers = {"__value_schema_id": b"\1" + guid.bytes + b"\2\2", "__key_schema_id": key[:5]}
        self.produce(b"\x08\6", key=key[5:], headers=headers)
        self.expect(*(value for _, value in cases), {"b": 6})
        self.assertEqual({b"N14228"}, {one.key for one in self.read("out", 1)})
        self.assertCountEqual(set(self.registry.requests), self.registry.requests)

    def test_references(self):
        register = self.registry.register
        register("a/b c%", record("Leaf", n="int"))
        leaf = reference("Leaf", "a/b c%")
        register("Branch", record("Branch", leaf="Leaf"), references=[leaf])
        tree = record("Tree", branch="Branch", leaf="Leaf")
        diamond = register("tree", tree, references=[reference("Branch", version=-1), leaf])
        union = register("union", ["null", "Leaf"], references=[leaf])
        register("x/y.proto", PROTO3 + "message Y { int32 n = 1; }", "PROTOBUF")
        text = 'import "x/y.proto"; import "google/protobuf/timestamp.proto"; message X { Y y = 1; }'
        proto = register("x", PROTO3 + text, "PROTOBUF", [reference("x/y.proto")])
        cyclic = register("self", {"$ref": "self"}, "JSON", [reference("self")])
        soft_deleted = 404, {"error_code": 40402}
        self.registry.intercept = lambda path: path.endswith("/versions/1") and soft_deleted
        self.start()
        self.produce(framed(diamond, avro(1, 2)), framed(union, avro(1, 3)))
        self.produce(framed(proto, b"\0\x0a\2\x08\4"), framed(cyclic, b"5"))
        self.expect({"branch": {"leaf": {"n": 1}}, "leaf": {"n": 2}}, {"n": 3}, {"y": {"n": 4}}, 5)
        self.assertCountEqual(set(self.registry.requests), self.registry.requests)

    def test_an_id_is_looked_up_in_the_context_of_its_subject(self):
        """The responses follow getSchemaKeyUsingContexts in Confluent's AbstractSchemaRegistry.java."""
        register = self.registry.register
        self.assertEqual(1, register("Leaf", record("Leaf", unrelated="int")))
        by_record_name = register("Named", record("Named", n="int"))
        register(":.prod:Leaf", record("Leaf", n="int"))
        register(":.prod:Branch", record("Branch", leaf="Leaf"), references=[reference("Leaf")])
        tree = {"schema": json.dumps(record("Tree", branch="Branch")), "references": [reference("Branch")]}
        self.registry.intercept = {
            "/schemas/ids/1?subject=in-value": (200, {"subject": ":.prod:in-value", **tree}),
            "/schemas/ids/1?subject=in-key": (200, {"subject": ":.keys:in-key", "schema": '"string"'}),
            f"/schemas/ids/{by_record_name}?subject=in-value": (404, {"error_code": 40403}),
        }.get
        self.start(source={**FORMAT, "key_format": "registry"})
        values = [framed(1, avro(7)), framed(by_record_name, avro(8))]
        expected = [{"branch": {"leaf": {"n": 7}}}, {"n": 8}]
        self.produce(*values, key=framed(1, avro("N14228")))
        self.expect(*expected)
        self.assertEqual({b"N14228"}, {one.key for one in self.read("out", 2)})
        self.assertEqual(0, self.host.stop())
        self.registry.intercept = lambda _: (503, b"")
        self.host.start_ready()
        self.produce(*values, key=framed(1, avro("N14228")))
        self.expect(*expected, *expected)

    def test_bad_values_become_dead_letters(self):
        register = self.registry.register
        leg = register("leg", record("Leg", dest="string"))
        chain = register("chain", record("Link", next=["null", "Link"]))
        long_names = {"type": "array", "items": {"type": "enum", "name": "E", "symbols": ["x" * 1000]}}
        large = register("large", record("Large", names=long_names))
        proto = register("proto", PROTO3 + "message A {}", "PROTOBUF")
        text = register("json", {}, "JSON")
        cases = {
            b'{"dest": "IAH"}': "framing",
            b"\0\0\0": "framing",
            framed(2**31, b""): "framing",
            framed(leg, avro("IAH")[:-1]): f"schema id {leg}: .*dest",
            framed(chain, avro(*[1] * 40, 0)): f"schema id {chain}: .*next.*32",
            framed(large, avro(20_000) + bytes(20_001)): f"schema id {large}: .*names.*16 MiB",
            framed(proto, b""): f"schema id {proto}: .*indexes",
            framed(proto, b"\2\x08"): f"schema id {proto}: ",
            framed(text, b'{"dest": "IA'): f"schema id {text}: .*dest",
            framed(text, b"[" * 33 + b"]" * 33): f"schema id {text}: .*32",
        }
        self.start()
        self.produce(*cases, framed(leg, avro("IAH")))
        self.expect({"dest": "IAH"})
        letters = self.expect_letters(*(f"(?=.*undecodable).*{pattern}" for pattern in cases.values()))
        self.assertEqual(list(cases), [letter.value for letter in letters])

    def test_an_unknown_id_waits_until_the_advice_is_followed(self):
        self.start()
        began = time.monotonic()
        self.produce(b"\0" + (1).to_bytes(8, "big"))
        self.probe()
        self.expect_why("Apicurio's ids of 8 bytes")
        self.expect_why('config.unknown_schemas = "refuse"')
        requests = self.registry.requests.count(("GET", "/schemas/ids/0"))
        self.assertLessEqual(requests, 2 * (1 + time.monotonic() - began))  # with and without the subject
        self.assertEqual(0, self.host.source()["dead_letters_total"])
        self.host.apply(self.application(unknown_schemas="refuse"))
        self.expect(*self.probes)
        self.expect_letters("schema id 0: .*does not know")

    def test_the_module_is_replaced_unloaded_and_loaded_again(self):
        self.assertNotIn("libprotobuf", subprocess.check_output(["ldd", SHOAL], text=True))
        text = 'import "google/protobuf/timestamp.proto"; message A { int32 a = 1; }'
        value = framed(self.registry.register("a", PROTO3 + text, "PROTOBUF"), b"\0\x08\1")
        host = self.start()

        def relay(count):
            self.produce(value)
            self.expect(*[{"a": 1}] * count)

        def fetch_threads():
            names = pathlib.Path(f"/proc/{host.process.pid}/task").glob("*/comm")
            return [name.read_text("ascii") for name in names].count("registry\n")

        relay(1)
        second = self.application()
        file = self.folder / "registry.so"
        file.write_bytes(pathlib.Path(schema_registry.REGISTRY_MODULE).read_bytes() + b"\0")
        second["modules"][1]["path"] = str(file)
        host.apply(second)
        host.wait_equal(1, fetch_threads, "the first generation has ended")
        relay(2)
        self.assertGreaterEqual(len(self.registry.requests), 2)
        without = self.application(source={})
        del without["modules"][1]
        host.apply(without, "--allow", "remove=registry")
        host.wait_equal(0, fetch_threads, "the second generation has ended")
        host.apply(self.application())
        relay(3)
        self.assertEqual(0, host.stop(), host.log())


if __name__ == "__main__":
    unittest.main()
