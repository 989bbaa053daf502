"""Goal: a version that exits or hangs in a cluster is rolled back, and aborts no member twice. Method: three
real members, with a short node.turn_timeout."""

import contextlib
import itertools
import json
import signal
import unittest

from tally_case import IDS
from test_crashes import ClusterCase, wait_until


class ExitsAndHangsInACluster(ClusterCase):
    def test_the_message_runs_again_after_an_exit_on_a_thread_of_the_module(self):
        self.apply_label(self.hosts[0], "thread")
        self.assert_runs_again()

    def test_the_message_runs_again_after_a_wait_that_never_ends(self):
        self.load(self.hosts[0], "2 hang-add")
        self.assert_runs_again()

    def test_members_that_hang_together_abort_once_and_keep_their_states(self):
        self.load(self.hosts[0], "2 cents loop-add")
        for host, entity in itertools.product(self.hosts, IDS):
            with contextlib.suppress(OSError):
                # A turn that hangs sends no response, and with this receipt it is not retried.
                tell = json.dumps({"message": "add", "body": {"by": 0}, "receipt": "accepted"})
                connection = self.enterContext(contextlib.closing(host.connect()))
                headers = {"Content-Type": "application/json"}
                connection.request("POST", f"/v1/entities/tally/{entity}/tell", tell, headers)
        aborted = []

        def has_recovered():
            for host in set(self.hosts) - set(self.living()):
                aborted.extend([host] * (host.process.returncode == -signal.SIGABRT))
                host.disconnect()
                host.start()
            try:
                answers = [self.hosts[0].ask("tally", entity, "look") for entity in IDS]
            except OSError:
                return False
            return all(code == 200 and (one["version"], one["changes"]) == ("1", 1) for code, one in answers)

        wait_until(lambda: len(self.living()) < 3, "a member aborts", 120)
        wait_until(has_recovered, "all entities run the former version", 240)
        self.assertEqual(len(set(aborted)), len(aborted))


if __name__ == "__main__":
    unittest.main()
