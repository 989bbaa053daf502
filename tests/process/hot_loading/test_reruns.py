"""Goal: an ask that fails on a version on trial is answered by the former version, and counts once.
Method: a real host; each reply says which version made it. Too few turns fail to cause a rollback."""

import unittest

from tally_case import TallyCase


class Reruns(TallyCase):
    def assert_rerun(self, host, count):
        answer = self.ask(host, "a", "add", {"by": 7})
        self.assertEqual((count, "1"), (answer["changes"], answer["version"]))
        answer = self.ask(host, "a")
        self.assertEqual((count, "2 cents fail-7"), (answer["changes"], answer["version"]))

    def test_in_a_canary_and_after_the_replacement(self):
        host = self.start("1", "none")
        self.ask(host, "a", "add", {"by": 1})
        self.load(host, "2 cents fail-7", "--share", "99")
        self.assert_rerun(host, 8)
        self.assert_runs(self.command(host, "share", "tally", "100"), "steady", "2 cents fail-7")
        self.assert_rerun(host, 15)

    def test_a_restarted_host_loads_the_fallback_until_the_trial_ends(self):
        host = self.start(module_trial="1h")
        self.ask(host, "a", "add", {"by": 1})
        self.load(host, "2 cents fail-7")
        self.assert_rerun(host, 8)
        self.restart(host)
        self.assert_rerun(host, 15)
        self.edit_configuration(host, '"1h"', "0")
        self.restart(host)
        self.assertEqual(500, host.ask("tally", "a", "add", {"by": 7})[0])
        self.assertEqual(15, self.ask(host, "a")["changes"])

    def test_the_fallback_is_unloaded_when_the_trial_ends(self):
        host = self.start(module_trial="500ms")
        self.assert_all(host, 1, "1")
        self.load(host, "2")
        host.says("generation 1 of module tally 1 has been unloaded")
        self.assert_all(host, 2, "2")

    def test_a_one_way_version_and_a_blocking_type_have_no_fallback(self):
        for old, trait, words in (("1", "one-way", ("--allow", "one-way")), ("1 blocking", "blocking", ())):
            with self.subTest(trait):
                host = self.start(old, "none")
                self.load(host, f"2 cents fail-7 {trait}", *words)
                self.assertEqual(500, host.ask("tally", "a", "add", {"by": 7})[0])


if __name__ == "__main__":
    unittest.main()
