"""`shoal entity watch` in the background, and the hosts' settings for the module `watched`."""

import contextlib
import json
import os
import pathlib
import sys
import tempfile

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / folder) for folder in ("kafka", "process/cluster", "process/ingress")]

import child  # noqa: E402
from shoal_host import SHOAL  # noqa: E402
from waiting import wait_until  # noqa: E402

TABLES = {
    "modules": [{"path": os.environ["SHOAL_WATCHED_MODULE"]}],
    "types.plain": {"shards": 1},
    "types.blocking": {"shards": 1},
    "types.stated": {"durability": "state", "shards": 1},
    "types.evented": {"durability": "events", "shards": 1},
}


def act(host, kind, name, verb="add", amount=1):
    """Returns the HTTP status."""
    return host.ask(kind, name, "act", {"verb": verb, "amount": amount})[0]


class Watcher(contextlib.ExitStack):
    """The watch has begun when the constructor returns."""

    def __init__(self, *words, **options):
        super().__init__()
        self.path = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory())) / "output"
        self.process = child.start([SHOAL, "entity", "watch", *map(str, words)], self.path, **options)
        self.callback(self.process.wait)
        self.callback(self.process.kill)
        self.taken = 0
        self.says("watching")

    def text(self):
        return self.path.read_text(encoding="utf-8")

    def says(self, text):
        wait_until(lambda: text in self.text(), lambda: f"the watch says {text}:\n{self.text()}")

    def lines(self):
        return [json.loads(line) for line in self.text().split("\n")[:-1] if line.startswith("{")]

    def next(self):
        """Waits for the next line of JSON."""
        wait_until(lambda: len(self.lines()) > self.taken, lambda: f"there is another line:\n{self.text()}")
        self.taken += 1
        return self.lines()[self.taken - 1]
