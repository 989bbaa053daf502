"""Goal: Python entities get a record's metadata, and a pipeline gives the results that the testkit predicts.
Method: a host with a real broker, and records that are late, malformed or null."""

import json
import pathlib
import re
import subprocess
import unittest

from scripted_case import DURABLE, SOURCE, ScriptedCase, bundle

import environment
import requirements
import topics
from broker import Broker
from shoal_host import SHOAL

CARDS = (pathlib.Path(__file__).parent / "unit/cards.py").read_text(encoding="utf-8")
SINKS = ("out", "alerts", "turnover", "sizes")
FLOW = """
@shoal.flow(to="sizes", batch=shoal.Batch())
async def sizes(values: list[bytes | None]) -> list[int]:
    return [-1 if value is None else len(value) for value in values]
"""


def payment(time):
    return None, json.dumps({"card": "c", "merchant": "m", "cents": 1, "at": f"2013-01-01T{time}:00Z"})


class Records(ScriptedCase):
    def test_records(self):
        broker = Broker().start()
        self.addCleanup(broker.close)
        bootstrap = broker.bootstrap
        topics.create(bootstrap, dict.fromkeys(("raw", "payments", *SINKS), 1), {"retention.ms": "-1"})
        producer = topics.producer(bootstrap)
        for value in (b"\xff", b"", None):
            producer.produce(
                "raw", value, b"\xfe", timestamp=1_357_000_000_000, headers={"a": b"1", "b": None}
            )
        self.assertEqual(0, producer.flush(60))
        times = "10:50", "10:01", "11:05", "10:59"
        topics.produce(bootstrap, "payments", [(None, b'{"card": "\xff"}'), *map(payment, times)])
        timed = {"id": "message", "time": "message", "lateness": "5m", "idle_after": "never"}
        tables = {
            "kafka": {"bootstrap_servers": bootstrap},
            "modules": [{"path": bundle(SOURCE + FLOW)}, {"path": bundle(CARDS, name="cards")}],
            **{f"types.{name}": DURABLE | {"shards": 1} for name in ("script", "card", "card-holder")},
            "types.merchant": DURABLE | {"upstream": ["card"]},
            "types.sizes": {"workers": "partitions"},
            "sources": [
                {"name": "sizes", "topics": ["raw"], "type": "sizes", "message": "sizes", "group": "sizes"},
                {"name": "raw", "topics": ["raw"], "type": "script", "message": "echo"},
                {"name": "payments", "topics": ["payments"], "type": "card", "message": "payment", **timed},
            ],
            "sinks": [{"name": name, "topic": name} for name in SINKS],
        }
        self.start(None, tables)

        def read(topic):
            return [
                (
                    one.key,
                    one.value,
                    {name: one.headers[name] for name in {"a", "b", "place"} & {*one.headers}},
                )
                for one in topics.read(bootstrap, topic)
            ]

        def letters():
            return self.shoal("dead-letters", "list")

        wanted = [
            (b"\xfe", value, {"a": b"1", "b": None, "place": b"raw 0 %d 2013 2013" % offset})
            for offset, value in enumerate((b"\xff", b"", None))
        ]
        self.host.wait_equal(wanted, lambda: read("out"), "the echoes")
        sizes = [(b"\xfe", size, {}) for size in (b"1", b"0", b"-1")]
        self.host.wait_equal(sizes, lambda: read("sizes"), "the results of the batched flow")
        self.host.wait_equal([(b"m", b"[10,2,2]", {})], lambda: read("turnover"), "the closed hour")
        self.host.wait(lambda: all(reason in letters() for reason in ("undecodable", "late")), letters)

    def test_the_application_of_the_guide_is_valid(self):
        page = (environment.ROOT / "docs/python/entities.md").read_text(encoding="utf-8")
        source, application = re.findall(r"```(?:python|toml)\n(.*?)```", page, re.S)[:2]
        file = pathlib.Path(bundle(source, name="flights")).with_name("app.toml")
        file.write_text('kafka.bootstrap_servers = "localhost:1"\n' + application, encoding="utf-8")
        subprocess.run([SHOAL, "check-config", "--config", file], check=True)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
