"""The runs of a host that has a backlog in Kafka: its memory, and the asks beside a hot key."""

import time

import kafka_rows
import topics
from kafka_runs import records_done
from overload import memory_bytes
from shoal_host import Host, configuration

MIB = 1 << 20
HOT_TURN_US = 10_000
HOT_RECORDS = 20_000
HOT_SECONDS = 5


def catch_up(runs, records, log, limit_mib):
    """(peak MiB, records per second) of a host with durable entities. A limit of 0 is the machine's."""
    runs.fill("counted", records, kafka_rows.KEYS)
    tables = runs.tables("counted", "counted", durability="state")
    tables["journal"] = {"log": log, "kafka_topic_prefix": f"backlog-{next(runs.numbers)}-"}
    peak = 0

    def progress(host):
        nonlocal peak
        done = records_done(host)
        peak = memory_bytes(host.process.pid, "VmHWM")
        return done

    rate = runs.rate([Host(tables, 2, memory_limit=f"{limit_mib}MiB")], records, records // 8, progress)
    return peak / MIB, rate


def hot_key_gap_ms(runs, log):
    """The 99th percentile of HTTP asks to a durable entity whose shard has a key with slow records."""
    topic = f"hot-{next(runs.numbers)}"
    topics.create(runs.bootstrap, {topic: 1})
    topics.produce(runs.bootstrap, topic, [(b"hot", b'{"us": %d}' % HOT_TURN_US)] * HOT_RECORDS)
    source = {"name": topic, "topics": [topic], "type": "target", "message": "work", "start": "earliest"}
    source |= {"group": topic, "dead_letter_topic": ""}
    tables = configuration(runs.bootstrap, str(runs.build / "modules" / "sharding_bench.so"), source, {})
    tables["types.target"] = {"durability": "state"}
    tables["journal"] = {"log": log, "kafka_topic_prefix": f"{topic}-"}
    with Host(tables) as host:
        host.start_ready().wait(lambda: records_done(host), "the hot key is running")
        times = []
        while sum(times) < HOT_SECONDS:
            began = time.perf_counter()
            answer = host.ask("target", "neighbour", "count", "one")
            times.append(time.perf_counter() - began)
            assert answer[0] == 200, answer
        assert records_done(host) < HOT_RECORDS, "the backlog has ended too early"
    return sorted(times)[len(times) * 99 // 100] * 1e3
