"""The rows of reading ahead: a failover to standbys, and the planned move of a large shard. The journal is in
Kafka."""

import concurrent.futures
import contextlib
import sys
import threading
import time

import kafka_rows
from rows import row

ROWS = ("failover_standby", "handover_gap_ms")
COMMAND = "./dev bench large"
RUNS = 3
FEW_TARGETS = 30_000
MANY_TARGETS = 3_000_000
FILL_BATCHES = 64  # in flight
IDLE_CORES = 0.5
TABLE_ROWS = 200_000
ROW_BYTES = 1_000
ROWS_OF_TURN = 200
TURNS_AT_ONCE = 20
ASKS_AFTER_MOVE = 500


def repeated(name, runs, run):
    found = []
    for number in range(runs):
        found.append(run(number))
        print(f"{name}: run {number + 1} of {runs}: {found[-1]}", file=sys.stderr)
    return found


def wait_standbys(shards, count):
    from shared_shards import caught_up_standbys

    shards.wait(lambda: len(caught_up_standbys(shards.running[0])) == count, "all standbys have caught up")


def wait_idle(shards):
    """Until the checkpoints and the writes to the state stores that follow a run's moves have ended."""
    from host_case import Quiet

    def is_idle():
        meters = [Quiet(host) for host in shards.running]
        shards.wait(lambda: meters[0].elapsed() >= 1, "a second passes")
        return sum(meter.cpu_seconds() - meter.cpu_began for meter in meters) < IDLE_CORES

    shards.wait(is_idle, "the hosts are idle")


def failovers(build, bootstrap, runs, targets, standbys):
    """Each run kills a host, and asks FEW_TARGETS entities of all shards."""
    import sharding_runs as hosts

    with hosts.durable_cluster(build, 1, bootstrap=bootstrap, standbys=standbys) as shards:
        batches = targets // (hosts.TELLS_OF_BATCH + 1)
        hosts.Driver(shards.running[0]).run(targets, batches, FILL_BATCHES, tells=hosts.TELLS_OF_BATCH)
        shards.wait(lambda: sum(host.status()["entities"] for host in shards.running) >= targets, "all exist")

        def run(number):
            wait_standbys(shards, hosts.TARGET_SHARDS * standbys)
            wait_idle(shards)
            return hosts.failover_ms(shards, shards.cluster.hosts[number % 3], FEW_TARGETS)[0]

        return repeated(f"failover_standby, {targets} entities, {standbys} standbys", runs, run)


def failover_standby(build, bootstrap, runs):
    floor = failovers(build, bootstrap, runs, FEW_TARGETS, standbys=0)
    warm = failovers(build, bootstrap, runs, MANY_TARGETS, standbys=1)
    cold = failovers(build, bootstrap, runs, MANY_TARGETS, standbys=0)
    return [
        row("failover_standby", "ms p50", [list(zip(warm, floor))], COMMAND, more_is_better=False),
        row("failover_cold", "ms p50", [list(zip(cold, floor))], COMMAND, more_is_better=False),
    ]


@contextlib.contextmanager
def large_shard(build, bootstrap):
    """Two hosts, and one shard with TABLE_ROWS entities."""
    from sharding_runs import DEFAULTS, Cluster

    tables = {
        "modules": [{"path": str(build / "modules" / "table_bench.so")}],
        "kafka": {"bootstrap_servers": bootstrap},
        "journal": {"log": "kafka", "kafka_topic_prefix": "handover-"},
        **{f"types.{name}": {"durability": "state", "shards": 1} for name in ("row", "loader")},
    }
    cluster = Cluster("ab", cluster={**DEFAULTS, "members_min": 2}, tables=tables, lanes=2)
    with contextlib.closing(cluster):
        hosts = cluster.start().wait_up().hosts

        def are_stored():
            return not any(lane["tells"] for host in hosts for lane in host.status()["lanes"])

        for turn in range(TABLE_ROWS // ROWS_OF_TURN):
            load = {"first": turn * ROWS_OF_TURN, "count": ROWS_OF_TURN, "bytes": ROW_BYTES}
            answer = hosts[0].ask("loader", "l", "load", load)
            assert answer[0] == 204, answer
            if (turn + 1) % TURNS_AT_ONCE == 0:
                hosts[0].wait(are_stored, "the rows are stored")
        yield hosts


def longest_ask_ms(hosts):
    """Moves the shard to the other host, while a client writes to one entity after another."""
    old, new = hosts if hosts[0].open_shards("row") == {hosts[0].name: 1} else hosts[::-1]
    moved = threading.Event()

    def write():
        longest, number, left = 0, 0, ASKS_AFTER_MOVE
        while left > 0:
            left -= moved.wait(0.005)
            began, number = time.monotonic(), (number + 997) % TABLE_ROWS
            answer = old.ask("row", str(number), "put", {"value": "y" * ROW_BYTES})
            assert answer[0] == 204, (answer, old.log(), new.log())
            longest = max(longest, time.monotonic() - began)
        return longest * 1e3

    with concurrent.futures.ThreadPoolExecutor() as pool:
        client = pool.submit(write)
        try:
            new.call("POST", "/v1/shards/row/0/move", {"host": new.name})
            new.wait_shards("row", {new.name: 1})
        finally:
            moved.set()
        return client.result()


def handover_gap_ms(build, bootstrap, runs):
    with large_shard(build, bootstrap) as hosts:
        found = repeated("handover_gap_ms", runs, lambda _: longest_ask_ms(hosts))
    return [row("handover_gap_ms", "ms p50", [[(each, None) for each in found]], COMMAND)]


def measure(build, long, names, runs):
    measures = {"failover_standby": failover_standby, "handover_gap_ms": handover_gap_ms}
    runs = runs or RUNS * (3 if long else 1)
    with kafka_rows.start_broker(build) as broker:
        return [each for name in names for each in measures[name](build, broker.bootstrap, runs)]
