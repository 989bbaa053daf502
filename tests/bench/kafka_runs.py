"""One run of a Kafka row: a host, or the program of its floor, over a topic that is there already.

The start is not measured: the steady part begins where `first` records are done. A host is looked at twenty
times a second only, and its rate taken between the first and the last look that fall into the steady part, so
that looking costs nothing and no end has to be met exactly.
"""

import contextlib
import itertools
import subprocess
import time

import replacement

PARTITIONS = 8
LOOK_S = 0.05


def records_done(host):
    return host.source()["done_total"]


def messages_run(host):
    return sum(lane["messages_total"] for lane in host.status()["lanes"])


def forwards_acknowledged(host):
    source = host.source()
    return source["forwarded_total"] - source["forwards_pending"]


def outputs_acknowledged(host):
    return host.status()["sinks"][0]["acknowledged_total"]


class Runs:
    def __init__(self, build, bootstrap):
        import shoal_host
        import topics

        self.build, self.bootstrap = build, bootstrap
        self.shoal_host, self.topics = shoal_host, topics
        self.module = str(build / "modules" / "kafka_bench.so")
        self.numbers = itertools.count()
        self.filled = set()

    # Topics

    def fill(self, topic, records, keys, *options):
        """Does nothing if an earlier row has filled the topic."""
        if topic in self.filled:
            return
        self.filled.add(topic)
        self.topics.create(self.bootstrap, {topic: PARTITIONS})
        self.program("fill_topic", topic, records, keys, *options)

    @contextlib.contextmanager
    def new_topic(self):
        name = f"out-{next(self.numbers)}"
        self.topics.create(self.bootstrap, {name: PARTITIONS})
        yield name
        self.topics.delete(self.bootstrap, name)

    # Programs

    def program(self, name, *arguments):
        command = [str(self.build / f"bench_{name}"), self.bootstrap, *map(str, arguments)]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout

    def raw_count(self, topic, records, first):
        return float(self.program("raw_consumer", topic, PARTITIONS, records, first))

    def raw_transform(self, topic, records, first):
        with self.new_topic() as out:
            return float(self.program("raw_transform", topic, out, PARTITIONS, records, first))

    # Hosts

    def tables(self, entity_type, topic, sinks=None, start="earliest", durability="none", receiver=None):
        """The configuration of a host whose group is new. `receiver` is the type of a second stage."""
        name = f"bench-{next(self.numbers)}"
        source = {"name": "bench", "topics": [topic], "type": entity_type, "message": "record"}
        source |= {"group": name, "start": start, "dead_letter_topic": ""}
        tables = self.shoal_host.configuration(self.bootstrap, self.module, source, sinks or {})
        if receiver:
            tables[f"types.{receiver}"] = {"durability": durability, "shards": PARTITIONS}
        return {**tables, f"types.{entity_type}": {"durability": durability}}

    def host(self, entity_type, topic, lanes, sinks=None, binary="shoal", node=None, **more):
        """One whose group and journal are new; it is not started."""
        self.shoal_host.SHOAL = str(self.build / binary)
        return self.shoal_host.Host(self.tables(entity_type, topic, sinks, **more), lanes, **(node or {}))

    def rate(self, hosts, records, first, progress=records_done, prepare=lambda: None, check=lambda _: None):
        """Records a second that the hosts have done together, in the steady part. `progress(host)` counts the
        records that have passed the last stage. Everything is committed in the end. `prepare()` runs once
        the hosts are started; the steady part does not begin before it returns. `check(host)` runs last."""
        with contextlib.ExitStack() as stack:
            for host in hosts:
                stack.enter_context(host).start()
            prepare()
            looks = []

            def done():
                count = sum(progress(host) for host in hosts)
                if first <= count < records:
                    looks.append((time.perf_counter(), count))
                return count >= records

            hosts[0].wait(done, "all records are done", 300, every=LOOK_S)
            for host in hosts:
                host.wait(lambda host=host: host.source()["lag"] == 0, "everything is committed")
            for host in hosts:
                check(host)
                assert host.stop() == 0, host.log()
        (begin, count_before), (end, count_after) = looks[0], looks[-1]
        return (count_after - count_before) / (end - begin)

    def count(self, topic, records, first, lanes, **more):
        return self.rate([self.host("counted", topic, lanes, **more)], records, first)

    def count_replaced(self, topic, records, first, lanes, **more):
        """`count` after the module was replaced during the first records."""
        host = self.host("counted", topic, lanes, node=replacement.NODE, **more)

        def replace():
            host.wait(lambda: host.get("/healthz")[0] == 200 and records_done(host), "records are counted")
            replacement.run(host, self.module)
            assert records_done(host) < records * 0.8, "the replacement has left too few records to measure"

        return self.rate([host], records, first, prepare=replace)

    def transform(self, topic, records, first, lanes):
        with self.new_topic() as out:
            return self.rate([self.host("copied", topic, lanes, {"copies": out})], records, first)

    def rekey(self, topic, records, first, lanes):
        host = self.host("rekeyed", topic, lanes, durability="state", receiver="counted")
        return self.rate([host], records, first, messages_run)

    def scattered(self, topic, records, first, lanes):
        tables = self.tables("counted", topic, durability="state")
        tables["types.counted"]["partitioner"] = "murmur2"
        self.shoal_host.SHOAL = str(self.build / "shoal")
        return self.rate([self.shoal_host.Host(tables, lanes)], records, first, forwards_acknowledged)

    def lookup(self, topic, records, first, lanes):
        with self.new_topic() as out:
            host = self.host("enriched", topic, lanes, {"copies": out}, durability="state", receiver="table")
            return self.rate([host], records, first, outputs_acknowledged)
