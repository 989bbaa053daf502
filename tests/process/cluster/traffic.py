"""Clients at every host of a cluster, which all use the same durable entities, whatever happens to the hosts.

They add to counters and look at them, and let accounts send each other coins by reliable tells. An answer
must show all that was answered before its ask was sent, at whichever host: so a write that is lost, or a
former home that still answers, is seen. The modules are `durable` and `bank` of tests/modules/fixtures.
"""

import collections
import http.client
import json
import random
import threading

from cluster_hosts import shoal_host

COUNTER_TYPES = {"account": "events", "register": "state"}
BANK_TYPES = {"purse": "events", "chest": "state"}
SHARDS_OF_TYPE = 4
SHARDS = SHARDS_OF_TYPE * (len(COUNTER_TYPES) + len(BANK_TYPES))
COUNTERS = [f"{kind}/{number}" for kind in COUNTER_TYPES for number in range(12)]
ACCOUNTS = [f"{kind}/{number}" for kind in BANK_TYPES for number in range(12)]
COINS = 1000  # each account has at first
PAUSE_SECONDS = 0.005  # between two asks of a client
ASK_TIMEOUT_MS = 100_000
JSON = {"Content-Type": "application/json"}

Refusal = collections.namedtuple("Refusal", "host text")


def tables():
    """What the hosts need in their configuration."""
    kinds = {**COUNTER_TYPES, **BANK_TYPES}
    return {
        "modules": [{"path": shoal_host.DURABLE_MODULE}, {"path": shoal_host.BANK_MODULE}],
        **{f"types.{name}": {"durability": kind, "shards": SHARDS_OF_TYPE} for name, kind in kinds.items()},
    }


class Counter:
    """What clients know of one counter. Thread safe."""

    def __init__(self):
        self.lock = threading.Lock()
        self.sent = 0
        self.highest = 0  # that an answer has shown
        self.written = set()  # what writes were answered

    def begin(self, message):
        """The least that the answer may show."""
        with self.lock:
            self.sent += message == "add"
            return self.highest + (message == "add")

    def end(self, message, least, shown):
        """What is wrong with the answer, or None."""
        with self.lock:
            self.highest = max(self.highest, shown)
            if not least <= shown <= self.sent:
                return f"{message} shows {shown}, not {least} to {self.sent}"
            if message == "add":
                if shown in self.written:
                    return f"two writes were answered {shown}"
                self.written.add(shown)
            return None


class Client(threading.Thread):
    """Asks at one host, one ask after the other, whenever that host is ready."""

    def __init__(self, traffic, host):
        super().__init__(daemon=True)
        self.traffic = traffic
        self.host = host
        self.chance = random.Random(f"{traffic.shards.seed} {host.name}")
        self.connection = None
        self.answers = 0

    def run(self):
        while not self.traffic.ended.wait(PAUSE_SECONDS if self.connection else 0.1):
            try:
                if self.connection is None:
                    self.connect()
                else:
                    self.chance.choice((self.count, self.count, self.send_coins))()
            except (OSError, http.client.HTTPException):
                self.disconnect()
        self.disconnect()

    def connect(self):
        self.connection = self.host.connect()
        self.connection.request("GET", "/readyz")
        self.connection.sock.settimeout(2 * ASK_TIMEOUT_MS / 1000)
        response = self.connection.getresponse()
        response.read()
        if response.status != 200:
            self.disconnect()

    def disconnect(self):
        if self.connection is not None:
            self.connection.close()
            self.connection = None

    def ask(self, name, message, body):
        """The answer, or None."""
        text = json.dumps({"message": message, "body": body, "timeout_ms": ASK_TIMEOUT_MS})
        self.connection.request("POST", f"/v1/entities/{name}/ask", text, JSON)
        response = self.connection.getresponse()
        text = response.read().decode()
        if response.will_close:
            self.disconnect()
        if response.status == 200:
            self.answers += 1
            return json.loads(text)
        detail = json.loads(text)["detail"]
        found = self.traffic.refusals if response.status in (503, 504) else self.traffic.wrong
        found.append(Refusal(self.host.name, f"{response.status} {detail}"))
        return None

    def count(self):
        name, message = self.chance.choice(COUNTERS), self.chance.choice(("add", "look"))
        counter = self.traffic.counters[name]
        least = counter.begin(message)
        answer = self.ask(name, message, {"by": 1} if message == "add" else {})
        wrong = answer and counter.end(message, least, answer["changes"])
        if wrong:
            self.traffic.wrong.append(f"{name} at {self.host.name}: {wrong}")

    def send_coins(self):
        kind, entity = self.chance.choice(ACCOUNTS).split("/")
        order = {"type": kind, "id": entity, "coins": self.chance.randint(1, 9)}
        order["times"] = self.chance.choice([1, 1, 1, 20])
        if self.chance.random() < 0.2:
            order["then"] = "return"
        self.ask(self.chance.choice(ACCOUNTS), "send", order)


class Traffic:
    """Of the hosts of `shards`, a SharedShards. It runs while it is entered."""

    def __init__(self, shards):
        self.shards = shards
        self.counters = {name: Counter() for name in COUNTERS}
        self.refusals = []
        self.wrong = []
        self.ended = threading.Event()
        self.clients = {host: Client(self, host) for host in shards.cluster.hosts}

    def __enter__(self):
        for client in self.clients.values():
            client.start()
        return self

    def __exit__(self, failure, *_):
        self.ended.set()
        for client in self.clients.values() if failure is None else ():
            client.join()

    def run_on(self, hosts, count=30):
        """Until the client of each of these hosts has had so many answers more, and none was wrong."""
        wanted = {host: self.clients[host].answers + count for host in hosts}

        def are_answered():
            return self.wrong or all(self.clients[host].answers >= wanted[host] for host in hosts)

        self.shards.wait(are_answered, "clients are answered")
        assert not self.wrong, f"{self.wrong[:3]}; {self.shards}{self.shards.logs()}"

    def look(self, name):
        def answer():
            code, state = self.shards.anyone().ask(*name.split("/"), "look")
            return code == 200 and state

        return self.shards.wait(answer, f"{name} answers")

    def settled_books(self):
        """What all accounts say once as many coins have come as were sent."""
        books = {}

        def is_settled():
            # Accounts are asked one after the other: only two equal readings show one moment.
            before = dict(books)
            books.update({name: self.look(name) for name in ACCOUNTS})
            sent, got = (sum(book[what] for book in books.values()) for what in ("sent", "got"))
            waiting = sum(lane["tells"] for host in self.shards.running for lane in host.status()["lanes"])
            return books == before and sent == got and waiting == 0

        self.shards.wait(is_settled, "each coin that was sent has come once")
        return books.values()

    def check(self):
        """Requires: the clients have ended."""
        for name, counter in self.counters.items():
            wrong = counter.end("look", counter.highest, self.look(name)["changes"])
            self.wrong += [f"{name}: {wrong}"] if wrong else []
        assert not self.wrong, f"{self.wrong[:3]}; {self.shards}{self.shards.logs()}"
        books = self.settled_books()
        assert sum(book["sent"] for book in books) > 0, "no coin was sent"
        assert sum(book["coins"] for book in books) == COINS * len(ACCOUNTS), f"{books}; {self.shards}"
        assert not any(book["wrong"] for book in books), f"coins out of order: {books}; {self.shards}"
