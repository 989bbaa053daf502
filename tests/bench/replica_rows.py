"""The rows of replicas and workers: real hosts on loopback, with the module replica_module.cpp."""

import contextlib
import statistics
import subprocess
import tempfile
import time
import uuid

import kafka_rows
import sharding_rows
import worker_rows
from rows import row

COMMAND = "./dev bench replicas"
READ_MODELS = 10_000
FILL_MODELS = 400_000
LOAD_BATCH = 2_000
DELAY_WRITES = 200
SET_ELEMENTS = 15_000


def ask(host, kind, message, body=None):
    code, reply = host.ask(kind, "0", message, body)
    assert code == 200, (code, reply, host.log())
    return reply


def replica_of(host):
    return host.status()["replicas"][0]


def load(host, count):
    """Requires that the host reads the models."""
    for first in range(0, count, LOAD_BATCH):
        ask(host, "writer", "load", {"first": first, "count": LOAD_BATCH})
        host.wait(lambda first=first: replica_of(host)["entities"] >= first - 4 * LOAD_BATCH, "it keeps up")
    host.wait(lambda: replica_of(host)["entities"] == count, "all models are replicated")


class Replicas(sharding_rows.Sharding):
    """A method for each of ROWS."""

    def tables(self, probe=None, role=""):
        return {
            "modules": [{"path": str(self.build / "modules" / "replica_bench.so")}],
            "types.model": {"durability": "state", "replicated": True, "role": role},
            "types.writer": {"local": True, "workers": 1},
            "types.probe": {"local": True, "workers": 1, "reads": ["model"], **(probe or {})},
        }

    @contextlib.contextmanager
    def home_and_reader(self, probe=None):
        """A host that runs the models, and one that only reads them and is not started."""
        with contextlib.ExitStack() as stack:
            journal = {"directory": stack.enter_context(tempfile.TemporaryDirectory(prefix="shoal-log-"))}
            tables = {**self.tables(probe, "home"), "journal": journal}
            ports = self.hosts.free_ports(2)

            def member(role, port):
                cluster = {"roles": [role], "downing_stable_after": "20s"}
                host = self.hosts.Member(role, port, [f"127.0.0.1:{ports[0]}"], cluster, tables)
                return stack.enter_context(host)

            home, reader = map(member, ("home", "reader"), ports)
            yield home.start_ready(), reader

    def replica_read(self):
        def run(_):
            with self.hosts.Host(self.tables()).start_ready() as host:
                load(host, READ_MODELS)
                costs = ask(host, "probe", "measure", {"first": 0, "count": READ_MODELS})
            return costs["read_ns"], costs["find_ns"]

        runs = [self.repeated("replica_read", run)]
        return [row("replica_read", "ns", runs, COMMAND, more_is_better=False)]

    def kafka_join(self):
        with self.counted_topic() as (runs, records):

            def run(_):
                tables = {**runs.tables("joined", "counted"), **self.tables()}
                tables["types.joined"]["reads"] = ["model"]
                host = self.hosts.Host(tables, 2)

                def change_models():
                    host.wait(lambda: host.get("/healthz")[0] == 200, "it is ready")
                    load(host, kafka_rows.KEYS)
                    churn = {"models": kafka_rows.KEYS, "changes": 10, "interval_ms": 10}
                    ask(host, "writer", "churn", churn)

                joined = runs.rate([host], records, records // 4, prepare=change_models)
                return joined, runs.count("counted", records, records // 4, lanes=2)

            return [row("kafka_join", "records/s", [self.repeated("kafka_join", run)], COMMAND)]

    def replica_delay(self):
        def run(_):
            with self.home_and_reader({"change_message": "changed"}) as (home, reader):
                reader.start_ready()
                ask(home, "writer", "churn", {"models": 1, "changes": 1, "interval_ms": 20})

                def times(host, kind):
                    found = ask(host, kind, "get")
                    return dict(zip(found["versions"], found["times_ns"]))

                home.wait(lambda: len(times(reader, "probe")) >= DELAY_WRITES, "all are read", every=1)
                read, replied = times(reader, "probe"), times(home, "writer")
            delay_ns = statistics.median(read[each] - replied[each] for each in read.keys() & replied)
            with self.hosts.remote_driver(self.build) as driver:
                return delay_ns / 1e3, self.hosts.ask_median_us(driver, sharding_rows.ASKS_ALONE)

        runs = [self.repeated("replica_delay", run)]
        return [row("replica_delay", "us p50", runs, COMMAND, more_is_better=False)]

    def replica_fill(self):
        with self.home_and_reader() as (home, reader):
            load(home, FILL_MODELS)

            def run(_):
                reader.start()
                reader.wait(lambda: reader.status()["types"], "it has joined", every=0.005)
                began = time.perf_counter()
                reader.wait(lambda: replica_of(reader)["complete"], "its replica is complete", every=0.005)
                fill_ms = (time.perf_counter() - began) * 1e3
                map_ms = ask(reader, "probe", "measure", {"first": 0, "count": FILL_MODELS})["fill_ns"] / 1e6
                assert reader.stop() == 0, reader.log()
                command = [str(self.build / "bench_transport"), "raw_one_way", "64"]
                rate = float(subprocess.run(command, check=True, capture_output=True, text=True).stdout)
                return fill_ms, FILL_MODELS / rate * 1e3 + map_ms

            runs = [self.repeated("replica_fill", run)]
        return [row("replica_fill", "ms", runs, COMMAND, more_is_better=False)]

    def data_set_add(self):
        key_type = "distributed-data-key"
        worker = {"local": True, "durability": "none", "workers": 1, "change_message": "changed"}
        tables = {
            "modules": [{"path": str(self.build / "modules" / "distributed-data.so")}],
            "types.distributed-data": {**worker, "reads": [key_type]},
            f"types.{key_type}": {"replicated": True, "durability": "state"},
        }

        def rate(host, updates):
            began = time.perf_counter()
            for update in updates:
                ask(
                    host, "distributed-data", "update", {**update, "omit_value": True, "consistency": "local"}
                )
            return len(updates) / (time.perf_counter() - began)

        def run(_):
            adds = [{"key": "s", "operation": "add", "name": str(uuid.uuid4())} for _ in range(SET_ELEMENTS)]
            with self.hosts.Host(tables).start_ready() as host:
                floor = rate(host, [{"key": "c", "operation": "increment"}] * SET_ELEMENTS)
                figure = rate(host, adds)
                assert len(ask(host, "distributed-data", "get", {"key": "s"})["value"]) == SET_ELEMENTS
            return figure, floor

        return [row("data_set_add", "asks/s", [self.repeated("data_set_add", run)], COMMAND)]

    def worker_failover(self):
        return worker_rows.worker_failover(self, COMMAND)


ROWS = ("replica_read", "kafka_join", "replica_delay", "replica_fill", "data_set_add", "worker_failover")


def measure(build, long, names=None, runs=None):
    replicas = Replicas(build, long, runs)
    return [one for name in names or ROWS for one in getattr(replicas, name)()]
