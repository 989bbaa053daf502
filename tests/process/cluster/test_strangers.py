"""Goal: what is unreadable, and what a stranger or a downed host sends, does not run: it is dropped, counted
and named, and the host goes on. Method: a socket speaks cluster/WIRE.md to real hosts, as a stranger, and as
a member that was killed."""

import os
import socket
import struct
import unittest

from cluster_hosts import PATIENT, SECONDS, Cluster

SHARDING, USER, MANAGEMENT = 1, 2, 3
WELCOME, ACKNOWLEDGEMENT = 1, 4
TABLES = {
    "modules": [{"path": os.environ["SHOAL_TROUBLE_MODULE"]}],
    "types.trouble": {"shards": 1},
}


def sized(form, *parts):
    return b"".join(struct.pack(form, len(part)) + part for part in parts)


def resumption(call):
    return struct.pack("<BBQ", 1, 0, call) + sized("<H", b"POST", b"/v1/types/trouble/resume", b"{}", b"")


class Speaker:
    """A DEALER of ZMTP 3.1 without keys, which has said hello."""

    def __init__(self, host, name, address, uid):
        ip, port = host.address.split(":")
        self.socket = socket.create_connection((ip, int(port)), SECONDS)
        self.input = self.socket.makefile("rb")
        self.numbers = {SHARDING: 0, USER: 0, MANAGEMENT: 0}
        self.socket.sendall(b"\xff" + bytes(8) + b"\x7f\x03\x01" + b"NULL".ljust(52, b"\0"))
        self.input.read(64)
        self.write(sized("B", b"READY", b"Socket-Type") + sized(">I", b"DEALER"), flags=4)
        self.read()
        who = sized("<H", b"shoal", name.encode(), address.encode())
        self.write(b"\0\1" + who + struct.pack("<QQ", uid, 77))
        while self.read()[0] != WELCOME:
            pass

    def close(self):
        self.input.close()
        self.socket.close()

    def write(self, frame, flags=0):
        self.socket.sendall(bytes([flags]) + sized("B", frame))

    def read(self):
        is_long = self.input.read(1)[0] & 2
        return self.input.read(int.from_bytes(self.input.read(8 if is_long else 1), "big"))

    def send(self, channel, message):
        """Returns when the owner of the channel has taken it."""
        self.numbers[channel] += 1
        self.write(struct.pack("<BBQ", 3, channel, self.numbers[channel]) + sized("<I", message))
        while True:
            frame = self.read()
            if frame[0] != ACKNOWLEDGEMENT:
                continue
            if struct.unpack("<6Q", frame[2:])[2 * channel - 1] == self.numbers[channel]:
                return
            self.write(b"\5\1")


class Strangers(unittest.TestCase):
    def speaker(self, *who):
        made = Speaker(*who)
        self.addCleanup(made.close)
        return made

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
