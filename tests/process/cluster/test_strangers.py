"""Goal: what is unreadable, and what a stranger or a downed host sends, does not run: it is dropped, counted
and named, and the host goes on. Method: a socket speaks cluster/WIRE.md to real hosts, as a stranger, and as
a member that was killed."""

import os
import struct
import tempfile
import unittest
from unittest import mock

from cluster_hosts import PATIENT, Cluster
from speaker import MANAGEMENT, SHARDING, USER, Speaker, key_in, sized

TABLES = {
    "modules": [{"path": os.environ["SHOAL_TROUBLE_MODULE"]}],
    "types.trouble": {"shards": 1},
}


def resumption(call):
    return struct.pack("<BBQ", 1, 0, call) + sized("<H", b"POST", b"/v1/types/trouble/resume", b"{}", b"")


class Strangers(unittest.TestCase):
    def setUp(self):
        self.home = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-home-"))
        self.enterContext(mock.patch.dict(os.environ, HOME=self.home))

    def speaker(self, host, *who):
        return self.enterContext(Speaker(host.address, key_in(self.home))).greet(*who)

    def wait_for_count(self, host, count):
        host.wait_equal(count, lambda: host.status()["sharding"]["bad_frames_total"], "what is dropped")

    def test_only_what_a_member_says_clearly_is_carried_out(self):
        cluster = Cluster("abc", cluster=PATIENT, tables=TABLES)
        self.addCleanup(cluster.close)
        a, b, c = cluster.start().wait_up().hosts
        uid = next(int(one["uid"]) for one in a.cluster()["members"] if one["name"] == "c")
        c.kill()

        member = self.speaker(a, "c", c.address, uid)
        member.send(MANAGEMENT, resumption(60))
        a.says("type trouble is resumed")
        self.speaker(a, "stranger", "127.0.0.1:1", 9).send(MANAGEMENT, resumption(70))
        for channel in (MANAGEMENT, SHARDING, USER):
            member.send(channel, b"\xff?")
        self.wait_for_count(a, 3)
        for channel in ("management", "sharding", "user"):
            a.says(f"dropped a message from c at {c.address} on channel {channel} (1 so far)")
        self.assertEqual(1, a.log(5_000).count("type trouble is resumed"), "a stranger may not resume it")

        self.assertEqual(0, a.shoal("cluster", "down", c.address)[0])
        b.wait_members({"a": "Up", "b": "Up"})
        b.wait(lambda: c.address not in b.get("/v1/entities/trouble")[1], "its shards know that c is down")
        self.speaker(b, "c", c.address, uid).send(USER, b"\xff?")
        b.says("on channel user (1 so far): the sender has been downed")
        self.wait_for_count(b, 1)
        self.assertEqual((0, 0), (a.stop(), b.stop()))


if __name__ == "__main__":
    unittest.main()
