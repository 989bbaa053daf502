"""Goal: a version that crashes its host is rolled back by the next start, unless its trial is over. Method:
versions that abort in a turn, in `init` (on two threads at once) and in a switch; the real host is started
again."""

import signal
import unittest

from tally_case import IDS, TallyCase


class Crashes(TallyCase):
    def start_counted(self, **node):
        host = self.start(**node)
        self.assert_all(host, 1, "1")
        return host

    def restart_after_crash(self, host):
        self.assertEqual(-signal.SIGABRT, host.process.wait(60), host.log())
        host.disconnect()
        host.start_ready()

    def crash(self, host, version):
        entity = next(one for one in IDS if self.ask(host, one)["version"] == version)
        host.shoal("tell", "tally", entity, "crash", "{}")
        self.restart_after_crash(host)

    def assert_rolled_back(self, host):
        self.assertIn("crashed member test", self.wait_runs(host, "steady", "1")["note"])
        self.assert_all(host, 2, "1")

    def test_in_a_turn_of_the_canary(self):
        host = self.start_counted()
        self.load(host, "2 cents", "--share", "50")
        self.crash(host, "2 cents")
        self.assert_rolled_back(host)

    def test_in_a_turn_of_the_old_generation(self):
        host = self.start_counted()
        self.load(host, "2", "--share", "50")
        self.crash(host, "1")
        self.wait_runs(host, "canary", "1", "2")

    def test_during_the_trial(self):
        host = self.start_counted()
        self.load(host, "2 cents")
        self.crash(host, "2 cents")
        self.assert_rolled_back(host)

    def test_after_the_trial(self):
        host = self.start_counted(module_trial_ms=0)
        self.load(host, "2")
        self.crash(host, "2")
        self.assert_runs(self.show(host), "steady", "2")
        self.assert_all(host, 2, "2")

    def test_in_init_and_in_a_switch(self):
        for version in ("2 abort-init", "2 cents abort-migrate"):
            with self.subTest(version):
                host = self.start_counted()
                self.assertEqual(1, host.shoal("module", "load", self.file(version))[0])
                self.restart_after_crash(host)
                self.assert_rolled_back(host)


if __name__ == "__main__":
    unittest.main()
