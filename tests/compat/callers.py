"""Clients with the retry loop of docs/guide/calling-entities.md, none of whose calls may fail. Each counter
has one client, so a reply must show exactly the number of its calls. Each attempt goes to a random host, even
a dead one, as with a load balancer that has not noticed yet."""

import concurrent.futures
import contextlib
import http.client
import json
import random
import threading
import time

from cluster_hosts import SECONDS
from traffic import COUNTER_TYPES, JSON

REPEATED = (409, 502, 503, 504)


class Callers:
    """They call while this is entered, and leaving it raises their first failure. The types' request_window
    must exceed SECONDS."""

    def __init__(self, hosts):
        self.hosts = hosts
        self.counts = {f"{kind}/caller{number}": 0 for kind in COUNTER_TYPES for number in range(4)}
        self.ended = threading.Event()
        self.aborted = threading.Event()
        self.pool = concurrent.futures.ThreadPoolExecutor(len(self.counts))
        self.clients = []

    def __enter__(self):
        self.clients = [self.pool.submit(self.run, name) for name in self.counts]
        return self

    def __exit__(self, failure, *_):
        self.ended.set()
        if failure:
            self.aborted.set()
        self.pool.shutdown()
        for client in () if failure else self.clients:
            client.result()

    def run(self, name):
        while not self.ended.wait(0.02):
            count = self.counts[name] = self.counts[name] + 1
            reply = self.call(name, key=f"call-{count}")
            assert reply["changes"] == count, f"call {count} of {name}: {reply}"

    def call(self, name, key):
        deadline, pause = time.monotonic() + SECONDS, 0.1
        while True:
            status, text = self.attempt(name, key)
            if status == 200:
                return json.loads(text)
            may_repeat = status in REPEATED and time.monotonic() < deadline
            if not may_repeat or self.aborted.wait(random.uniform(pause / 2, pause)):
                raise AssertionError(f"{key} of {name} has failed: {status} {text}")
            pause = min(2 * pause, 2)

    def attempt(self, name, key):
        headers = {**JSON, "Idempotency-Key": key}
        try:
            with contextlib.closing(random.choice(self.hosts).connect()) as connection:
                connection.request("POST", f"/v1/call/{name}/add", '{"by": 1}', headers)
                response = connection.getresponse()
                return response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            return 502, repr(error)
