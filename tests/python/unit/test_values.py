"""Goal: a value comes back as it went in, or the turn fails. Method: Hypothesis stores random values of
random types; then one case for each trap."""

import collections
import dataclasses
import enum
import json
import math
import typing
import uuid
import zoneinfo
from collections import Counter, OrderedDict, defaultdict, deque
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Annotated, Any

import attrs
import hypothesis
import hypothesis.strategies as st
import msgspec
import numpy
import pandas
import pydantic
import pytest
import shoal
from shoal._entity_type import EntityType
from shoal._schemas import message_schemas, stored_shapes


class Colour(enum.Enum):
    RED = "red"
    BLUE = "blue"


class Payment(pydantic.BaseModel):
    cents: Annotated[int, pydantic.Field(gt=0)]
    email: str = pydantic.Field("", alias="eMail")

    @pydantic.field_validator("email")
    @classmethod
    def lower(cls, text):
        return text.lower()


@pydantic.dataclasses.dataclass
class Refund:
    cents: int = pydantic.Field(1, gt=0)
    email: Annotated[str, pydantic.AfterValidator(str.lower)] = ""


TIMES = st.datetimes(datetime(1700, 1, 1), datetime(2200, 1, 1), timezones=st.just(UTC))
SPANS = st.timedeltas(timedelta(days=-9999), timedelta(days=9999))
NUMBERS = st.integers(-(2**63), 2**63 - 1)
KEYS = [(str, st.text()), (int, NUMBERS), (Colour, st.sampled_from(Colour)), (date, st.dates())]
LEAVES = [
    *KEYS,
    (bool, st.booleans()),
    (float, st.floats()),
    (bytes, st.binary()),
    (Decimal, st.decimals()),
    (uuid.UUID, st.uuids()),
    (datetime, TIMES),
    (time, st.times()),
    (timedelta, SPANS),
    (numpy.float64, st.floats().map(numpy.float64)),
    (numpy.float32, st.floats(width=32).map(numpy.float32)),
    (numpy.int16, st.integers(-99, 99).map(numpy.int16)),
    (numpy.bool_, st.booleans().map(numpy.bool_)),
    (numpy.datetime64, TIMES.map(lambda one: numpy.datetime64(one.replace(tzinfo=None)))),
    (pandas.Timestamp, st.integers(0, 2**62).map(lambda ns: pandas.Timestamp(ns, tz=UTC))),
    (pandas.Timedelta, SPANS.map(pandas.Timedelta)),
    (Payment, st.builds(Payment, cents=st.integers(1, 99), eMail=st.sampled_from(["A@b", ""]))),
    (Refund, st.builds(Refund, st.integers(1, 99))),
]


def composites(inner, key):
    """Returns annotations that contain `inner`, each with a strategy for its values."""
    (hint, values), (key_hint, keys) = inner, key
    lists, dicts = st.lists(values, max_size=3), st.dictionaries(keys, values, max_size=3)
    classes = [
        dataclasses.make_dataclass("Data", [("field", hint)]),
        msgspec.defstruct("Struct", [("field", hint)]),
        typing.NamedTuple("Named", [("field", hint)]),
        attrs.make_class("Attrs", {"field": attrs.field(type=hint)}),
    ]
    classes[-1].__annotations__ = {"field": hint}
    return [
        (hint | None, st.none() | values),
        (list[hint], lists),
        (tuple[hint, ...], lists.map(tuple)),
        (tuple[hint, key_hint], st.tuples(values, keys)),
        (deque[hint], lists.map(deque)),
        (dict[key_hint, hint], dicts),
        (OrderedDict[key_hint, hint], dicts.map(OrderedDict)),
        (
            defaultdict[key_hint, list[hint]],
            st.dictionaries(keys, lists, max_size=2).map(lambda one: defaultdict(list, one)),
        ),
        (Counter[key_hint], st.lists(keys).map(Counter)),
        (set[key_hint], st.sets(keys)),
        *((cls, values.map(cls)) for cls in classes),
    ]


TYPES = st.recursive(
    st.sampled_from(LEAVES),
    lambda inner: st.builds(composites, inner, st.sampled_from(KEYS)).flatmap(st.sampled_from),
    max_leaves=4,
)


def picture(value):
    """Shows every class and value, independently of the SDK's comparison."""
    if isinstance(value, dict):
        return type(value), [(picture(key), picture(one)) for key, one in value.items()]
    if isinstance(value, list | tuple | deque | set):
        return type(value), (sorted(map(repr, value)) if isinstance(value, set) else [*map(picture, value)])
    return type(value), picture(value.field) if hasattr(value, "field") else str(value)


def holder(kit_of, hint, **default):
    """Returns a function that runs `action(entity)` as a turn of a type with such a field and rows."""
    actions = []

    def act(self, ctx):
        actions.pop()(self)

    body = {"__annotations__": {"value": hint if default else hint | None}, "act": shoal.handler(act)}
    body |= {"value": shoal.field(**default or {"default": None}), "rows": shoal.Map(int, hint)}
    cls = type(shoal.Entity)("Holder", (shoal.Entity,), body)
    kit = kit_of(cls)
    json.loads(stored_shapes([EntityType(cls)]))
    return lambda action: (actions.append(action), kit.send(cls.act, "h"))


@hypothesis.settings(
    max_examples=400,
    deadline=None,
    database=None,
    derandomize=True,
    suppress_health_check=list(hypothesis.HealthCheck),
)
@hypothesis.given(TYPES, st.data())
def test_random_values_come_back_with_their_classes(kit_of, kind, data):
    value, turn, seen = data.draw(kind[1]), holder(kit_of, kind[0]), []
    turn(lambda entity: (setattr(entity, "value", value), entity.rows.update({0: value})))
    turn(lambda entity: seen.extend([entity.value, entity.rows[0]]))
    assert list(map(picture, seen)) == [picture(value)] * 2


@dataclasses.dataclass
class Point:
    x: int = 0


@dataclasses.dataclass
class Derived(Point):
    pass


@pytest.mark.parametrize(
    ("hint", "value", "text"),
    [
        (
            dict[str, int],
            Counter("a"),
            "class Counter, but would come back as dict: annotate it as a Counter",
        ),
        (dict, {"a": defaultdict(int)}, "class defaultdict"),
        (dict, {"a": {1}}, "class set, but would come back as list"),
        (Any, [Point()], "class Point"),
        (Any, math.inf, "class float"),
        (list[int], (1,), "class tuple"),
        (list[float], numpy.ones(2), r"class ndarray.*tolist"),
        (list[Point], [Derived()], "class Derived"),
        (int, enum.IntEnum("Level", "LOW").LOW, "class Level"),
        (Decimal, 5, "class int"),
        (float, 2**53 + 1, "an int that a float would round"),
        (deque[int], deque(maxlen=2), "maxlen"),
        (defaultdict[str, int], defaultdict(lambda: 5), "default_factory"),
        (datetime, datetime(2025, 1, 1, tzinfo=zoneinfo.ZoneInfo("Europe/Paris")), "lose its time zone"),
        (datetime, pandas.Timestamp(1), "class Timestamp"),
        (datetime, numpy.datetime64(1, "ns"), "class datetime64"),
        (Payment, Payment.model_construct(cents=-1, email=""), "greater than 0"),
        (Payment, Payment.model_construct(cents=1, email="A"), r"email` would come back as a different str"),
    ],
)
def test_an_unfaithful_value_fails_the_turn(kit_of, hint, value, text):
    turn = holder(kit_of, hint)
    for action in (
        lambda entity: setattr(entity, "value", value),
        lambda entity: entity.rows.update({0: value}),
    ):
        if value is not math.inf or "setattr" in action.__code__.co_names:  # MessagePack has infinity
            with pytest.raises(TypeError, match=text):
                turn(action)
    turn(lambda entity: pytest.fail("it was stored") if entity.value is not None else None)


def test_the_error_has_the_field_and_its_line(kit_of):
    class Words(shoal.Entity):
        seen: dict[str, int] = {}

        @shoal.handler
        def add(self, ctx):
            self.seen = Counter()
            return len(self.seen)

    line = Words.add.__code__.co_firstlineno + 2
    with pytest.raises(TypeError, match=rf"test_values.py:{line}\).*`\$.seen` has the class Counter"):
        kit_of(Words).send(Words.add, "w")


@pytest.mark.parametrize(
    ("hint", "value", "wanted"),
    [
        (float, numpy.float32(0.5), 0.5),
        (float, 3, 3.0),
        (dict[int, Any], {numpy.int64(1): numpy.bool_(True)}, {1: True}),
        (datetime, pandas.Timestamp("2025-01-01", tz="UTC"), datetime(2025, 1, 1, tzinfo=UTC)),
        (datetime, numpy.datetime64("2025-01-01T00:00:00", "ns"), datetime(2025, 1, 1, tzinfo=UTC)),
        (list[datetime | None], [pandas.NaT, pandas.NA], [None, None]),
    ],
)
def test_a_scalar_of_numpy_or_pandas_becomes_the_annotated_type(kit_of, hint, value, wanted):
    turn, seen = holder(kit_of, hint), []
    turn(lambda entity: setattr(entity, "value", value))
    turn(lambda entity: seen.append(entity.value))
    assert picture(seen[0]) == picture(wanted)


def test_a_default_supplies_maxlen_and_default_factory(kit_of):
    turn, seen = holder(kit_of, deque[int], default_factory=lambda: deque(maxlen=2)), []
    for number in range(4):
        turn(lambda entity, number=number: (entity.value.append(number), seen.append([*entity.value])))
    turn = holder(kit_of, defaultdict[str, float], default_factory=lambda: defaultdict(lambda: math.inf))
    for key in "ab":
        turn(lambda entity, key=key: seen.append(entity.value[key]))
    assert seen[-3:] == [[2, 3], math.inf, math.inf]


def test_entities_share_no_default(kit_of):
    class Text(shoal.Entity):
        words: collections.Counter[str] = Counter()
        point: Point = Point()

        @shoal.handler
        def add(self, ctx):
            self.words.update(["fox", "fox"])
            self.point.x += 1
            return [self.words["fox"], self.point.x]

    kit = kit_of(Text)
    assert [kit.ask(Text.add, id) for id in "aab"] == [[2, 1], [4, 2], [2, 1]]


@dataclasses.dataclass
class Envelope:
    payment: Payment | None = None
    refunds: list[Refund] = dataclasses.field(default_factory=list)


class Limits(pydantic.BaseModel):
    cents: pydantic.PositiveInt = 10


class Account(shoal.Entity, settings=Limits):
    @shoal.handler
    def pay(self, ctx, payment: Payment) -> Payment:
        ctx.tell(Account.wrapped, "other", Envelope(payment))
        return payment

    @shoal.handler
    def refund(self, ctx, refund: Refund) -> str:
        return refund.email

    @shoal.handler
    def either(self, ctx, one: Payment | Limits) -> str:
        return type(one).__name__

    @shoal.handler
    def wrapped(self, ctx, envelope: Envelope) -> None:
        ctx.emit("out", envelope)


def test_pydantic_validates_messages_and_settings(kit_of):
    kit = kit_of(Account)
    assert kit.ask(Account.pay, "a", {"cents": "5", "eMail": "A@B"}) == Payment(cents=5, eMail="a@b")
    assert kit.ask(Account.refund, "a", {"email": "A@B"}) == "a@b"
    assert kit.ask(Account.either, "a", {}) == "Limits"
    kit.send(Account.wrapped, "a", {"refunds": [{"email": "C"}]})
    assert [value for _, value in kit.emitted["out"]] == [
        {"payment": {"cents": 5, "eMail": "a@b"}, "refunds": []},
        {"payment": None, "refunds": [{"cents": 1, "email": "c"}]},
    ]
    bad = {"cents": -5}
    for to, body in (
        (Account.pay, bad),
        (Account.refund, bad),
        (Account.wrapped, {"payment": bad}),
        (Account.wrapped, {"refunds": [bad]}),
    ):
        with pytest.raises(shoal.DecodeError, match=r"greater than 0 - at `\$.cents`"):
            kit.send(to, "a", body)
    for table, text in ((bad, "greater than 0"), ({"cnets": 1}, "no setting 'cnets'")):
        with pytest.raises(shoal.DecodeError, match=text):
            kit_of(Account, settings={Account: table})


def test_pydantic_models_have_schemas():
    document = json.loads(message_schemas([EntityType(Account)]))
    assert document["types"]["account"]["pay"]["body"]["properties"]["cents"]["exclusiveMinimum"] == 0
    assert {"Payment", "Refund", "Limits"} <= document["$defs"].keys()


def test_what_json_dumps_writes_is_accepted(kit_of):
    class Sensor(shoal.Entity):
        values: list[float | None] = []

        @shoal.handler
        def read(self, ctx, values: list[float | None], /):
            self.values += values
            if ctx.record:
                ctx.tell(Sensor.read, "copy", values)

    kit, values = kit_of(Sensor), [math.nan, math.inf, -math.inf, None]
    kit.send(Sensor.read, "s", json.dumps(values).encode())
    assert str(kit.state(Sensor, "s").values) == str(kit.state(Sensor, "copy").values) == str(values)
    assert json.loads(kit.save(Sensor, "s"))["values"] == ["NaN", "Infinity", "-Infinity", None]


def test_formats(kit_of):
    class Reader(shoal.Entity):
        @shoal.handler(format="text")
        def text(self, ctx, line: str):
            ctx.tell(Reader.packed, ctx.id, Point(len(line)))

        @shoal.handler(format="msgpack")
        def packed(self, ctx, point: Point):
            ctx.emit("out", point.x)

        @shoal.handler(format=lambda data: complex(data.decode()))
        def custom(self, ctx, number: complex):
            ctx.emit("out", number.imag)

    kit = kit_of(Reader)
    for to, body in (
        (Reader.text, "é!"),
        (Reader.text, b""),
        (Reader.packed, b"\x81\xa1x\x07"),
        (Reader.custom, b"3j"),
    ):
        kit.send(to, "r", body)
    assert [value for _, value in kit.emitted["out"]] == [2, 0, 7, 3]
    for to in (Reader.text, Reader.packed, Reader.custom):
        with pytest.raises(shoal.DecodeError):
            kit.send(to, "r", b"\xc1")


class Patch(pydantic.BaseModel):
    name: str | None = None
    age: int | None = pydantic.Field(None, alias="Age")
    secret: pydantic.SecretStr | None = None


def test_a_tell_arrives_as_it_was_sent_or_fails(kit_of):
    class Relay(shoal.Entity, settings=Patch):
        @shoal.handler
        def patch(self, ctx, patch: Patch):
            ctx.emit("out", patch.model_dump(mode="json", exclude_unset=True))
            if ctx.record:
                ctx.tell(Relay.patch, "other", patch)
                ctx.tell(Relay.untyped, "other", {"age": ctx.settings.age, "x": math.inf})

        @shoal.handler
        def untyped(self, ctx, body: dict):
            ctx.emit("out", str(body))

    kit = kit_of(Relay, settings={Relay: {"Age": 7}})
    kit.send(Relay.patch, "r", {"Age": None})
    assert [value for _, value in kit.emitted["out"]] == [{"age": None}] * 2 + ["{'age': 7, 'x': inf}"]
    with pytest.raises(TypeError, match=r"\$.secret` is a SecretStr, whose content would be lost"):
        kit.send(Relay.patch, "r", {"secret": "hunter2"})


def test_a_constraint_of_pydantic_is_applied_or_refused(kit_of):
    class Stock(shoal.Entity):
        @shoal.handler
        def add(self, ctx, count: pydantic.PositiveInt): ...

    with pytest.raises(shoal.DecodeError, match="greater than 0"):
        kit_of(Stock).send(Stock.add, "s", -1)
    with pytest.raises(TypeError, match=r"\$.value` has a constraint of pydantic"):
        holder(kit_of, pydantic.PositiveInt, default=1)
    with pytest.raises(TypeError, match="needs a pydantic.RootModel"):
        holder(kit_of, Payment | Limits)
    turn, either = holder(kit_of, pydantic.RootModel[Payment | Limits]), pydantic.RootModel[Payment | Limits]
    turn(lambda entity: setattr(entity, "value", either(Payment(cents=1))))
