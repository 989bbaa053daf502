"""Goal: `shoal why` names each cause of a late partition, alone and beside another one, and names nothing
while all is well. Method: causes are planted in a real cluster. On a busy machine partitions are really late
now and then, so a test waits for the right answer, or for a period without a wrong one."""

import contextlib
import functools
import itertools
import json
import os
import re
import time
import unittest

import requirements
import topics
from broker import Broker
from cluster_year_case import ClusterYearCase
from planted_causes import BROKER_SETTINGS, CAUSES, IN_KAFKA, IN_MODULE, PARTITIONS, PlantedCauses
from planted_causes import keys_of, late_partitions, why
from year_case import LONG

from cluster_hosts import Cluster  # planted_causes has put it on the path

LAG_WARNING_S = 1
QUIET_S = LAG_WARNING_S + 2  # the end offsets are probed once a second, and sampled twice a second
long_only = unittest.skipUnless(LONG, "only with SHOAL_TEST_LONG=1")


def has_been_quiet(host, seconds, meanwhile):
    """A condition that holds once nothing has been named for so long. It calls `meanwhile` each time."""
    alarmed_at = time.monotonic()

    def condition():
        nonlocal alarmed_at
        meanwhile()
        if why(host)["issues"]:
            alarmed_at = time.monotonic()
        return time.monotonic() - alarmed_at > seconds

    return condition


@long_only
class QuietFlights(ClusterYearCase):
    rows = 30_000

    def test_nothing_is_named(self):
        """With the default threshold."""
        self.start_cluster(functools.partial(Cluster, ["a", "b", "c"]), "flights", {"log": "kafka"})
        with self.feeding("flights", next(self.portions(1)), seconds=60):
            self.shards.wait(self.taken, "flights come in")
            self.shards.wait(has_been_quiet(self.shards.running[0], 20, lambda: None), "no alarm")
            self.assertLess(self.taken(), self.rows, "the quiet period was during the flights")


class Why(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.broker = Broker(BROKER_SETTINGS).start()
        cls.addClassCleanup(cls.broker.close)
        module = os.environ["SHOAL_PLANTED_MODULE"]
        node = {"lag_warning": f"{LAG_WARNING_S}s", "turn_warning": "10m"}
        cls.causes = cls.enterClassContext(PlantedCauses(cls.broker.bootstrap, module, **node))
        cls.a, cls.b, cls.c = cls.causes.hosts
        cls.wait = cls.causes.shards.wait

    def setUp(self):
        self.causes.wait_quiet()

    def wait_named(self, wanted, about=""):
        """Until host a gives these codes for these partitions. Returns their issues."""

        def named():
            late = late_partitions(self.a, about)
            return all(late.get(name, {}).get("code") == code for name, code in wanted.items()) and late

        late = self.wait(named, f"{wanted} are named")
        for issue in late.values():
            self.assertEqual("warning", issue["severity"])
            for key in ("host", "message", "cause", "next_step", "since"):
                self.assertTrue(issue[key], issue)
        return late

    def check_planted(self, *codes):
        """The first cause is planted on host c, and the second on host b."""
        with self.subTest(causes=codes):
            with contextlib.ExitStack() as stack:
                plants = [getattr(self.causes, code)(host) for code, host in zip(codes, (self.c, self.b))]
                names = [stack.enter_context(plant) for plant in plants]
                self.wait_named(dict(zip(names, codes)))
            self.causes.wait_quiet()

    def wait_no_alarm(self, meanwhile, what):
        self.wait(has_been_quiet(self.a, QUIET_S, meanwhile), f"no alarm during {what}")

    def send_to_all(self, topic, **options):
        self.causes.send(topic, [keys_of(number)[0] for number in range(PARTITIONS)], "emit", **options)

    def test_a_hanging_lane_beside_a_slow_sink(self):
        with self.causes.turn_stuck(self.b) as stuck, self.causes.slow_sink(self.c) as slow:
            late = self.wait_named({stuck: "turn_stuck", slow: "slow_sink"})
            entity = keys_of(int(stuck.split("/")[1]))[0]
            self.assertIn(f"a turn of plain {entity} has been running", late[stuck]["cause"])
            self.assertEqual(f"shoal why plain {entity}", late[stuck]["command"])
            self.assertNotIn("catch_up_ms", late[stuck])
            self.assertIn("topic results", late[slow]["cause"])
            self.check_subjects(stuck, entity)
            self.check_command(stuck)
            self.check_metrics(stuck)
            self.check_overview(stuck)
            for host, probe in itertools.product((self.b, self.c), ("/livez", "/readyz")):
                self.wait(lambda host=host, probe=probe: host.get(probe)[0] == 200, f"{probe} passes")

    def check_subjects(self, stuck, entity):
        """The host whose only lane hangs answers, and only what concerns the subject is listed."""
        kinds = {"b": "host", "plain": "type", stuck: "partition", f"plain {entity}": "entity"}
        for about, kind in kinds.items():
            self.wait_named({stuck: "turn_stuck"}, about)
            self.assertEqual(kind, why(self.b, about)["kind"])
        facts = {fact["name"]: fact["value"] for fact in why(self.b, f"plain {entity}")["facts"]}
        self.assertRegex(facts["home"], "^b, since ")
        self.assertIn(f"in one turn of plain {entity}", facts["lane 0 of b"])
        for about in ("a", f"plain/{self.causes.partition_on(self.a, 'plain')}", "ledger"):
            self.assertNotIn(stuck, [issue["about"] for issue in why(self.a, about)["issues"]], about)

    def check_command(self, stuck):
        code, out, _ = self.b.shoal("why", stuck)
        self.assertEqual(10, code)
        self.assertRegex(out, rf"warning \[turn_stuck\] {stuck} is \d+ m?s late\n  cause: +a turn of plain ")
        code, out, _ = self.b.shoal("why", "--json")
        self.assertEqual((10, "cluster"), (code, json.loads(out)["kind"]))

    def check_metrics(self, stuck):
        page = self.b.get("/metrics")[1]
        self.assertIn('shoal_health_issues{code="turn_stuck",severity="warning"} ', page)
        labels = f'source="plain",topic="plain",partition="{stuck.split("/")[1]}"'
        lag = re.compile(rf"shoal_source_partition_lag_seconds{{{labels}}} [1-9]")
        self.b.wait(lambda: lag.search(self.b.get("/metrics")[1]), "the partition is a second late")

    def check_overview(self, stuck):
        """Records that arrive while the lane hangs count as lag."""
        self.causes.send("plain", keys_of(int(stuck.split("/")[1])) * 100)

        def lag():
            sources = self.a.call("GET", "/v1/overview")["sources"]
            return sum(source["lag"] for source in sources if source["name"] == "plain")

        self.wait(lambda: lag() > 100, "the overview has the backlog")

    def test_a_hot_entity_is_named_with_an_estimate(self):
        with self.causes.hot_entity(self.b) as name:
            issue = self.wait_named({name: "hot_entity"})[name]
            self.assertRegex(issue["cause"], r"^plain key-\d+ takes \d+ % of the time of lane 0 of b$")
            self.wait(lambda: self.wait_named({name: "hot_entity"})[name].get("catch_up_ms"), "an estimate")

    def test_old_timestamps_and_a_paused_source_are_no_alarm(self):
        self.a.call("POST", "/v1/sources/pause", {"sources": ["pooled"]})
        self.addCleanup(self.a.call, "POST", "/v1/sources/resume", {"sources": ["pooled"]})

        def replay():
            for topic in ("plain", "ledger", "pooled"):
                self.send_to_all(topic, timestamp=int(time.time() - 86_400) * 1_000)

        self.wait_no_alarm(replay, "a replay")
        self.wait(lambda: self.causes.lag_seconds("pooled/0") > LAG_WARNING_S, "the paused source has lag")
        self.wait(lambda: self.a.shoal("why")[:1] == (0,), "the command finds nothing")

    def test_a_parked_entity_is_told_from_the_others(self):
        parked, other = keys_of(0, 2)
        self.causes.send("plain", [parked], "fail")

        def codes(entity):
            return [issue["code"] for issue in why(self.a, f"plain {entity}")["issues"]]

        self.wait(lambda: "parked_entities" in codes(parked), "the entity is parked")
        self.assertNotIn("parked_entities", codes(other))
        self.wait(lambda: self.a.shoal("entity", "unpark", "plain", parked)[0] == 0, "it is unparked")
        self.causes.send("plain", [parked] * 200)  # so that the dead letter is less than 1 % of the input
        self.wait(lambda: "dead_letters" not in codes(parked), "the dead letter is no longer an issue")

    def test_an_unknown_subject_gets_the_nearest_names(self):
        for about, advice in {
            "plian/1": "did you mean 'plain/1'?",
            "ledgre x": "did you mean 'ledger x'?",
            "plain/3": "its shards are plain/0 to plain/2",
            "other/x": "which has other/0 to other/2",
            "zzzzzz": "the known names are joined, ledger, other, plain, pooled, ",
        }.items():
            error = self.wait(lambda about=about: self.refusal(about), f"all members answer about {about}")
            self.assertIn(advice, error)

    def refusal(self, about):
        code, _, error = self.a.shoal("why", about)
        self.assertEqual(1, code, error)
        return "replied" not in error and error

    @long_only
    def test_each_cause_alone(self):
        for code in CAUSES:
            self.check_planted(code)

    @long_only
    def test_causes_in_the_pool_of_a_blocking_type(self):
        for code in ("turn_stuck", "hot_entity", "overloaded"):
            with self.subTest(cause=code):
                with getattr(self.causes, code)(self.b, "pooled") as name:
                    self.assertIn("thread pool of type pooled", self.wait_named({name: code})[name]["cause"])
                self.causes.wait_quiet()

    @long_only
    def test_two_causes_at_once(self):
        """The proxy holds one kind of request at a time, so one of the two causes is in the module."""
        for pair in (*itertools.combinations(IN_MODULE, 2), *itertools.product(IN_KAFKA, IN_MODULE)):
            self.check_planted(*pair)

    @long_only
    def test_a_frozen_host_is_named_with_its_partitions_beside_another_cause(self):
        with self.causes.slow_receiver(self.b) as slow, self.causes.shard_unassigned(self.c) as name:
            self.wait_named({name: "shard_unassigned", slow: "slow_receiver"})
            self.assertEqual(["c"], [member["name"] for member in why(self.a)["unanswered"]])
            self.assertIn("no answer from c", self.a.shoal("why", "c")[1])
            self.assertIn("home_unreachable", [issue["code"] for issue in why(self.a, name)["issues"]])

    @long_only
    def test_a_short_rebalance_is_no_alarm(self):
        shard = self.causes.partition_on(self.b, "plain")
        homes = itertools.cycle((self.c, self.b))

        def move():
            self.send_to_all("plain")
            self.causes.move("plain", shard, next(homes))

        self.wait_no_alarm(move, "moves")

    @long_only
    def test_an_open_transaction_and_its_markers_are_no_alarm(self):
        settings = {"transactional.id": "open", "partitioner": "consistent_random"}
        producer = topics.Producer({"bootstrap.servers": self.broker.bootstrap, **settings})
        producer.init_transactions(60)
        for end in (producer.commit_transaction, producer.abort_transaction):
            producer.begin_transaction()
            for topic in ("plain", "ledger"):
                producer.produce(topic, key="key-0", value="pass")
            producer.flush(60)
            self.wait_no_alarm(lambda: None, "an open transaction")
            end(60)
            self.wait_no_alarm(lambda: None, "the time after a transaction")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
