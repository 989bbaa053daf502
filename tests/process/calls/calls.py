"""A client of the call route, threads that make deposits with it, and the files that its guide shows."""

import collections
import http.client
import json
import pathlib
import random
import re
import threading
import urllib.parse

Response = collections.namedtuple("Response", "status body retry_after")
TIMEOUT_MS = 120_000  # covers a failover on an overloaded machine
LOST = (OSError, http.client.HTTPException)
GUIDE = pathlib.Path(__file__).resolve().parents[3] / "docs/guide/calling-entities.md"


def guide_file(name):
    """The code block that follows the file's name."""
    pattern = rf"`{re.escape(name)}`:\n\n```\w+\n(.*?)^```$"
    return re.search(pattern, GUIDE.read_text(encoding="utf-8"), re.M | re.S).group(1)


def send(connection, path, body=b"", key=None, token=None, timeout_ms=TIMEOUT_MS):
    """`path` is (type, id, message). `body` is bytes, or a value that is sent as JSON."""
    headers = {"Content-Type": "application/json"}
    if key is not None:
        headers["Idempotency-Key"] = key
    if token is not None:
        headers["Authorization"] = f"Bearer {token}"
    target = "/".join(urllib.parse.quote(segment, safe="") for segment in path)
    data = body if isinstance(body, bytes) else json.dumps(body).encode()
    connection.request("POST", f"/v1/call/{target}?timeout_ms={timeout_ms}", data, headers)
    connection.sock.settimeout(timeout_ms / 1000 + 10)


def receive(connection):
    response = connection.getresponse()
    body = response.read().decode()
    is_json = response.getheader("Content-Type", "").endswith("json")
    return Response(response.status, json.loads(body) if is_json else body, response.getheader("Retry-After"))


def call(connection, *request, **options):
    """One call, after which the connection is closed."""
    try:
        send(connection, *request, **options)
        return receive(connection)
    finally:
        connection.close()


class Depositors:
    """`count` threads, each with a connection from `connect()`, that run while this object is entered.

    A thread calls `deposit(connection, entity, amount, chance)` again and again. That function returns the
    deposit's final response. Any response but 200, and any exception, is a failure.
    """

    def __init__(self, count, connect, deposit, entities, seed):
        self.connect, self.deposit, self.entities = connect, deposit, entities
        self.ended = threading.Event()
        self.failures = []
        self.deposits = [[] for _ in range(count)]  # (entity, amount) for each thread
        self.threads = [
            threading.Thread(target=self.run, args=(made, random.Random(f"{seed} {index}")), daemon=True)
            for index, made in enumerate(self.deposits)
        ]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, failure, *_):
        self.ended.set()
        for thread in self.threads if failure is None else ():
            thread.join()

    def run(self, made, chance):
        connection = self.connect()
        while not self.ended.wait(0.01):
            entity, amount = chance.choice(self.entities), chance.randrange(100, 100_000)
            try:
                response = self.deposit(connection, entity, amount, chance)
            except Exception as error:
                response = Response(0, repr(error), None)
            if response.status != 200:
                self.failures.append(response)
                break
            made.append((entity, amount))
        connection.close()

    def run_on(self, shards, count=3):
        """Waits until every thread has made `count` more deposits. `shards` is the cluster's SharedShards."""
        wanted = [len(made) + count for made in self.deposits]

        def have_progressed():
            return self.failures or all(len(made) >= least for made, least in zip(self.deposits, wanted))

        shards.wait(have_progressed, "all clients get replies")
        assert not self.failures, f"{self.failures[:3]}; {shards}{shards.logs()}"

    def sums(self):
        """{entity: the sum of its confirmed deposits}. Requires: the threads have ended."""
        assert not self.failures, self.failures[:3]
        sums = collections.Counter()
        for entity, amount in (deposit for made in self.deposits for deposit in made):
            sums[entity] += amount
        return sums
