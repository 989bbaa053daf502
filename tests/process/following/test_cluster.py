"""Goal: followers at any member end with the latest state after a move and a failover, and never see an older
or a missing one. Method: three hosts; the shard is moved during calls, and then its home is killed."""

import contextlib
import json
import os
import select
import tempfile
import unittest

from streams import SECONDS, TABLES, Stream, act, poll_path

# isort: split
from broker import free_ports
from cluster_hosts import PATIENT, Member

ENTITIES = 300  # more than the calls that a member serves at once
READS_PER_HOME = 64


class Following(unittest.TestCase):
    def setUp(self):
        tables = TABLES | {"journal": {"directory": self.enterContext(tempfile.TemporaryDirectory())}}
        tables["types.blocking"] = {"shards": 1, "blocking_threads": 1}
        ports = free_ports(3)
        self.a, self.b, self.c = (
            self.enterContext(Member(name, port, [f"127.0.0.1:{ports[0]}"], PATIENT, tables)).start()
            for name, port in zip("abc", ports, strict=True)
        )
        self.a.wait_members(dict.fromkeys("abc", "Up"))
        self.pin("b")
        self.a.wait_shards("stated", {"b": 1})

    def pin(self, host, kind="stated"):
        self.a.wait(lambda: self.a.shoal("shard", "pin", kind, "0", host)[0] == 0, "the shard is pinned")

    def add(self):
        """Returns the new total."""
        while True:
            code, reply = self.a.ask("stated", "x", "act", {"verb": "add", "amount": 1})
            if code == 200:
                return reply
            self.assertIn(code, (503, 504), reply)

    def follow(self, host, name="x"):
        return self.enterContext(Stream.at(host, "stated", name))

    def test_a_move_and_a_kill(self):
        self.add()
        act(self.a, "stated", "quiet", "stop")
        streams = [self.follow(host) for host in (self.a, self.b)]
        quiet = self.follow(self.a, "quiet")
        quiet.reach(1)

        self.pin("c")
        self.a.wait(lambda: self.add() and self.a.open_shards("stated") == {"c": 1}, "the shard has moved")
        total = self.add()
        for stream in streams:
            stream.reach(total)

        etag = json.loads(self.a.get(poll_path("stated", "x"))[1])["etag"]
        self.c.kill()
        total = self.add()
        for stream in (*streams, self.follow(self.b)):
            stream.reach(total)
            self.assertEqual(sorted(set(stream.totals)), stream.totals)
        self.assertEqual(total, json.loads(self.b.get(poll_path("stated", "x", etag))[1])["state"]["total"])
        act(self.a, "stated", "quiet")
        quiet.reach(2)
        self.assertEqual([1, 2], quiet.totals)

    def test_waiting_followers_leave_the_calls_between_members_free(self):
        streams = [self.follow(self.a, f"e{number}") for number in range(ENTITIES)]
        for number in range(ENTITIES):
            self.assertEqual(200, self.a.get(poll_path("stated", f"e{number}"))[0])
            self.assertEqual(200, act(self.c, "stated", f"e{number}", amount=number))
            self.assertEqual(200, self.c.get(f"/v1/entities/stated/e{number}")[0])
        for number, stream in enumerate(streams):
            stream.reach(number)

    def test_a_busy_blocking_type_holds_up_only_its_own_followers(self):
        self.pin("b", "blocking")
        self.a.wait_shards("blocking", {"b": 1})
        names = [f"e{number}" for number in range(READS_PER_HOME)]
        for name in names:
            self.assertEqual(200, act(self.b, "blocking", name))
        fifo = self.b.folder / "fifo"
        os.mkfifo(fifo)
        blocker = {"message": "act", "body": {"verb": str(fifo), "amount": 0}}
        self.assertEqual(202, self.b.request("POST", "/v1/entities/blocking/blocker/tell", blocker)[0])
        with open(fifo, "wb"):  # the pool's only thread waits until this is closed
            polls = {}
            for host in (self.a, self.b, self.c):
                for name in names:
                    connection = self.enterContext(contextlib.closing(host.connect()))
                    connection.request("GET", poll_path("blocking", name))
                    polls[connection.sock] = connection
            refusal = polls[select.select(list(polls), [], [], SECONDS)[0][0]].getresponse()
            self.assertEqual(503, refusal.status)
            self.assertIn(b"reading too many entities", refusal.read())
            for host in (self.a, self.b, self.c):
                self.assertEqual(200, host.get(poll_path("stated", "x", timeout_ms=5_000))[0])
        self.a.wait(lambda: self.a.get(poll_path("blocking", "e0"))[0] == 200, "the reads continue")

    def test_followers_are_told_when_the_home_stays_unreachable(self):
        self.pin("b", "plain")
        self.a.wait_shards("plain", {"b": 1})
        stream = self.enterContext(Stream.at(self.a, "plain", "x"))
        stream.reach(None)
        self.b.kill()  # nobody downs it, so a shard without a log stays there
        self.assertEqual(503, self.enterContext(Stream.at(self.c, "plain", "x")).status)
        name, problem = stream.event()
        self.assertEqual(("error", 503), (name, problem["status"]))
        self.assertIsNone(stream.event())


if __name__ == "__main__":
    unittest.main()
