"""Runs a command on a pseudo-terminal, as the foreground job of a user who types keys."""

import fcntl
import os
import pty
import re
import select
import subprocess
import termios
import time

EXPECT_SECONDS = 180


class Terminal:
    def __init__(self, command, environment=None):
        self._ours, self._theirs = pty.openpty()
        self._unread = b""
        self.process = subprocess.Popen(
            command,
            env=environment,
            stdin=self._theirs,
            stdout=self._theirs,
            stderr=self._theirs,
            start_new_session=True,
            preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0),
        )

    def type(self, keys):
        os.write(self._ours, keys.encode())

    def expect(self, pattern):
        """Waits until the output matches, and consumes it up to the end of the match."""
        deadline = time.monotonic() + EXPECT_SECONDS
        while True:
            text = self._unread.decode(errors="surrogateescape")
            if match := re.search(pattern, text):
                self._unread = text[match.end() :].encode(errors="surrogateescape")
                return match
            has_ended = self.process.poll() is not None
            if select.select([self._ours], [], [], 0.2)[0]:
                self._unread += os.read(self._ours, 65536)
            elif has_ended:
                deadline = 0
            assert time.monotonic() < deadline, f"{pattern!r} is not in:\n" + text.replace("\r", "\n")

    def echoes(self):
        return bool(termios.tcgetattr(self._theirs)[3] & termios.ECHO)

    def close(self):
        self.process.kill()
        self.process.wait()
        os.close(self._ours)
        os.close(self._theirs)
