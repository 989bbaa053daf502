"""The rows of a host whose state exceeds its memory limit: the processor time of three jobs, and the cost of
a failed turn and of restarts. Each run of a job has its own broker, and checks the job's results."""

import collections
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile

import orders
import topics
from broker import KEEPS_SEGMENTS, Broker
from kafka_runs import PARTITIONS, outputs_acknowledged, records_done
from overload import memory_bytes
from rows import row
from shoal_host import Host, configuration
from steady_rows import cpu_seconds
from waiting import let_pass

COMMAND = "./dev bench large"
LIMIT_MIB = 256
NOTE_BYTES = 200
ACCOUNTS = 10_000
SAMPLED_KEYS = 100
TIMEOUT_S = 600
LOOK_S = 0.5  # the host's answers count towards its processor time
QUIET_S = 5
QUIET_BYTES = 100_000
MB = 1e6


def raw_store_us(build, keys, state_bytes):
    """RocksDB's processor time for the put of a new key, and for a get and a put of a random one."""
    with tempfile.TemporaryDirectory(prefix="shoal-bench-") as folder:

        def run_us(records):
            before = os.times()
            arguments = pathlib.Path(folder) / "store", keys, records, state_bytes
            subprocess.run([build / "bench_raw_store", *map(str, arguments)], check=True, capture_output=True)
            after = os.times()
            user = after.children_user - before.children_user
            return 1e6 * (user + after.children_system - before.children_system)

        return run_us(0) / keys, run_us(keys // 5) / (keys // 5)


class Job(Host):
    """A host with the Kafka log, which reads the topic `in`."""

    def __init__(self, broker, module, source, types):
        self.broker = broker
        topics.create(broker.bootstrap, {"in": PARTITIONS, "out": 1})
        source = {"name": "in", "topics": ["in"], "group": "in", "message": "event", **source}
        source |= {"start": "earliest", "dead_letter_topic": ""}
        tables = configuration(broker.bootstrap, str(module), source, {"out": "out"})
        tables |= {f"types.{name}": {"durability": "state", "shards": count} for name, count in types.items()}
        super().__init__({**tables, "journal": {"log": "kafka"}}, 2, memory_limit=f"{LIMIT_MIB}MiB")

    def produce(self, records):
        topics.produce(self.broker.bootstrap, "in", records)

    def settle(self):
        """Waits for the checkpoints that follow some work. Returns the processor time of the process."""

        def is_quiet():
            before = self.broker.stored_bytes()
            let_pass(QUIET_S)
            return self.broker.stored_bytes() < before + QUIET_BYTES

        self.wait(is_quiet, "the journal stops growing", TIMEOUT_S)
        peak_mib = memory_bytes(self.process.pid, "VmHWM") >> 20
        print(f"the host has used at most {peak_mib} of {LIMIT_MIB} MiB", file=sys.stderr)
        return cpu_seconds(self.process)

    def finish(self, count, done=records_done):
        progress = self.broker.stored_bytes
        self.wait(lambda: done(self) >= count, f"{count} are done", TIMEOUT_S, LOOK_S, progress)
        return self.settle()

    def check_counts(self, entity_type, counts):
        for number, count in counts.items():
            self.wait_equal(
                (200, {"count": count}),
                lambda number=number: self.ask(entity_type, f"key-{number}", "get"),
                f"the count of key-{number}",
            )


def counting_job(build, broker, entity_type):
    types = {"table": 1, "dedup": 1, entity_type: PARTITIONS}
    return Job(broker, build / "modules" / "large_bench.so", {"type": entity_type}, types)


def noted(number, note):
    return b"key-%d" % number, b'{"note":"%s"}' % note


def dedup(build, broker, records):
    """Every twentieth record repeats an earlier id."""
    counts = collections.Counter()

    def events():
        for number in range(records):
            is_repeated = number % 20 == 19
            first = random.randrange(number) // 20 * 20 if is_repeated else number
            event_id = first * 0x9E3779B97F4A7C15F39CC0605CEDC835 % 2**128
            account = (event_id >> 64) % ACCOUNTS
            counts[account] += not is_repeated
            yield noted(account, b"%032x" % event_id)

    with counting_job(build, broker, "dedup") as job:
        job.produce(events())
        seconds = job.start_ready().finish(records)
        job.check_counts("dedup", {account: counts[account] for account in range(SAMPLED_KEYS)})
    return {"large_dedup_us": (1e6 * seconds / records, raw_store_us(build, records, 16)[1])}


def join(build, broker, records):
    count = records * 3 // 10
    stream = orders.Orders(count, NOTE_BYTES, paid_one_in=1)
    with Job(broker, build / "modules" / "orders_bench.so", orders.SOURCE, {"order": PARTITIONS}) as job:
        for part in (stream.placed(range(count)), stream.paid(range(count)), stream.closing()):
            job.produce(part)
        seconds = job.start_ready().finish(count, outputs_acknowledged)
    wrong = stream.wrong_results(topics.read(broker.bootstrap, "out"))
    assert not wrong, wrong[:5]
    return {"large_join_us": (1e6 * seconds / (2 * count), raw_store_us(build, count, NOTE_BYTES)[1])}


def states(build, broker, keys):
    updated = random.choices(range(keys), k=keys // 5)
    updates = collections.Counter(updated)
    counts = {number: 1 + updates[number] for number in range(0, keys, keys // SAMPLED_KEYS)}
    with counting_job(build, broker, "table") as job:

        def cost_of(event):
            """The MB that the host fetches, and the processor time of its latest process."""
            before = broker.sent_bytes()
            event()
            job.check_counts("table", counts)
            seconds = job.settle()
            return (broker.sent_bytes() - before) / MB, seconds

        def fail():
            answer = job.ask("table", "key-0", "fail")
            assert answer[0] == 500, answer

        job.produce(noted(number, orders.random_note(NOTE_BYTES)) for number in range(keys))
        fill_s = job.start_ready().finish(keys)
        job.produce(noted(number, orders.random_note(NOTE_BYTES)) for number in updated)
        uniform_s = job.finish(keys + len(updated)) - fill_s
        failure_mb, _ = cost_of(fail)
        assert job.stop() == 0, job.log()
        restart_mb, _ = cost_of(lambda: job.start_ready(TIMEOUT_S))
        assert job.stop() == 0, job.log()
        shutil.rmtree(job.folder / "data" / "state-store")
        _, cold_s = cost_of(lambda: job.start_ready(TIMEOUT_S))
    put_us, update_us = raw_store_us(build, keys, NOTE_BYTES)
    state_mb = keys * NOTE_BYTES / MB
    return {
        "large_fill_us": (1e6 * fill_s / keys, put_us),
        "large_uniform_us": (1e6 * uniform_s / len(updated), update_us),
        "large_failure_mb": (failure_mb, state_mb / PARTITIONS),
        "large_restart_mb": (restart_mb, state_mb),
        "large_cold_s": (cold_s, put_us * keys / 1e6),
    }


# The job that measures each row, and the row's unit.
ROWS = {
    "large_dedup_us": (dedup, "CPU µs/record"),
    "large_join_us": (join, "CPU µs/record"),
    "large_fill_us": (states, "CPU µs/record"),
    "large_uniform_us": (states, "CPU µs/record"),
    "large_failure_mb": (states, "MB"),
    "large_restart_mb": (states, "MB"),
    "large_cold_s": (states, "CPU s"),
}


def measure(build, long, names, runs):
    found = collections.defaultdict(list)
    for job in dict.fromkeys(ROWS[name][0] for name in names):
        for _ in range(runs or 1):
            with Broker(KEEPS_SEGMENTS) as broker:
                figures = job(build, broker, 5_000_000 if long else 1_000_000)
            print(f"{job.__name__}: {figures}", file=sys.stderr)
            for name, figure in figures.items():
                found[name].append(figure)
    return [row(name, ROWS[name][1], [found[name]], COMMAND, more_is_better=False) for name in names]
