"""A socket that speaks cluster/WIRE.md to a host on loopback."""

import hmac
import pathlib
import secrets
import socket
import struct

SHARDING, USER, MANAGEMENT = 1, 2, 3
WELCOME, REFUSAL, ACKNOWLEDGEMENT, CHALLENGE = 1, 2, 4, 6


class RefusedError(Exception):
    """Has the host's reason."""


def sized(form, *parts):
    return b"".join(struct.pack(form, len(part)) + part for part in parts)


def key_in(home):
    return bytes.fromhex(pathlib.Path(home, ".shoal/loopback.key").read_text(encoding="ascii").split()[-1])


class Speaker:
    """A DEALER of ZMTP 3.1. Without a key, it behaves like a host of release 0.3."""

    def __init__(self, address, key=None):
        ip, port = address.split(":")
        self.socket = socket.create_connection((ip, int(port)), 120)
        self.input = self.socket.makefile("rb")
        self.numbers = {SHARDING: 0, USER: 0, MANAGEMENT: 0}
        self.key = key
        self.identity = f"key-{secrets.token_hex(32)}" if key else ""
        self.socket.sendall(b"\xff" + bytes(8) + b"\x7f\x03\x01" + b"NULL".ljust(52, b"\0"))
        self.input.read(64)
        ready = sized("B", b"READY", b"Socket-Type") + sized(">I", b"DEALER")
        self.write(ready + sized("B", b"Identity") + sized(">I", self.identity.encode()), flags=4)
        self.read()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()

    def proof(self, side):
        ends = (f"{ip}:{port}" for ip, port in (self.socket.getsockname(), self.socket.getpeername()))
        return hmac.digest(self.key, " ".join((side, *ends, self.identity)).encode(), "sha512")[:32]

    def greet(self, name, address, uid, side="connector"):
        """Returns itself when it is welcome. `side` is the one that its proof names."""
        hello = sized("<H", b"shoal", name.encode(), address.encode()) + struct.pack("<QQ", uid, 77)
        self.write(b"\0\1" + hello)
        while (kind := self.read()[0]) != WELCOME:
            if kind == CHALLENGE:
                self.write(b"\7\1" + hello + sized("<H", self.proof(side)))
        return self

    def write(self, frame, flags=0):
        self.socket.sendall(bytes([flags]) + sized("B", frame))

    def read(self):
        is_long = self.input.read(1)[0] & 2
        frame = self.input.read(int.from_bytes(self.input.read(8 if is_long else 1), "big"))
        if frame[0] == REFUSAL:
            raise RefusedError(frame[4:].decode())
        return frame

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
