"""Goal: an application that chooses no protection loses nothing, in C++ and in Python. Method: three hosts
run a flow, two types, a timer, a window and a blocking type. Records and outside tells arrive during kills
and a rolling restart. The states and outputs are compared with sums of the input."""

import collections
import contextlib
import itertools
import json
import os
import pathlib
import sys
import tempfile
import threading
import time
import unittest
from http.client import HTTPException

import environment
import requirements
import topics
from broker import Broker
from scripted_case import bundle

sys.path.insert(0, str(environment.ROOT / "tests" / "process" / "cluster"))

from cluster_hosts import SECONDS, Cluster

SOURCE = (pathlib.Path(__file__).parent / "pipeline/shop.py").read_text(encoding="utf-8")
PARTITIONS = 4
MINUTE_MS = 60_000


def application(module, prefix):
    source = {"topics": [f"{prefix}-sales"], "message": "sale"}
    timing = {"time": "timestamp", "lateness": "0s", "idle_after": "never"}
    return {
        "modules": [{"path": module}],
        "types.route": {"workers": "partitions"},
        "types.till": {"partitioner": "murmur2"},  # the plan cannot tell it from an empty topic
        "sources": [
            {"name": f"{prefix}-routed", "type": "route", **source},
            {"name": f"{prefix}-timed", "type": "till", **source, **timing},
        ],
        "sinks": [{"name": name, "topic": f"{prefix}-{name}"} for name in ("mails", "totals")],
    }


class Sales(threading.Thread):
    """Produces sales, and sends every tenth as an outside tell instead, until it is stopped."""

    def __init__(self, bootstrap, topic, hosts):
        super().__init__(daemon=True)
        self.producer, self.topic, self.hosts = topics.producer(bootstrap), topic, itertools.cycle(hosts)
        self.first_ms = int(time.time() * 1000) - 1440 * MINUTE_MS
        self.ended = threading.Event()
        self.booked = []
        self.totals = collections.Counter()

    def run(self):
        while not self.ended.wait(0.02):
            number = len(self.booked)
            sale = {"number": number, "customer": f"customer-{number % 11}", "cents": 1 + number % 97}
            self.tell(sale) if number % 10 == 0 else self.produce(sale, self.first_ms + 1000 * number)
            self.booked.append(sale)

    def produce(self, sale, time_ms):
        self.producer.produce(self.topic, json.dumps(sale), sale["customer"], timestamp=time_ms)
        self.totals[sale["customer"], time_ms - time_ms % MINUTE_MS] += sale["cents"]

    def tell(self, sale):
        """Retries with the same key, as the manual says."""
        path = f"/v1/entities/account/{sale['customer']}/tell"
        headers = {"Content-Type": "application/json", "Idempotency-Key": str(sale["number"])}
        for host in self.hosts:
            with (
                contextlib.closing(host.connect()) as connection,
                contextlib.suppress(OSError, HTTPException),
            ):
                connection.request("POST", path, json.dumps({"message": "book", "body": sale}), headers)
                if connection.getresponse().status < 300:
                    return
            self.ended.wait(0.05)

    def finish(self):
        """A later record in each partition closes all windows."""
        self.ended.set()
        self.join(SECONDS)
        assert not self.is_alive(), "a tell is never accepted"
        for number in range(10 * PARTITIONS):
            sale = {"number": len(self.booked), "customer": f"last-{number}", "cents": 0}
            time_ms = self.first_ms + 1200 * MINUTE_MS
            self.producer.produce(self.topic, json.dumps(sale), sale["customer"], timestamp=time_ms)
            self.booked.append(sale)
        assert self.producer.flush(SECONDS) == 0


class Defaults(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        broker = Broker().start()
        cls.addClassCleanup(broker.close)
        cls.bootstrap = broker.bootstrap

    def test_cpp(self):
        self.check(os.environ["SHOAL_SHOP_MODULE"], "cpp")

    def test_python(self):
        self.check(bundle(SOURCE, name="shop"), "python")

    def check(self, module, prefix):
        names = {f"{prefix}-sales": PARTITIONS, f"{prefix}-mails": 1, f"{prefix}-totals": 1}
        topics.create(self.bootstrap, names, {"retention.ms": str(7 * 1440 * MINUTE_MS)})
        tables = {"kafka": {"bootstrap_servers": self.bootstrap}}
        tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{prefix}-log-"}
        key = self.enterContext(tempfile.NamedTemporaryFile(buffering=0))
        key.write(os.urandom(32).hex().encode())
        node = {"accept_modules": True, "module_key_file": key.name}
        cluster = Cluster("abc", seeds=3, tables=tables, takes_defaults=True, **node)
        self.addCleanup(cluster.close)
        first = cluster.start().hosts[0]
        first.wait_members(dict.fromkeys("abc", "Up"))
        first.apply(application(module, prefix))
        cluster.wait_up()

        sales = Sales(self.bootstrap, f"{prefix}-sales", cluster.hosts)
        self.addCleanup(sales.ended.set)
        sales.start()
        steps = [(host, False) for host in cluster.hosts[:2]] + [(host, True) for host in cluster.hosts]
        for host, is_orderly in steps:
            enough = len(sales.booked) + 40
            host.wait(lambda enough=enough: len(sales.booked) > enough, "more sales", SECONDS)
            self.assertEqual(0, host.stop(SECONDS)) if is_orderly else host.kill_blamelessly()
            host.start()
            cluster.wait_up()
        sales.finish()
        self.compare(first, prefix, sales)

    def compare(self, host, prefix, sales):
        def outputs(name):
            return [(one.key.decode(), json.loads(one.value)) for one in topics.read(self.bootstrap, name)]

        def missing_mails():
            return sorted(mails - set(outputs(f"{prefix}-mails")))

        def totals():
            return {(customer, *total) for customer, total in outputs(f"{prefix}-totals")}

        mails = {(sale["customer"], sale["number"]) for sale in sales.booked}
        host.wait_equal([], missing_mails, "the missing mails")
        host.wait_equal({(*key, cents) for key, cents in sales.totals.items()}, totals, "the windows")
        wanted = collections.defaultdict(lambda: [0, 0])
        for sale in sales.booked:
            wanted[sale["customer"]][0] += sale["cents"]
            wanted[sale["customer"]][1] += 1

        def accounts():
            return {customer: host.ask("account", customer, "look")[1] for customer in wanted}

        host.wait_equal(wanted, accounts, "the accounts")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
