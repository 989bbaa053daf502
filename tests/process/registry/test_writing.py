"""Goal: a sink finds or registers its schema, frames its records, and is refused with the registry's reason.
Method: a real host relays JSON to a sink with the format, whose registry is a fake."""

import unittest

from registry_case import FORMAT, PROTO3, RegistryCase, avro, framed, record

LEG = record("Leg", miles="int")


class Writing(RegistryCase):
    def with_sink(self, settings=None, **sink):
        return self.application(source={}, sink={**FORMAT, **sink}, **(settings or {}))

    def test_the_newest_schemas_of_key_and_value(self):
        self.registry.register("out-value", record("Leg"))
        value = self.registry.register("out-value", LEG)
        key = self.registry.register("out-key", {"type": "integer"}, "JSON")
        self.start(source={}, sink={**FORMAT, "key_format": "registry"})
        self.produce(b'{"miles": 7}', b'{"miles": "far"}', key=b"42")
        self.expect_letters("subject out-value.*miles")
        written = [(one.key, one.value) for one in self.read("out", 1)]
        self.assertEqual([(framed(key, b"42"), framed(value, avro(7)))], written)

    def test_what_follows_the_schema_id(self):
        text = PROTO3 + "package p; message A { int32 n = 1; } message B { int32 n = 2; }"
        file = self.write("a.proto", text)
        cases = [
            (self.with_sink(schema_file=file), b'{"n": 1}', framed(1, b"\0\x08\1")),
            (self.with_sink(schema_file=file, subject="out-p.B"), b'{"n": 2}', framed(1, b"\2\2\x10\2")),
            (self.with_sink({"protobuf_messages.out-value": "p.B"}), b'{"n": 3}', framed(1, b"\2\2\x10\3")),
            (self.with_sink(schema_file=self.write("a.avsc", '"bytes"')), b'"YWJj"', framed(2, b"abc")),
        ]
        self.start(source={})
        for count, (application, value, written) in enumerate(cases, 1):
            self.host.apply(application)
            self.produce(value)
            self.assertEqual(written, self.read("out", count)[-1].value)

    def test_plans(self):
        host = self.start(source={})
        leg = self.with_sink(schema_file=self.write("leg.avsc", LEG))
        self.assertEqual(3, host.shoal("apply", host.write_application(leg))[0])
        self.assertEqual({}, self.registry.subjects)

        self.registry.register("out-value", LEG)
        self.registry.incompatibility = "READER_FIELD_MISSING_DEFAULT_VALUE"
        secret = self.registry.register("secret", record("Secret"))
        self.registry.schemas[secret]["ruleSet"] = {"domainRules": [{"type": "ENCRYPT"}]}
        self.registry.register("proto", PROTO3 + "message A {}", "PROTOBUF")
        other = self.write("other.avsc", record("Leg", km="int"))
        refused = {
            "Subject 'absent' not found": self.with_sink(subject="absent"),
            self.registry.incompatibility: self.with_sink(schema_file=other),
            "must end in .avsc": self.with_sink(schema_file=self.write("leg.txt", LEG)),
            "broken.avsc for subject": self.with_sink(schema_file=self.write("broken.avsc", "{")),
            "require encryption": self.with_sink(subject="secret"),
            "no message B": self.with_sink({"protobuf_messages.proto": "B"}, subject="proto"),
        }
        for reason, application in refused.items():
            self.assertIn(reason, " ".join(host.apply(application, code=1).split()))

        # A registered version needs neither compatibility nor the permission to write.
        host.apply(leg)
        self.produce(b'{"miles": 7}')
        self.assertEqual(framed(1, avro(7)), self.read("out", 1)[0].value)
        self.assertNotIn(("POST", "/subjects/out-value/versions"), self.registry.requests)


if __name__ == "__main__":
    unittest.main()
