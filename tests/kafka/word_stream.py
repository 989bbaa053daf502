"""The example `word-count` under a steady load: each record is a word, which two durable stages count.

The module is in the folder SHOAL_EXAMPLE_MODULES.
"""

import collections
import itertools
import json
import os
import threading
import time

import topics
from shoal_host import Host

WORDS = 1_000

names = (f"words-{number}" for number in itertools.count())


class Feed(threading.Thread):
    """Produces `rate` of the (key, value) in `records` per second, until `finish`."""

    def __init__(self, bootstrap, topic, rate, records):
        super().__init__(daemon=True)
        self.producer = topics.producer(bootstrap)
        self.topic, self.rate, self.records = topic, rate, records
        self.ended = threading.Event()
        self.start()

    def run(self):
        began, sent = time.monotonic(), 0
        while not self.ended.wait(0.005):
            while sent < (time.monotonic() - began) * self.rate:
                key, value = next(self.records)
                self.producer.produce(self.topic, value, key)
                sent += 1
            self.producer.poll(0)

    def finish(self):
        self.ended.set()
        self.join()
        assert self.producer.flush(120) == 0


class WordStream:
    """Has topics of its own. `near` is the address for the test's clients, and `far` that for the host."""

    def __init__(self, near, far, shards, replicas=1):
        self.near, self.far, self.shards = near, far, shards
        self.name = next(names)
        self.input, self.output = f"{self.name}-in", f"{self.name}-out"
        topics.create(near, {self.input: shards, self.output: shards}, replicas=replicas)

    def tables(self, outputs="at_least_once"):
        source = {"name": "in", "topics": [self.input], "type": "line", "message": "text", "group": self.name}
        return {
            "kafka": {"bootstrap_servers": self.far},
            "journal": {"log": "kafka", "kafka_topic_prefix": f"{self.name}-log-"},
            "modules": [{"path": os.path.join(os.environ["SHOAL_EXAMPLE_MODULES"], "word-count.so")}],
            "sources": [source],
            "sinks": [{"name": "counts", "topic": self.output}],
            "types.line": {"durability": "state", "workers": "partitions"},
            "types.word": {"durability": "state", "shards": self.shards, "outputs": outputs},
        }

    def host(self, outputs="at_least_once", **node):
        return Host(self.tables(outputs), **node)

    def feed(self, rate):
        records = ((f"k{number}", f"w{number * 7 % WORDS}") for number in itertools.count())
        return Feed(self.near, self.input, rate, records)

    def check_exactly_once(self, host):
        """Each word's outputs count from 1 to the number of its records. Requires: the feed has finished."""
        words = collections.Counter(record.value for record in topics.read(self.near, self.input))
        found = collections.defaultdict(list)

        def is_complete():
            found.clear()
            for record in topics.read(self.near, self.output, isolation="read_committed"):
                found[record.key].append(json.loads(record.value)["count"])
            return sum(map(len, found.values())) >= words.total()

        host.wait(is_complete, "each record has its output", 180, every=0.5)
        wrong = {word: found[word] for word, count in words.items() if found[word] != [*range(1, count + 1)]}
        assert words and not wrong, f"{len(wrong)} words are miscounted: {next(iter(wrong.items()), None)}"
