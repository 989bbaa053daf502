"""Keeps the same devices in several types and in a model, and compares the answers to random queries."""

import json
import operator
import os
import pathlib
import random
import subprocess
import sys
import urllib.parse

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / at) for at in ("kafka", "python", "process/cluster", "process/ingress")]

import environment  # noqa: E402

SEED = int(os.environ.get("SHOAL_TEST_SEED") or random.SystemRandom().randrange(1 << 32))
CPP = [os.environ[f"SHOAL_DEVICES_{version}_MODULE"] for version in (1, 2)]
SHARDS = 5
INDEXES = ["status", "delay", "place.load"]
# Strings that differ only beyond the indexed length are equal in an order, but not in a condition.
VALUES = {
    "status": ["", "\0", "\1a", "off", "offline", "online", "ü\n", "15", "x" * 300 + "a", "x" * 300 + "b"],
    "delay": [None, 0, -1, 2**53, 2**53 + 1, 2**63 - 1, -(2**63) + 1, *range(-40, 40, 3)],
    "place.airport": ["EWR", "JFK", "LGA"],
    "place.load": [0, -0.5, 0.1, 1, 2.5, 1e300, -1e-300],
}
OPERATORS = {"=": "eq", "!=": "ne", "<": "lt", "<=": "le", ">": "gt", ">=": "ge"}
PYTHON = """
import dataclasses

import shoal


@dataclasses.dataclass
class Place:
    airport: str = ""
    load: float = 0


@dataclasses.dataclass
class Reading:
    status: str = ""
    delay: int | None = None
    place: Place = dataclasses.field(default_factory=Place)


@dataclasses.dataclass
class Put:
    reading: Reading
    then: str


def put(device, ctx, put):
    if put.then == "read":
        return
    device.status, device.delay, device.place = put.reading.status, put.reading.delay, put.reading.place
    if put.then == "fail":
        raise RuntimeError("fails as planned")
    if put.then == "erase":
        ctx.erase()


def migrate(old: Reading) -> "Stated":
    return Stated(status=old.status, delay=old.delay and -old.delay, place=old.place)


def revert(new: "Stated") -> Reading:
    return Reading(status=new.status, delay=new.delay and -new.delay, place=new.place)
"""
PYTHON_TYPE = """

class {}:
    status: str = ""
    delay: int | None = None
    place: Place = shoal.field(default_factory=Place)

    @shoal.handler(name="put")
    def take(self, ctx: shoal.Context, message: Put) -> None:
        put(self, ctx, message)
"""


def python_modules(folder):
    """Packs the twins of the two versions of devices_module.cpp, with only `stated` and `plain`."""
    environment.activate()
    modules = []
    for version, older in (
        (1, ""),
        (2, ", older=[shoal.Version(1, Reading, migrate=migrate, revert=revert)]"),
    ):
        source = folder / str(version) / "devices.py"
        source.parent.mkdir()
        types = PYTHON_TYPE.format(f"Stated(shoal.Entity{older})") + PYTHON_TYPE.format("Plain(shoal.Entity)")
        source.write_text(PYTHON + types, encoding="utf-8")
        modules.append(str(environment.pack(source, source.with_suffix(".shoal"))))
    return modules


def tables(module, kinds, indexes=INDEXES, **more):
    """`plain` has no index. `more` has further settings of all types."""
    types = {
        f"types.{kind}": {
            "durability": "events" if kind == "evented" else "state",
            "shards": SHARDS,
            "indexes": [] if kind == "plain" else indexes,
            **more,
        }
        for kind in kinds
    }
    others = ("stated", "plain", "pooled", "evented", "gadget", "bare") if str(module).endswith(".so") else ()
    volatile = {f"types.{kind}": {"durability": "none", "shards": SHARDS} for kind in others}
    return {"modules": [{"path": module}], **volatile, **types}


def get(host, kind, **parameters):
    return host.get(f"/v1/listing/{kind}?" + urllib.parse.urlencode(parameters, doseq=True))


def page(host, kind, **parameters):
    """The lines and the trailer. Waits while a shard is unavailable."""

    def answer():
        code, text = get(host, kind, **parameters)
        assert code in (200, 503), (code, text)
        return code == 200 and text

    *lines, trailer = map(json.loads, host.wait(answer, "the page is listed").rstrip("\n").split("\n"))
    return lines, trailer


def pages(host, kind, **parameters):
    """The lines of all pages, and their trailers."""
    lines, trailers = [], []
    while not trailers or trailers[-1]["next"]:
        more, trailer = page(host, kind, **parameters, cursor=[one["next"] for one in trailers[-1:]])
        assert len(more) <= parameters.get("limit", 10_000)
        lines += more
        trailers.append(trailer)
    return lines, trailers


def wait_indexed(host, kind, field="delay"):
    host.wait(lambda: page(host, kind, order=field, limit=1)[1]["index"] == field, f"{kind} has its index")


def import_states(host, kind, states):
    lines = "".join(json.dumps({"id": name, "state": state}) + "\n" for name, state in states.items())
    words = [os.environ["SHOAL_BINARY"], "entity", "import", kind, "-", "--overwrite", "--yes"]
    words += ["--management", f"127.0.0.1:{host.port}"]
    done = subprocess.run(words, input=lines, text=True, capture_output=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr + host.log()


def state_of(status="", delay=None, airport="", load=0):
    return {"status": status, "delay": delay, "place": {"airport": airport, "load": load}}


def value_at(state, path):
    for name in path.split("."):
        state = state[name]
    return state


def holds(state, field, symbol, value):
    own = value_at(state, field)
    return (own is not None or symbol in ("=", "!=")) and getattr(operator, OPERATORS[symbol])(own, value)


def sort_key(value):
    return value is not None, value.encode()[:254] if isinstance(value, str) else value or 0


class Devices:
    """`anyone` returns a running host. All types have the same states as `model`."""

    def __init__(self, anyone, kinds):
        self.anyone = anyone
        self.kinds = kinds
        self.chance = random.Random(SEED)
        self.model = {}
        self.served = set()  # (type, whether an index has served it)
        print(f"SHOAL_TEST_SEED={SEED}", file=sys.stderr, flush=True)

    def some_state(self):
        return state_of(*map(self.chance.choice, VALUES.values()))

    def some_id(self):
        return f"d{self.chance.randrange(300)}"

    def turn(self):
        name, state = self.some_id(), self.some_state()
        then = self.chance.choice(["", "", "", "passivate", "erase", "fail", "read"])
        for kind in self.kinds:
            code, reply = self.anyone().ask(kind, name, "put", {"reading": state, "then": then})
            assert code == (500 if then == "fail" else 204), (code, reply)
        if then == "erase":
            self.model.pop(name, None)
        elif then in ("", "passivate"):
            self.model[name] = state

    def command(self, verb, *words):
        for kind in self.kinds:
            code, out, err = self.anyone().shoal("entity", verb, kind, *words)
            assert code == 0, out + err

    def erase(self):
        name = self.chance.choice(sorted(self.model))
        self.command("erase", name)
        del self.model[name]

    def edit(self):
        name, delay = self.chance.choice(sorted(self.model)), self.chance.choice(VALUES["delay"][1:])
        self.command("set", name, "--patch", json.dumps({"delay": delay}), "--yes")
        self.model[name] = self.model[name] | {"delay": delay}

    def load(self, count=100):
        states = {self.some_id(): self.some_state() for _ in range(count)}
        for kind in self.kinds:
            import_states(self.anyone(), kind, states)
        self.model |= states

    def migrated(self):
        """The other version has negated the delays of `stated`. The other types follow."""
        self.model = {
            name: one | {"delay": one["delay"] and -one["delay"]} for name, one in self.model.items()
        }
        for kind in set(self.kinds) - {"stated"}:
            import_states(self.anyone(), kind, self.model)

    def change(self):
        for _ in range(self.chance.randrange(12)):
            self.turn()
        self.chance.choices([self.turn, self.erase, self.edit, self.load], [6, 1, 1, 1])[0]()

    def some_query(self):
        conditions = []
        for field in self.chance.choices(list(VALUES), k=self.chance.choice([0, 1, 1, 1, 2, 3])):
            value = self.chance.choice(VALUES[field])
            symbols = ["=", "!="] if value is None else ["=", "=", *OPERATORS]
            conditions.append((field, self.chance.choice(symbols), value))
        query = {"where": [field + symbol + json.dumps(value) for field, symbol, value in conditions]}
        if not conditions or self.chance.random() < 0.5:
            query |= {
                "order": self.chance.choice(list(VALUES)),
                "descending": self.chance.choice(["true", "false"]),
            }
        if self.chance.random() < 0.2:
            query["prefix"] = "d1"
        return conditions, query | {"limit": self.chance.choice([7, 40, 10_000]), "states": "true"}

    def check(self, count=4):
        for _ in range(count):
            conditions, query = self.some_query()
            expected = {
                name: state
                for name, state in self.model.items()
                if name.startswith(query.get("prefix", "")) and all(holds(state, *one) for one in conditions)
            }
            orders = [self.check_type(kind, query, expected) for kind in self.kinds]
            assert all(order == orders[0] for order in orders), (
                f"an index and a scan differ in order: {query}"
            )

    def check_type(self, kind, query, expected):
        """Returns the ids in their order."""
        lines, trailers = pages(self.anyone(), kind, **query)
        found = {line["id"]: line["state"] for line in lines}
        wrong = {name: (found.get(name), expected.get(name)) for name in {*found, *expected}}
        wrong = {name: both for name, both in wrong.items() if both[0] != both[1]}
        assert not wrong and len(lines) == len(expected), f"{kind} {query} {trailers}: {wrong}"
        self.served |= {(kind, bool(trailer["index"])) for trailer in trailers}
        if "order" in query:
            keys = [sort_key(value_at(line["state"], query["order"])) for line in lines]
            assert keys == sorted(keys, reverse=query["descending"] == "true"), f"{kind} {query}"
        elif query["where"]:
            counted = pages(self.anyone(), kind, **query | {"states": "false", "count": "true"})[1]
            assert sum(trailer["entities"] for trailer in counted) == len(expected), f"{kind} {query}"
        return list(found)

    def check_indexed(self):
        """Checks at once, and again when the indexes serve the queries."""
        self.check()
        for kind in set(self.kinds) - {"plain"}:
            wait_indexed(self.anyone(), kind)
        self.check()
