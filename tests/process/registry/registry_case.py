"""A test case with a mock Kafka cluster, a fake schema registry, and a host that relays `in` to `out`."""

import json
import os
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

import child  # noqa: E402
import schema_registry  # noqa: E402
import topics  # noqa: E402
from fake_registry import FakeRegistry, avro, framed  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

FORMAT = {"format": "registry"}
PROTO3 = 'syntax = "proto3"; '


def record(name, **fields):
    return {"type": "record", "name": name, "fields": [{"name": n, "type": t} for n, t in fields.items()]}


def reference(name, subject=None, version=1):
    return {"name": name, "subject": subject or name, "version": version}


class RegistryCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-registry-")))
        file = self.folder / "bootstrap"
        options = [f"--topic={topic}:1" for topic in ("in", "out", "letters")]
        kafka = child.start([SHOAL, "dev", "kafka", *options, "--bootstrap-file", file], self.folder / "log")
        self.addCleanup(kafka.wait)
        self.addCleanup(kafka.kill)
        self.bootstrap = wait_until(lambda: file.exists() and file.read_text("utf-8").strip(), "a cluster")
        self.producer = topics.producer(self.bootstrap)
        self.addCleanup(delattr, self, "producer")
        self.registry = self.enterContext(FakeRegistry())
        self.probes = []

    def application(self, source=FORMAT, sink=None, url=None, **settings):
        common = {"name": "in", "topics": ["in"], "type": "relay", "message": "record", "start": "earliest"}
        registry = schema_registry.module(url or self.registry.url, timeout="1m")
        for key, value in {**registry.pop("config"), **settings}.items():
            registry[f"config.{key}"] = value
        return {
            "modules": [{"path": os.environ["SHOAL_RELAY_MODULE"]}, registry],
            "types.relay": {"durability": "state"},
            "sources": [{**common, "dead_letter_topic": "letters", **source}],
            "sinks": [{"name": "out", "topic": "out", **(sink or {})}],
        }

    def make_host(self, tables=None, **options):
        whole = {"kafka": {"bootstrap_servers": self.bootstrap}, **self.application(**options)}
        self.host = self.enterContext(Host({**whole, **(tables or {})}, accept_modules=True))
        return self.host

    def start(self, **options):
        return self.make_host(**options).start_ready()

    def write(self, name, content):
        text = content if isinstance(content, str) else json.dumps(content)
        (self.folder / name).write_text(text, encoding="utf-8")
        return str(self.folder / name)

    def produce(self, *values, key=b"key", headers=None):
        for value in values:
            self.producer.produce("in", key=key, value=value, headers=headers)
        self.assertEqual(0, self.producer.flush(60))

    def read(self, topic, count):
        def complete():
            found = topics.read(self.bootstrap, topic)
            return found if len(found) >= count else None

        def failure():
            letters = topics.read(self.bootstrap, "letters")
            return f"{topic} has {count} records; dead letters: {letters[:5]}\n{self.host.shoal('why')[1]}"

        return self.host.wait(complete, failure)

    def expect(self, *values):
        self.assertEqual(list(values), [json.loads(one.value) for one in self.read("out", len(values))])

    def expect_letters(self, *patterns):
        letters = self.read("letters", len(patterns))
        for letter, pattern in zip(letters, patterns, strict=True):
            self.assertRegex(b" ".join(letter.headers.values()).decode(), pattern)
        return letters

    def expect_why(self, text):
        def why():
            return " ".join(self.host.shoal("why")[1].split())

        self.host.wait(lambda: text in why(), lambda: f"{text!r} is in: {why()}", every=0.2)

    def probe(self):
        """Produces a record with a new schema. `expect(*self.probes)` waits for all such records."""
        name = f"field_{len(self.probes)}"
        self.probes.append({name: 1})
        self.produce(framed(self.registry.register(name, record("Probe", **{name: "int"})), avro(1)))
