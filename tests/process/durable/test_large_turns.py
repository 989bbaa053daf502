"""Goal: a turn may be as large as journal.turn_size_max. Method: real hosts with large states and fan-outs,
which are killed in between."""

import json
import os
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, Cluster  # noqa: E402
from shoal_host import DURABLE_MODULE, Host  # noqa: E402

MIB = 1 << 20


class LargeTurns(unittest.TestCase):
    def start(self, module, types, **journal):
        tables = {"modules": [{"path": module}], "journal": {"lease": "100ms", **journal}}
        tables |= {f"types.{name}": {"durability": kind, "shards": 2} for name, kind in types.items()}
        return self.enterContext(Host(tables)).start_ready()

    def test_large_states_outlast_checkpoints_and_kills(self):
        types = {"register": "state", "account": "events"}
        host = self.start(DURABLE_MODULE, types, turn_size_max="4MiB", checkpoint_size="1MiB")
        for kind in types:
            for count in range(1, 4):
                code, reply = host.ask(kind, "a", "fill", {"bytes": 3 * MIB + count})
                self.assertEqual((200, count), (code, reply.get("changes")), reply)
        code, reply = host.ask("register", "a", "fill", {"bytes": 5 * MIB})
        self.assertNotEqual(200, code)
        self.assertIn("journal.turn_size_max", json.dumps(reply))
        host.kill()
        host.start_ready()
        self.assertEqual([3, 3], [host.ask(kind, "a", "look")[1]["changes"] for kind in types])

    def test_a_lower_limit_spares_the_states_that_exceed_it_already(self):
        host = self.start(DURABLE_MODULE, {"register": "state"}, turn_size_max="4MiB")
        for name in ("a", "b"):
            self.assertEqual(200, host.ask("register", name, "fill", {"bytes": 3 * MIB})[0])
        host.stop()
        file = host.folder / "shoal.toml"
        file.write_text(file.read_text().replace("4MiB", "1MiB"))
        host.start_ready()

        def fill(name, size):
            return host.ask("register", name, "fill", {"bytes": size})[0] == 200

        self.assertEqual(200, host.ask("register", "a", "add", {"by": 1_000})[0])
        self.assertNotEqual(200, host.ask("register", "a", "add", {"by": 1, "then": "fail"})[0])
        self.assertEqual([True, False], [fill("a", 3 * MIB + 1), fill("a", 33 * MIB)])
        self.assertEqual(0, host.shoal("entity", "set", "register", "b", '{"sum":7}', "--patch", "--yes")[0])
        self.assertEqual([True, False, False], [fill("a", 1), fill("a", 2 * MIB), fill("new", 2 * MIB)])

    def test_any_member_shows_lists_and_patches_a_large_state(self):
        tables = {"modules": [{"path": DURABLE_MODULE}], "journal": {}}
        tables["journal"]["directory"] = self.enterContext(tempfile.TemporaryDirectory())
        tables["types.register"] = {"durability": "state", "shards": 1}
        tables["types.account"] = {"durability": "events", "shards": 1}
        cluster = Cluster(["a", "b"], cluster=PATIENT, tables=tables)
        self.addCleanup(cluster.close)
        cluster.start().wait_up()

        def run(host, *words):
            code, out, errors = host.shoal("entity", *words, "--timeout", "2m", seconds=300)
            self.assertEqual(0, code, errors)
            return out

        def fill(kind, size):
            first = cluster.hosts[0]
            first.wait(lambda: first.ask(kind, "a", "fill", {"bytes": size})[0] == 200, "it is filled")

        fill("register", 12 * MIB)
        for count, host in enumerate(cluster.hosts, 1):
            run(host, "set", "register", "a", json.dumps({"sum": count}), "--patch", "--yes")
            shown = json.loads(run(host, "show", "register", "a"))
            self.assertEqual((count, 12 * MIB), (shown["sum"], len(shown["filling"])))
            self.assertTrue(shown == json.loads(run(host, "list", "register", "--states"))["state"])
        fill("account", 65 * MIB)
        self.assertGreater(len(run(host, "show", "account", "a")), 65 * MIB)

    def test_a_turn_tells_twenty_thousand_entities(self):
        host = self.start(os.environ["SHOAL_TABLE_MODULE"], {"row": "state", "loader": "state"})
        self.assertEqual(204, host.ask("loader", "l", "load", {"first": 0, "count": 20_000, "bytes": 60})[0])
        host.kill()
        host.start_ready()

        def rows():
            return len(host.shoal("entity", "list", "row")[1].splitlines())

        host.wait_equal(20_000, rows, "the rows")


if __name__ == "__main__":
    unittest.main()
