"""The rows of 10,000 followers. The kernel stamps each event's arrival, so that this script's own speed is no
part of a figure."""

import contextlib
import itertools
import multiprocessing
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
EVENT = b'event: state\ndata: {"type":"target","id":"all","state":{"count":1},"etag":"0123456789abcdef"}\n\n'


def follow(ingress, token, name):
    """Returns the follower's socket."""
    follower = ingress.connect()
    follower.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    if ingress.has_tls:
        follower = ingress.context.wrap_socket(follower, server_hostname="localhost")
    head = f"GET /v1/entities/target/{name}/states HTTP/1.1\r\nHost: localhost\r\n"
    follower.sendall(f"{head}Authorization: Bearer {token}\r\n\r\n".encode())
    return follower


def arrival_s(follower):
    """Reads the next state, and returns when it arrived, in Unix time."""
    while True:
        ((_, _, stamp),) = socket.socket.recvmsg(follower, 1, 64, socket.MSG_PEEK)[1]
        if b"event: state" in follower.recv(4096):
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
        followers = list(map(follow, itertools.cycle(ingresses), tokens, names))
        for one in followers:
            assert stack.enter_context(one).recv(4096).startswith(b"HTTP/1.1 200")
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
            delays.append((arrival_s(followers[number]) - began) * 1e3)
        delays.sort()
        memory = memory_mib()
    return [
        row("follow_update_ms", "ms p99", [[(delays[UPDATES * 99 // 100], LATENCY_MS)]], COMMAND, False),
        row("follow_memory_mib", "MiB", [[(memory, MEMORY_MIB)]], COMMAND, False),
    ]


def write_events(address, control):
    """Writes an event to each of its connections whenever `control` says so."""
    sockets = [socket.create_connection(address) for _ in range(FOLLOWERS // 2)]
    for one in sockets:
        one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    while control.recv():
        for one in sockets:
            one.send(EVENT)


def raw_fan_outs_ms():
    """Two processes only write to the sockets, as the two members do."""
    with contextlib.ExitStack() as stack:
        listener = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=FOLLOWERS))
        listener.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        pipes = [multiprocessing.Pipe() for _ in range(2)]
        for _, theirs in pipes:
            writer = multiprocessing.Process(target=write_events, args=(listener.getsockname(), theirs))
            writer.start()
            stack.callback(writer.kill)
        sockets = [stack.enter_context(listener.accept()[0]) for _ in range(FOLLOWERS)]

        def write():
            began = time.time()
            for ours, _ in pipes:
                ours.send(True)
            return began

        return fan_outs_ms(write, sockets)


def fan_outs_ms(update, sockets):
    delays = []
    for _ in range(FAN_OUTS):
        let_pass(FAN_OUT_PAUSE_S)
        began = update()
        let_pass(FAN_OUT_PAUSE_S)  # leaves the processors to the writers
        delays.append((max(map(arrival_s, sockets)) - began) * 1e3)
    return delays


def follow_fan_out_ms(rows):
    with followed(rows, lambda _: "all", tls=False) as (host, followers, _):
        delays = fan_outs_ms(lambda: add(host, "all"), followers)
    return [
        row("follow_fan_out_ms", "ms", [list(zip(delays, raw_fan_outs_ms(), strict=True))], COMMAND, False)
    ]
