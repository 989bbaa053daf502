"""Goal: sinks and dead-letter topics are added, retargeted and removed in a running host, and no output is
lost or repeated. Method: a real host whose application changes while its entities emit."""

import collections
import json
import tomllib
import unittest

import requirements
import topics
from host_case import HostCase, Load
from shoal_host import DURABLE_MODULE, SCRIPT_MODULE, Host, application_of, toml

ALERT = {"by": 1, "then": "alert"}


def sinks(**topic_of):
    return {"sinks": [{"name": name, "topic": topic} for name, topic in topic_of.items() if topic]}


class ChangingOutputs(HostCase):
    def start(self, tables):
        host = Host(tables, lanes=2)
        self.addCleanup(host.close)
        return host.start_ready()

    def durable(self, name, outputs):
        source = {"name": "in", "topics": [name], "type": "register", "message": "add", "group": name}
        return {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"lease": "100ms", "kafka_topic_prefix": f"{name}-"},
            "modules": [{"path": DURABLE_MODULE}],
            "types.register": {"durability": "state", "outputs": outputs},
            "sources": [{**source, "dead_letter_topic": f"{name}.dead"}],
        }

    def written(self, topic):
        return sum(topics.watermarks(self.bootstrap, topic).values())

    def wait_written(self, host, topic):
        before = self.written(topic)
        host.wait(lambda: self.written(topic) > before + 5, f"records reach {topic}", every=0.1)

    def check_under_load(self, name, outputs):
        first, second, letters = f"{name}.a", f"{name}.b", f"{name}.dead"
        topics.create(self.bootstrap, {name: 4, first: 1, second: 1, letters: 1})
        tables = self.durable(name, outputs)
        tables["types.register"]["rejections_max"] = 0
        host = self.start(tables)
        load = Load(self.bootstrap, name, value=json.dumps(ALERT).encode())
        self.addCleanup(load.ended.set)
        load.start()
        # Without the sink, each turn fails, and its record becomes a dead letter.
        self.wait_written(host, letters)
        for topic in (first, second, first, None, second):
            host.apply(application_of(tables) | sinks(alerts=topic), "--allow", "remove=alerts")
            self.assertEqual([topic] if topic else [], [sink["topic"] for sink in host.status()["sinks"]])
            self.wait_written(host, topic or letters)
        total = load.finish()
        host.wait_finished(total)
        host.wait(lambda: host.status()["sinks"][0]["in_flight"] == 0, "all emits are acknowledged")
        self.assertEqual(0, host.stop(), host.log())
        counts = collections.defaultdict(list)
        for emit in topics.read(self.bootstrap, first) + topics.read(self.bootstrap, second):
            counts[emit.key].append(json.loads(emit.value)["changes"])
        failed = collections.Counter(letter.key for letter in topics.read(self.bootstrap, letters))
        sent = collections.Counter(record.key for record in topics.read(self.bootstrap, name))
        for key, count in sent.items():
            self.assertEqual(list(range(1, count - failed[key] + 1)), sorted(counts[key]), key)

    def test_a_sink_changes_under_load(self):
        self.check_under_load("least", "at_least_once")

    def test_a_sink_changes_under_load_with_exactly_once_output(self):
        self.check_under_load("once", "exactly_once")

    def test_a_host_without_outputs_gets_sinks_and_dead_letter_topics(self):
        tables = {"kafka": {"bootstrap_servers": self.bootstrap}, "modules": [{"path": SCRIPT_MODULE}]}
        host = self.start(tables)
        for topic in ("late.a", "late.b", None):
            if topic:
                topics.create(self.bootstrap, {topic: 1})
            host.apply(application_of(tables) | sinks(out=topic), "--allow", "remove=out")
            for kind in ("script", "blocking"):
                code, reply = host.ask(kind, "a", "do", f"emit {kind};reply done")
                self.assertEqual(topic is not None, code == 200, reply)
        # Without the sink, a loud entity fails at a reply, which becomes a dead letter.
        for count, topic in enumerate(("late.dead", "late.other", ""), 1):
            changed = application_of(tables) | {"types.script": {"dead_letter_topic": topic}}
            host.apply(changed, "--allow", "reset")
            host.ask("script", f"loud{count}", "do", "loud;ask 60000 b reply x;reply asked")
            host.wait_equal(count, lambda: host.get("/v1/dead-letters")[1].count('"loud'), "dead letters")
            if topic:
                host.wait_equal(1, lambda: self.written(topic), "the topic is created, and has the letter")
        self.assertEqual(0, host.stop(), host.log())
        for topic in ("late.a", "late.b"):
            values = [emit.value for emit in topics.read(self.bootstrap, topic)]
            self.assertEqual([b"blocking", b"script"], sorted(values))
        for topic, entity in (("late.dead", b"loud1"), ("late.other", b"loud2")):
            self.assertEqual([entity], [letter.key for letter in topics.read(self.bootstrap, topic)])

    def test_logged_outputs_outlive_their_sink_and_dead_letter_topic(self):
        for outputs in ("at_least_once", "exactly_once"):
            with self.subTest(outputs):
                self.check_logged_outputs(outputs.replace("_", "-"), outputs)

    def check_logged_outputs(self, name, outputs):
        out, letters = f"{name}.out", f"{name}.dead"
        topics.create(self.bootstrap, {name: 1})
        # These topics accept only the markers of transactions.
        topics.create(self.bootstrap, {out: 1, letters: 1}, {"max.message.bytes": "100"})
        tables = self.durable(name, outputs)
        host = self.start({**tables, **sinks(alerts=out)})
        for count, then in enumerate(("refuse", "alert"), 1):
            self.produce(name, [(b"key", json.dumps({"by": 1, "then": then}))])
            host.wait_equal(count, lambda: host.ask("register", "key", "look")[1].get("changes"), "turns")
        self.assertEqual(0, host.stop(), host.log())
        tables["sources"][0]["dead_letter_topic"] = ""
        file = host.folder / "shoal.toml"
        node = tomllib.loads(file.read_text(encoding="utf-8"))["node"]
        consents = {"allow": ["remove=alerts"]}
        file.write_text(
            toml({"node": node, "application": consents, **host.completed(tables)}), encoding="utf-8"
        )
        for topic in (out, letters):
            topics.alter(self.bootstrap, topic, {"max.message.bytes": "1000000"})
        topics.wait_applied(self.bootstrap)
        host.start()
        self.wait_unhealthy(host, "'alerts'")
        host.wait_equal(1, lambda: len(topics.read(self.bootstrap, letters)), "the dead letter is sent")
        host.apply(application_of(tables) | sinks(alerts=out))
        host.wait_equal(1, lambda: len(topics.read(self.bootstrap, out)), "the emit is sent")
        self.wait_ready(host)
        self.assertEqual(0, host.stop(), host.log())
        self.assertEqual([1, 1], [len(topics.read(self.bootstrap, topic)) for topic in (out, letters)])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
