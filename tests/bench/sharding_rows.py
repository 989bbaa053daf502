"""The rows of sharding: messages between real hosts, Kafka with three of them, and hosts that go and come.

What a run is stands in sharding_runs.py; here is which runs there are, and their floors.
"""

import contextlib
import statistics
import subprocess
import sys

import cluster_rows
import kafka_rows
from kafka_runs import Runs
from rows import row

COMMAND = "./dev bench sharding"
TELL_TARGETS = 10_000
DURABLE_TARGETS = 30_000
TELLS = 5_000_000
ASKS_ALONE = 20_000
ASKS_TOGETHER = 500_000
OUTSTANDING = 64
FAILOVERS = 30
SLOW_RUNS = 3  # each of three hosts fails once
MANY_SHARDS = 2_048
LIMIT_MIB = 256
LOGS = ("file", "kafka")


def largest(name, unit, figures):
    return row(name, unit, [[(max(figures), None)]], COMMAND)


class Sharding:
    """A method for each of ROWS; it gives that row, and those that its runs measure as well."""

    def __init__(self, build, long, runs):
        import backlog_runs
        import sharding_runs

        self.backlogs = backlog_runs
        self.hosts = sharding_runs
        self.build = build
        self.long = long
        self.runs = runs or (9 if long else 5)
        self.failovers = runs or FAILOVERS
        self.slow_runs = runs or SLOW_RUNS * (3 if long else 1)

    def repeated(self, name, run, count=None):
        found = []
        for number in range(count or self.runs):
            found.append(run(number))
            print(f"{name}: run {number + 1} of {count or self.runs}: {found[-1]}", file=sys.stderr)
        return found

    def beside_zeromq(self, name, figure, *floor):
        """Runs of `figure(driver)`, each with hosts of its own, and of bench_transport with these words."""

        def run(_):
            with self.hosts.remote_driver(self.build) as driver:
                figure(driver)  # the entities begin, and the connections
                value = figure(driver)
            command = [str(self.build / "bench_transport"), *map(str, floor)]
            return value, float(subprocess.run(command, check=True, capture_output=True, text=True).stdout)

        return [self.repeated(name, run)]

    def tell_remote(self):
        def figure(driver):
            return self.hosts.tells_per_second(driver, TELL_TARGETS, TELLS)

        runs = self.beside_zeromq("tell_remote", figure, "raw_one_way", 64)
        return [row("tell_remote", "messages/s", runs, COMMAND)]

    def ask_remote(self):
        def figure(driver):
            return self.hosts.ask_median_us(driver, ASKS_ALONE)

        runs = self.beside_zeromq("ask_remote", figure, "raw_round_trip")
        return [row("ask_remote", "us p50", runs, COMMAND, more_is_better=False)]

    def asks_remote(self):
        def figure(driver):
            return self.hosts.asks_per_second(driver, ASKS_TOGETHER, OUTSTANDING)

        runs = self.beside_zeromq("asks_remote", figure, "raw_round_trips", OUTSTANDING)
        return [row("asks_remote", "asks/s", runs, COMMAND)]

    @contextlib.contextmanager
    def counted_topic(self):
        """Yields the Runs of a broker that has the topic `counted`, and the number of its records."""
        records = kafka_rows.Sizes(self.long).counted
        with kafka_rows.start_broker(self.build) as broker:
            runs = Runs(self.build, broker.bootstrap)
            runs.fill("counted", records, kafka_rows.KEYS)
            runs.raw_count("counted", records, records // 4)  # brings the log into the page cache
            yield runs, records

    def kafka_three_hosts(self):
        with self.counted_topic() as (runs, records):

            def run(_):
                three = runs.rate(self.hosts.three(runs.tables("counted", "counted")), records, records // 4)
                return three, runs.count("counted", records, records // 4, lanes=2)

            return [row("kafka_three_hosts", "records/s", [self.repeated("kafka_three_hosts", run)], COMMAND)]

    def failover_ms(self):
        with self.hosts.durable_cluster(self.build, DURABLE_TARGETS) as shards:

            def run(number):
                return self.hosts.failover_ms(shards, shards.cluster.hosts[number % 3], DURABLE_TARGETS)

            found = self.repeated("failover_ms", run, self.failovers)
        return [
            row("failover_ms", "ms p50", [found], COMMAND, more_is_better=False),
            row("failover_max_ms", "ms largest", [[max(found)]], COMMAND, more_is_better=False),
        ]

    @contextlib.contextmanager
    def cluster_with(self, log, **options):
        with kafka_rows.start_broker(self.build) if log == "kafka" else contextlib.nullcontext() as broker:
            options["bootstrap"] = broker and broker.bootstrap
            with self.hosts.durable_cluster(self.build, DURABLE_TARGETS, **options) as shards:
                yield shards

    def failover_silent_ms(self):
        def times(log):
            with self.cluster_with(log) as shards:

                def run(number):
                    return self.hosts.silent_ms(shards, shards.cluster.hosts[number % 3], DURABLE_TARGETS)

                return self.repeated(f"failover_silent_ms, {log} log", run, self.slow_runs)

        found = [times(log) for log in LOGS]
        return [
            largest("failover_silent_ms", "ms p50", map(statistics.median, found)),
            largest("failover_silent_max_ms", "ms largest", map(max, found)),
        ]

    def failover_growth(self):
        def takeovers(log, count):
            with self.cluster_with(log, shard_count=count) as shards:

                def run(number):
                    if number > 0:
                        shards.running.append(shards.cluster.hosts[(number - 1) % 3].start())
                        shards.wait_settled()
                    return self.hosts.takeover_ms(shards, shards.cluster.hosts[number % 3], DURABLE_TARGETS)

                return zip(*self.repeated(f"failover_growth, {log} log, {count} shards", run, self.slow_runs))

        growth, asks = [], []
        for log in LOGS:
            few, _ = takeovers(log, self.hosts.TARGET_SHARDS)
            many, longest = takeovers(log, MANY_SHARDS)
            growth.append(list(zip(many, few)))
            asks += longest
        return [
            row("failover_growth", "ms p50", growth, COMMAND, more_is_better=False),
            largest("failover_growth_ask_ms", "ms largest", asks),
        ]

    def with_each_log(self, name, run):
        """For each log, the results of `run(runs, log)`."""
        with kafka_rows.start_broker(self.build) as broker:
            runs = Runs(self.build, broker.bootstrap)
            return [
                self.repeated(f"{name}, {log} log", lambda _, log=log: run(runs, log), self.slow_runs)
                for log in LOGS
            ]

    def backlog_memory(self):
        records = kafka_rows.Sizes(self.long).counted

        def run(runs, log):
            return [self.backlogs.catch_up(runs, records, log, limit) for limit in (LIMIT_MIB, 0)]

        found = self.with_each_log("backlog_memory", run)
        peak = max(limited[0] for of_log in found for limited, _ in of_log)
        rates = [[(limited[1], free[1]) for limited, free in of_log] for of_log in found]
        return [
            row("backlog_memory", "MiB largest", [[(peak, LIMIT_MIB)]], COMMAND, more_is_better=False),
            row("backlog_rate", "records/s", rates, COMMAND),
        ]

    def hot_key_gap_ms(self):
        found = self.with_each_log("hot_key_gap_ms", self.backlogs.hot_key_gap_ms)
        return [largest("hot_key_gap_ms", "ms p99", map(statistics.median, found))]

    def failover_failed(self):
        with self.hosts.durable_cluster(self.build, DURABLE_TARGETS) as shards:

            def run(number):
                return self.hosts.failover_failed(shards, shards.cluster.hosts[number % 3], DURABLE_TARGETS)

            found = self.repeated("failover_failed", run, self.failovers)
        return [row("failover_failed", "asks", [[(sum(found), None)]], COMMAND, more_is_better=False)]

    def join_ms(self):
        with self.hosts.durable_cluster(self.build, DURABLE_TARGETS) as shards:
            found = self.repeated("join_ms", lambda _: self.hosts.join(shards, DURABLE_TARGETS))
        opened, longest, lost = zip(*found)
        return [
            row("join_ms", "ms", [opened], COMMAND, more_is_better=False),
            row("join_ask_ms", "ms largest", [[max(longest)]], COMMAND, more_is_better=False),
            row("join_lost", "asks", [[(sum(lost), None)]], COMMAND, more_is_better=False),
        ]

    def sim_homes_ms(self):
        return cluster_rows.simulated_rows(self.build, self.long, ["homes"], COMMAND)


ROWS = (
    "tell_remote",
    "ask_remote",
    "asks_remote",
    "kafka_three_hosts",
    "failover_ms",
    "failover_silent_ms",
    "failover_growth",
    "failover_failed",
    "backlog_memory",
    "hot_key_gap_ms",
    "join_ms",
    "sim_homes_ms",
)


def measure(build, long, names=None, runs=None):
    sharding = Sharding(build, long, runs)
    return [one for name in names or ROWS for one in getattr(sharding, name)()]
