"""The floor of python_stats: confluent_kafka, msgspec and a dict. It stores and commits nothing.

    raw_python_stats.py BOOTSTRAP TOPIC PARTITIONS RECORDS FIRST

Prints the records per processor second after the first FIRST records, and each key's count, as JSON.
"""

import collections
import json
import sys
import time

import msgspec
from confluent_kafka import OFFSET_BEGINNING, Consumer, TopicPartition

BATCH_RECORDS = 1000


class Flight(msgspec.Struct):
    arr_delay: float | None
    distance: float
    origin: str
    dest: str
    time_hour: str


class Stats(msgspec.Struct):
    flights: int = 0
    miles: float = 0
    delay: float = 0
    airport: str = ""


def consume(consumer, totals, count):
    decode = msgspec.json.Decoder(Flight).decode
    while count:
        records = consumer.consume(min(count, BATCH_RECORDS), 60)
        assert records, f"{count} records are missing"
        count -= len(records)
        for record in records:
            flight, stats = decode(record.value()), totals[record.key()]
            stats.flights += 1
            stats.miles += flight.distance
            stats.delay += flight.arr_delay or 0
            stats.airport = flight.dest


def main():
    bootstrap, topic = sys.argv[1:3]
    partitions, records, first = map(int, sys.argv[3:])
    settings = {"group.id": "floor", "enable.auto.commit": False, "fetch.queue.backoff.ms": 10}
    consumer = Consumer({"bootstrap.servers": bootstrap, **settings})
    consumer.assign([TopicPartition(topic, index, OFFSET_BEGINNING) for index in range(partitions)])
    totals = collections.defaultdict(Stats)
    consume(consumer, totals, first)
    began = time.process_time()
    consume(consumer, totals, records - first)
    rate = (records - first) / (time.process_time() - began)
    consumer.close()
    print(json.dumps([rate, {key.decode(): stats.flights for key, stats in totals.items()}]))


if __name__ == "__main__":
    main()
