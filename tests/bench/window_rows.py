"""The group `windows`: hourly windows on event time, over JSON, with the state logged to Kafka."""

import datetime
import functools
import json
import random
import statistics
import time

import orders
from job_rows import read_flights
from kafka_rows import measure_in_turn, start_broker
from kafka_runs import PARTITIONS, Runs, outputs_acknowledged, records_done
from overload import memory_bytes
from rows import row
from steady_rows import cpu_seconds

COMMAND = "./dev bench windows"
KEYS = 10_000
RECORDS = 4_000_000
STEP_MS = 10  # so a key has 36 records in a window, on average
CLOSINGS = 15
HOUR_MS = 3_600_000
YEAR_MS = 365 * 24 * HOUR_MS
START_MS = 40 * YEAR_MS
# In the rows on processor time, each key has 5 records an hour for 400 hours, and these results, by job.
KEY_RECORDS = 2_000
KEY_RESULTS = {"plain": 0, "count": 400, "hopping": 400 + 71, "join": KEY_RECORDS // 2}
PAIRS = 100_000
BUSY_KEYS = 200


def event(time_ms):
    return b'{"time_ms":%d,"dest":"IAH","carrier":"UA","flight":1545,"distance":1400}' % time_ms


class WindowRuns(Runs):
    lanes = 2
    regular_keys = 500

    def module_of(self, job):
        return str(self.build / "modules" / f"window_{job}_bench.so")

    def produce(self, topic, records):
        """Creates the topic from (key, value) pairs."""
        self.topics.create(self.bootstrap, {topic: PARTITIONS})
        producer = self.topics.producer(self.bootstrap)
        for number, (key, value) in enumerate(records, 1):
            producer.produce(topic, value, key)
            assert number % 50_000 or producer.flush(120) == 0
        assert producer.flush(120) == 0

    def job_host(self, job, topic, out, **times):
        """`times` are the source's `lateness` and `idle_after`."""
        self.module = self.module_of(job)
        tables = self.tables("first", topic, {"out": out}, durability="state")
        (source,) = tables["sources"]
        source |= {
            "message": "event",
            **({"time": "message", "idle_partitions": "clock", **times} if times else {}),
        }
        if job in ("stages", "rekey"):
            tables["types.second"] = {"durability": "state", "shards": PARTITIONS, "upstream": ["first"]}
        if job == "rekey":
            tables["types.first"]["workers"] = "partitions"
        tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{source['group']}-"}
        return self.shoal_host.Host(tables, lanes=self.lanes)

    @functools.cached_property
    def counted_windows(self):
        """Fills the topic `events`, and returns the number of its windows."""
        keys = random.Random(1).choices([b"key-%d" % number for number in range(KEYS)], k=RECORDS)
        times = range(START_MS, START_MS + RECORDS * STEP_MS, STEP_MS)
        self.produce("events", zip(keys, map(event, times)))
        return len({(key, time_ms // HOUR_MS) for key, time_ms in zip(keys, times)})

    def count_rate(self, job, **times):
        windows = self.counted_windows

        def check(host):
            host.wait_equal(windows if times else 0, lambda: outputs_acknowledged(host), "the closed windows")

        with self.new_topic() as out:
            return self.rate([self.job_host(job, "events", out, **times)], RECORDS, RECORDS // 4, check=check)

    def processor_rate(self, job):
        """Records per second of processor time, until the last result."""
        keys, topic = self.regular_keys, f"regular-{self.regular_keys}"
        records, results = keys * KEY_RECORDS, keys * KEY_RESULTS[job]
        if topic not in self.filled:
            self.filled.add(topic)
            times = range(START_MS, START_MS + KEY_RECORDS * HOUR_MS // 5, HOUR_MS // 5)
            self.produce(topic, ((b"key-%d" % key, event(one)) for one in times for key in range(keys)))
        timing = {"lateness": "0s", "idle_after": "1s"} if results else {}
        with self.new_topic() as out, self.job_host(job, topic, out, **timing) as host:
            host.start_ready()
            before, began = records_done(host), cpu_seconds(host.process)
            host.wait(lambda: records_done(host) == records, "all records are done", 300, every=0.1)
            host.wait(lambda: outputs_acknowledged(host) == results, "all results", 300, every=0.1)
            return (records - before) / (cpu_seconds(host.process) - began)

    def unordered_rate(self, keys):
        """Records per second of processor time. Each order is paid before the next one of its key."""
        topic = f"pairs-{keys}"
        if topic not in self.filled:
            self.filled.add(topic)
            records = (
                (b"key-%d" % (number % keys), orders.event(time_ms + is_payment, is_payment, b"paid"))
                for number, time_ms in enumerate(range(START_MS, START_MS + PAIRS * 600_000, 600_000))
                for is_payment in (False, True)
            )
            self.produce(topic, records)
        self.module = str(self.build / "modules" / "orders_bench.so")
        with self.new_topic() as out:
            tables = self.tables("order", topic, {"out": out}, durability="state")
            tables["sources"][0] |= orders.SOURCE
            tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{out}-"}
            with self.shoal_host.Host(tables, lanes=self.lanes) as host:
                host.start_ready().wait(
                    lambda: outputs_acknowledged(host) == PAIRS, "all pairs", 300, every=0.1
                )
                return 2 * PAIRS / cpu_seconds(host.process)

    def delay_ms(self):
        """Each round sends every partition a record of the next hour, and waits for the result."""
        from confluent_kafka import TopicPartition

        with self.new_topic() as topic, self.new_topic() as out:
            producer = self.topics.producer(self.bootstrap)
            consumer = self.topics.consumer(self.bootstrap, out)
            consumer.assign([TopicPartition(out, partition, 0) for partition in range(PARTITIONS)])
            keys = [b"key-%d" % number for number in range(8 * PARTITIONS)]

            def has_result():
                record = consumer.poll(0.1)
                return record is not None and not record.error() and json.loads(record.value())

            delays = []
            with self.job_host("stages", topic, out, lateness="0s", idle_after="never") as host:
                host.start_ready()
                for hour in range(CLOSINGS + 1):
                    producer.poll(random.uniform(0.05, 0.15))  # keeps the rounds out of step with the ticks
                    began = time.perf_counter()
                    for key in keys:
                        producer.produce(topic, event(START_MS + hour * HOUR_MS), key)
                    assert producer.flush(60) == 0
                    if hour > 0:
                        assert host.wait(has_result, "the window closes", every=0) == {"events": len(keys)}
                        delays.append((time.perf_counter() - began) * 1e3)
            consumer.close()
        return statistics.median(delays)

    @functools.cached_property
    def flights(self):
        """(key, scheduled hour, destination, JSON without its opening brace) of each flight."""

        def parts(flight):
            hour_ms = int(datetime.datetime.fromisoformat(flight["time_hour"]).timestamp()) * 1_000
            return flight["tailnum"], hour_ms, flight["dest"], json.dumps(flight, separators=(",", ":"))[1:]

        by_day = sorted(read_flights(), key=lambda flight: (flight["month"], flight["day"]))
        return [parts(flight) for flight in by_day if flight["tailnum"]]

    def backfill_mib(self, years):
        topic = f"flights-{years}"
        if topic not in self.filled:
            self.filled.add(topic)
            records = (
                (key, f'{{"time_ms":{hour_ms + year * YEAR_MS},{rest}')
                for year in range(years)
                for key, hour_ms, _, rest in self.flights
            )
            self.produce(topic, records)
        windows = years * len({flight[1:3] for flight in self.flights})
        times = {"lateness": "1d", "idle_after": "1s"}
        with self.new_topic() as out, self.job_host("rekey", topic, out, **times) as host:
            host.start()
            host.wait(lambda: outputs_acknowledged(host) == windows, "all windows close", 300, every=0.2)
            assert records_done(host) == years * len(self.flights)
            return memory_bytes(host.process.pid, "VmHWM") / (1 << 20)


def count_row(runs, count):
    variants = {
        "plain": functools.partial(runs.count_rate, "plain"),
        "windows": functools.partial(runs.count_rate, "count", lateness="1s", idle_after="1s"),
    }
    found = measure_in_turn(variants, "window_count", count)
    return row("window_count", "records/s", [list(zip(found["windows"], found["plain"]))], COMMAND)


def delay_row(runs, count):
    found = measure_in_turn({"delay": runs.delay_ms}, "window_delay_ms", count)
    return row("window_delay_ms", "ms", [[(one, None) for one in found["delay"]]], COMMAND, False)


def memory_row(runs, count):
    variants = {years: functools.partial(runs.backfill_mib, years) for years in (1, 10)}
    found = measure_in_turn(variants, "backfill_memory", count)
    return row("backfill_memory", "MiB", [list(zip(found[10], found[1]))], COMMAND, False)


def processor_row(name, job, floor, runs, count, command=COMMAND):
    variants = {one: functools.partial(runs.processor_rate, one) for one in (floor, job)}
    found = measure_in_turn(variants, name, count)
    return row(name, "records/CPU s", [list(zip(found[job], found[floor]))], command)


def busy_row(runs, count):
    variants = {keys: functools.partial(runs.unordered_rate, keys) for keys in (PAIRS, BUSY_KEYS)}
    found = measure_in_turn(variants, "join_busy_keys", count)
    return row(
        "join_busy_keys", "records/CPU s", [list(zip(found[BUSY_KEYS], found[PAIRS], strict=True))], COMMAND
    )


ROWS = {
    "window_count": count_row,
    "window_hopping": functools.partial(processor_row, "window_hopping", "hopping", "count"),
    "window_delay_ms": delay_row,
    "join_busy_keys": busy_row,
    "backfill_memory": memory_row,
}


def measure(build, long, names=None, runs=None):
    with start_broker(build) as broker:
        jobs = WindowRuns(build, broker.bootstrap)
        return [ROWS[name](jobs, runs or (9 if long else 3)) for name in names or ROWS]
