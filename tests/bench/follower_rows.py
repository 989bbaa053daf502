"""The rows of 10,000 followers. The kernel stamps each event's arrival, so that this script's own speed is no
part of a figure."""

import contextlib
import random
import resource
import socket
import struct
import time

from local_rows import resident_mb
from rows import row
from waiting import let_pass

COMMAND = "./dev bench ingress"
FOLLOWERS = 10_000
UPDATES = 1_000
FAN_OUTS = 5
FAN_OUT_PAUSE_S = 0.5
LATENCY_MS = 50  # the default of node.latency
MEMORY_MIB = 200
SO_TIMESTAMPNS = 35


class Follower:
    def __init__(self, ingress, token, name):
        self.plain = ingress.connect()
        self.plain.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self.tls = ingress.context.wrap_socket(self.plain, server_hostname="localhost")
        head = f"GET /v1/entities/target/{name}/states HTTP/1.1\r\nHost: localhost\r\n"
        self.tls.sendall(f"{head}Authorization: Bearer {token}\r\n\r\n".encode())
        assert self.tls.recv(4096).startswith(b"HTTP/1.1 200")

    def arrival_s(self):
        """Reads the next state, and returns when it arrived, in Unix time."""
        while True:
            ((_, _, stamp),) = socket.socket.recvmsg(self.tls, 1, 64, socket.MSG_PEEK)[1]
            if self.tls.recv(4096).startswith(b"event: state"):
                seconds, nanoseconds = struct.unpack("qq", stamp)
                return seconds + nanoseconds / 1e9


@contextlib.contextmanager
def followed(rows, name_of):
    """Yields a host, its and another member's followers, and their memory in MiB. A host needs 2.7 file
    descriptors for each follower, so they are spread over two members."""
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    ingresses = [rows.new_ingress(), rows.new_ingress()]
    tables = rows.hosts.tables_of(rows.build, {}, {"durability": "state"})
    with contextlib.ExitStack() as stack:
        hosts = rows.members(stack, tables, ingresses)
        for number in range(FOLLOWERS):
            add(hosts[0], name_of(number))

        def resident_mib():
            return sum(resident_mb(host.process.pid) for host in hosts) / 1.048576

        before, followers = resident_mib(), []
        for number in range(FOLLOWERS):
            followers.append(Follower(ingresses[number % 2], rows.credentials.admin, name_of(number)))
            stack.callback(followers[-1].tls.close)
        yield hosts[0], followers, lambda: resident_mib() - before


def add(host, name):
    """Returns when the call began, in Unix time."""
    began = time.time()
    assert host.ask("target", name, "add", {"by": 1})[0] == 200
    return began


def follow_update_ms(rows):
    with followed(rows, lambda number: f"e{number}") as (host, followers, memory_mib):
        began = {number: add(host, f"e{number}") for number in random.sample(range(FOLLOWERS), UPDATES)}
        delays = sorted((followers[number].arrival_s() - at) * 1e3 for number, at in began.items())
        memory = memory_mib()
    return [
        row("follow_update_ms", "ms p99", [[(delays[UPDATES * 99 // 100], LATENCY_MS)]], COMMAND, False),
        row("follow_memory_mib", "MiB", [[(memory, MEMORY_MIB)]], COMMAND, False),
    ]


def follow_fan_out_ms(rows):
    runs = []
    with followed(rows, lambda _: "all") as (host, followers, _):
        for _ in range(FAN_OUTS):
            began = add(host, "all")
            let_pass(FAN_OUT_PAUSE_S)  # leaves the processors to the hosts
            runs.append(((max(one.arrival_s() for one in followers) - began) * 1e3, LATENCY_MS))
    return [row("follow_fan_out_ms", "ms", [runs], COMMAND, False)]
