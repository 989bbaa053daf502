"""The row of workers: the cluster of `failover_ms`, with a worker of worker_module.cpp on each host."""

import time

from rows import row
from sharding_rows import DURABLE_TARGETS

WORKERS = 3


def beacons(host):
    """The state of each worker."""
    replies = [host.ask("beacon", str(number), "get") for number in range(WORKERS)]
    assert all(code == 200 for code, _ in replies), (replies, host.log())
    return [state for _, state in replies]


def first_timer_ms(shards, victim):
    """From SIGKILL until the victim's worker has had its first timer on another host. The worker is asked
    only afterwards, because an ask would start it."""
    others = shards.others(victim)

    def entities():
        types = [one for host in others for one in host.status()["types"]]
        return sum(one["entities"] for one in types if one["name"] == "beacon")

    def victims_worker():
        return [at for at, state in enumerate(beacons(others[0])) if state["process"] == victim.process.pid]

    (number,) = shards.wait(victims_worker, "the victim runs a worker")
    shards.running.remove(victim)
    killed_ns = time.monotonic_ns()
    victim.kill()
    shards.wait(lambda: entities() == WORKERS, "the other hosts run all workers")
    shards.wait(lambda: beacons(others[0])[number]["fired_ns"] > killed_ns, "the timer has fired")
    fired_ns = beacons(others[0])[number]["fired_ns"]
    shards.running.append(victim.start())
    shards.wait_settled()
    return (fired_ns - killed_ns) / 1e6


def worker_failover(group, command):
    """`group` is a sharding_rows.Sharding. Each run kills a host twice: for the figure, and for its floor."""
    options = {"modules": [group.build / "modules" / "worker_bench.so"], "workers": {"beacon": WORKERS}}
    with group.hosts.durable_cluster(group.build, DURABLE_TARGETS, **options) as shards:

        def run(number):
            victim = shards.cluster.hosts[number % 3]
            return first_timer_ms(shards, victim), group.hosts.failover_ms(shards, victim, DURABLE_TARGETS)[0]

        runs = group.repeated("worker_failover", run)
    return [row("worker_failover", "ms p50", [runs], command, more_is_better=False)]
