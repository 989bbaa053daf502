"""Goal: a canary that is much slower is not promoted, and `shoal why` names it. Method: a setting makes each
turn of the new generation wait."""

import concurrent.futures
import unittest

from depot_case import DURABLE, DepotCase, application


class Speed(DepotCase):
    def test_a_slow_canary(self):
        host = self.start(application(clerk=DURABLE))
        slow = host.write_application(application(clerk=DURABLE | {"config": {"delay_ms": 20}}))
        self.count_all(host)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            steps = ("--steps", "50,100", "--hold", "1s")
            applied = pool.submit(host.shoal, "apply", slow, "--yes", *steps, seconds=240)
            try:
                waits = "waits: the canary takes"
                host.wait(lambda: self.count_all(host) and waits in host.shoal("why")[1], "the step waits")
                self.assertRegex(self.wait_why(host, "release_slow"), r"takes \d\d+\.\d+ ms per turn")
                self.assertIn("release_stuck", host.shoal("why")[1])
            finally:
                self.shoal(host, "module", "rollback", "depot")
            self.assertEqual(1, applied.result()[0])
        self.assertEqual(1, len(self.count_all(host)))
        host.wait(lambda: "release_" not in host.shoal("why")[1], "the warnings end")


if __name__ == "__main__":
    unittest.main()
