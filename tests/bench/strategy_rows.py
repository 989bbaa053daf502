"""The rows of allocation strategies: how long a plan takes, what it does for the balance, and what it costs
when a host dies and while shards work."""

import contextlib
import statistics
import subprocess
import sys

import cluster_rows
import kafka_rows
import local_rows
from kafka_runs import Runs
from rows import row

COMMAND = "./dev bench strategies"
FAILOVERS = 30
TARGETS = 1_000
# A run of tells takes a fifth of a second, and two of them differ by a fifth on a shared machine.
TELL_RUNS_FACTOR = 10


class Strategies:
    """A method for each of ROWS; it gives that row, and those that its runs measure as well."""

    def __init__(self, build, long, runs, against):
        self.build = build
        self.long = long
        self.runs = runs or (9 if long else 5)
        self.failovers = runs or FAILOVERS
        self.against = against

    def plan_ms(self):
        def runs(module):
            command = [self.build / "bench_plan", self.build / "shoal", self.build / "modules" / module]
            return [[float(ms) for ms in subprocess.check_output(command).split()] for _ in range(self.runs)]

        evenly, least_load = runs("evenly_bench.so"), runs("least-load.so")
        return [
            row("plan_ms", "ms p50", [[run[:2] for run in evenly]], COMMAND, False),
            row("plan_least_load_ms", "ms p50", [[run[:2] for run in least_load]], COMMAND, False),
            row("plan_built_in_ms", "ms p50", [[(run[2], None) for run in evenly]], COMMAND, False),
        ]

    def load_balance(self):
        figures = {one["id"]: one for one in cluster_rows.simulated(self.build, self.long, ["load"])}
        floors = {"load_balance": figures.pop("load_balance_least_shards")["value"]}
        return [
            row(name, one["unit"], [[(one["value"], floors.get(name))]], COMMAND, False)
            for name, one in figures.items()
        ]

    def strategy_failover_ms(self):
        import sharding_runs

        found = {"least-shards": [], "evenly": []}
        module = self.build / "modules" / "evenly_bench.so"
        with sharding_runs.durable_cluster(self.build, TARGETS, [module]) as shards:
            for number in range(self.failovers):
                for strategy, times in found.items():
                    coordinator = shards.coordinator()  # each strategy loses it in every third round
                    victim = [coordinator, *shards.others(coordinator)][number % 3]
                    times.append(sharding_runs.homes_ms(shards, victim, strategy))
                    print(f"strategy_failover_ms: {strategy}, run {number + 1}: {times[-1]}", file=sys.stderr)
        (whole_without, after_without), (whole, after) = (
            [statistics.median(column) for column in zip(*times)] for times in found.values()
        )
        return [
            row("strategy_failover_ms", "ms p50", [[(after - after_without, None)]], COMMAND, False),
            row("strategy_homes_ms", "ms p50", [[(whole, whole_without)]], COMMAND, False),
        ]

    def in_turn(self, name, run, factor=1):
        """Runs of `run(build)`, each as (this build, the other). They take turns in being the first."""
        found = []
        for number in range(self.runs * factor):
            order = (self.build, self.against) if number % 2 else (self.against, self.build)
            figures = [run(build) for build in order]
            found.append(tuple(figures if number % 2 else reversed(figures)))
            print(f"measure_cost: {name}, run {number + 1}: {found[-1]}", file=sys.stderr)
        return found

    def measure_cost(self):
        if self.against is None:
            print("measure_cost: skipped, since it needs --against BUILD", file=sys.stderr)
            return []

        def tell(lanes):
            return lambda build: local_rows.lanes_run(build, ("tell", lanes))[0][0]

        tells = [self.in_turn(f"tell {lanes}", tell(lanes), TELL_RUNS_FACTOR) for lanes in ("1", "2")]
        alone, member = self.kafka_counts()
        return [
            row("measure_cost", "a second", [*tells, alone], COMMAND),
            row("measure_cost_member", "records/s", [member], COMMAND),
        ]

    def kafka_counts(self):
        """The runs of `kafka_count_2`, and those of the same host as the only member of a cluster."""
        from sharding_runs import Cluster

        records = kafka_rows.Sizes(self.long).counted
        with kafka_rows.start_broker(self.build) as broker:
            runs = {build: Runs(build, broker.bootstrap) for build in (self.build, self.against)}
            runs[self.against].numbers = runs[self.build].numbers  # each run has a group of its own
            runs[self.build].fill("counted", records, kafka_rows.KEYS)
            runs[self.build].raw_count("counted", records, records // 4)  # brings the log into the page cache

            def alone(build):
                return runs[build].count("counted", records, records // 4, lanes=2)

            def member(build):
                cluster = Cluster("a", tables=runs[build].tables("counted", "counted"), lanes=2)
                cluster.hosts[0].program = str(build / "shoal")
                with contextlib.closing(cluster):
                    return runs[build].rate(cluster.hosts, records, records // 4)

            return self.in_turn("alone", alone), self.in_turn("member", member)


ROWS = (
    "plan_ms",
    "load_balance",
    "strategy_failover_ms",
    "measure_cost",
)


def measure(build, long, names=None, runs=None, against=None):
    strategies = Strategies(build, long, runs, against)
    return [one for name in names or ROWS for one in getattr(strategies, name)()]
