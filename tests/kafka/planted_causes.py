"""A cluster of three hosts in which each cause of a late partition can be planted, for tests and benchmarks.

The hosts reach the broker through a proxy that can hold requests. Each type of planted_module.cpp has a topic
of its name with one partition per host, and `joined` has a second one. Not thread safe.
"""

import contextlib
import fcntl
import itertools
import json
import pathlib
import sys
import tempfile
import threading
import urllib.parse
import zlib

import topics
from broker import free_ports, proxied_listener
from silent_proxy import Request, SilentProxy

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards, homes_of  # noqa: E402

PARTITIONS = 3
TYPES = {
    "plain": {"on_failure": "park"},
    "ledger": {"durability": "state"},
    "pooled": {"blocking_threads": 4},
    "joined": {},
}
TYPE_OF_TOPIC = {**{name: name for name in TYPES}, "other": "joined"}
IN_MODULE = ("turn_stuck", "hot_entity", "overloaded", "slow_receiver", "records_stashed", "join_waiting")
IN_KAFKA = ("slow_sink", "slow_journal", "slow_broker", "shard_moving")
CAUSES = (*IN_MODULE, *IN_KAFKA, "shard_unassigned")
BACKLOG = 1_500  # of slow records: more than a minute's work for a lane, or ten seconds' for a pool
PROXY_PORT, PROXIED_PORT = free_ports(2)
BROKER_SETTINGS = proxied_listener(PROXY_PORT, PROXIED_PORT)


def why(host, about=""):
    code, text = host.get("/v1/why?" + urllib.parse.urlencode({"about": about}, quote_via=urllib.parse.quote))
    assert code == 200, (code, text)
    return json.loads(text)


def late_partitions(host, about=""):
    """The issue of each, by its name."""
    return {issue["about"]: issue for issue in why(host, about)["issues"] if "lag_ms" in issue}


def keys_of(partition, count=1):
    names = (f"key-{number}" for number in itertools.count())
    keys = (name for name in names if zlib.crc32(name.encode()) % PARTITIONS == partition)
    return list(itertools.islice(keys, count))


class PlantedCauses:
    """Each method that is named after a cause is a context manager. It plants the cause on a host, and yields
    the name of the partition that becomes late. Leaving it removes the cause."""

    def __init__(self, bootstrap, module, **node):
        self.exits = contextlib.ExitStack()
        self.folder = pathlib.Path(self.exits.enter_context(tempfile.TemporaryDirectory()))
        self.gates = itertools.count()
        topics.create(bootstrap, {**dict.fromkeys(TYPE_OF_TOPIC, PARTITIONS), "results": 1})
        self.producer = topics.producer(bootstrap, "consistent_random")
        self.proxy = SilentProxy(PROXY_PORT, PROXIED_PORT)
        self.exits.callback(self.proxy.close)
        common = {"message": "record", "dead_letter_topic": ""}
        tables = {
            "kafka": {"bootstrap_servers": self.proxy.address},
            "modules": [{"path": module}],
            "sources": [
                {"name": topic, "topics": [topic], "group": topic, "type": kind, **common}
                for topic, kind in TYPE_OF_TOPIC.items()
            ],
            "sinks": [{"name": "out", "topic": "results"}],
            "journal": {"log": "kafka"},
            # The strategy evens out a test's moves at once, and shards move even to a host that cannot read.
            "sharding": {**SHARDING, "cooldown": "0s", "warm_up_timeout": "0s"},
            **{f"types.{name}": {"partitioner": "crc32", **own} for name, own in TYPES.items()},
        }
        cluster = Cluster(["a", "b", "c"], cluster=CLUSTER, tables=tables, **{**NODE, "lanes": 1, **node})
        self.exits.callback(cluster.close)
        self.hosts = cluster.hosts
        self.shards = SharedShards(cluster, len(TYPES) * PARTITIONS)

    def __enter__(self):
        with self.exits:
            self.shards.start()
            self.exits = self.exits.pop_all()
        return self

    def __exit__(self, *_):
        self.exits.close()

    # Tools

    def send(self, topic, keys, value="pass", **options):
        for key in keys:
            self.producer.produce(topic, key=key, value=value, **options)
        assert self.producer.flush(60) == 0

    def partition_on(self, host, kind):
        def shard():
            homes = homes_of(host).items()
            return [number for (of, number), home in homes if (of, home) == (kind, host.name)]

        return self.shards.wait(shard, f"{host.name} has a shard of {kind}")[0]

    def wait_quiet(self):
        """Until every record has finished, and no host reports an issue."""

        def is_quiet():
            if any(source["lag"] for host in self.hosts for source in host.status()["sources"]):
                return False
            answer = why(self.hosts[0])
            return not answer["issues"] and not answer["unanswered"]

        self.shards.wait_settled().wait(is_quiet, "nothing is wrong")

    @contextlib.contextmanager
    def commanded(self, host, topic, verb, records=1, keys=1):
        """Sends records whose misbehaviour lasts until this ends."""
        partition = self.partition_on(host, TYPE_OF_TOPIC[topic])
        with open(self.folder / f"gate-{next(self.gates)}", "wb") as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            cycle = itertools.cycle(keys_of(partition, keys))
            self.send(topic, itertools.islice(cycle, records), f"{verb} {gate.name}")
            yield f"{topic}/{partition}"

    @contextlib.contextmanager
    def holding(self, request, topic):
        self.proxy.hold(request, naming=topic)
        try:
            yield
        finally:
            self.proxy.let_go()

    @contextlib.contextmanager
    def feeding(self, topic, partition):
        """Keeps sending, because the first records may slip through before a cause takes effect."""
        ended = threading.Event()

        def feed():
            while not ended.wait(0.1):
                self.send(topic, keys_of(partition))

        thread = threading.Thread(target=feed)
        thread.start()
        try:
            yield f"{topic}/{partition}"
        finally:
            ended.set()
            thread.join()

    def lag_seconds(self, name):
        sources = (source for host in self.hosts for source in host.status()["sources"])
        found = (one for source in sources for one in source["partitions"])
        lags = {f"{one['topic']}/{one['partition']}": one["lag_seconds"] for one in found}
        return lags.get(name) or 0

    # Causes

    def turn_stuck(self, host, topic="plain"):
        return self.commanded(host, topic, "hang")

    def hot_entity(self, host, topic="plain"):
        return self.commanded(host, topic, "slow", BACKLOG)

    def overloaded(self, host, topic="plain"):
        return self.commanded(host, topic, "slow", BACKLOG * (4 if topic == "pooled" else 1), keys=100)

    def slow_receiver(self, host):
        return self.commanded(host, "plain", "ask")

    @contextlib.contextmanager
    def records_stashed(self, host):
        with self.commanded(host, "plain", "stash") as name:
            yield name
        self.send("plain", keys_of(int(name.split("/")[1])), "unstash")

    @contextlib.contextmanager
    def slow_sink(self, host):
        with self.holding(Request.PRODUCE, "results"), self.commanded(host, "plain", "emit") as name:
            yield name

    @contextlib.contextmanager
    def slow_journal(self, host):
        with self.holding(Request.PRODUCE, "journal-ledger"), self.commanded(host, "ledger", "pass") as name:
            yield name

    @contextlib.contextmanager
    def slow_broker(self, host):
        partition = self.partition_on(host, "pooled")
        with self.holding(Request.FETCH, "pooled"), self.feeding("pooled", partition) as name:
            yield name

    @contextlib.contextmanager
    def join_waiting(self, host):
        """The partition of `other` has a backlog of older records."""
        partition = self.partition_on(host, "joined")
        with self.overloaded(host, "other"), self.feeding("joined", partition) as name:
            yield name

    @contextlib.contextmanager
    def shard_moving(self, host):
        """A durable shard moves to the host, which cannot read its log. Another one takes its place, so that
        the strategy does not move it back."""
        former = self.shards.others(host)[0]
        partition = self.partition_on(former, "ledger")
        swapped = self.partition_on(host, "ledger")
        with self.holding(Request.FETCH, "journal-ledger"), self.feeding("ledger", partition) as name:
            host.call("POST", f"/v1/shards/ledger/{partition}/move", {"host": host.name})
            host.request("POST", f"/v1/shards/ledger/{swapped}/move", {"host": former.name})
            yield name

    @contextlib.contextmanager
    def shard_unassigned(self, host):
        """The host freezes, and nobody marks it as down."""
        partition = self.partition_on(host, "plain")
        host.pause()
        try:
            with self.feeding("plain", partition) as name:
                yield name
        finally:
            host.resume()

    def move(self, kind, shard, host):
        def has_moved():
            if homes_of(host)[kind, shard] == host.name:
                return True
            host.request("POST", f"/v1/shards/{kind}/{shard}/move", {"host": host.name})
            return False

        self.shards.wait(has_moved, f"{kind}/{shard} is open on {host.name}")
