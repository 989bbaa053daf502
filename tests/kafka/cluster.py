"""Three real Kafka brokers on free loopback ports; the first of them is the only controller.

    with Cluster() as cluster:
        cluster.leader("flights", 0).kill()
        cluster.start_all()

Topics have a replica on each broker and take a record when two of them have it.
"""

import functools

import topics
from broker import HEAP, Broker
from waiting import wait_until

SMALL_HEAP = ["-Xms64m", "-Xmx256m", *HEAP[2:]]
SETTINGS = {
    "broker.session.timeout.ms": 6_000,  # a broker that a busy machine delays stays the leader
    "default.replication.factor": 3,
    "min.insync.replicas": 2,
    "offsets.topic.replication.factor": 3,
    "transaction.state.log.replication.factor": 3,
}


class Cluster:
    def __init__(self, settings_of=lambda node: {}):
        first = Broker({**SETTINGS, **settings_of(1)}, heap=SMALL_HEAP)
        self.brokers = [first]
        for node in (2, 3):
            other = {
                **SETTINGS,
                "controller.quorum.voters": f"1@127.0.0.1:{first.controller}",
                "process.roles": "broker",
                "node.id": node,
                "listeners": "PLAINTEXT://127.0.0.1:{port}",
                **settings_of(node),
            }
            self.brokers.append(Broker(other, heap=SMALL_HEAP))
        self.bootstrap = ",".join(broker.bootstrap for broker in self.brokers)

    def start_all(self):
        """Starts those that do not run, at the same time, and waits until all belong to the cluster."""
        stopped = [broker for broker in self.brokers if broker.process is None]
        for broker in stopped:
            broker.launch()
        for broker in self.brokers:
            found = functools.partial(broker.answers, len(self.brokers))
            wait_until(found, "the brokers find each other", 180, every=0.2)
        return self

    def leader(self, topic, partition):
        client = topics.admin(self.bootstrap)

        def known():
            found = client.list_topics(topic, timeout=10).topics[topic].partitions.get(partition)
            return self.brokers[found.leader - 1] if found is not None and found.leader > 0 else None

        return topics.answered(known, f"{topic}/{partition} has a leader")

    def close(self):
        for broker in self.brokers:
            broker.close()

    def __enter__(self):
        try:
            return self.start_all()
        except BaseException:
            self.close()
            raise

    def __exit__(self, *_):
        self.close()
