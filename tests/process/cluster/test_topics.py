"""Goal: a subscription is in effect on all hosts as soon as it is confirmed.
Method: two real hosts with the module `topic`; the subscribers add up what is published."""

import os
import tempfile
import unittest

from cluster_hosts import PATIENT, Cluster

ALLOWED = ["register/add", "register/no-such-message"]
MODULES = [
    {"path": os.environ["SHOAL_TOPIC_MODULE"], "config": {"allow": ALLOWED}},
    {"path": os.environ["SHOAL_DURABLE_MODULE"]},
]
SHARDS = 4


def subscriber(name, message="add"):
    return {"type": "register", "id": name, "message": message}


class Topics(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        durable = {"durability": "state", "shards": SHARDS}
        tables = {
            "modules": MODULES,
            "journal": {"directory": cls.enterClassContext(tempfile.TemporaryDirectory())},
            "sharding": {"quiet_period": "0s"},
            "types.topic": durable,
            "types.register": durable,
        }
        cluster = Cluster("ab", cluster=PATIENT, tables=tables)
        cls.addClassCleanup(cluster.close)
        cls.hosts = cluster.start().wait_up().hosts
        for name in ("topic", "register"):
            cls.hosts[0].wait_shards(name, {"a": SHARDS // 2, "b": SHARDS // 2})

    def ask(self, host, *what):
        code, reply = host.ask(*what)
        self.assertEqual(200, code, f"{reply}\n{host.log()}")
        return reply

    def wait_sum(self, name, total, changes):
        host = self.hosts[0]
        wanted = {"sum": total, "changes": changes}
        host.wait_equal(wanted, lambda: self.ask(host, "register", name, "look"), f"the sum of {name}")

    def test_a_publish_right_after_a_subscribe_on_another_host_arrives(self):
        for number in range(20):
            first, second = self.hosts[:: 1 if number % 2 else -1]
            self.ask(first, "topic", f"t{number}", "subscribe", subscriber(f"r{number}"))
            reply = self.ask(second, "topic", f"t{number}", "publish", {"by": 100 + number})
            self.assertEqual({"subscribers": 1, "skipped": 0}, reply)
        for number in range(20):
            self.wait_sum(f"r{number}", 100 + number, 1)

    def test_a_bad_subscription_does_not_block_the_others(self):
        host = self.hosts[0]
        self.ask(host, "topic", "mixed", "subscribe", subscriber("deaf", "no-such-message"))
        self.ask(host, "topic", "mixed", "subscribe", subscriber("fine"))
        reply = self.ask(host, "topic", "mixed", "publish", {"by": 5})
        self.assertEqual({"subscribers": 2, "skipped": 1}, reply)
        self.wait_sum("fine", 5, 1)

    def test_a_full_topic_refuses_a_subscriber_and_reaches_all_others(self):
        host = self.hosts[0]
        for number in range(999):
            tell = {"message": "subscribe", "body": subscriber(f"s{number}"), "receipt": "accepted"}
            self.assertEqual(200, host.request("POST", "/v1/entities/topic/full/tell", tell)[0])
        reply = self.ask(host, "topic", "full", "subscribe", subscriber("s999"))
        self.assertEqual({"subscribers": 1000}, reply)
        code, problem = host.ask("topic", "full", "subscribe", subscriber("late"))
        self.assertEqual(422, code, problem)
        self.assertIn("replica", problem["detail"])
        self.assertEqual(1000, self.ask(host, "topic", "full", "publish", {"by": 2})["subscribers"])
        for name in ("s0", "s500", "s999"):
            self.wait_sum(name, 2, 1)


if __name__ == "__main__":
    unittest.main()
