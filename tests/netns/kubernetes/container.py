"""Runs a program as a container runtime does: as PID 1, under another user, in a pod's network, and with a
read-only root that has only the given mounts. The only argument is the container's description in JSON.

SIGTERM is passed on to the program, and SIGUSR1 kills it. The exit code is the program's. Requires root.
"""

import ctypes
import json
import os
import pathlib
import signal
import socket
import sys

LIBC = ctypes.CDLL(None, use_errno=True)
NEW_MOUNTS, NEW_HOST_NAME, NEW_PIDS, NEW_NETWORK = 0x20000, 0x4000000, 0x20000000, 0x40000000
READ_ONLY, REMOUNT, BIND, RECURSIVE, PRIVATE = 0x1, 0x20, 0x1000, 0x4000, 0x40000
PR_SET_PDEATHSIG, PR_SET_NO_NEW_PRIVS = 1, 38
SIGNALS = {signal.SIGTERM: signal.SIGTERM, signal.SIGUSR1: signal.SIGKILL}


def check(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def mount(source, target, flags, kind=None):
    check(LIBC.mount(os.fsencode(source), os.fsencode(target), kind, ctypes.c_ulong(flags), None))


def make_root(root, mounts):
    """`mounts` is a list of (source, path in the container, whether it is read-only)."""
    mount("none", "/", RECURSIVE | PRIVATE)
    mount("tmpfs", root, 0, b"tmpfs")
    root.chmod(0o755)
    for source, path, is_read_only in mounts:
        target = root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        if os.path.isdir(source):
            target.mkdir()
        else:
            target.touch()
        mount(source, target, BIND | RECURSIVE)
        if is_read_only:
            mount("none", target, REMOUNT | BIND | READ_ONLY)
    (root / "proc").mkdir()
    mount("proc", root / "proc", 0, b"proc")
    mount("none", root, REMOUNT | BIND | READ_ONLY)


def become(container):
    make_root(pathlib.Path(container["root"]), container["mounts"])
    socket.sethostname(container["name"])
    os.chroot(container["root"])
    os.chdir("/")
    os.setgroups(container["groups"])
    os.setgid(container["gid"])
    os.setuid(container["uid"])
    check(LIBC.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
    check(LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL))
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    os.execve(container["command"][0], container["command"], container["env"])


def main():
    container = json.loads(sys.argv[1])
    check(LIBC.setns(os.open(container["network"], os.O_RDONLY), NEW_NETWORK))
    check(LIBC.unshare(NEW_MOUNTS | NEW_HOST_NAME | NEW_PIDS))
    signal.pthread_sigmask(signal.SIG_BLOCK, [*SIGNALS, signal.SIGCHLD])
    pid = os.fork()
    if pid == 0:
        become(container)
    while True:
        received = signal.sigwait([*SIGNALS, signal.SIGCHLD])
        if received in SIGNALS:
            os.kill(pid, SIGNALS[received])
        ended, status = os.waitpid(pid, os.WNOHANG)
        if ended:
            code = os.waitstatus_to_exitcode(status)
            sys.exit(code if code >= 0 else 128 - code)


if __name__ == "__main__":
    main()
