"""Goal: a plan says what a new type will be, and what an operator's measures become. Method: applies on real
hosts."""

import unittest

from depot_case import DURABLE, DepotCase, application


class Plans(DepotCase):
    def test_new_omitted_and_unused_types(self):
        host = self.start({})
        plan = host.apply(application(clerk={"durability": "state"}))
        self.assertRegex(plan, r"type +clerk +durable \(state\); permanent: 64 shards and .* murmur2")
        self.assertRegex(plan, r"\+ type +caller +not durable: its state is lost at each restart or move")
        self.assertRegex(plan, r"\+ type +depot +not started: .* \[types.depot\]")
        self.assertEqual({1}, self.count_all(host))
        self.assertIn("add [types.depot]", self.shoal(host, "ask", "depot", "a", "deliver", code=1))
        self.shoal(host, "why")

        plan = host.apply(application(clerk={"durability": "state"}, depot=DURABLE))
        self.assertRegex(plan, r"type +depot .*durable \(state\); permanent: 2 shards")
        self.assertNotIn("caller", plan)
        self.assertEqual([5, 1], self.ask(host, "depot", "a", "deliver", {"articles": 1, "amount": 5}))

    def test_a_reopen_keeps_pins_and_pauses_and_ends_parkings(self):
        a, _, _ = self.make_cluster(application(clerk=DURABLE)).start().wait_up().hosts
        self.count_all(a)
        self.shoal(a, "shard", "pin", "clerk", "0", "c")
        self.shoal(a, "strategy", "pause", "clerk", "--for", "1h")
        self.shoal(a, "entity", "park", "clerk", "id1")
        changed = application(clerk=DURABLE | {"passivate_after": "10m"})
        words = ("apply", a.write_application(changed))
        a.wait(lambda: "unparks any entities that an operator" in a.shoal(*words)[1], "the plan warns")
        a.apply(changed)
        (clerk,) = (one for one in a.call("GET", "/v1/strategies")["types"] if one["name"] == "clerk")
        self.assertEqual((1, True), (clerk["pins"], clerk["paused_until_ms"] is not None))
        self.assertEqual(2, self.ask(a, "clerk", "id1", "count"))


if __name__ == "__main__":
    unittest.main()
