"""Goal: shards go where strategies and pins say, a plan shows what will happen, and all of it outlives
hosts. Method: the commands, on three real hosts that all tests share. No shard rests, and no strategy is ever
too slow."""

import json
import re
import shutil
import unittest

from cluster_hosts import shoal_host
from managed_shards import TEST_MODULES, ManagedCase, children_of, modules, undisturbed, wait_ended

SHARDS = 18


def number_of(plan):
    found = re.search(r"next: shoal strategy apply (\d+)", plan)
    assert found, plan
    return found.group(1)


class Strategies(ManagedCase):
    @classmethod
    def setUpClass(cls):
        tables = {
            "modules": [{"path": shoal_host.AIRCRAFT_MODULE}, *modules("durable", "placing", "misbehaving")],
            "types.aircraft": {"durability": "state", "shards": SHARDS},
            "types.account": {"durability": "events", "shards": SHARDS},
            "types.register": {"durability": "state", "shards": 3},
        }
        cls.start_cluster(tables, 2 * SHARDS + 3, cooldown="0s", plan_timeout="1m")

    def plan(self, words):
        return json.loads(self.shards.shoal(f"strategy plan {words} --format json"))

    def crowd(self, name="host-1"):
        """All aircraft are on one host, and nothing holds them there but a pause."""
        shards = self.shards
        shards.shoal("strategy pause aircraft --for 1h")
        shards.call("PUT", "/v1/shards/aircraft/pins", {"pins": {name: list(range(SHARDS))}})
        shards.wait_homes("aircraft", [name] * SHARDS)
        shards.wait_policy("aircraft", moves_left=0)  # the coordinator has heard that they are open
        shards.call("PUT", "/v1/shards/aircraft/pins", {"pins": {}})

    @undisturbed
    def test_a_strategy_is_tried_loaded_and_used(self):
        shards = self.shards
        (shards.folder / "build").mkdir(exist_ok=True)
        shutil.copy(TEST_MODULES / "mine.so", shards.folder / "build")
        self.crowd()
        plan = shards.shoal("strategy plan aircraft --module build/mine.so --plan-timeout 60s")
        self.assertRegex(plan, r"host-1 +2 +18 -> 6 ")
        self.assertEqual(12, plan.count("its host had more shards than others"), plan)
        shards.shoal("module load build/mine.so", self.hosts["host-1"])
        loaded = "mine .* host-1,host-2,host-3"
        shards.wait(lambda: re.search(loaded, shards.shoal("strategy list")), "it is listed")
        shards.shoal("strategy use aircraft mine")
        shards.shoal("strategy resume")
        shards.wait_even("aircraft")
        shards.shoal("shard pin aircraft 17 host-2")
        shards.wait_homes("aircraft", lambda homes: homes[17] == "host-2")
        homes = shards.wait_even("aircraft")
        text = shards.shoal("shard explain aircraft N14228")
        shard = int(re.match(r"N14228 is in shard (\d+) of aircraft", text).group(1))
        self.assertRegex(text, rf"home: +{homes[shard]}, since 2")
        self.assertRegex(text, "strategy: +mine")
        self.assertEqual(200, shards.anyone().ask("aircraft", "N14228", "summary")[0])

    @undisturbed
    def test_apply_moves_what_the_plan_has_shown(self):
        shards = self.shards
        before = shards.homes("aircraft")
        plan = self.plan("aircraft hashing --save view.json")
        self.assertTrue(plan["moves"])
        self.assertEqual("least-shards", shards.policy("aircraft")["strategy"])
        self.assertEqual(before, shards.homes("aircraft"))
        view = json.loads((shards.folder / "view.json").read_text())
        self.assertEqual(before, [view["members"][shard["home"]]["name"] for shard in view["shards"]])

        after = list(before)
        for move in plan["moves"]:
            self.assertEqual(before[move["shard"]], move["from"])
            after[move["shard"]] = move["to"]
        since = [shards.explain("aircraft", shard)["since_ms"] for shard in range(SHARDS)]
        shards.shoal(f"strategy apply {plan['number']}")
        shards.wait_homes("aircraft", after)
        for host in plan["hosts"]:
            self.assertEqual(after.count(host["name"]), host["after"]["shards"])
        for shard in range(SHARDS):
            told = shards.explain("aircraft", shard)
            moves = [move for move in told["moves"] if move["decided_at_ms"] > since[shard]]
            wanted = [("balance", "this member has the highest hash")] * (before[shard] != after[shard])
            self.assertEqual(wanted, [(move["cause"], move["reason"]) for move in moves], told)

    @undisturbed
    def test_a_plan_of_other_members_or_of_older_times_is_not_applied(self):
        shards = self.shards
        joined, left = self.plan("aircraft --join 3"), self.plan("aircraft --leave host-3")
        self.assertEqual([3] * 6, [host["after"]["shards"] for host in joined["hosts"]])
        self.assertEqual(["host-3"] * 6, [move["from"] for move in left["moves"]])
        tried = self.plan(f"aircraft ranges --module {TEST_MODULES}/placing.so --plan-timeout 60s")
        for plan in (joined, left, tried):
            self.assert_refused(f"strategy apply {plan['number']}", ", and plan ")
        changes = (
            lambda: shards.shoal("shard pin aircraft 0 host-1"),
            lambda: shards.shoal("strategy use aircraft hashing"),
            lambda: shards.kill(shards.others(shards.coordinator())[0]),
        )
        for change in changes:
            number = number_of(shards.shoal("strategy plan aircraft ranges"))
            change()
            self.assert_refused(f"strategy apply {number}", "changed: plan again")
        self.assertEqual("hashing", shards.policy("aircraft")["strategy"])

    @undisturbed
    def test_what_is_unknown_is_refused_with_what_there_is(self):
        self.assert_refused("strategy use ships ranges", "ships", "aircraft")
        self.assert_refused("strategy use aircraft rangers", "rangers", "ranges", "least-shards")
        self.assert_refused("strategy use aircraft least-shards --set treshold=2", "treshold", "threshold")
        self.assert_refused("strategy use aircraft fickle --set dose=1", "dose", "does")
        self.assert_refused("strategy use aircraft ranges --set any=1", "no settings")
        self.assert_refused("strategy apply 12345", "12345")
        self.assert_refused("strategy plan aircraft --leave host-9", "host-9", "host-3")
        for command in ("move", "pin"):
            self.assert_refused(f"shard {command} aircraft 18 host-1", "18", "17")
            self.assert_refused(f"shard {command} aircraft 0 host-9", "host-9", "host-3")
        pins = {"pins": {"host-1": [0], "host-2": [18]}}
        self.assertEqual(404, self.shards.anyone().request("PUT", "/v1/shards/aircraft/pins", pins)[0])
        self.shards.wait_policy("aircraft", strategy="least-shards", pins=0)

    @undisturbed
    def test_a_pause_holds_shards_until_it_ends(self):
        shards = self.shards
        self.crowd()
        shards.shoal("strategy use aircraft least-shards")
        policy = shards.wait_policy("aircraft", moves_left=12)
        self.assertIn("pause", policy["waits_for"])
        self.assertIn("pause", shards.shoal("strategy list"))
        self.assertEqual(["host-1"] * SHARDS, shards.homes("aircraft"))
        shards.shoal("strategy pause aircraft --for 300ms")
        shards.wait_even("aircraft")
        shards.wait_policy("aircraft", paused_until_ms=None)

    @undisturbed
    def test_a_type_goes_with_another(self):
        shards = self.shards
        shards.shoal("strategy use account with:aircraft")
        self.assert_refused("strategy use aircraft with:account", "cycle")
        self.assert_refused("strategy use register with:aircraft", "3 shards, not 18")
        self.assert_refused("strategy use register with:ships", "no type ships", "aircraft")
        shards.shoal("strategy use aircraft hashing")
        shards.shoal("shard pin aircraft 4 host-3")

        def wait_together():
            def are_together(homes):
                return homes == shards.homes("aircraft") and not shards.policy("aircraft")["moves_left"]

            shards.wait_homes("account", are_together)

        wait_together()
        shards.kill(self.hosts["host-3"], wait_together)
        shards.wait_homes("account", lambda homes: homes[4] == "host-3")
        wait_together()

    @undisturbed
    def test_pins_and_a_command_outlive_the_coordinator_and_the_whole_cluster(self):
        shards = self.shards
        coordinator = shards.coordinator()
        pins = {coordinator.name: list(range(9)), shards.others(coordinator)[0].name: [9]}
        wanted = [name for name, pinned in pins.items() for _ in pinned]
        shards.shoal("strategy use aircraft ranges")
        shards.call("PUT", "/v1/shards/aircraft/pins", {"pins": pins})

        def check():
            shards.wait_homes("aircraft", lambda homes: homes[:10] == wanted)
            self.assertEqual(pins, shards.call("GET", "/v1/shards/aircraft/pins")["pins"])
            shards.wait_policy("aircraft", strategy="ranges", moves_left=0)

        def check_away():
            away = f"{coordinator.name} is unavailable"
            shards.wait(lambda: away in (shards.explain("aircraft", 0)["waits_for"] or ""), away)

        check()
        shards.kill(coordinator, check_away)
        check()
        shards.kill_all()
        check()
        shards.insist("shard unpin aircraft 9")
        self.assertIsNone(shards.explain("aircraft", 9)["pin"])

    @undisturbed
    def test_a_revision_changes_the_strategy(self):
        shards = self.shards
        self.addCleanup(shards.insist, "strategy use register least-shards --set threshold=null")
        shards.revise("register", strategy="fickle", strategy_config={"does": "prints"})
        shards.wait_policy("register", strategy="fickle", settings={"does": "prints"})
        shards.shoal("strategy use register least-shards --set threshold=2")
        policy = shards.policy("register")
        self.assertEqual(("least-shards", {"threshold": 2}), (policy["strategy"], policy["settings"]))
        self.assert_ready()

    @undisturbed
    def test_a_new_version_replaces_the_old_and_hosts_that_lack_it_are_named(self):
        shards = self.shards
        coordinator = shards.coordinator()
        second, third = shards.others(coordinator)
        if "corner" in shards.shoal("strategy list"):  # from a try before this one
            shards.shoal("module unload corner")
        third.command = lambda: [*type(third).command(third), "--set", "cluster.roles=[]"]
        self.addCleanup(vars(third).pop, "command", None)
        shards.kill(third)
        before = children_of(coordinator)
        with shards.revising() as tables:
            tables["modules"].append({"path": f"{TEST_MODULES}/corner_1.so", "role": "planner"})
        shards.wait(lambda: "corner" in shards.shoal("strategy list"), "the coordinator knows of it")
        shards.insist("strategy use aircraft corner")
        shards.wait_policy("aircraft", lacking=[third.name])
        del third.command
        shards.kill(third)

        def cornered(version):
            shards.shoal(f"module load {TEST_MODULES}/corner_{version}.so", coordinator)
            view = shards.call("POST", "/v1/plans", {"type": "aircraft", "mode": "trial"})["view"]
            return shards.wait_homes("aircraft", [view["members"][1 - version]["name"]] * SHARDS)

        cornered(1)
        first_version = children_of(coordinator) - before
        self.assertEqual(1, len(first_version))
        cornered(2)
        wait_ended(first_version)
        shards.wait_policy("aircraft", lacking=[])

        homes = shards.homes("aircraft")
        shards.shoal("module unload corner", second)
        shards.wait_policy("aircraft", lacking=sorted(self.hosts))
        shards.kill(coordinator)
        failure = shards.wait(lambda: shards.policy("aircraft")["failure"], "the strategy is missed")
        self.assertEqual("missing", failure["fault"])
        for old, new in zip(homes, shards.homes("aircraft")):
            self.assertIn(old, (new, coordinator.name))

    @undisturbed
    def test_a_dead_host_does_not_wait_for_a_strategy_and_a_plan_dies_with_its_coordinator(self):
        shards = self.shards
        shards.use_fickle("aircraft")
        coordinator = shards.coordinator()
        victim, other = shards.others(coordinator)
        with shards.planning():
            shards.kill(victim, lambda: self.assertIsNone(shards.policy("aircraft")["failure"]))
        shards.insist("strategy use aircraft least-shards")

        line = f"strategy use register fickle --set file={shards.switch}"
        with shards.planning(lambda: shards.begin(line, other)) as command, command:
            shards.kill(coordinator, lambda: self.assertEqual(1, command.wait()))
            self.assertIn("coordinator", command.stderr.read())
        self.assertEqual("least-shards", shards.policy("register")["strategy"])
        shards.insist(line)


if __name__ == "__main__":
    unittest.main()
