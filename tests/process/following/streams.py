"""Clients that follow the entities of the module `watched`."""

import http.client
import json
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "watch"))

from watcher import TABLES, act  # noqa: F401

SECONDS = 120


def states_path(kind, name):
    return f"/v1/entities/{kind}/{name}/states"


def poll_path(kind, name, etag="", timeout_ms=60_000):
    return f"{states_path(kind, name)}/next?etag={etag}&timeout_ms={timeout_ms}"


class Stream:
    """Server-sent events. `totals` has the `total` of each state so far, or None for a missing entity."""

    def __init__(self, connection, kind, name, token=None):
        headers = {} if token is None else {"Authorization": f"Bearer {token}"}
        connection.request("GET", states_path(kind, name), headers=headers)
        self.connection = connection
        self.response = connection.getresponse()
        self.status = self.response.status
        self.totals = []

    @classmethod
    def at(cls, host, kind, name):
        return cls(http.client.HTTPConnection("127.0.0.1", host.port, timeout=SECONDS), kind, name)

    def event(self):
        """(name, data), or None at the end of the stream."""
        fields, deadline = {}, time.monotonic() + SECONDS
        while line := self.response.readline().decode():
            assert time.monotonic() < deadline, f"no event after {self.totals[-5:]}"
            name, _, value = line.rstrip("\n").partition(": ")
            fields[name] = value
            if line == "\n" and "event" in fields:
                return fields["event"], json.loads(fields["data"])
        return None

    def state(self):
        event = self.event()
        assert event is not None and event[0] == "state", event
        self.totals.append(event[1]["state"] and event[1]["state"]["total"])
        return event[1]

    def reach(self, total):
        """Reads until the state has this total."""
        while self.totals[-1:] != [total]:
            self.state()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.response.close()
        self.connection.close()
