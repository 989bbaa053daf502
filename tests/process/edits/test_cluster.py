"""Goal: imports through any member are exact while hosts and the command are killed, and never overwrite a
turn. Method: three real hosts on one file journal."""

import concurrent.futures
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

import purses  # noqa: E402
from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards  # noqa: E402

COUNT = 12_000


class Edits(unittest.TestCase):
    def test_imports_through_failovers(self):
        directory = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        sharding = {**SHARDING, "plan_interval": "100ms", "cooldown": "100ms"}
        settings = {**purses.tables(directory=directory), "sharding": sharding}
        settings["types.evented"]["standbys"] = 1
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=settings, **NODE)
        self.addCleanup(cluster.close)
        shards = SharedShards(cluster, purses.SHARDS * len(purses.TYPES)).start()
        host = shards.anyone()
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))

        def begin(kind, lines):
            """The pipe is small, so the first batches have been committed when this returns."""
            process = self.enterContext(purses.begin_import(host, kind, "--yes"))
            process.stdin.write(purses.text_of(lines[: COUNT // 2]))
            process.stdin.flush()
            return process

        for kind, victim in zip(("stated", "evented"), shards.others(host)):
            begin(kind, purses.seeds(COUNT)).kill()
            self.assertEqual(0, purses.run_import(host, purses.seeds(COUNT), kind, "--yes")[0])
            lines = [
                {"id": line["id"], "etag": line["etag"], "patch": {"balance": line["state"]["balance"] + 1}}
                for line in purses.listing(host, kind)
            ]
            repair = pool.submit(purses.end_import, begin(kind, lines), lines[COUNT // 2 :])
            victim.kill()
            self.assertEqual(0, repair.result()[0], shards)
            victim.start()
            shards.wait_settled()

            def is_added(kind=kind):
                return host.ask(kind, "s0", "add", {"amount": 100, "then": ""}, key="once")[0] == 200

            shards.wait(is_added, "the entity answers")
            repeated = purses.run_import(victim, lines, kind, "--yes")
            self.assertEqual((1, {"unchanged": COUNT - 1, "conflict": 1}, {1: "conflict"}), repeated)
            for value, member in enumerate(shards.running):
                words = ("entity", "set", kind, "s1", f'{{"balance": {value + 7}}}', "--yes")
                shards.wait(lambda member=member, words=words: member.shoal(*words)[0] == 0, "a set succeeds")

        shards.kill_all()
        wanted = {**{f"s{number}": number + 1 for number in range(COUNT)}, "s0": 101, "s1": 9}
        for kind in ("stated", "evented"):
            found = {line["id"]: line["state"]["balance"] for line in purses.listing(host, kind)}
            self.assertEqual(wanted, found)


if __name__ == "__main__":
    unittest.main()
