"""The group `distance`: latencies under a light load, with a broker that replicates or is far away. Their
floor is a bare produce through the same proxy."""

import itertools
import os
import statistics
import time

from distant_broker import DistantBroker
from rows import row
from waiting import let_pass

COMMAND = "./dev bench distance"
SHARDS = 16
RATE = 170  # a third of what a cluster of three such hosts would get
DELAYS_MS = {"distance_2_4": (2, 4), "distance_40": (40, 0)}  # the round trip, and the replication
ROWS = list(DELAYS_MS)
PAUSE_S = 0.03


def median_ms(act, times):
    def once(number):
        let_pass(PAUSE_S)
        began = time.perf_counter()
        act(number)
        return (time.perf_counter() - began) * 1000

    once(times)
    return statistics.median(map(once, range(times)))


def bare_produce_ms(stream, times):
    from confluent_kafka import Producer

    producer = Producer({"bootstrap.servers": stream.far, "linger.ms": 0, "acks": "all"})
    return median_ms(lambda _: producer.produce(stream.output, b"", partition=0) or producer.flush(30), times)


def pipeline_ms(stream, times):
    """From a new word to its committed count. Both clients are next to the broker."""
    from confluent_kafka import Consumer, Producer, TopicPartition

    producer = Producer({"bootstrap.servers": stream.near, "linger.ms": 0})
    settings = {"group.id": "probe", "enable.auto.commit": False, "fetch.wait.max.ms": 100}
    consumer = Consumer({"bootstrap.servers": stream.near, **settings})
    consumer.assign([TopicPartition(stream.output, partition, 0) for partition in range(SHARDS)])

    def probe(number):
        word = b"probe%d" % number
        producer.produce(stream.input, word, partition=number % SHARDS)
        for record in (consumer.poll(60) for _ in itertools.count()):
            assert record is not None, "the word has no output"
            if record.key() == word:
                return

    try:
        return median_ms(probe, times)
    finally:
        producer.flush(30)
        consumer.close()


def latencies_ms(broker, delays_ms, outputs, times):
    """Returns those of an ask to a busy shard, of the pipeline, and of the floor."""
    from word_stream import WordStream

    broker.delay(*delays_ms)
    stream = WordStream(broker.bootstrap, broker.far, SHARDS)
    with stream.host(outputs) as host:
        host.start_ready()
        floor = bare_produce_ms(stream, times)
        feed = stream.feed(RATE)
        host.wait(lambda: host.source()["done_total"] >= 3 * RATE, "the load has settled", every=0.2)

        def ask(number):
            assert host.ask("word", f"w{number}", "add", {"count": 1})[0] == 204

        found = median_ms(ask, times), pipeline_ms(stream, times), floor
        feed.finish()
    return found


def measure(build, long, names=None, runs=None):
    os.environ["SHOAL_EXAMPLE_MODULES"] = str(build / "modules")
    times = 100 if long else 25
    rows = []
    with DistantBroker() as broker:
        for name in names or ROWS:
            plain, once = (
                [latencies_ms(broker, DELAYS_MS[name], outputs, times) for _ in range(runs or 3)]
                for outputs in ("at_least_once", "exactly_once")
            )
            for figure, found, index in (("ask", plain, 0), ("stages", plain, 1), ("once", once, 1)):
                pairs = [(run[index], run[2]) for run in found]
                rows.append(row(f"{name}_{figure}", "ms", [pairs], COMMAND, False))
    return rows
