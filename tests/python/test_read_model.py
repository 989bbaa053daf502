"""Goal: the recipe's table mirrors its topic exactly through a kill, an outage, bad records and a release.
Method: the page's files run in a host with a real broker and a real server. A dict predicts the table."""

import json
import random
import tempfile
import unittest

import environment
import postgres
import recipes

# isort: split
import requirements
import topics
from host_case import HostCase

RECORDS, KEYS = 6_000, 1_500
BAD = [
    (b"malformed", b"{"),
    (b"too-large", json.dumps({"owner": "o", "cents": 2**70}).encode()),
    (b"nul", b'{"owner": "\\u0000", "cents": 1}'),
    (b"\xff", b'{"owner": "o", "cents": 1}'),
]


class ReadModel(HostCase):
    def setUp(self):
        environment.activate(*recipes.PACKAGES)
        requirements.or_skip(postgres.programs)
        self.database = self.enterContext(postgres.Postgres())
        self.database.psql(recipes.schema())
        folder = recipes.save("read-model", self.enterContext(tempfile.TemporaryDirectory()))
        topics.create(self.bootstrap, {"accounts": 4})
        self.main = folder / "accounts.py"
        self.host = self.enterContext(recipes.host(self.main, self.bootstrap, node={"accept_modules": True}))
        self.draw, self.wanted = random.Random(1), {}

    def change(self, bad=()):
        records = []
        for _ in range(RECORDS):
            id, cents = f"a{self.draw.randrange(KEYS)}", self.draw.randrange(10**12)
            if cents % 5:
                self.wanted[id] = [f"O'Neil {cents % 7}", str(cents)]
                records.append((id, json.dumps({"owner": self.wanted[id][0], "cents": cents})))
            else:
                self.wanted.pop(id, None)
                records.append((id, None))
        for record in bad:
            records.insert(self.draw.randrange(RECORDS), record)
        self.produce("accounts", records)

    def table(self):
        return {id: rest for id, *rest in self.database.psql("TABLE accounts")}

    def committed(self):
        return topics.committed(self.bootstrap, "accounts", "accounts")

    def check_mirrored(self):
        ends = topics.watermarks(self.bootstrap, "accounts")
        self.host.wait(lambda: self.committed() == ends, "all offsets are committed", 180, every=0.2)
        self.assertTrue(self.wanted == self.table(), "the table differs from the topic")

    def test_the_table_is_exact_through_a_kill_and_an_outage(self):
        host, database = self.host, self.database
        self.change()
        self.change()
        host.start().wait(lambda: host.source()["done_total"], "the first batch", every=0.005)
        print(f"killed at {host.source()['done_total']} of {2 * RECORDS} records", flush=True)
        host.kill()
        host.start()
        self.check_mirrored()

        # The outage breaks open connections, and outlasts the host.
        before = self.committed()
        database.crash()
        self.change()
        host.wait(lambda: "PostgreSQL" in host.shoal("why")[1], lambda: host.shoal("why")[1], every=0.2)
        host.kill()
        host.start().wait(lambda: "PostgreSQL" in host.shoal("why")[1], "the new host retries", every=0.2)
        self.assertEqual(before, self.committed())
        database.start()
        self.change(BAD)
        self.check_mirrored()

        # The server crashes under load, and the same host continues.
        done = host.source()["done_total"]
        host.pause()
        self.change()
        self.change()
        host.resume()
        host.wait(lambda: host.source()["done_total"] > done, "the next batch", every=0.005)
        database.crash()
        database.start()
        self.check_mirrored()
        letters = topics.read(self.bootstrap, "accounts.dead-letters")
        self.assertEqual(sorted(BAD), sorted((letter.key, letter.value) for letter in letters))

        # A release opens its own pool.
        self.main.write_text(self.main.read_text("utf-8") + "\n", "utf-8")
        release = environment.pack(self.main, self.main.with_name("release.shoal"))
        self.change()
        self.assertEqual(0, host.shoal("module", "load", str(release), seconds=240)[0], host.log())
        self.change()
        self.check_mirrored()

        # Records that are read again change no row, not even for a moment.
        self.assertEqual(0, host.stop())
        versions = database.psql("SELECT id, xmin FROM account_rows ORDER BY id")
        topics.commit(self.bootstrap, "accounts", "accounts", dict.fromkeys(range(4), 0))
        host.start()
        self.check_mirrored()
        self.assertTrue(versions == database.psql("SELECT id, xmin FROM account_rows ORDER BY id"))
        self.assertEqual(0, host.stop())
        self.assertNotIn("stays in memory", host.log(5_000))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
