"""The rows of `shoal apply`: three real hosts on loopback get a new pipeline, or reopen a type."""

import contextlib
import itertools
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

import kafka_rows
import sharding_rows
from kafka_runs import PARTITIONS, Runs
from rows import row
from waiting import wait_until

COMMAND = "./dev bench apply"
TARGETS = sharding_rows.DURABLE_TARGETS
RECORDS = 1_000
BYSTANDERS = 12  # two on each lane
APPLIES = 30


def apply(host, text):
    """Returns when all members run the application."""
    file = host.folder / "app.toml"
    file.write_text(text, encoding="utf-8")
    code, output, errors = host.shoal("apply", str(file), "--yes")
    assert code == 0 and "nothing differs" not in output, output + errors + host.log()


def reopener(host):
    """A function that reopens the type `target` each time it is called."""
    code, document, errors = host.shoal("app", "show", "--document")
    table, hours = "[types.target]\n", itertools.count(1)
    assert code == 0 and table in document, document + errors
    return lambda: apply(host, document.replace(table, f'{table}passivate_after = "{next(hours)}h"\n'))


def first_output_ms(runs, topic, act):
    """From the start of `act()` until a consumer has the topic's first record. `act()` runs meanwhile."""
    from confluent_kafka import TopicPartition

    with contextlib.closing(runs.topics.consumer(runs.bootstrap, topic)) as consumer:
        consumer.assign([TopicPartition(topic, partition, 0) for partition in range(PARTITIONS)])
        assert consumer.poll(60), "the consumer reaches the end of the empty topic"
        with ThreadPoolExecutor(1) as pool:
            began = time.perf_counter()
            acted = pool.submit(act)

            def has_output():
                if acted.done():
                    acted.result()
                record = consumer.poll(0.05)
                return record is not None and record.error() is None

            wait_until(has_output, "the first output arrives", 60, every=0)
            elapsed_ms = (time.perf_counter() - began) * 1e3
            acted.result()
    return elapsed_ms


class Applies(sharding_rows.Sharding):
    """A method for each of ROWS."""

    def __init__(self, build, long, runs):
        super().__init__(build, long, runs)
        self.applies = runs or APPLIES

    def first_outputs_ms(self, runs):
        """With an apply into three hosts, and with the start of a standalone host."""
        with runs.new_topic() as out, tempfile.TemporaryDirectory(dir=self.build) as journal:
            application = runs.tables("relayed", "input", {"copies": out}, durability="state")
            own = {"kafka": application.pop("kafka"), "journal": {"directory": journal}}
            settings = {**self.hosts.DEFAULTS, "members_min": 3}
            cluster = self.hosts.Cluster("abc", cluster=settings, tables=own, lanes=2, accept_modules=True)
            with contextlib.closing(cluster):
                host = cluster.start().wait_up().hosts[0]
                text = runs.shoal_host.toml(host.completed(application))
                applied_ms = first_output_ms(runs, out, lambda: apply(host, text))
        with runs.new_topic() as out, tempfile.TemporaryDirectory(dir=self.build) as journal:
            tables = runs.tables("relayed", "input", {"copies": out}, durability="state")
            with self.hosts.Host({**tables, "journal": {"directory": journal}}, lanes=2) as host:
                return applied_ms, first_output_ms(runs, out, host.start)

    def apply_new(self):
        with kafka_rows.start_broker(self.build) as broker:
            runs = Runs(self.build, broker.bootstrap)
            runs.fill("input", RECORDS, RECORDS)
            found = self.repeated("apply_new", lambda _: self.first_outputs_ms(runs))
        return [row("apply_new", "ms p50", [found], COMMAND, more_is_better=False)]

    def cluster(self, **options):
        return self.hosts.durable_cluster(self.build, TARGETS, accept_modules=True, **options)

    def apply_reopen(self):
        with self.cluster() as shards:
            reopen = reopener(shards.running[0])

            def run(number):
                driver = self.hosts.Driver(shards.running[0])
                driver.read_all(TARGETS)
                report = self.hosts.under_asks(driver, TARGETS, reopen)
                assert report["failed"] == 0, f"{report}{shards.logs()}"
                failover_ms, _ = self.hosts.failover_ms(shards, shards.cluster.hosts[number % 3], TARGETS)
                return report["longest_ns"] / 1e6, failover_ms

            found = self.repeated("apply_reopen", run)
        return [row("apply_reopen", "ms p50", [found], COMMAND, more_is_better=False)]

    def apply_bystander(self):
        module = self.build / "modules" / "bystander_bench.so"
        with self.cluster(modules=[module], workers={"bystander": BYSTANDERS}) as shards:
            driver, reopen = self.hosts.Driver(shards.running[0]), reopener(shards.running[0])

            def asks_during(act):
                report = self.hosts.under_asks(driver, BYSTANDERS, act, "bystander")
                assert report["failed"] == 0, f"{report}{shards.logs()}"
                return report

            def run(_):
                driver.read_all(TARGETS)
                applied = asks_during(reopen)
                end = time.monotonic() + applied["seconds"]
                calm = asks_during(lambda: wait_until(lambda: time.monotonic() > end, "time passes", 300))
                return applied["p99_ns"] / 1e3, calm["p99_ns"] / 1e3

            found = self.repeated("apply_bystander", run)
        return [row("apply_bystander", "us p99", [found], COMMAND, more_is_better=False)]

    def apply_failed(self):
        with self.cluster() as shards:
            driver, reopen = self.hosts.Driver(shards.running[0]), reopener(shards.running[0])

            def run(_):
                before = driver.read_all(TARGETS)["sum"]
                report = self.hosts.under_asks(driver, TARGETS, reopen)
                ran = driver.read_all(TARGETS)["sum"] - before
                assert ran >= report["answered"], f"counts are lost: {report}{shards.logs()}"
                return max(report["failed"], ran - report["answered"])

            found = self.repeated("apply_failed", run, self.applies)
        return [row("apply_failed", "asks", [[(sum(found), None)]], COMMAND, more_is_better=False)]


ROWS = ("apply_new", "apply_reopen", "apply_bystander", "apply_failed")


def measure(build, long, names=None, runs=None):
    applies = Applies(build, long, runs)
    return [one for name in names or ROWS for one in getattr(applies, name)()]
