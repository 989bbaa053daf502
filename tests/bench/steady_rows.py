"""The group `steady`: what the jobs cost at 2,000 flights a second. Their floor is the same host with
`latency = "0s"`. The group also has the cost of shards without any input."""

import functools
import itertools
import json
import time

import shoal_host
from distant_broker import DistantBroker
from job_rows import TYPES_WITH_ROWS, JobRuns, cpu_seconds, read_flights
from kafka_runs import PARTITIONS
from rows import row
from waiting import let_pass

COMMAND = "./dev bench steady"
RATE = 2_000
WARM_UP_S = 4
JOBS = {
    "stats": {},
    "rekey": {"receiver": "stats", "workers": "partitions"},
    "once": {"outputs": "exactly_once"},
}
FIGURES = {"cpu": "% of a core", "requests": "requests/s", "bytes": "% of input"}
ROWS = [f"steady_{job}" for job in JOBS] + ["idle_shards"]
IDLE_SHARDS = 3_000


def stored_bytes(broker, topic):
    """Returns the size of the topic, and that of all others."""
    sizes = [0, 0]
    for segment in (broker.folder / "data").glob("*/*.log"):
        sizes[segment.parent.name.rpartition("-")[0] != topic] += segment.stat().st_size
    return sizes


class SteadyRuns(JobRuns):
    def __init__(self, build, broker, seconds):
        super().__init__(build, broker.far, years=1)
        self.broker, self.seconds = broker, seconds

    @functools.cached_property
    def records(self):
        flights = (flight for flight in read_flights() if flight["tailnum"])
        return [(flight["tailnum"], json.dumps(flight, separators=(",", ":"))) for flight in flights]

    def cost(self, job, latency):
        """Returns the FIGURES. The processor time is the host's and the broker's."""
        from word_stream import Feed

        topic, out = (f"steady-{next(self.numbers)}" for _ in range(2))
        self.topics.create(self.broker.bootstrap, {topic: PARTITIONS, out: PARTITIONS})
        with self.durable_host(job, topic, {"out": out}, "flight", {"latency": latency}, **JOBS[job]) as host:
            host.start_ready()
            feed = Feed(self.broker.bootstrap, topic, RATE, itertools.cycle(self.records))
            let_pass(WARM_UP_S)

            def totals():
                cpu = cpu_seconds(host.process) + cpu_seconds(self.broker.process)
                return time.monotonic(), cpu, *stored_bytes(self.broker, topic)

            before = totals()
            requests = self.broker.rates(self.seconds).total()
            seconds, cpu, fed, written = (end - start for start, end in zip(before, totals()))
            feed.finish()
        return 100 * cpu / seconds, requests, 100 * written / fed


def idle_cost(build, shards, seconds):
    """Returns the processor seconds of the first start, and the percentage of a core afterwards."""
    shoal_host.SHOAL = str(build / "shoal")
    tables = {f"types.{name}": {"durability": "state", "shards": 1} for name in TYPES_WITH_ROWS}
    tables |= {f"types.{name}": {"durability": "state", "shards": shards // 2} for name in ("stats", "never")}
    tables["modules"] = [{"path": str(build / "modules" / "job_bench.so")}]
    with shoal_host.Host(tables, lanes=2) as host:
        host.start().wait(lambda: host.get("/healthz")[0] == 200, "the shards are open", 300, every=0.25)
        started = cpu_seconds(host.process)
        for key in range(500):
            assert host.ask("stats", f"N{key}", "get")[0] == 200, host.log()
        before = cpu_seconds(host.process)
        let_pass(seconds)
        return started, 100 * (cpu_seconds(host.process) - before) / seconds


def idle_rows(build, seconds, runs):
    pairs = [[idle_cost(build, IDLE_SHARDS // part, seconds) for part in (1, 10)] for _ in range(runs)]
    return [
        row(name, unit, [[(many[index], few[index]) for many, few in pairs]], COMMAND, False)
        for index, (name, unit) in enumerate({"idle_shards_start": "s", "idle_shards": "% of a core"}.items())
    ]


def measure(build, long, names=None, runs=None):
    names = names or ROWS
    rows = idle_rows(build, 20 if long else 6, runs or 3) if "idle_shards" in names else []
    jobs = [name for name in names if name != "idle_shards"]
    if not jobs:
        return rows
    with DistantBroker() as broker:
        steady = SteadyRuns(build, broker, seconds=20 if long else 6)
        for name in jobs:
            job = name.removeprefix("steady_")
            pairs = [(steady.cost(job, "50ms"), steady.cost(job, "0s")) for _ in range(runs or 3)]
            for index, (figure, unit) in enumerate(FIGURES.items()):
                found = [(paced[index], floor[index]) for paced, floor in pairs]
                rows.append(row(f"{name}_{figure}", unit, [found], COMMAND, False))
    return rows
