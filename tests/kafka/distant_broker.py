"""A real broker behind a proxy that delays and counts Kafka's requests.

    with DistantBroker() as broker:
        broker.delay(round_trip_ms=2, replication_ms=4)
        rates = broker.rates(5)     # {"PRODUCE": 80.0, …}, of the clients that use broker.far

Clients that use `bootstrap` reach the broker directly.
"""

import collections
import contextlib
import queue
import socket
import struct
import threading
import time

from broker import Broker, free_ports
from silent_proxy import Request
from waiting import let_pass

NAMES = {request.value: request.name for request in Request}


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def frames_of(connection):
    with contextlib.suppress(OSError), connection.makefile("rb") as stream:
        while len(size := stream.read(4)) == 4:
            yield size + stream.read(struct.unpack(">i", size)[0])


class DistantBroker(Broker):
    def __init__(self, **options):
        proxy_port, self.behind = free_ports(2)
        self.far = f"127.0.0.1:{proxy_port}"
        near = "PLAINTEXT://{ip}:{port}"
        settings = {
            "listeners": f"{near},FAR://127.0.0.1:{self.behind},CONTROLLER://127.0.0.1:{{controller}}",
            "advertised.listeners": f"{near},FAR://{self.far}",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,CONTROLLER:PLAINTEXT",
        }
        super().__init__(settings, **options)
        self.delay(0)
        self.requests = collections.Counter()
        self.lock = threading.Lock()
        self.listener = socket.create_server(("127.0.0.1", proxy_port))
        in_background(self.accept)

    def delay(self, round_trip_ms, replication_ms=0):
        """Each Produce request occupies its connection for `replication_ms`, as while replicas catch up."""
        self.one_way_s, self.replication_s = round_trip_ms / 2000, replication_ms / 1000

    def rates(self, seconds):
        """Returns the requests per second by kind, over the next `seconds`."""
        with self.lock:
            self.requests.clear()
        began = time.monotonic()
        let_pass(seconds)
        with self.lock:
            took = time.monotonic() - began
            return collections.Counter({kind: count / took for kind, count in self.requests.items()})

    def close(self):
        self.listener.close()
        super().close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                in_background(self.serve, self.listener.accept()[0])

    def serve(self, client):
        with client, contextlib.suppress(OSError), socket.create_connection((self.ip, self.behind)) as server:
            in_background(self.pump, server, client, lambda _: 0)
            self.pump(client, server, self.count)

    def count(self, request):
        """Returns for how long the request occupies its connection."""
        (kind,) = struct.unpack_from(">h", request, 4)
        with self.lock:
            self.requests[NAMES.get(kind, "OTHER")] += 1
        return self.replication_s if kind == Request.PRODUCE else 0

    def pump(self, source, target, service_s_of):
        frames = queue.SimpleQueue()

        def deliver():
            free_at = 0
            with contextlib.suppress(OSError):
                target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                for arrival, service_s, frame in iter(frames.get, None):
                    free_at = max(free_at, arrival) + service_s
                    let_pass(free_at - time.monotonic())
                    target.sendall(frame)
                target.shutdown(socket.SHUT_RDWR)

        in_background(deliver)
        for frame in frames_of(source):
            frames.put((time.monotonic() + self.one_way_s, service_s_of(frame), frame))
        frames.put(None)
