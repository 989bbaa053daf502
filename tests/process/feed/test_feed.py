"""Goal: a stop signal ends `shoal feed csv` also while its broker is gone, and the last line says how far it
came. Method: the built program in a pseudo terminal; its broker is a mock cluster that is held by a signal,
or a port that takes connections and never answers."""

import os
import pathlib
import pty
import re
import select
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

from waiting import wait_until  # noqa: E402

SHOAL = os.environ["SHOAL_BINARY"]
FLIGHTS = ROOT / "tests" / "data" / "flights-2013.csv.gz"
SECONDS = 60  # the feed itself would give its broker up after 120


class Feed:
    """Shows its progress all the time, since it writes to a terminal."""

    def __init__(self, bootstrap, *more):
        self.terminal, theirs = pty.openpty()
        words = ["feed", "csv", str(FLIGHTS), "--topic", "flights", "--key", "tailnum"]
        self.process = subprocess.Popen([SHOAL, *words, "--bootstrap", bootstrap, *more], stderr=theirs)
        os.close(theirs)
        self.text = ""

    def read_until(self, pattern):
        """Until the terminal shows it; with None to the end."""
        deadline = time.monotonic() + SECONDS
        while pattern is None or not re.search(pattern, self.text):
            left = deadline - time.monotonic()
            if left <= 0 or not select.select([self.terminal], [], [], left)[0]:
                raise TimeoutError(self.text)
            try:
                self.text += os.read(self.terminal, 65536).decode()
            except OSError:  # the feed has ended
                if pattern is None:
                    return self.text
                raise
        return self.text

    def close(self):
        self.process.kill()
        self.process.wait()
        os.close(self.terminal)


class StoppedFeed(unittest.TestCase):
    def start_feed(self, *words):
        feed = Feed(*words)
        self.addCleanup(feed.close)
        return feed

    def start_cluster(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        file = pathlib.Path(folder.name) / "bootstrap"
        words = [SHOAL, "dev", "kafka", "--topic", "flights:2", "--bootstrap-file", str(file)]
        cluster = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(cluster.wait)
        self.addCleanup(cluster.kill)
        return cluster, wait_until(lambda: file.exists() and file.read_text().strip(), "no cluster")

    def test_a_broker_that_stands_still(self):
        cluster, bootstrap = self.start_cluster()
        for number in (signal.SIGINT, signal.SIGTERM):
            with self.subTest(signal=number):
                # The line counts what was sent. A thousand take 5 s, in which some are acknowledged.
                feed = self.start_feed(bootstrap, "--rate", "200")
                feed.read_until(r"flights: \d+,\d+ records")
                cluster.send_signal(signal.SIGSTOP)
                feed.text = ""  # it may have missed acknowledgements before
                feed.read_until("no acknowledgement from")
                feed.process.send_signal(number)
                text = feed.read_until(None)
                self.assertEqual(1, feed.process.wait(SECONDS), text)
                acknowledged = re.search(
                    rf"\nshoal: stopped: {bootstrap} has acknowledged ([\d,]+) records; later records", text
                )
                self.assertGreater(int(acknowledged.group(1).replace(",", "")), 0)
                cluster.send_signal(signal.SIGCONT)

    def test_a_broker_that_never_answers(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            server.settimeout(SECONDS)
            bootstrap = f"127.0.0.1:{server.getsockname()[1]}"
            feed = self.start_feed(bootstrap)
            connection, _ = server.accept()
            feed.process.send_signal(signal.SIGINT)
            text = feed.read_until(None)
            self.assertEqual(1, feed.process.wait(SECONDS), text)
            self.assertIn(f"stopped: {bootstrap} has not responded, and nothing was sent", text)
            connection.close()


if __name__ == "__main__":
    unittest.main()
