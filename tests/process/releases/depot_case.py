"""A test case with hosts that run versions of depot_module.cpp. Not thread safe."""

import os
import pathlib
import resource
import sys
import tempfile
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TESTS / "kafka"), str(TESTS / "process" / "cluster")]

from cluster_hosts import PATIENT, Cluster  # noqa: E402, F401
from shoal_host import Host  # noqa: E402

MODULES = {version: os.environ[f"SHOAL_DEPOT_{version}_MODULE"] for version in (1, 2, 3)}
DURABLE = {"durability": "state", "shards": 2}
IDS = [f"id{number}" for number in range(20)]


def application(version=1, **types):
    return {"modules": [{"path": MODULES[version]}], **{f"types.{name}": one for name, one in types.items()}}


class DepotCase(unittest.TestCase):
    def setUp(self):
        self.files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-depot-")))

    def start(self, tables, **node):
        journal = {"journal": {"lease": "100ms", "mode": "on"}}
        return self.enterContext(Host(tables | journal, 2, accept_modules=True, **node)).start_ready()

    def make_cluster(self, tables, **cluster):
        journal = {"journal": {"lease": "100ms", "directory": str(self.files / "journal")}}
        sharding = {"sharding": {"quiet_period": "0s", "cooldown": "0s", "plan_interval": "100ms"}}
        tables = tables | journal | sharding
        made = Cluster("abc", seeds=3, cluster=cluster, tables=tables, accept_modules=True)
        self.addCleanup(made.close)
        for host in made.hosts:
            host.enter = lambda: resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        return made

    def shoal(self, host, *words, code=0):
        exited, out, err = host.shoal(*words, seconds=240)
        self.assertEqual(code, exited, f"{words}: {out}{err}\n{host.log()}")
        return out + err

    def ask(self, host, kind, entity, message, body=None):
        """Repeats the ask while the entity is unavailable."""
        answer = None

        def is_answered():
            nonlocal answer
            answer = host.ask(kind, entity, message, body)
            return answer[0] != 503

        host.wait(is_answered, f"{kind} {entity} answers")
        self.assertEqual(200, answer[0], f"{answer}\n{host.log()}")
        return answer[1]

    def count_all(self, host):
        return {self.ask(host, "clerk", entity, "count") for entity in IDS}

    def wait_why(self, host, text):
        """Returns the output of `shoal why` once it has the text."""
        return host.wait(lambda: text in (out := host.shoal("why")[1]) and out, f"`shoal why` says {text}")
