"""Goal: mistakes in a type are refused, and no stored field is dropped. Method: one small class per case."""

import json
import sys
import types
from dataclasses import dataclass
from datetime import timedelta

import attrs
import cards
import msgspec
import pytest
import shoal
from shoal._entity_type import FIRST_MESSAGE_TURN, EntityType, entity_types
from shoal._method import crc32c
from shoal._schemas import message_schemas
from shoal._simulated_turn import Input, SimulatedTurn, Stored
from shoal._stored import RowCodec
from shoal.testing import Kit


@attrs.define
class Meter:
    _total: int = 0


@pytest.mark.parametrize(
    ("member", "text"),
    [
        ("count: int", "A.count needs a default"),
        ("count: int = None", r"defaults of A .*got `null` - at `\$.count`"),
        ("counts: dict = __import__('collections').Counter()", r"\$.counts` has the class Counter"),
        ("get: int = 0", "both a field and a method"),
        ("seen = []", "A.seen would be shared by all entities"),
        ("n: int = 1\nclass B(A):\n n = 5", "B.n would be shared"),
        ("n: int = __import__('dataclasses').field(default=1)", "A.n needs shoal.field"),
        ("pairs: dict[tuple[int, int], int] = {}", "keys JSON cannot hold"),
        ("@shoal.handler\n def f(self, ctx): ...\nclass B(A):\n def f(self): ...", "B.f needs the decorator"),
        ("@shoal.handler\n def f(self, ctx, *, a): ...", r"\(self, ctx, body\)"),
        ("lock: complex = 1j", "complex, which cannot be decoded"),
        ("rows: shoal.Deque[int] = shoal.Deque(int)", "remove its annotation"),
        ("meters: list[Meter | None] = []", "Meter, whose private field '_total' would not be stored"),
        ("rows = shoal.Map(int, Meter)", "Meter, whose private field '_total' would not be stored"),
        ("rows = shoal.Map(float, int)", "a key is an int"),
        ("a = shoal.Deque(int); b = shoal.Deque(int, name='a')", "'a' in A must be unique"),
        ("hours = shoal.Windows(int, every=timedelta(1))", "@hours.closed"),
        ("@shoal.handler\n async def f(self, ctx): ...", r"A.f \(<string>:2\) is async"),
        ("@shoal.handler\n def f(self, ctx): yield", "generator"),
        ("@shoal.handler\n def f(self, ctx, a, b): ...", r"\(self, ctx, body\)"),
        ("@shoal.handler\n def f(self, ctx, a: list[complex]): ...", "`a` of A.f .* complex"),
        ("@shoal.on_reply\n def f(self, ctx): ...", r"\(self, ctx, reply, data\)"),
    ],
)
def test_a_bad_declaration_is_refused(member, text):
    module = types.ModuleType("local")
    vars(module).update(shoal=shoal, timedelta=timedelta, Meter=Meter)
    with pytest.raises(TypeError, match=text):
        exec(f"class A(shoal.Entity):\n {member}\n @shoal.handler\n def get(self, ctx): ...", vars(module))
        entity_types(module)


def test_public_fields_of_attrs_and_private_ones_of_dataclasses_are_stored():
    @dataclass
    class Inner:
        _total: int = 0

    @attrs.define
    class Outer:
        inner: Inner

    codec = RowCodec(Outer, "a row")
    assert codec.decode(codec.encode(Outer(Inner(3))))[0] == Outer(Inner(3))


def test_only_the_hooks_that_a_type_uses_are_declared():
    hooks = {one.name: one.declaration()[3:6] for one in entity_types(cards)}
    assert hooks == {"merchant": (0, 0, 1), "card-holder": (0, 1, 0), "card": (1, 0, 1)}
    assert crc32c("123456789") == 0xE3069283


@pytest.mark.parametrize(
    ("table", "text"), [({"bursts": 1}, "no setting 'bursts'"), ({"burst": ""}, "`int`")]
)
def test_bad_settings_are_refused(table, text):
    with pytest.raises(shoal.DecodeError, match=f"types.card.config: .*{text}"):
        Kit(cards, settings={cards.Card: table})


@dataclass
class Leg:
    gate: str | None
    miles: float = 0.0
    unannotated = 0
    __removed__ = ("fax",)


class Trip(shoal.Entity, removed=["nickname"]):
    count: int = 0
    last: Leg | None = None
    legs: list[Leg] = []
    rows = shoal.Map(int, Leg)

    @shoal.handler
    def run(self, ctx, code: bytes):
        exec(code)


TRIP = EntityType(Trip)


def run(code, state="{}", rows=None):
    turn = SimulatedTurn(Input("trip", b"t", "run"), Stored(rows=rows or []), 0, ())
    return json.loads(TRIP.turns[FIRST_MESSAGE_TURN](turn, TRIP.load(1, state.encode()), code.encode()))


def test_unknown_fields_are_preserved_unless_they_are_removed():
    state = '{"new": [18446744073709551615], "nickname": "", "last": {"toll": 1, "fax": 2}}'
    wanted = {"count": 1, "last": {"gate": None, "miles": 0, "toll": 1}, "legs": [], "new": [2**64 - 1]}
    assert run("self.count = 1", state) == wanted
    assert run("self.count = 1; self.last = None", state) == wanted | {"last": None}
    assert json.loads(TRIP.parse(b'{"count": 1}', TRIP.load(1, state.encode()))) == wanted | {"last": None}


def test_a_decoded_dataclass_is_encoded_with_its_defaults():
    assert run("", '{"last": {"gate": "A"}}')["last"] == {"gate": "A", "miles": Leg.miles}


def test_a_row_keeps_its_unknown_fields_and_is_written_only_if_it_changes():
    stored = msgspec.msgpack.encode({"toll": 1, "miles": 2})
    rows = [(b"rows\0\x20", stored)]
    run("self.rows[0]", rows=rows)
    assert rows[0][1] == stored
    run("self.rows[0].miles += 1", rows=rows)
    assert msgspec.msgpack.decode(rows[0][1]) == {"gate": None, "miles": 3, "toll": 1}


@pytest.mark.parametrize(
    ("version", "state", "text"),
    [(1, b'{"legs": [{"toll": 1}]}', r"legs.\*.toll"), (1, b"\x81", "malformed"), (2, b"{}", "version 2")],
)
def test_an_unreadable_state(version, state, text):
    with pytest.raises(shoal.DecodeError, match=text):
        TRIP.load(version, state)


@pytest.mark.parametrize(
    "code",
    [
        "self.count += 0.5",
        "self.count = object()",
        "self.last = Leg(b'abc')",
        "self.last = Leg(''); self.last.unannotated += 1",
        "self.legs = ()",
        "self.last = Leg('\\ud800')",
        "self.legs.append(self.legs)",
        "self.legs.append({'gate': '', 'toll': 1})",
        "self.legs.append(Leg('')); self.legs[0].mlies = 1",
    ],
)
def test_a_state_that_could_not_be_loaded_fails_the_turn(code):
    with pytest.raises(TypeError, match=r"Trip.run \(test_entity_type.py:\d+\) could not be loaded again"):
        run(code)


def test_keys_that_would_collide_fail_the_turn(kit_of):
    class Counts(shoal.Entity):
        counts: dict = {}

        @shoal.handler
        def add(self, ctx, key):
            self.counts[key] = [1, 2]

    kit = kit_of(Counts)
    kit.send(Counts.add, "c", "7")
    with pytest.raises(TypeError, match=r"\$.counts.* annotate"):
        kit.send(Counts.add, "c", 7)


def test_absent_bodies_replies_and_data(kit_of):
    class Quiet(shoal.Entity, emits=["out"]):
        @shoal.handler
        def go(self, ctx, hops: int = 1) -> Leg | cards.Spend | None:
            if hops:
                ctx.ask(Quiet.go, "other", 0, then=self.done)

        @shoal.on_reply
        def done(self, ctx, reply: bytes | None, data: bytes | None):
            ctx.emit("out", [reply, data])

    kit = kit_of(Quiet)
    kit.ask(Quiet.go, "q")
    assert kit.emitted["out"] == [("q", [None, None])]
    schemas = json.loads(message_schemas([EntityType(Quiet)]))
    assert schemas["types"] == {"quiet": {"go": {"body": {"type": "integer"}}}}
    assert schemas["sinks"] == {"quiet": ["out"]}


def test_sinks_must_be_a_list():
    class Loud(shoal.Entity, emits="out"): ...

    with pytest.raises(TypeError, match="`emits` of Loud must be a list"):
        EntityType(Loud)


def test_an_integer_may_have_a_fraction_of_zero():
    kit = Kit(cards)
    kit.send(cards.CardHolder.set_limit, "c", b"-9007199254740993.00")
    assert kit.state(cards.CardHolder, "c").limit == -9007199254740993
    for body in (b"5.5", b"5.0e-1", b'"5.5"'):
        with pytest.raises(shoal.DecodeError, match="message 'set-limit': Expected `int`"):
            kit.send(cards.CardHolder.set_limit, "c", body)


@pytest.mark.parametrize("changed", ["base", "module"])
def test_other_threads_may_add_attributes_during_a_load(changed):
    class Shared(shoal.Entity):
        pass

    class Counter(Shared):
        @shoal.handler
        def get(self, ctx): ...

    module = types.ModuleType("busy")
    module.Counter = Counter
    owner = Shared if changed == "base" else module

    def interleave(frame, event, argument):
        """Does what another thread could do before each line."""
        if len(vars(owner)) < 200:
            setattr(owner, f"__added_{len(vars(owner))}__", None)
        return interleave

    former = sys.gettrace()
    sys.settrace(interleave)
    try:
        found = entity_types(module)
    finally:
        sys.settrace(former)
    assert [one.name for one in found] == ["counter"]
