"""The rows of 10,000 followers. The kernel stamps each event's arrival, so that this script's own speed is no
part of a figure."""

import contextlib
import itertools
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
UPDATES = 500
FAN_OUTS = 5
FAN_OUT_PAUSE_S = 0.5
LATENCY_MS = 50  # the default of node.latency
MEMORY_MIB = 200
SO_TIMESTAMPNS = 35


class Follower:
    def __init__(self, ingress, token, name):
        self.socket = ingress.connect()
        self.socket.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        if ingress.has_tls:
            self.socket = ingress.context.wrap_socket(self.socket, server_hostname="localhost")
        head = f"GET /v1/entities/target/{name}/states HTTP/1.1\r\nHost: localhost\r\n"
        self.socket.sendall(f"{head}Authorization: Bearer {token}\r\n\r\n".encode())

    def arrival_s(self):
        """Reads the next state, and returns when it arrived, in Unix time."""
        while True:
            ((_, _, stamp),) = socket.socket.recvmsg(self.socket, 1, 64, socket.MSG_PEEK)[1]
            if b"event: state" in self.socket.recv(4096):
                seconds, nanoseconds = struct.unpack("qq", stamp)
                return seconds + nanoseconds / 1e9


@contextlib.contextmanager
def followed(rows, name_of, **settings):
    """Yields a member, all followers, and a function for their memory in MiB. They are spread over two
    members, so that a limit of 20,000 open files suffices."""
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    ingresses = [rows.new_ingress(**settings) for _ in range(2)]
    tables = rows.hosts.tables_of(rows.build, {}, {"durability": "state"})
    with contextlib.ExitStack() as stack:
        hosts = rows.members(stack, tables, ingresses)
        names = [name_of(number) for number in range(FOLLOWERS)]
        states = hosts[0].folder / "states.jsonl"
        states.write_text("".join(f'{{"id":"{name}","state":{{"count":0}}}}\n' for name in set(names)))
        assert hosts[0].shoal("entity", "import", "target", str(states), "--yes", seconds=300)[0] == 0

        def resident_mib():
            return sum(resident_mb(host.process.pid) for host in hosts) / 1.048576

        before, tokens = resident_mib(), itertools.repeat(rows.credentials.admin)
        followers = list(map(Follower, itertools.cycle(ingresses), tokens, names))
        for one in followers:
            assert stack.enter_context(one.socket).recv(4096).startswith(b"HTTP/1.1 200")
        yield hosts[0], followers, lambda: resident_mib() - before


def add(host, name):
    """Returns when the call began, in Unix time."""
    began = time.time()
    assert host.ask("target", name, "add", {"by": 1})[0] == 200
    return began


def follow_update_ms(rows):
    with followed(rows, lambda number: f"e{number}") as (host, followers, memory_mib):
        delays = []
        for number in random.sample(range(FOLLOWERS), UPDATES):
            began = add(host, f"e{number}")
            delays.append((followers[number].arrival_s() - began) * 1e3)
        delays.sort()
        memory = memory_mib()
    return [
        row("follow_update_ms", "ms p99", [[(delays[UPDATES * 99 // 100], LATENCY_MS)]], COMMAND, False),
        row("follow_memory_mib", "MiB", [[(memory, MEMORY_MIB)]], COMMAND, False),
    ]


def follow_fan_out_ms(rows):
    runs = []
    with followed(rows, lambda _: "all", tls=False) as (host, followers, _):
        for _ in range(FAN_OUTS):
            began = add(host, "all")
            let_pass(FAN_OUT_PAUSE_S)  # leaves the processors to the hosts
            runs.append(((max(one.arrival_s() for one in followers) - began) * 1e3, LATENCY_MS))
    return [row("follow_fan_out_ms", "ms", [runs], COMMAND, False)]
