"""Goal: every window is reported once, with passivation, kills, full row memory, faulty alarms and hot-loads.
Method: alarms_module.cpp runs on a real broker, and its output is compared with a count of the input."""

import collections
import json
import os
import tempfile
import unittest

import requirements
import shoal_host
import topics
from host_case import HostCase

KEYS = 5_000  # more than a shard reads from the state store at once
END_MS = 10**8


def module(version):
    return f"{os.environ['SHOAL_ALARM_MODULES']}/alarms_{version}.so"


class Alarms(HostCase):
    def prepare(self, version="good", kind="count", partitions=1, policy=None, unused=None, **node):
        self.name = self.id().rpartition(".test_")[2][:40]
        self.out, self.counts = f"{self.name}.out", collections.Counter()
        topics.create(self.bootstrap, {self.name: partitions, self.out: 1})
        sources = []
        for one in "count", "events":
            topic = self.name if one == kind else "out"
            sources.append({"name": one, "topics": [topic], "type": one, "message": "tick"})
            sources[-1].update(group=f"{self.name}.{one}", time="message", lateness="0s", idle_after="never")
        tables = shoal_host.configuration(self.bootstrap, module(version), None, {"out": self.out})
        tables["sources"] = sources
        tables["types.count"] = {"durability": "state", "partitioner": "murmur2"}
        tables["types.events"] = {"durability": "events", "partitioner": "murmur2"}
        tables[f"types.{kind}"].update(policy or {})
        if unused:
            tables["sources"] = [source for source in sources if source["type"] != unused]
            del tables[f"types.{unused}"]
        tables["types.ledger"] = {"durability": "state", "shards": 1}
        tables["journal"] = {"lease": "100ms", "kafka_topic_prefix": self.name}
        tables["journal"]["directory"] = self.enterContext(tempfile.TemporaryDirectory())
        self.host = self.enterContext(shoal_host.Host(tables, lanes=2, accept_modules=True, **node))

    def send(self, ticks, size=0):
        self.counts.update((key, time // 1000 * 1000) for key, time in ticks if time < END_MS)
        self.produce(self.name, [(key, json.dumps({"time_ms": time, "bytes": size})) for key, time in ticks])

    def send_end(self):
        self.send([(f"end{n}", END_MS) for n in range(20)])

    def output_size(self):
        return sum(topics.watermarks(self.bootstrap, self.out).values())

    def expect(self, but=()):
        def lines():
            records = topics.read(self.bootstrap, self.out)
            unique = {one.headers["shoal-emit-id"]: one.value for one in records}
            return sorted(value.decode() for value in unique.values())

        wanted = sorted(f"{key} {start} {n}" for (key, start), n in self.counts.items() if key not in but)
        self.host.wait(lambda: self.output_size() >= len(wanted), "all are out", 300, 0.5, self.output_size)
        self.host.wait(lambda: lines() == wanted, "each window is reported once", every=0.5)

    def shoal(self, *words):
        code, out, errors = self.host.shoal(*words, seconds=300)
        self.assertEqual(0, code, out + errors)
        return out + errors

    def wait_alarm(self, key, time_ms, kind="count"):
        path = f"/v1/entities/{kind}/{key}"
        self.host.wait_equal(time_ms, lambda: json.loads(self.host.get(path)[1]).get("alarm_ms"), "its alarm")

    def check_passivated(self, kind):
        self.prepare(kind=kind, policy={"active_entities_max": 100})
        self.send([(f"k{n}", time) for time in (1, 2, 1_500) for n in range(KEYS)])
        self.host.start()
        self.host.wait(self.output_size, "the first windows close", 300)
        self.host.kill()
        self.send_end()
        self.host.start()
        self.expect()

    def test_passivated_states_and_a_kill(self):
        self.check_passivated("count")

    def test_passivated_events_and_a_kill(self):
        self.check_passivated("events")

    def test_a_source_does_not_wait_for_an_unused_type_of_its_module(self):
        self.prepare(unused="events")
        self.send([("a", 1)])
        self.send_end()
        self.host.start()
        self.expect()

    def test_a_backfill_that_exceeds_the_row_memory(self):
        # The sparse key's partition runs far ahead, and its windows are evicted to the state store.
        self.prepare(partitions=2, policy={"shards": 1}, memory_limit="512MiB", row_memory_percent=1)
        self.send([("a", time * 10) for time in range(100_000)])
        self.send([("d", time * 1_000) for time in range(40_000)], size=5_000)
        self.send([("a", 40_000_000)])
        self.assertEqual([40_000, 100_001], sorted(topics.watermarks(self.bootstrap, self.name).values()))
        self.send_end()
        self.host.start()
        self.expect()

    def test_faulty_alarms_wait_for_a_fix(self):
        self.prepare("faulty")
        self.send([("throw", 1), ("abort", 2), ("fine", 3)])
        self.send_end()
        self.host.start().process.wait(300)
        self.host.start()
        self.expect(but=("throw", "abort"))
        self.wait_alarm("throw", 999)
        self.assertIn("alarm: when the watermark passes 1970", self.shoal("entity", "show", "count", "throw"))

        def failed():
            letters = json.loads(self.host.get("/v1/dead-letters")[1])["dead_letters"]
            return [(one.get("id"), one.get("message")) for one in letters]

        self.host.wait(lambda: ("throw", "(alarm)") in failed(), "the failure names its entity", every=0.1)
        self.assertNotIn("became dead letters", self.host.shoal("why")[1])
        self.shoal("module", "load", module("good"))
        self.expect()

    def test_a_version_without_the_handler_keeps_alarms(self):
        self.prepare()
        self.send([("a", 1)])
        self.host.start()
        self.wait_alarm("a", 999)
        self.assertIn("lacks on_alarm", "".join(self.host.shoal("module", "load", module("plain"))[1:]))
        self.shoal("module", "load", module("plain"), "--allow", "dead-letters", "--allow", "stored-data")
        self.send_end()
        self.host.wait_finished(21)
        self.wait_alarm("a", 999)
        self.shoal("module", "load", module("good"))
        self.expect()

    def test_a_rehearsal_fires_alarms(self):
        def rehearse():
            words = "module", "rehearse", module("faulty"), "--format", "json"
            report = json.loads(self.host.shoal(*words, seconds=300)[1])
            self.assertEqual(0, sum(one["rejected"] for one in report["types"]))
            return report

        self.prepare()
        self.send([("a", 1)])
        self.host.start()
        self.wait_alarm("a", 999)
        self.assertEqual("same", rehearse()["verdict"])
        self.send([("throw", 2)])
        self.wait_alarm("throw", 999)
        self.assertIn("the alarm is faulty", str(rehearse()["findings"]))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
