"""Goal: a host's memory levels off. Method: a million entities, and 50 reloads of a module with 20 MB."""

import json
import pathlib
import re
import unittest

from scripted_case import ScriptedCase, bundle

import requirements
import topics
from broker import Broker

ENTITIES, RELOADS = 1_000_000, 50
SOURCE = """import sys, shoal
MODEL = bytes([{0}]) * 20_000_000

class Script(shoal.Entity):
    seen: list[int] = []

    @shoal.handler
    def run(self, ctx):
        self.seen.append(MODEL[0])
        return [[self.seen, sys.getallocatedblocks()]]
"""


class Memory(ScriptedCase):
    def resident_mb(self):
        status = pathlib.Path(f"/proc/{self.host.process.pid}/status").read_text(encoding="ascii")
        return int(re.search(r"RssAnon:\s+(\d+)", status)[1]) // 1000

    def test_reloads(self):
        broker = Broker().start()
        self.addCleanup(broker.close)
        topics.create(broker.bootstrap, {"ids": 2})
        for first in range(0, ENTITIES, 50_000):
            topics.produce(broker.bootstrap, "ids", [(str(first + one), "{}") for one in range(50_000)])
        source = {"name": "ids", "topics": ["ids"], "type": "script", "message": "run"}
        # All entities stay in memory, so each reload passes every state through Python.
        types = {"types.script": {"shards": 2}}
        self.start(
            bundle(SOURCE.format(0)),
            {"kafka": {"bootstrap_servers": broker.bootstrap}, "sources": [source]} | types,
        )
        self.host.wait_finished(ENTITIES, 600)
        resident, blocks = [], []
        for number in range(1, RELOADS + 1):
            self.shoal("module", "load", bundle(SOURCE.format(number)))
            seen, allocated = self.value("", str(number * 9973))
            self.assertEqual([0, number], seen)
            resident.append(self.resident_mb())
            blocks.append(allocated)
        print(json.dumps({"MB": resident, "Python's blocks": blocks}))
        self.assertLess(min(resident[-10:]), max(resident[5:15]) + 10)
        self.assertLess(min(blocks[-10:]), max(blocks[5:15]) + 100 * RELOADS)
        self.assertLess(max(blocks), ENTITIES / 4, "entities are not Python objects")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
