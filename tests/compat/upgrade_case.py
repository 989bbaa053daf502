"""The steps of docs/operations/upgrades.md, for tests in which hosts change between two programs."""

import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

import traffic  # noqa: E402
from cluster_hosts import SECONDS, Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards  # noqa: E402


def both_versions(new_version):
    return f"needs cluster version {new_version}, .* at most version {int(new_version) - 1}"


class UpgradeCase(unittest.TestCase):
    """A subclass sets `old_program`, and `new_version`, the first one that this program does not support."""

    shards_class = SharedShards

    def raise_version(self, host, *options, says="is active", code=0, version=None):
        """Repeats the command, because members of a busy machine may seem unreachable."""

        def has_answer():
            exit_code, *text = host.shoal("cluster", "raise-version", version or self.new_version, *options)
            host.last_answer = "".join(text)
            return exit_code == code and says in host.last_answer

        host.wait(has_answer, f"the raise says '{says}'", SECONDS, every=0.5)

    def is_too_old(self, host, subject):
        host.program = self.old_program
        self.assertEqual(78, host.start().process.wait(SECONDS), host.log())
        self.assertRegex(host.log(5), f"{subject} {both_versions(self.new_version)}")

    def change(self, host, program):
        """No call fails at the other hosts, unless a busy machine has made members seem unreachable."""
        shards, clients = self.shards, self.clients

        def suspicions():
            return sum(one.log(1_000_000).count("is unreachable") for one in shards.started())

        before = suspicions()
        clients.refusals.clear()
        shards.leave(host)
        host.program = program
        shards.join()
        clients.run_on(shards.running)
        if suspicions() == before:
            self.assertEqual([], [one for one in clients.refusals if one.host != host.name][:3], str(shards))

    def start(self, tables=None, shard_count=traffic.SHARDS, **node):
        """Three hosts of the old program. `tables` replace or add to those that the clients need."""
        journal = {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))}
        self.tables = {**traffic.tables(), "sharding": SHARDING, "journal": journal, **(tables or {})}
        for kind in traffic.COUNTER_TYPES:
            self.tables[f"types.{kind}"].update(request_window="1h", standbys=int(kind == "register"))
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=self.tables, **NODE, **node)
        self.addCleanup(cluster.close)
        for host in cluster.hosts:
            host.program = self.old_program
        self.shards = self.shards_class(cluster, shard_count).start()
        return cluster, self.shards
