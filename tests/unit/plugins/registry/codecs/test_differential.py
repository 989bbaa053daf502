"""Goal: fastavro and Python's protobuf agree with our conversions, in both directions and both codecs.
Method: 10,000 random schemas of each format, each with a random value. SHOAL_TEST_SEED selects others."""

import base64
import importlib
import json
import os
import random
import subprocess
import unittest

import requirements
import schema_registry
from values import as_json, same

BATCH_COUNT, BATCH_SIZE = 100, 100


class Differential(unittest.TestCase):
    def setUp(self):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        self.converter = self.enterContext(subprocess.Popen(os.environ["SHOAL_CONVERTER"], **pipes))

    def call(self, command, variant, data):
        print(command, variant, ":" + base64.b64encode(data).decode(), file=self.converter.stdin, flush=True)
        line = self.converter.stdout.readline()
        self.assertRegex(line, "^[^!]", f"{command} {variant} {data}")
        return base64.b64decode(line)

    def assert_same(self, expected, actual):
        if not same(expected, actual):
            self.fail(f"\nexpected {expected}\nbut got  {actual}")

    def check(self, name, case):
        import jsonschema
        import msgpack

        self.call("compile", name, case.schema.encode())
        for codec, expected, load, dump in (
            ("json", as_json(case.expected), json.loads, lambda value: json.dumps(value).encode()),
            ("msgpack", case.expected, msgpack.loads, msgpack.dumps),
        ):
            self.assert_same(expected, load(self.call("decode", codec, case.binary)))
            self.assert_same(case.read(case.binary), case.read(self.call("encode", codec, dump(expected))))
        text = json.dumps(as_json(case.expected))
        if "NaN" not in text and "Infinity" not in text:
            shape = json.loads(self.call("describe", "json", case.binary))
            jsonschema.Draft202012Validator(shape).validate(json.loads(text))

    def compare(self, name):
        generator = importlib.import_module(f"random_{name}")
        first, count = int(os.environ.get("SHOAL_TEST_SEED", 0)), 0
        for seed in range(first, first + BATCH_COUNT):
            for case in generator.cases(random.Random(seed), BATCH_SIZE):
                try:
                    self.check(name, case)
                except Exception as error:
                    error.add_note(f"SHOAL_TEST_SEED={seed}, schema: {case.schema}")
                    raise
                count += 1
        self.assertEqual(count, 10_000)

    def test_avro(self):
        self.compare("avro")

    def test_protobuf(self):
        self.compare("protobuf")


if __name__ == "__main__":
    requirements.main_guard(unittest.main, schema_registry.use_clients)
