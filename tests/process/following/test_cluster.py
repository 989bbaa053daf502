"""Goal: followers at any member end with the latest state after a move and a failover, and never see an older
or a missing one. Method: three hosts; the shard is moved during calls, and then its home is killed."""

import json
import tempfile
import unittest

from streams import TABLES, Stream, act, poll_path

# isort: split
from broker import free_ports
from cluster_hosts import PATIENT, Member

ENTITIES = 300  # more than the calls that a member serves at once


class Following(unittest.TestCase):
    def setUp(self):
        tables = TABLES | {"journal": {"directory": self.enterContext(tempfile.TemporaryDirectory())}}
        ports = free_ports(3)
        self.a, self.b, self.c = (
            self.enterContext(Member(name, port, [f"127.0.0.1:{ports[0]}"], PATIENT, tables)).start()
            for name, port in zip("abc", ports, strict=True)
        )
        self.a.wait_members(dict.fromkeys("abc", "Up"))
        self.pin("b")
        self.a.wait_shards("stated", {"b": 1})

    def pin(self, host):
        self.a.wait(lambda: self.a.shoal("shard", "pin", "stated", "0", host)[0] == 0, "the shard is pinned")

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


if __name__ == "__main__":
    unittest.main()
