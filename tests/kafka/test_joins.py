"""Goal: topics that feed one type run in timestamp order, nothing that will not deliver holds them up, and
outputs keep the event time. Method: real hosts; users alternately move and click, so a click that runs out of
order gets a wrong region."""

import json
import unittest

from confluent_kafka import Producer

import requirements
from clicks_case import BEGIN_MS, USERS, ClicksCase


def rounds(first, end, parity):
    """In even rounds all users move, and in odd rounds they click."""
    return [number for number in range(first * USERS, end * USERS) if number // USERS % 2 == parity]


class Joins(ClicksCase):
    def send_rounds(self, first, end):
        self.send("clicks", rounds(first, end, 1))
        self.send("moves", rounds(first, end, 0))

    def check_regions(self, host, end):
        """Each click has the region of its user's move in the round before, in both stages."""
        wanted = {BEGIN_MS + number: f"r{number - USERS}" for number in rounds(0, end, 1)}
        for name in ("users", "regions"):
            found = {}
            for record in self.wait_emitted(host, name, len(wanted)):
                seen = json.loads(record.value)
                self.assertEqual(seen["event_time_ms"], record.timestamp_ms)
                found[record.timestamp_ms] = seen["region"]
            wrong = [(time, found.get(time)) for time, region in wanted.items() if found.get(time) != region]
            self.assertEqual([], wrong[:5], name)

    def test_a_backlog_runs_in_timestamp_order_also_after_a_restart(self):
        self.begin("backlog")
        host = self.host(self.tables("state"))
        for first, end in ((0, 400), (400, 420)):
            self.send_rounds(first, end)
            self.check_regions(host.start_ready(), end)
            self.assertEqual(0, host.stop())

    def test_the_event_time_crosses_hosts(self):
        self.begin("cluster")
        self.send_rounds(0, 20)
        tables = {**self.tables(), "types.region": {"shards": 4, "role": "counter"}}
        first = self.member("a", tables)
        self.member("b", tables, roles=["counter"])
        self.check_regions(first, 20)

    def test_an_empty_topic_and_transactions_hold_nothing_up(self):
        self.begin("idle")
        host = self.host(self.tables()).start_ready()
        self.send("clicks", range(USERS))
        self.wait_emitted(host, "users", USERS)
        settings = {"transactional.id": "idle", "transaction.timeout.ms": 600_000}
        mover = Producer({"bootstrap.servers": self.bootstrap, "partitioner": "murmur2_random", **settings})
        mover.init_transactions(60)
        # The topic ends with a commit marker, with aborted records, and with an open transaction.
        for step, end in enumerate((mover.commit_transaction, mover.abort_transaction, lambda: None), 1):
            mover.begin_transaction()
            self.send("moves", range(USERS), mover)
            end()
            self.send("clicks", range(USERS, 2 * USERS))
            self.wait_emitted(host, "users", (step + 1) * USERS)
        self.assertEqual(0, host.stop())
        self.send("clicks", range(USERS))
        self.wait_emitted(host.start(), "users", 5 * USERS)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
