"""Random changes to the entities of catalog_module.cpp, and an oracle of their rows."""

import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import random
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from waiting import wait_until  # noqa: E402

MODULES = {version: os.environ[f"SHOAL_CATALOG_{version}_MODULE"] for version in (1, 2)}
DURABILITIES = {"bare": "state", "stated": "state", "evented": "events"}
# Asks change the first two groups, and tells the third, so the order between the two does not matter.
GROUPS = ["cold", "hot", "told"]
COLD_ROWS = 400
SECONDS = 120
SEED = int(os.environ.get("SHOAL_TEST_SEED") or random.SystemRandom().randrange(1 << 32))


def tables(journal=None, **each_type):
    return {
        "modules": [{"path": MODULES[1]}],
        "journal": {"lease": "200ms", "checkpoint_size": "1MiB", **(journal or {})},
        **{f"types.{name}": {"durability": kind, **each_type} for name, kind in DURABILITIES.items()},
    }


def step(verb, group, first, count=1, amount=0, size=0):
    return {"verb": verb, "group": group, "first": first, "count": count, "amount": amount, "bytes": size}


class Entity:
    """The client and the oracle of one entity. `hosts()` returns those that run. Not thread safe."""

    def __init__(self, hosts, kind, name):
        self.hosts, self.kind, self.name = hosts, kind, name
        self.chance = random.Random(f"{SEED} {kind} {name}")
        self.items, self.number, self.counted = {}, 0, 0

    def __str__(self):
        return f"{self.kind}/{self.name} at change {self.number}, seed {SEED}"

    def ask(self, message, body):
        """Repeats the ask until the entity has answered it. Returns the status and the text."""
        answer = None

        def is_answered():
            nonlocal answer
            try:
                connection = random.choice(self.hosts()).begin_ask(self.kind, self.name, message, body)
                with contextlib.closing(connection):
                    response = connection.getresponse()
                    answer = response.status, response.read().decode()
            except (OSError, http.client.HTTPException) as error:
                answer = 503, repr(error)
            return answer[0] not in (503, 504)

        wait_until(is_answered, lambda: f"{self} answers {message}: {answer}", SECONDS)
        return answer

    def change(self, steps, told=(), end="plain"):
        body = {"number": self.number + 1, "steps": steps, "told": list(told), "end": end}
        code, text = self.ask("change", body)
        if end == "fail":
            assert "fails as planned" in text, f"{self}: {code} {text}"
            return
        assert code == 204, f"{self}: {code} {text}"
        self.number += 1
        self.counted += end == "count" and self.kind != "bare"
        for one in (*steps, *told):
            for key in ((one["group"], one["first"] + offset) for offset in range(one["count"])):
                total, size = self.items.pop(key, (0, 0))
                if one["verb"] == "put":
                    self.items[key] = one["amount"], one["bytes"]
                elif one["verb"] == "add":
                    self.items[key] = total + one["amount"], size

    def random_step(self, group, keys):
        chance = self.chance
        verb, size = chance.choice(["put", "add", "erase"]), chance.choice([0, 10, 3_000])
        return step(verb, group, chance.choice(keys), chance.randint(1, 3), chance.randint(1, 999), size)

    def change_at_random(self):
        chance = self.chance
        steps = [self.random_step("hot", range(-10, 10)) for _ in range(chance.randrange(5))]
        steps.append(self.random_step("cold", range(COLD_ROWS)))
        told = [self.random_step("told", range(4)) for _ in range(chance.choice([0, 6]))]
        if told:  # `check` sees from this row that all tells have arrived
            told.append(step("put", "told", -1, amount=self.number + 1))
        self.change(steps, told, chance.choice(["plain", "count", "count", "fail", "passivate", "stop"]))

    def fill(self):
        """Adds enough rows for a checkpoint to take several steps."""
        self.change([step("put", "cold", 0, COLD_ROWS, self.number, 800)])

    def erase(self):
        """Requires: no tell is under way, as after `check`."""
        assert self.ask("erase", {})[0] == 204, str(self)
        self.items, self.number, self.counted = {}, 0, 0

    def check(self, first=-100, end=2 * COLD_ROWS):
        """Compares the rows whose keys are in the range. Only those that tells change may be late."""
        items = [row for row in self.items.items() if row[0][0] in GROUPS and first <= row[0][1] < end]
        wanted = {f"{group} {key} {total} {size}" for (group, key), (total, size) in items}
        recent = list(range(max(1, self.number - 4), self.number + 1))
        wrong = None

        def is_equal():
            nonlocal wrong
            code, text = self.ask("dump", {"from": first, "before": end, "groups": GROUPS})
            assert code == 200, f"{self}: {code} {text}"
            found = json.loads(text)
            assert (found["counted"], found["recent"]) == (self.counted, recent), f"{self}: {text[:200]}"
            wrong = sorted(wanted.symmetric_difference(found["items"]))
            assert all(line.startswith("told") for line in wrong), f"{self}: {len(wrong)} rows: {wrong[:20]}"
            return not wrong

        wait_until(is_equal, lambda: f"{self}: the rows {wrong} differ", SECONDS)


class Catalog:
    """`count` entities of each type, each with a client thread of its own."""

    def __init__(self, hosts, count):
        self.entities = [Entity(hosts, kind, f"e{n}") for kind in DURABILITIES for n in range(count)]

    def each(self, action, meanwhile=lambda: None):
        with concurrent.futures.ThreadPoolExecutor(len(self.entities)) as pool:
            futures = [pool.submit(action, entity) for entity in self.entities]
            meanwhile()
            for future in futures:
                future.result()

    def check(self):
        self.each(Entity.check)

    def change_during(self, event):
        """Changes all entities before, during and after `event()`, and then checks them."""
        has_begun, has_ended = threading.Semaphore(0), threading.Event()

        def change(entity):
            try:
                for _ in range(5):
                    entity.change_at_random()
            finally:
                has_begun.release()
            while not has_ended.wait(0.01):
                entity.change_at_random()
            entity.change_at_random()

        def run_event():
            try:
                for _ in self.entities:
                    has_begun.acquire()
                event()
            finally:
                has_ended.set()

        self.each(change, run_event)
        self.check()
