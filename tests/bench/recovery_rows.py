"""The rows of recovery and of the state store, with the counting module and the Kafka log.

`recovery_rate` recovers the same journal in every run. The runs of `state_cold` are consecutive stretches of
one host's work, because creating its entities takes longer than all runs together.
"""

import pathlib
import subprocess
import sys
import tempfile
import time

from kafka_rows import measure_in_turn, start_broker
from kafka_runs import LOOK_S, PARTITIONS, Runs, records_done
from rows import row

COMMAND = "./dev bench large"
LANES = 2
RECOVERED_KEYS = 1_000_000
RECORDS_PER_RECOVERED_KEY = 4
COLD_KEYS = 10_000_000
TIMEOUT_S = 600


def counting_tables(runs, topic, **settings):
    """The configuration of hosts that share a new journal and group. `settings` are those of the type."""
    tables = runs.tables("counted", topic, start="committed", durability="state")
    tables["types.counted"] |= settings
    return {**tables, "journal": {"log": "kafka", "kafka_topic_prefix": f"journal-{topic}-"}}


def new_host(runs, tables):
    runs.shoal_host.SHOAL = str(runs.build / "shoal")
    return runs.shoal_host.Host(tables, LANES)


def write_journal(runs, keys):
    """Returns the configuration of the hosts that recover it."""
    records = RECORDS_PER_RECOVERED_KEY * keys
    runs.fill("recovered", records, keys)
    tables = counting_tables(runs, "recovered")
    with new_host(runs, tables) as writer:
        writer.start().wait_finished(records, TIMEOUT_S)
        assert writer.stop() == 0, writer.log()
    return tables


def recover_ms(host):
    begin = time.perf_counter()
    host.start().wait(lambda: host.get("/readyz")[0] == 200, "the host is ready", TIMEOUT_S)
    return 1000 * (time.perf_counter() - begin)


def recovery_row(runs, count, keys=RECOVERED_KEYS):
    tables = write_journal(runs, keys)

    def raw_ms():
        begin = time.perf_counter()
        output = runs.program("raw_recovery", "journal-recovered-counted", PARTITIONS)
        took = time.perf_counter() - begin
        entities, size = map(int, output.split())
        assert entities == keys, entities
        print(f"recovery_rate: the journal has {size / 1e6:.0f} MB", file=sys.stderr)
        return 1000 * took

    # The host is killed before its first checkpoint can shorten the journal.
    def host_ms():
        with new_host(runs, tables) as host:
            return recover_ms(host)

    found = measure_in_turn({"raw": raw_ms, "host": host_ms}, "recovery_rate", count)
    return row("recovery_rate", "ms", [list(zip(found["host"], found["raw"]))], COMMAND, more_is_better=False)


def cold_row(runs, count, keys=COLD_KEYS):
    stretch = keys // 20
    # The first stretch lets every partition get past its new keys, and the last keeps all of them busy.
    runs.fill("cold", keys + (count + 3) * stretch, keys)
    with new_host(runs, counting_tables(runs, "cold", active_entities_max=keys // 10)) as host:
        host.start()

        def reach(records):
            host.wait(lambda: records_done(host) >= records, f"{records} records are done", TIMEOUT_S, LOOK_S)
            return records_done(host), time.perf_counter()

        marks = [reach(keys + (number + 1) * stretch) for number in range(count + 1)]
    rates = [(after - before) / (end - begin) for (before, begin), (after, end) in zip(marks, marks[1:])]
    with tempfile.TemporaryDirectory(prefix="shoal-bench-") as folder:
        store = pathlib.Path(folder) / "store"
        command = [runs.build / "bench_raw_store", store, str(keys), str(stretch), "16"]
        floors = [float(subprocess.run(command, check=True, capture_output=True).stdout) for _ in rates]
    print(f"state_cold: host {list(map(round, rates))}, raw {list(map(round, floors))}", file=sys.stderr)
    return row("state_cold", "records/s", [list(zip(rates, floors))], COMMAND)


ROWS = {"recovery_rate": recovery_row, "state_cold": cold_row}


def measure(build, long, names, runs):
    with start_broker(build) as broker:
        kafka = Runs(build, broker.bootstrap)
        return [ROWS[name](kafka, runs or (9 if long else 3)) for name in names]
