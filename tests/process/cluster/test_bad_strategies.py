"""Goal: a strategy that fails in any way moves nothing, harms no host and is named; a shard that has moved
rests. Method: three real hosts with the default cooldown, and a strategy that does what a file says."""

import re
import unittest

from cluster_hosts import SECONDS
from managed_shards import TEST_MODULES, ManagedCase, children_of, modules, state_of, undisturbed
from waiting import wait_until  # cluster_hosts has put it on the path

FAULTS = {
    "throws": "failed",
    "crashes": "died",
    "exits": "died",
    "eats-memory": "memory",
    "hangs": "timeout",
    "unknown-member": "unknown_member",
    "homeless": "homeless",
    "circles": "circles",
}


class BadStrategies(ManagedCase):
    @classmethod
    def setUpClass(cls):
        types = {f"types.{name}": {"durability": "state", "shards": 6} for name in ("account", "register")}
        types["types.account"]["durability"] = "events"
        # A slow machine needs more than the default timeout to fault in the pages of the memory limit.
        cls.start_cluster({"modules": modules("durable", "misbehaving"), **types}, 12, plan_timeout="10s")

    def reset(self):
        """Shards rest, so they do not become even again."""
        self.shards.story.clear()
        self.shards.wait_settled()

    def fail_as(self, word):
        """On a busy machine each strategy may be too slow before it does anything else."""

        def fails():
            failure = self.shards.misbehave("account", word)
            return failure["fault"] == FAULTS[word] and failure

        return self.shards.wait(fails, f"a strategy that {word} is called {FAULTS[word]}")

    def check_ready_while_shards_come(self):
        """A dead host's shards open after its lease. That must not take the others from a load balancer."""
        hosts = self.shards.running

        def count(host, phase):
            found = re.search(rf'shoal_sharding_shards{{phase="{phase}"}} (\d+)', host.get("/metrics")[1])
            return int(found.group(1))

        def has_checked():
            for host in hosts:
                before, checks = count(host, "opening"), host.get("/healthz?verbose")[1]
                if 0 < before == count(host, "opening"):
                    self.assertIn("[+]journal ok", checks)
            return sum(count(host, "open") for host in hosts) == 12

        wait_until(has_checked, "all shards are open", SECONDS)

    @undisturbed
    def test_a_failure_is_named_and_changes_nothing(self):
        shards = self.shards
        shards.use_fickle("account")
        homes = shards.wait_homes("account", lambda _: not shards.policy("account")["moves_left"])
        coordinator = shards.coordinator()
        processes = len(children_of(coordinator))
        for word, fault in FAULTS.items():
            failure = self.fail_as(word)
            self.assertGreaterEqual(failure["retry_at_ms"] - shards.policy("account")["set_at_ms"], 60_000)
            self.assertIn(failure["text"], shards.shoal("strategy list"))
            coordinator.says("account", "fickle", failure["text"])
            counted = rf'shoal_sharding_strategy_failures_total{{.*fault="{fault}".*}} [1-9]'
            coordinator.wait(lambda: re.search(counted, coordinator.get("/metrics")[1]), counted)
            self.assertEqual(homes, shards.homes("account"))
            self.assert_ready()

        def are_whole():
            states = [state_of(pid) for pid in children_of(coordinator)]
            return len(states) <= processes and all(state and state[0] != "Z" for state in states)

        shards.wait(are_whole, "no process is left of the failures")

    @undisturbed
    def test_shards_without_a_home_are_placed_and_the_others_stay(self):
        shards = self.shards
        self.fail_as("crashes")
        homes = shards.wait_homes("account", lambda _: True)
        coordinator = shards.coordinator()
        shards.kill(coordinator, at_once=self.check_ready_while_shards_come)
        shards.wait(lambda: shards.policy("account")["failure"], "it crashes at the next coordinator, too")
        for old, new in zip(homes, shards.homes("account")):
            self.assertIn(old, (new, coordinator.name))
        self.assert_ready()

    @undisturbed
    def test_a_strategy_that_fails_is_not_taken_into_use(self):
        line = "strategy use register throws"  # on a busy machine it may be too slow to throw
        self.shards.wait(lambda: "always throws" in self.shards.run(line)[2], "it is refused")
        module = f"--module {TEST_MODULES}/misbehaving.so"
        self.assert_refused(f"strategy plan register crashes {module} --plan-timeout 60s", "SIGSEGV")
        self.assert_refused(f"strategy plan register hangs {module} --plan-timeout 100ms", "100 ms")
        self.assertEqual("least-shards", self.shards.policy("register")["strategy"])

    @undisturbed
    def test_a_shard_that_was_moved_by_hand_rests(self):
        shards = self.shards
        target = next(host for host in shards.running if host.name != shards.homes("register")[0]).name
        said = shards.shoal(f"shard move register 0 {target}")
        self.assertIn(f"shard 0 of register moves to {target}; the strategy leaves it there until 2", said)
        shards.wait_homes("register", lambda homes: homes[0] == target)
        told = shards.explain("register", 0)
        self.assertEqual("manual", told["cause"])
        move = told["moves"][-1]
        self.assertAlmostEqual(600_000, told["cooldown_until_ms"] - move["decided_at_ms"], delta=60_000)
        view = shards.call("POST", "/v1/plans", {"type": "register"})["view"]
        self.assertTrue(view["shards"][0]["fixed"], view)


if __name__ == "__main__":
    unittest.main()
