"""Goal: a type is reopened on three hosts without a failed call, a lost change or a move. Method: each host
gets asks without a pause, while revisions change a durable and a non-durable type."""

import concurrent.futures
import contextlib
import copy
import threading
import unittest
import uuid

from managed_shards import ManagedCase, modules, undisturbed
from shared_shards import table_of

SHARDS = 6
DEFAULT_SHARDS = 64
NAMES = 12


class Reopens(ManagedCase):
    @classmethod
    def setUpClass(cls):
        tables = {
            "modules": modules("durable"),
            "types.account": {"durability": "events", "shards": SHARDS, "standbys": 1},
        }
        cls.start_cluster(tables, SHARDS + DEFAULT_SHARDS, handover_timeout="1m")

    def ask(self, host, kind, name, message, body=None):
        code, reply = host.ask(kind, name, message, body)
        self.assertEqual(200, code, f"{kind} {name} at {host.name}: {reply}{self.shards.logs()}")
        return reply

    @contextlib.contextmanager
    def adding(self, kind):
        """Each host adds 1 to its own entities in turn. Gives the number of additions, by entity."""
        ends, added, run = threading.Event(), {}, uuid.uuid4()

        def add(member):
            host = copy.copy(member)
            host.connection = member.connect()  # one for each thread
            try:
                while not ends.is_set():
                    for name in (f"{host.name}-{run}-{number}" for number in range(NAMES)):
                        self.ask(host, kind, name, "add", {"by": 1})
                        added[name] = added.get(name, 0) + 1
            finally:
                if host.connection is not None:
                    host.connection.close()

        with concurrent.futures.ThreadPoolExecutor() as pool:
            senders = [pool.submit(add, host) for host in self.shards.running]
            try:
                self.shards.wait(lambda: len(added) == 3 * NAMES, "all entities have been asked")
                yield added
            finally:
                ends.set()
                for sender in senders:
                    sender.result()

    def reopen(self, kind, *options, **keys):
        """Returns when all shards of the type are open under a newer assignment."""

        def assigned():
            return [one for one in table_of(self.shards.running[0])["shards"] if one["type"] == kind]

        before_ms = max(one["since_ms"] for one in assigned())
        self.shards.revise(kind, *options, **keys)
        self.shards.wait(
            lambda: all(one["since_ms"] > before_ms and one["phase"] == "open" for one in assigned()),
            f"{kind} has been reopened",
        )
        self.shards.wait_settled()

    @undisturbed
    def test_a_durable_type_keeps_its_homes_and_every_change(self):
        homes = self.shards.homes("account")
        self.ask(self.shards.anyone(), "register", "bystander", "add", {"by": 1})
        bystander = self.ask(self.shards.anyone(), "register", "bystander", "look")["sum"]
        with self.adding("account") as added:
            for limit in ("10m", "20m", "30m"):
                self.reopen("account", passivate_after=limit)
        self.assertEqual(homes, self.shards.homes("account"))
        sums = {name: self.ask(self.shards.anyone(), "account", name, "look")["sum"] for name in added}
        self.assertEqual(added, sums)
        self.assertEqual(bystander, self.ask(self.shards.anyone(), "register", "bystander", "look")["sum"])

    @undisturbed
    def test_a_non_durable_type_starts_over_even_with_other_shards_or_another_partitioner(self):
        for shards, partitioner in ((DEFAULT_SHARDS, "crc32"), (5, "crc32"), (9, "murmur2")):
            self.ask(self.shards.anyone(), "register", "idle", "add", {"by": 1})
            with self.adding("register"):
                self.shards.count = SHARDS + shards
                self.reopen("register", "--allow", "reset", shards=shards, partitioner=partitioner)
            self.assertEqual(0, self.ask(self.shards.anyone(), "register", "idle", "look")["sum"])


if __name__ == "__main__":
    unittest.main()
