"""Runs a test's own hosts, commands and forwarders as unprivileged users, which needs root."""

import contextlib
import os
import signal
import subprocess
import sys
import unittest

import child

NOBODY = 65534
OWNER = 65532  # the user of the container image, which need not be in the user database
needs_root = unittest.skipUnless(os.geteuid() == 0, "only root can start a process as another user")

# Like `ssh -L`: prints its port, and forwards each connection to the port in its argument.
FORWARDER = """
import contextlib, socket, sys, threading
def copy(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
while True:
    ends = server.accept()[0], socket.create_connection(("127.0.0.1", int(sys.argv[1])))
    for pair in (ends, ends[::-1]):
        threading.Thread(target=copy, args=pair, daemon=True).start()
"""


# Sends the bytes of its second argument to the port in its first, and prints whether anything comes back.
CALLER = """
import contextlib, socket, sys
link, reply = socket.create_connection(("127.0.0.1", int(sys.argv[1]))), b""
with contextlib.suppress(ConnectionError):
    link.sendall(bytes.fromhex(sys.argv[2]))
    reply = link.recv(1)
print("answered" if reply else "closed", end="")
"""


def become(uid):
    """For a child process. The change of user clears the signal that ends the child with its parent."""
    os.setgroups([])
    os.setgid(uid)
    os.setuid(uid)
    child.LIBC.prctl(child.PR_SET_PDEATHSIG, signal.SIGKILL)


def run_as(uid, *words, **variables):
    """Returns the exit code and the output."""
    options = {"env": variables, "cwd": "/", "capture_output": True, "text": True, "timeout": 120}
    done = subprocess.run(words, preexec_fn=lambda: become(uid), check=False, **options)
    return done.returncode, done.stdout + done.stderr


def call_as(uid, port, request):
    """Returns "answered" or "closed", unless the caller fails."""
    return run_as(uid, sys.executable, "-c", CALLER, str(port), request.hex())[1]


def skip_unless_others_can_run(*words):
    with contextlib.suppress(PermissionError):
        if run_as(NOBODY, *words)[0] == 0:
            return
    raise unittest.SkipTest(f"other users cannot run {words[0]}, or read its libraries")


@contextlib.contextmanager
def forwarder(uid, port):
    """Yields the port from which a process of that user forwards to `port`."""
    words = [sys.executable, "-c", FORWARDER, str(port)]
    with subprocess.Popen(words, cwd="/", stdout=subprocess.PIPE, preexec_fn=lambda: become(uid)) as process:
        try:
            yield int(process.stdout.readline())
        finally:
            process.kill()
