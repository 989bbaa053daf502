"""Goal: a host holds its memory limit by passivating the entities of the types that allow it, and says so.
Method: a real host with a limit of its own, and entities that hold real memory."""

import os
import pathlib
import re
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import Host  # noqa: E402

MODULE = os.environ["SHOAL_HOARD_MODULE"]
MEBIBYTE = 1024 * 1024
HELD_KIBIBYTES = 256
HELD_MAX = 300 * 1024 // HELD_KIBIBYTES  # so many entities fill the whole limit


class Memory(unittest.TestCase):
    def start_host(self, policy, limit_mebibytes=300, **node):
        tables = {"modules": [{"path": MODULE}], "types.hoard": policy}
        host = Host(tables, lanes=2, memory_limit=f"{limit_mebibytes}MiB", **node)
        self.addCleanup(host.close)
        return host.start_ready()

    def hold(self, host, entity):
        tell = {"message": "hold", "body": str(HELD_KIBIBYTES), "receipt": "processed", "timeout_ms": 20_000}
        answer = host.request("POST", f"/v1/entities/hoard/{entity}/tell", tell)
        self.assertEqual(200, answer[0], answer)

    def count(self, host, entity):
        code, reply = host.ask("hoard", entity, "count", "now")
        self.assertEqual(200, code, reply)
        return int(reply)

    def metric(self, host, sample):
        lines = host.get("/metrics")[1].splitlines()
        return [float(line.split(" ")[1]) for line in lines if line.startswith(sample + " ")][0]

    def test_a_durable_type_holds_the_limit_under_a_flood_by_default(self):
        limit, rows, value_bytes, step = 256 * MEBIBYTE, 16_000, 20_000, 20
        tables = {
            "modules": [{"path": os.environ["SHOAL_TABLE_MODULE"]}],
            "types.row": {"durability": "state", "shards": 8},
            "types.loader": {"durability": "state", "shards": 1, "on_memory_pressure": "keep"},
        }
        host = self.enterContext(Host(tables, lanes=2, memory_limit=f"{limit}B")).start_ready()
        for first in range(0, rows, step):
            body = {"first": first, "count": step, "bytes": value_bytes}
            connection = host.begin_ask("loader", "l", "load", body)
            self.assertEqual(204, connection.getresponse().status)
            connection.close()

        def activated():
            status = host.status()
            return status["entities"] + status["memory"]["shed_total"]

        host.wait_equal(rows + 1, activated, "each row is active or passivated")
        status = pathlib.Path(f"/proc/{host.process.pid}/status").read_text()
        self.assertLessEqual(int(re.search(r"VmHWM:\s*(\d+)", status)[1]) * 1024, limit)
        self.assertNotIn("memory_over_limit", host.shoal("why")[1])
        self.assertEqual(0, host.stop())

    def test_entities_without_messages_leave_first(self):
        host = self.start_host({"on_memory_pressure": "passivate"})
        self.hold(host, "in-use")
        for number in range(HELD_MAX):
            self.hold(host, f"n{number}")
            self.assertEqual(HELD_KIBIBYTES, self.count(host, "in-use"))

        def is_counted():
            status = host.status()
            shed = self.metric(host, 'shoal_type_entities_shed_total{type="hoard"}')
            totals = {shed, status["memory"]["shed_total"], status["types"][0]["shed_total"]}
            return totals == {HELD_MAX + 1 - status["entities"]}

        host.wait(is_counted, "the status and the metric count the passivated entities")
        self.assertLess(host.status()["entities"], HELD_MAX)
        self.assertLess(host.status()["memory"]["used_bytes"], 300 * MEBIBYTE)
        self.assertEqual(300 * MEBIBYTE, self.metric(host, "shoal_memory_limit_bytes"))
        host.says("of 300 MiB are in use: limiting the number of active entities")
        self.assertEqual(0, host.stop())

    def test_a_type_that_may_not_keeps_its_entities_and_the_log_says_what_to_do(self):
        host = self.start_host({}, limit_mebibytes=80)  # the entities alone are too much for it
        for number in range(300):
            self.hold(host, f"n{number}")
        host.wait(lambda: "no entity can be" in host.log(1000), "the log says that nobody may leave")
        self.assertTrue(host.status()["memory"]["shedding"])
        self.assertEqual((300, 0), (host.status()["entities"], host.status()["memory"]["shed_total"]))
        self.assertEqual(HELD_KIBIBYTES, self.count(host, "n0"))
        self.assertEqual(1, host.log(1000).count("no entity can be passivated"))

    def test_why_warns_above_the_limit(self):
        host = self.start_host({})
        self.assertNotIn("memory_over_limit", host.shoal("why")[1])
        for number in range(HELD_MAX + 40):
            self.hold(host, f"n{number}")
        for text in ("[memory_over_limit]", "on_memory_pressure", "node.memory_limit"):
            host.wait(lambda text=text: text in host.shoal("why")[1], f"why says {text}", every=0.2)
        self.assertEqual(200, host.get("/healthz")[0])

    def test_why_advises_no_setting_that_is_in_effect(self):
        host = self.start_host({"on_memory_pressure": "passivate"}, limit_mebibytes=80)
        tell = {"message": "hold", "body": str(100 * 1024), "receipt": "processed", "timeout_ms": 20_000}
        self.assertEqual(200, host.request("POST", "/v1/entities/hoard/large/tell", tell)[0])
        host.wait(lambda: "[memory_over_limit]" in host.shoal("why")[1], "why warns", every=0.2)
        self.assertNotIn("on_memory_pressure", host.shoal("why")[1])

    def test_nobody_looks_where_it_is_off(self):
        host = self.start_host({"on_memory_pressure": "passivate"}, 50, memory_shed_percent=0)
        for number in range(300):
            self.hold(host, f"n{number}")
        self.assertEqual(HELD_KIBIBYTES, self.count(host, "n0"))
        self.assertIsNone(host.status()["memory"]["limit_bytes"])
        self.assertEqual(0, host.status()["memory"]["shed_total"])


if __name__ == "__main__":
    unittest.main()
