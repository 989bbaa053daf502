"""Goal: a host whose memory is short lets the longest idle entities leave it, those of types that may, and
says so. Method: a real host with a limit of its own, and entities that hold real memory."""

import os
import pathlib
import re
import sys
import time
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
        limits = {"memory_limit": f"{limit_mebibytes}MiB", "memory_poll_interval": "100ms"}
        host = Host(tables, lanes=2, **limits, **node)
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

    def test_the_longest_idle_leave_until_there_is_room(self):
        host = self.start_host({"on_memory_pressure": "passivate"})
        self.hold(host, "in-use")
        self.hold(host, "n0")
        held = 1
        # The host keeps no order among idle times that differ by less than a quarter.
        old = time.monotonic() + 5
        host.wait(lambda: time.monotonic() >= old, "n0 is by far the longest idle")

        def hold_more():
            nonlocal held
            for _ in range(min(20, HELD_MAX - held)):
                self.hold(host, f"n{held}")
                held += 1
            self.assertEqual(HELD_KIBIBYTES, self.count(host, "in-use"))
            return host.status()["memory"]["shed_total"] > 0

        # In steps, so that many have been idle for longer than the one in use.
        host.wait(hold_more, "entities leave the memory", 120, 0.05)
        self.assertGreater(held * HELD_KIBIBYTES * 1024, 100 * MEBIBYTE)

        def calm():
            self.assertEqual(HELD_KIBIBYTES, self.count(host, "in-use"), "it has messages all the time")
            memory = host.status()["memory"]
            return memory if not memory["shedding"] else None

        memory = host.wait(calm, "the memory is below the target")
        self.assertEqual(300 * MEBIBYTE, memory["limit_bytes"])
        self.assertLess(memory["used_bytes"], 300 * MEBIBYTE * 80 // 100)
        self.assertEqual(memory["shed_total"], host.status()["types"][0]["shed_total"])
        shed = self.metric(host, 'shoal_type_entities_shed_total{type="hoard"}')
        self.assertEqual(memory["shed_total"], shed)
        self.assertEqual(300 * MEBIBYTE, self.metric(host, "shoal_memory_limit_bytes"))
        self.assertEqual(0, self.metric(host, "shoal_memory_shedding"))
        self.assertEqual(held + 1 - memory["shed_total"], host.status()["entities"])

        self.assertEqual(0, self.count(host, "n0"), "it began anew")
        host.says("no longer passivating entities")
        log = host.log(1000)
        self.assertRegex(log, r"of 300.0 MiB \(\d+ %\) are in use: passivating entities until")
        self.assertRegex(log, r"passivated \d+ entities that were idle for at least \d+ s \(hoard")
        # The status is of the host's latest look, this line of the look that ended the shedding.
        self.assertLess(int(re.search(r"\((\d+) %\) are in use: no longer", log).group(1)), 75)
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

    def test_nobody_looks_where_it_is_off(self):
        host = self.start_host({"on_memory_pressure": "passivate"}, 50, memory_shed_percent=0)
        for number in range(300):
            self.hold(host, f"n{number}")
        self.assertEqual(HELD_KIBIBYTES, self.count(host, "n0"))
        self.assertIsNone(host.status()["memory"]["limit_bytes"])
        self.assertEqual(0, host.status()["memory"]["shed_total"])


if __name__ == "__main__":
    unittest.main()
