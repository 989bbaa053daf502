"""Goal: a pending ask reaches its named handler after a crash, a move and a hot-load, and a version that
lacks the handler is refused. Method: buyers retry their asks until the test opens the shop."""

import tempfile
import unittest

from shops import application, module, restart

import shoal_host  # isort: skip
from cluster_hosts import PATIENT, Cluster  # isort: skip

IDS = "abcdefgh"


def with_buyer(variant):
    return application(module(variant), module("SHOP"))


class Pending(unittest.TestCase):
    def buy(self, host):
        for name in IDS:
            host.wait(lambda name=name: host.ask("buyer", name, "buy", {"item": name})[0] != 503, "an answer")

    def open_shop(self, host):
        host.wait(lambda: host.ask("shop", "corner", "open")[0] != 503, "the shop opens")
        for name in IDS:
            bought = (200, f"{name} for 250, reviewed")
            host.wait_equal(bought, lambda name=name: host.ask("buyer", name, "get"), "the reply")

    def test_a_crash_and_a_hot_load(self):
        host = self.enterContext(shoal_host.Host(with_buyer("BUYER"), accept_modules=True)).start_ready()
        self.buy(host)
        host.kill()
        host.start_ready()
        refusal = " ".join(host.apply(with_buyer("BUYER_CARELESS"), code=1).split())
        self.assertIn("lacks the handler of the asks for 'priced'", refusal)
        self.assertIn("lacks the handler of the reminders 'review'", refusal)
        host.apply(with_buyer("BUYER_REFACTORED"))
        self.open_shop(host)

    def test_a_move(self):
        journal = {"journal": {"directory": self.enterContext(tempfile.TemporaryDirectory())}}
        cluster = Cluster("ab", seeds=2, cluster=PATIENT, tables=with_buyer("BUYER") | journal)
        self.addCleanup(cluster.close)
        first, second = cluster.start().wait_up().hosts
        first.wait(lambda: first.open_shards("buyer"), "the host has buyers")
        self.buy(second)
        self.assertEqual(0, first.stop())
        self.open_shop(second)

    def test_asks_by_name_need_on_reply(self):
        host = self.enterContext(
            shoal_host.Host(with_buyer("BUYER_BY_NAME"), accept_modules=True)
        ).start_ready()
        self.assertIn("type buyer lacks on_reply", host.apply(with_buyer("BUYER"), code=1))
        host.apply(with_buyer("BUYER"), "--allow", "dead-letters")

    def test_a_restart_without_a_handler_needs_the_same_consent(self):
        for accepts in (True, False):
            with self.subTest(accepts=accepts):
                host = self.enterContext(shoal_host.Host(with_buyer("BUYER_BY_NAME"), accept_modules=accepts))
                host.start_ready()
                self.assertEqual(78, restart(host, with_buyer("BUYER")).process.wait(120), host.log())
                host.says("type buyer lacks on_reply", 'application.allow = ["dead-letters"]')
                restart(host, with_buyer("BUYER") | {"application": {"allow": ["dead-letters"]}}).wait_ready()


if __name__ == "__main__":
    unittest.main()
