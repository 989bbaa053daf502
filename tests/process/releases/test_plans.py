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
        self.assertRegex(plan, r"\+ type +depot +not started: .* must be durable")
        self.assertEqual({1}, self.count_all(host))
        self.assertIn("durability in [types.depot]", self.shoal(host, "ask", "depot", "a", "deliver", code=1))
        self.shoal(host, "why")

        plan = host.apply(application(clerk={"durability": "state"}, depot=DURABLE))
        self.assertRegex(plan, r"type +depot .*durable \(state\); permanent: 2 shards")
        self.assertNotIn("caller", plan)
        self.assertEqual([5, 1], self.ask(host, "depot", "a", "deliver", {"articles": 1, "amount": 5}))

    def test_a_reopen_keeps_pins_pauses_and_parkings(self):
        a, _, _ = self.make_cluster(application(clerk=DURABLE)).start().wait_up().hosts
        self.count_all(a)
        self.shoal(a, "shard", "pin", "clerk", "0", "c")
        self.shoal(a, "strategy", "pause", "clerk", "--for", "1h")
        self.shoal(a, "entity", "park", "clerk", "id1")
        changed = application(clerk=DURABLE | {"passivate_after": "10m"})
        self.assertNotIn("unparks", a.apply(changed))
        (clerk,) = (one for one in a.call("GET", "/v1/strategies")["types"] if one["name"] == "clerk")
        self.assertEqual((1, True), (clerk["pins"], clerk["paused_until_ms"] is not None))
        a.wait(lambda: "id1" in a.get("/v1/parked/clerk")[1], "the entity is parked")
        self.shoal(a, "entity", "unpark", "clerk", "id1")
        self.assertEqual(2, self.ask(a, "clerk", "id1", "count"))

    def test_a_reopen_ends_the_parkings_of_a_type_that_is_not_durable(self):
        host = self.start(application(clerk={}))
        self.shoal(host, "entity", "park", "clerk", "id1")
        changed = application(clerk={"passivate_after": "10m"})
        words = ("apply", host.write_application(changed))
        host.wait(lambda: "unparks any entities that an operator" in host.shoal(*words)[1], "the plan warns")
        host.apply(changed, "--allow", "reset")
        self.assertEqual(1, self.ask(host, "clerk", "id1", "count"))

    def test_a_parking_and_its_end_outlast_a_kill(self):
        host = self.start(application(clerk=DURABLE))
        for verb, is_parked in (("park", True), ("unpark", False)):
            self.shoal(host, "entity", verb, "clerk", "id1")
            host.kill()
            code, reply = host.start_ready().ask("clerk", "id1", "count")
            self.assertEqual(is_parked, code != 200, reply)


if __name__ == "__main__":
    unittest.main()
