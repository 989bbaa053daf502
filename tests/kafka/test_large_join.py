"""Goal: a join whose state is far larger than memory gives each result once, through kills, a lost disk, a
hot-load and a move. No host exceeds its memory limit, and a restart reads only the tails of the logs.
Method: three hosts keep large orders for a day. Every shard has two standbys, so each host stores the whole
state wherever the shards are placed. With SHOAL_TEST_LONG=1, that is more than four times a host's memory
limit. Otherwise the state is smaller, and the rows get only 1 % of the limit."""

import concurrent.futures
import os
import pathlib
import secrets
import sys
import tempfile
import unittest

import orders
import requirements
import shoal_host
import topics
from broker import KEEPS_SEGMENTS, Broker
from host_case import LONG
from overload import memory_bytes
from year_case import SAMPLE

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards, caught_up_standbys, homes_of  # noqa: E402

MODULE = pathlib.Path(os.environ.get("SHOAL_ORDERS_MODULE", ""))
MIB = 1 << 20
SHARDS = 6
STANDBYS = 2
NOTE_BYTES = 8192
if LONG:
    LIMIT_BYTES = 104 * MIB  # a host refuses less than 103 MiB
    MEMORY_BYTES = LIMIT_BYTES
    STATE_BYTES = LIMIT_BYTES * 9 // 2  # the store's files lack the rows that are still in memory
    MEMORY, JOURNAL = {}, {}
    TAILS_BYTES_MAX = 150 * MIB  # a tail has up to twice the default checkpoint_size, and is read twice
else:
    LIMIT_BYTES = 256 * MIB
    MEMORY_BYTES = LIMIT_BYTES // 100
    STATE_BYTES = 96 * MIB
    MEMORY, JOURNAL = {"row_memory_percent": 1}, {"checkpoint_size": "1MiB"}
    TAILS_BYTES_MAX = 80 * MIB  # the logs' tails take about half of that, whatever the size of the state
ORDERS = STATE_BYTES // NOTE_BYTES


class LargeShards(SharedShards):
    seconds = 600

    def __init__(self, cluster):
        super().__init__(cluster, SHARDS)
        self.peak_bytes = 0  # of all processes so far

    def note_peak(self):
        """The smallest limit does not cover the program's mapped files, which the kernel can reclaim."""
        for host in self.running:
            files_bytes = memory_bytes(host.process.pid, "RssFile") if LONG else 0
            self.peak_bytes = max(self.peak_bytes, memory_bytes(host.process.pid, "VmHWM") - files_bytes)

    def has_standbys(self):
        standbys = caught_up_standbys(self.running[0])
        return [len(names) for names in standbys.values()] == [STANDBYS] * SHARDS

    def is_settled(self):
        return super().is_settled() and self.has_standbys()

    def total(self, section, field):
        return sum(one[field] for host in self.running for one in host.status()[section])

    def kill_anyone(self):
        self.note_peak()
        self.kill(self.anyone())

    def lose_disk(self):
        host = self.anyone()
        self.story.append(f"{host.name} loses its state store")
        self.note_peak()
        host.pause()
        (host.folder / "data" / "state-store").rename(host.folder / "lost-store")
        self.kill(host)

    def command(self, *words):
        self.story.append(" ".join(words))
        code, out, err = self.anyone().shoal(*words, seconds=self.seconds)
        assert code == 0, f"{out}{err}; {self}{self.logs()}"

    def hot_load(self):
        copy = self.running[0].folder / MODULE.name
        copy.write_bytes(MODULE.read_bytes() + b"\0")
        self.command("module", "load", str(copy))
        self.wait_settled()

    def move(self):
        """Afterwards the shares are uneven, so the cluster does not count as settled."""

        def home():
            return homes_of(self.running[0])["order", 0]

        former = self.wait(home, "shard 0 is open")
        target = next(host.name for host in self.running if host.name != former)
        self.command("shard", "move", "order", "0", target)
        self.wait(lambda: home() == target, f"shard 0 is open at {target}")


class LargeJoin(unittest.TestCase):
    def setUp(self):
        self.broker = self.enterContext(Broker(KEEPS_SEGMENTS))
        self.bootstrap = self.broker.bootstrap
        topics.create(self.bootstrap, {"orders": SHARDS, "joined": 1})
        source = {"name": "orders", "topics": ["orders"], "group": "orders", **orders.SOURCE}
        source |= {"start": "earliest", "dead_letter_topic": ""}
        tables = shoal_host.configuration(self.bootstrap, str(MODULE), source, {"out": "joined"})
        tables["types.order"] = {"durability": "state", "standbys": STANDBYS, "outputs": "exactly_once"}
        tables |= {"sharding": SHARDING, "journal": {"log": "kafka", **JOURNAL}}
        key = self.enterContext(tempfile.NamedTemporaryFile("w", encoding="ascii"))
        print(secrets.token_hex(32), file=key, flush=True)
        node = {**NODE, **MEMORY, "memory_limit": f"{LIMIT_BYTES}B"}
        node |= {"accept_modules": True, "module_key_file": key.name}
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=tables, **node)
        self.addCleanup(cluster.close)
        self.shards = LargeShards(cluster).start()
        self.orders = orders.Orders(ORDERS, NOTE_BYTES, paid_one_in=4)

    def feed(self, records_of, faults):
        """Produces the records of all orders in portions, and causes one fault during each."""
        shards = self.shards
        for index, fault in enumerate(faults):
            numbers = range(ORDERS * index // len(faults), ORDERS * (index + 1) // len(faults))
            wanted = shards.total("sources", "in_total") + len(numbers) // 8
            with concurrent.futures.ThreadPoolExecutor() as pool:
                produced = pool.submit(topics.produce, self.bootstrap, "orders", records_of(numbers))
                shards.wait(lambda wanted=wanted: shards.total("sources", "in_total") >= wanted, "input runs")
                fault()
                produced.result()
            self.wait_committed()

    def wait_committed(self):
        ends = topics.watermarks(self.bootstrap, "orders")

        def is_committed():
            has_lag = any(host.source()["lag"] for host in self.shards.running)
            return not has_lag and topics.committed(self.bootstrap, "orders", "orders") == ends

        self.shards.wait(is_committed, "the input is committed")

    def check_size(self):
        shards = self.shards
        shards.wait(lambda: shards.total("types", "rows") >= ORDERS, "each order has a row")
        shards.wait_settled()
        stored = [host.status()["state_store"]["disk_bytes"] for host in shards.running]
        print(f"the state has {STATE_BYTES // MIB} MiB, and the stores {[one // MIB for one in stored]}")
        self.assertGreaterEqual(min(STATE_BYTES, *stored), 4 * MEMORY_BYTES, shards)

    def check_restart(self):
        """What the standbys fetch of new log records, such as those of a checkpoint, does not count."""

        def fetched_again():
            return self.broker.sent_bytes() - STANDBYS * self.broker.stored_bytes()

        before = fetched_again()
        self.shards.kill_anyone()
        fetched = fetched_again() - before
        print(f"a failover and a restart have fetched {fetched / MIB:.1f} MiB")
        self.assertLess(fetched, TAILS_BYTES_MAX, self.shards)

    def check_results(self):
        shards = self.shards

        def results():
            return topics.read(self.bootstrap, "joined", isolation="read_committed")

        rows_max = (1 + STANDBYS) * orders.CLOSING_KEYS
        shards.wait(lambda: shards.total("types", "rows") <= rows_max, "all orders have expired")
        shards.wait(lambda: len(results()) >= ORDERS, "all results are committed")
        shards.note_peak()
        shards.stop()
        wrong = self.orders.wrong_results(results())
        self.assertEqual([], wrong[:5], f"{len(wrong)} keys are wrong; {shards}")

    def test_each_result_comes_once_within_the_memory_limit(self):
        shards = self.shards
        self.feed(self.orders.placed, [shards.lose_disk, shards.kill_anyone])
        self.check_size()
        self.check_restart()
        self.feed(self.orders.paid, [shards.kill_anyone, shards.hot_load, shards.kill_anyone, shards.move])
        topics.produce(self.bootstrap, "orders", self.orders.closing())
        self.check_results()
        print(f"the hosts have used at most {shards.peak_bytes // MIB} of {LIMIT_BYTES // MIB} MiB")
        if not SAMPLE:  # a sanitizer needs memory of its own
            self.assertLessEqual(shards.peak_bytes, LIMIT_BYTES, shards)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
