"""Between hosts and a broker: requests of some kinds are never answered, nor what follows them on their
connection, as by a broker that hangs in them.

    proxy = SilentProxy(port, broker_port)
    proxy.hold(Request.METADATA)
    proxy.let_go()              # what was held is answered now

The broker advertises `port` to whoever comes through it. Not thread safe.
"""

import enum
import socket
import struct
import threading

METADATA_HEADER_BYTES = 9  # the correlation id, tagged fields and the throttle time


class Request(enum.IntEnum):
    """Kafka's numbers of requests."""

    PRODUCE = 0
    FETCH = 1
    LIST_OFFSETS = 2
    METADATA = 3
    OFFSET_COMMIT = 8
    OFFSET_FETCH = 9
    FIND_COORDINATOR = 10
    CREATE_TOPICS = 19
    END_TXN = 26
    DESCRIBE_CONFIGS = 32


class SilentProxy:
    def __init__(self, port, target):
        self.address = f"127.0.0.1:{port}"
        self.target = target
        self.naming = b""
        self.held = frozenset()
        self.crashes = 0
        self.hides_broker = False  # metadata lists no broker, like that of a broker that is still fenced
        self.hidden = []  # those responses
        self.unknown = b""  # the topic of the next write that is refused
        self.seen = threading.Event()  # a request was held since `hold`
        self.open = threading.Event()
        self.open.set()
        self.listener = socket.create_server(("127.0.0.1", port))
        threading.Thread(target=self.accept, daemon=True).start()

    def hold(self, *kinds, naming=""):
        """`naming`: only requests that have this text in them, a topic's name for example."""
        self.naming = naming.encode()
        self.seen.clear()
        self.open.clear()
        self.held = frozenset(kinds)

    def let_go(self):
        self.held = frozenset()
        self.open.set()

    def abandon(self):
        """Acts as a NAT that has dropped the held connections: they stay silent, but new ones work."""
        self.held = frozenset()

    def crash(self, topic):
        """Acts as a broker that crashes and comes back. The held requests are lost with their connections.
        The next write to `topic` is refused, as by a broker that has not opened the partition yet."""
        self.crashes += 1
        self.unknown = topic.encode()
        self.let_go()

    def close(self):
        self.let_go()
        self.listener.close()

    def accept(self):
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:  # closed
                return
            threading.Thread(target=self.serve, args=(client,), daemon=True).start()

    def serve(self, client):
        with client:
            try:
                server = socket.create_connection(("127.0.0.1", self.target))
            except OSError:  # the broker is gone
                return
            with server:
                pumped = (self.answers, client, server)
                answering = threading.Thread(target=self.pump, args=pumped, daemon=True)
                answering.start()
                self.pump(self.requests, client, server)
                answering.join()

    @staticmethod
    def pump(direction, client, server):
        """Until one end closes; then the other direction ends, too."""
        try:
            direction(client, server)
        except OSError:
            pass
        for end in (client, server):
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def requests(self, client, server):
        with client.makefile("rb") as stream:
            while len(size := stream.read(4)) == 4:
                body = stream.read(struct.unpack(">i", size)[0])
                (kind,) = struct.unpack(">h", body[:2])
                if kind in self.held and self.naming in body:
                    crashes = self.crashes
                    self.seen.set()
                    self.open.wait()
                    if self.crashes != crashes:
                        return
                if kind == Request.PRODUCE and self.unknown and self.unknown in body:
                    body = body.replace(self.unknown, self.unknown.swapcase(), 1)
                    self.unknown = b""
                server.sendall(size + body)

    def answers(self, client, server):
        # A compact array with broker 1: its id, host, port, rack and tagged fields.
        brokers = struct.pack(">bib9sibb", 2, 1, 10, b"127.0.0.1", client.getsockname()[1], 0, 0)
        with server.makefile("rb") as stream:
            while len(size := stream.read(4)) == 4:
                body = stream.read(struct.unpack(">i", size)[0])
                if self.hides_broker and body.startswith(brokers, METADATA_HEADER_BYTES):
                    body = body.replace(brokers, b"\x01", 1)
                    size = struct.pack(">i", len(body))
                    self.hidden.append(body)
                client.sendall(size + body)
