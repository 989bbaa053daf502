"""Goal: only a value that would pass its round trip, with the same bytes, can skip it. Method: Hypothesis
spoils a part of a value of a random type; then one case for each trap."""

import copy
import dataclasses
import enum
import math
import random
from collections import Counter
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Annotated, Any, Literal
from uuid import UUID

import hypothesis
import hypothesis.strategies as st
import msgspec
import numpy
import pydantic
import pytest

from shoal._codec import encode_plain
from shoal._method import Parameter
from shoal._round_trip import check_round_trip
from shoal._stored import RowCodec, StateCodec

Colour = enum.Enum("Colour", {"RED": "red", "BLUE": "blue"})
Level = enum.IntEnum("Level", "LOW HIGH")
Kind = tuple[Any, st.SearchStrategy[Any]]


def plainness(hint: Any, *values: object) -> list[bool]:
    """Return whether each value is plain as a state and as a row, and compare those with the round trip."""
    cls = msgspec.defstruct("State", [("value", hint)])
    state, row, found = StateCodec(cls), RowCodec(hint, "a row"), []
    for value in values:
        found += [state.is_plain(cls(value)), row.is_plain(value)]
        if found[-2]:
            stored = encode_plain(cls(value))
            assert stored == state.checked(cls(value))
            assert state.is_plain(state.decode(state.load(stored)))
        if found[-1]:
            check_round_trip(value, row.decode_whole(row.checked(value)))
            assert row.checked(value) == row.encode(value)
    return found


def model(config: Any = None, **fields: Any) -> Any:
    return pydantic.create_model("Model", __config__=config, **fields)


def composite(form: str, inner: Kind) -> Kind:
    hint, values = inner
    if form == "optional":
        return hint | None, st.none() | values
    if form == "list":
        return list[hint], st.lists(values, max_size=2)
    if form in KEYS:
        return dict[KEYS[form][0], hint], st.dictionaries(KEYS[form][1], values, max_size=2)
    fields = [("one", hint), ("other", int | None, None)]
    if form == "model":
        cls = model({"arbitrary_types_allowed": True}, one=hint, other=(int | None, None))
    elif form == "struct":
        cls = msgspec.defstruct("Struct", fields, omit_defaults=True, dict=True)
    else:
        cls = dataclasses.make_dataclass("Data", fields, slots=form == "slots")
    arguments = st.fixed_dictionaries({"one": values}, optional={"other": st.none() | INTEGERS})
    return cls, arguments.map(lambda given: getattr(cls, "model_construct", cls)(**given))


INTEGERS = st.integers(-(2**63) + 1, 2**63 - 1)
LEAVES: list[Kind] = [
    (int, INTEGERS),
    (float, st.floats()),
    (str, st.text()),
    (bool, st.booleans()),
    (datetime, st.datetimes(timezones=st.just(UTC))),
    (date, st.dates()),
    (Decimal, st.decimals()),
    (UUID, st.uuids()),
    (Colour, st.sampled_from(Colour)),
    (Level, st.sampled_from(Level)),
    (Any, INTEGERS | st.floats() | st.text()),
]
KEYS = {"by name": (str, st.text(max_size=2)), "by number": (int, INTEGERS)}
FORMS = st.sampled_from(["model", "dataclass", "slots", "struct", "optional", "list", *KEYS, "model"])
STRANGERS = [
    None,
    True,
    1,
    2**53 + 1,
    2**64,
    -(10**4299),
    0.5,
    math.nan,
    math.inf,
    "",
    "red",
    b"",
    (),
    [],
    {},
]
STRANGERS += [Level.LOW, numpy.float64(1), numpy.str_("a"), Counter(), {True: 1}, datetime(2025, 1, 1)]


def spoiled(value: Any, stranger: object, chance: random.Random) -> Any:
    """Return a copy in which one part is the stranger, or an object has a field more or less."""
    if not value or chance.random() < 0.1:
        return stranger
    if type(value) is list:
        return [*value[:-1], spoiled(value[-1], stranger, chance)]
    if type(value) is dict:
        return value | {(key := next(iter(value))): spoiled(value[key], stranger, chance)}
    if not hasattr(value, "one"):
        return stranger
    value, change = copy.copy(value), chance.choice(["one"] * 6 + ["add", "delete", "both", "move"])
    if change in ("delete", "both") and not isinstance(value, msgspec.Struct):
        del value.other
    if change in ("add", "both") and hasattr(value, "__dict__"):
        vars(value)["more"] = 1
    if change == "move":
        one = value.one
        del value.one
        value.one = one
    if change == "one":
        value.one = spoiled(value.one, stranger, chance)
    return value


@hypothesis.settings(
    max_examples=150,
    deadline=None,
    database=None,
    derandomize=True,
    suppress_health_check=list(hypothesis.HealthCheck),
)
@hypothesis.given(st.sampled_from(LEAVES), st.lists(FORMS, max_size=3), st.integers(), st.data())
def test_a_plain_value_passes_the_round_trip(kind: Kind, forms: list[str], seed: int, data: Any) -> None:
    for form in forms:
        kind = composite(form, kind)
    value, chance = data.draw(kind[1]), random.Random(seed)
    plainness(kind[0], value, *(spoiled(value, stranger, chance) for stranger in STRANGERS * 2))


@dataclasses.dataclass
class Line:
    price: float
    colour: Colour = Colour.RED


class Part(pydantic.BaseModel):
    made: datetime = pydantic.Field(alias="madeAt")
    note: str | None = None
    parts: list["Part"] = []


def test_common_values_are_plain() -> None:
    line, part = Line(0.5), Part(madeAt=datetime(2025, 1, 1, tzinfo=UTC))
    nested = Part.model_validate({"madeAt": "2025-01-01T00:00:00.5Z", "note": None, "parts": [part]})
    flat = model(units=int, note=(str | None, None))
    assert all(plainness(dict[int, list[Line]], {1: [line, line]}))
    assert all(plainness(list[Part], [part, nested]))
    assert all(plainness(flat, flat(units=1), flat(units=1, note=None)))


@dataclasses.dataclass
class Point:
    x: int = 0


class Derived(Point):
    pass


class Counting(Point):
    def __post_init__(self) -> None:
        self.x += 1


class Guarded(Point):
    x = property(lambda self: vars(self)["x"], lambda self, x: vars(self).update(x=x + 1))


class Listed(Point, list[int]):
    pass


class Number(pydantic.BaseModel):
    x: int = 0


class Dumping(Number):
    def model_dump(self, **_: Any) -> dict[str, Any]:
        return {}


class Doubling(Number):
    def __init__(self, x: int) -> None:
        super().__init__(x=2 * x)


class Checking(Number):
    @pydantic.model_validator(mode="after")
    def refuse(self) -> None:
        raise ValueError


class Private(Number):
    _seen: int = 0


@pydantic.dataclasses.dataclass
class Validated:
    x: int = 0


def unvalidated(hint: Any, value: object, **config: Any) -> tuple[Any, object]:
    cls = model(config, x=hint)
    return cls, cls.model_construct(x=value)


def with_slot(name: str) -> tuple[Any, object]:
    object.__setattr__(value := Number(), name, {"more": 1})
    return Number, value


SWAPPED = model(x=(int, pydantic.Field(alias="y")), y=(int, pydantic.Field(alias="x")))


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Point, Derived()),
        *((cls, cls(x=1)) for cls in (Counting, Guarded, Listed, Dumping, Doubling, Private, Validated)),
        (Checking, Checking.model_construct()),
        (Counter[str], {"a": 1}),
        (Annotated[int, msgspec.Meta(gt=0)], 0),
        (Annotated[list[int], msgspec.Meta(max_length=0)], [0]),
        (Annotated[datetime, msgspec.Meta(tz=False)], datetime(2025, 1, 1, tzinfo=UTC)),
        unvalidated(pydantic.PositiveInt, 0),
        unvalidated(Annotated[str, pydantic.AfterValidator(str.lower)], "A"),
        unvalidated(Annotated[str, pydantic.PlainSerializer(str.lower)], "A"),
        unvalidated(Annotated[int, pydantic.Field(exclude=True)], 1),
        unvalidated(Annotated[list[int], pydantic.Field(max_length=0)], [0]),
        unvalidated(dict[pydantic.PositiveInt, int], {0: 0}),
        unvalidated(str | datetime, datetime(2025, 1, 1, tzinfo=UTC)),
        unvalidated(str, "A", str_to_lower=True),
        unvalidated(int, 1, extra="allow"),
        with_slot("__pydantic_extra__"),
        with_slot("__pydantic_private__"),
        (SWAPPED, SWAPPED(x=1, y=2)),
    ],
)
def test_a_value_whose_class_has_rules_is_not_plain(hint: Any, value: object) -> None:
    assert not any(plainness(hint, value))


def test_a_constraint_beside_a_model_is_not_plain() -> None:
    codec = RowCodec(dict[pydantic.PositiveInt, Number], "a row")
    with pytest.raises(msgspec.ValidationError, match="greater than 0"):
        codec.checked({0: Number()})


def test_an_int_is_no_float_if_another_member_of_its_union_takes_it() -> None:
    assert not Parameter(float | Literal[1], "the body", None, "json").is_plain(2)


def test_a_surrogate_is_refused_although_it_is_plain() -> None:
    text = model(text=str).model_construct(text="\ud800")
    for encode in (encode_plain, RowCodec(type(text), "a row").checked):
        with pytest.raises(UnicodeEncodeError):
            encode(text)
