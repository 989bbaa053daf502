"""Starts debugpy so that its ports admit only this process's user and root.

debugpy does not authenticate its clients, and has no hook for new connections. Its adapter, a separate
process, therefore runs through this file, which replaces `socket.accept`. That also covers the ports through
which the adapter and the host find each other. As a script, the file can import only the standard library.
"""

import os
import pathlib
import runpy
import shlex
import socket
import struct
import sys
import tempfile
from typing import Any

_NETLINK_SOCK_DIAG = 4
_SOCK_DIAG_BY_FAMILY = 20
_NLM_F_REQUEST = 1
# See sock_diag(7). Each has a netlink header, and the two ports in network byte order.
_QUERY = struct.Struct("=IHH8xBB6x4s16s16s4xq")
_REPLY = struct.Struct("=4xH10x4x4s44x12xII")
_NO_COOKIE = -1

_accept = socket.socket.accept
_connect = socket.socket.connect
_outgoing: list[socket.socket] = []


def _peer_user(link: socket.socket) -> int | None:
    """Return the user who has the other end open, or None if that is unknown."""
    try:
        ends = link.getpeername(), link.getsockname()
        ports = struct.pack("!HH", *(end[1] for end in ends))
        addresses = [socket.inet_pton(link.family, end[0]) for end in ends]
        header = _QUERY.size, _SOCK_DIAG_BY_FAMILY, _NLM_F_REQUEST
        with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, _NETLINK_SOCK_DIAG) as kernel:
            kernel.send(_QUERY.pack(*header, link.family, socket.IPPROTO_TCP, ports, *addresses, _NO_COOKIE))
            kind, found, uid, inode = _REPLY.unpack_from(kernel.recv(_REPLY.size, socket.MSG_DONTWAIT))
        link.getpeername()  # fails after a reset, which frees the other end's port for another user
    except (OSError, struct.error):
        return None
    # A closed socket has no inode, and may be reported as root's. A missing one is replaced by a listener.
    return uid if kind == _SOCK_DIAG_BY_FAMILY and inode != 0 and found == ports else None


def _is_ambiguous(uid: int) -> bool:
    """In a user namespace, all users from outside have the same id."""
    has_all_users = pathlib.Path("/proc/self/uid_map").read_text().split()[2:3] == [str(2**32 - 1)]
    return not has_all_users and uid == int(pathlib.Path("/proc/sys/kernel/overflowuid").read_text())


def _admits(link: socket.socket) -> bool:
    uid = _peer_user(link)
    return uid is not None and uid in (0, os.geteuid()) and not _is_ambiguous(uid)


def _accept_admitted(listener: socket.socket) -> tuple[socket.socket, Any]:
    while True:
        link, address = _accept(listener)
        if _admits(link):
            return link, address
        link.close()


def _connect_and_keep(link: socket.socket, address: Any) -> None:
    """Keep the socket open: the adapter closes its connection to the host at once, which hides its owner."""
    _connect(link, address)
    _outgoing.append(link.dup())


def _admits_own_user() -> bool:
    with (
        socket.create_server(("127.0.0.1", 0)) as listener,
        socket.create_connection(listener.getsockname()),
        listener.accept()[0] as link,
    ):
        return _admits(link)


def listen(debugpy: Any, port: int, directory: str) -> None:
    """Start the adapter from a script in `directory`. Requires: no other thread accepts connections."""
    if not _admits_own_user():
        raise RuntimeError(
            "this system does not report who owns a socket, so the debugger's port would be open to every "
            "local user: omit --debugpy, and use breakpoint()"
        )
    with tempfile.TemporaryDirectory(dir=directory) as private:
        script = pathlib.Path(private, "python")  # debugpy takes a program without arguments
        words = shlex.join([sys.executable, "-P", __file__])
        script.write_bytes(os.fsencode(f'#!/bin/sh\nexec {words} "$@"\n'))
        script.chmod(0o700)
        debugpy.configure(python=str(script))
        socket.socket.accept = _accept_admitted  # type: ignore[assignment,method-assign]
        try:
            debugpy.listen(("127.0.0.1", port))
        finally:
            socket.socket.accept = _accept  # type: ignore[method-assign]


if __name__ == "__main__":
    socket.socket.accept = _accept_admitted  # type: ignore[assignment,method-assign]
    socket.socket.connect = _connect_and_keep  # type: ignore[assignment,method-assign]
    del sys.argv[0]
    runpy.run_path(sys.argv[0], run_name="__main__")
