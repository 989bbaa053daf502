"""A proxy that makes Apache Kafka behave as the sources and manuals of other brokers say that they do."""

import io
import socket
import struct
import threading

from silent_proxy import Request, SilentProxy

REMOTE_READ_MS = 200


def frames(connection: socket.socket):
    with connection.makefile("rb") as stream:
        while len(size := stream.read(4)) == 4:
            yield stream.read(int.from_bytes(size))


def renamed(frame: bytes, names: list[str]) -> bytes:
    for name in names:
        frame = frame.replace(name.encode(), name.upper().encode())
    return frame


def varint(stream: io.BytesIO) -> int:
    byte = stream.read(1)[0]
    return byte if byte < 128 else byte - 128 + 128 * varint(stream)


def wait_ms_of(fetch: bytes) -> int:
    """Reads a fetch request of version 15 or later."""
    (client_id_size,) = struct.unpack_from(">h", fetch, 8)
    return struct.unpack_from(">i", fetch, 11 + client_id_size)[0]


def without_records(response: bytes) -> bytes:
    """Edits a fetch response of version 13 or later. Its partitions must have no tagged fields."""
    stream, kept, start = io.BytesIO(response), b"", 0
    stream.seek(15)
    for _ in range(varint(stream) - 1):
        stream.read(16)  # the topic id
        for _ in range(varint(stream) - 1):
            stream.read(30)  # the partition, its error code and its offsets
            stream.read(17 * max(varint(stream) - 1, 0) + 4)  # aborted transactions, the preferred replica
            kept += response[start : stream.tell()] + b"\1"
            stream.read(max(varint(stream) - 1, 0))
            start = stream.tell()
            assert varint(stream) == 0
        assert varint(stream) == 0
    return kept + response[start:]


class ImitatingProxy(SilentProxy):
    def __init__(self, port: int, target: int):
        self.fetch_waits_ms = {}  # by connection and correlation id
        self.reset()
        super().__init__(port, target)

    def reset(self) -> None:
        self.unreported = []  # settings that are accepted, but never described
        self.refused = []  # settings with which no topic is created
        self.is_tiered = False  # a fetch that waits less than REMOTE_READ_MS gets no records
        self.cancelled_reads = 0

    def requests(self, client, server):
        for frame in frames(client):
            kind = int.from_bytes(frame[:2])
            if kind == Request.CREATE_TOPICS:
                frame = renamed(frame, self.refused)
            if kind == Request.FETCH and self.is_tiered:
                self.fetch_waits_ms[client, frame[4:8]] = wait_ms_of(frame)
            server.sendall(len(frame).to_bytes(4) + frame)

    def answers(self, client, server):
        for frame in frames(server):
            wait_ms = self.fetch_waits_ms.pop((client, frame[:4]), REMOTE_READ_MS)
            if wait_ms < REMOTE_READ_MS and (empty := without_records(frame)) != frame:
                threading.Event().wait(wait_ms / 1000)
                self.cancelled_reads += 1
                frame = empty
            client.sendall(len(frame).to_bytes(4) + renamed(frame, self.unreported))
