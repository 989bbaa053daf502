"""The group `python`: the speed, the edit loop and the memory of entities that are written in Python."""

import collections
import functools
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from unittest import mock

import child
from job_rows import JobRuns
from kafka_rows import measure_in_turn, start_broker
from kafka_runs import PARTITIONS, records_done
from local_rows import resident_mb
from rows import row
from steady_rows import cpu_seconds
from window_rows import WindowRuns, processor_row

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "python"))

import batch_rows  # noqa: E402
import environment  # noqa: E402  (needs the path above)
import recipes  # noqa: E402

COMMAND = "./dev bench python"
MODULE = HERE / "python_module.py"
CLIENT = "confluent-kafka==2.12.2"
ENTITIES = 1_000_000
BATCH_RECORDS = 10_000
FLIGHT = json.dumps({"arr_delay": 11, "distance": 1400, "origin": "EWR", "dest": "IAH", "time_hour": ""})


def counts_of(host):
    code, listing, error = host.shoal("entity", "list", "stats", "--states", seconds=600)
    assert code == 0, error
    return {one["id"]: one["state"]["flights"] for one in map(json.loads, listing.splitlines())}


class OperatorRuns(WindowRuns):
    lanes = 1
    regular_keys = 60

    def __init__(self, build, bootstrap, folder, numbers):
        super().__init__(build, bootstrap)
        self.folder, self.numbers = folder, numbers

    def module_of(self, job):
        shutil.copy(HERE / "python_operators.py", self.folder)
        source = self.folder / f"only_{job}.py"
        source.write_text(f"from python_operators import {job.title()}\n", encoding="utf-8")
        return str(environment.pack(source, self.folder))


class PythonRuns(JobRuns):
    def __init__(self, build, bootstrap, years, folder):
        super().__init__(build, bootstrap, years)
        os.environ["SHOAL_PYTHON_BRIDGE"] = str(build / "python/shoal/_bridge.abi3.so")
        # The figures are those of Debian's Python, and CLIENT has no build for 3.15.
        os.environ.setdefault("SHOAL_TEST_PYTHON", sys.executable)
        self.python = environment.activate(CLIENT, "pydantic==2.14.4", *recipes.PACKAGES)
        self.module = str(environment.pack(MODULE, folder / "stats.shoal"))
        self.operators = OperatorRuns(build, bootstrap, folder, self.numbers)

    def stats_host(self, topic, **node):
        tables = self.tables("stats", topic, durability="state")
        (source,) = tables["sources"]
        source["message"] = "flight"
        tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{source['group']}-"}
        return self.shoal_host.Host(tables, lanes=1, **node)

    def check(self, counts):
        expected = collections.Counter(flight["tailnum"] for flight in self.flights * self.years)
        assert counts == expected, "some aircraft have a wrong number of flights"

    def raw_stats(self):
        arguments = map(str, (self.bootstrap, "flights", PARTITIONS, *self.steady_part))
        command = [self.python, "-P", HERE / "raw_python_stats.py", *arguments]
        rate, counts = json.loads(subprocess.check_output(command))
        self.check(counts)
        return rate

    def stats(self):
        records, first = self.steady_part
        with self.stats_host("flights") as host:
            host.start_ready()
            host.wait(lambda: records_done(host) >= first, "the steady part begins", 300, every=0.2)
            before, began = records_done(host), cpu_seconds(host.process)
            host.wait(lambda: records_done(host) == records, "all records are done", 600, every=0.2)
            rate = (records - before) / (cpu_seconds(host.process) - began)
            self.check(counts_of(host))
        return rate

    def entity_bytes(self):
        """The first million fill the host's buffers and caches, so only the second million are measured."""
        from confluent_kafka import Producer

        producer = Producer({"bootstrap.servers": self.bootstrap, "partitioner": "murmur2"})
        ids, resident = [f"N{number:07}" for number in range(2 * ENTITIES)], {}
        with self.new_topic() as topic, self.stats_host(topic) as host:
            host.start_ready()
            for end in range(BATCH_RECORDS, len(ids) + 1, BATCH_RECORDS):
                for key in ids[end - BATCH_RECORDS : end]:
                    producer.produce(topic, FLIGHT, key)
                assert producer.flush(120) == 0
                host.wait(lambda end=end: records_done(host) == end, "the batch is done")
                resident[end] = resident_mb(host.process.pid) * 1e6
            assert counts_of(host) == dict.fromkeys(ids, 1), "some entities have a wrong number of flights"
        return (resident[2 * ENTITIES] - resident[ENTITIES]) / ENTITIES

    def edit_loop(self):
        """`shoal dev module` runs the template, and the save changes a reply."""
        with self.shoal_host.Host({}) as host:
            project = shutil.copytree(environment.SDK / "template", host.folder / "counter")
            command = ["env", f"SHOAL_NODE__MANAGEMENT_PORT={host.port}", host.program, "dev", "module"]
            host.process = child.start([*command, project], host.log_path)
            host.says("counter: loaded in")
            assert host.shoal("tell", "counter", "lamp", "add", '{"amount": 2}')[0] == 0, host.log()
            assert host.ask("counter", "lamp", "get") == (200, {"count": 2}), host.last_answer
            source = project / "counter.py"
            text = source.read_text(encoding="utf-8")
            began = time.perf_counter()
            source.write_text(text.replace("return self", "return Counter(count=-self.count)"), "utf-8")
            host.wait(lambda: host.ask("counter", "lamp", "get") == (200, {"count": -2}), "new code answers")
            seconds = time.perf_counter() - began
            host.stop()
        return 1000 * seconds


def stats_row(name, runs, count):
    found = measure_in_turn({"raw": runs.raw_stats, "stats": runs.stats}, name, count)
    return row(name, "records/CPU s", [list(zip(found["stats"], found["raw"]))], COMMAND)


def operator_row(job, floor, name, runs, count):
    return processor_row(name, job, floor, runs.operators, count, COMMAND)


def state_row(library, name, runs, count):
    command = [runs.python, "-B", "-P", HERE / "python_states.py", library]
    found = [json.loads(subprocess.check_output(command)) for _ in range(count)]
    return row(name, "us per kB", [found], COMMAND, more_is_better=False)


def row_without_floor(method, unit, name, runs, count):
    found = measure_in_turn({unit: lambda: method(runs)}, name, count)
    return row(name, unit, [[(one, None) for one in found[unit]]], COMMAND, more_is_better=False)


ROWS = {
    "python_stats": stats_row,
    "python_tumbling": functools.partial(operator_row, "count", "plain"),
    "python_hopping": functools.partial(operator_row, "hopping", "count"),
    "python_join": functools.partial(operator_row, "join", "plain"),
    "python_state": functools.partial(state_row, "msgspec"),
    "python_model_state": functools.partial(state_row, "pydantic"),
    "python_edit_loop": functools.partial(row_without_floor, PythonRuns.edit_loop, "ms"),
    "python_entity_bytes": functools.partial(row_without_floor, PythonRuns.entity_bytes, "bytes"),
    "python_inference": batch_rows.inference_row,
    "python_read_model": batch_rows.read_model_row,
}


def measure(build, long, names=None, runs=None):
    # Later groups must not inherit Python's variables.
    with mock.patch.dict(os.environ), tempfile.TemporaryDirectory() as folder, start_broker(build) as broker:
        python = PythonRuns(build, broker.bootstrap, 16 if long else 8, pathlib.Path(folder))
        return [ROWS[name](name, python, runs or (9 if long else 5)) for name in names or ROWS]
