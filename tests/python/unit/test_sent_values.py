"""Goal: a body or a reply arrives as it was sent, or the sender's turn fails. Method: one case for each trap
in each way of sending; Hypothesis compares the check of classes with a round trip."""

import dataclasses
import math
from collections import deque
from collections.abc import Callable
from datetime import UTC, datetime
from decimal import Decimal
from typing import Annotated, Any, Literal

import hypothesis
import hypothesis.strategies as st
import msgspec
import numpy
import pytest

import shoal
from shoal._assignable import is_assignable
from shoal._codec import encode
from shoal._method import Parameter
from shoal.testing import Kit

KitOf = Callable[..., Kit]
NOON = datetime(2025, 1, 1, 12, tzinfo=UTC)


@dataclasses.dataclass
class Order:
    details: dict[Any, Any]
    stops: list[Any]


@dataclasses.dataclass
class Gift(Order):
    receiver: str


class Point(msgspec.Struct):
    x: float
    label: str | None = None
    next: "Point | None" = None


def with_attribute(order: Order) -> Order:
    vars(order)["note"] = "fragile"
    return order


def relay(kit_of: KitOf, way: str, hint: Any, value: object) -> list[object]:
    """Send the value, and return what has arrived."""
    arrived: list[object] = []

    def receive(self: object, ctx: shoal.Context, body: Any) -> None:
        arrived.append(body)

    def replied(self: object, ctx: shoal.Context, reply: Any) -> None:
        if way.endswith("reply"):
            arrived.append(reply)

    def get(self: object, ctx: shoal.Context) -> Any:
        return value

    def send(self: Any, ctx: shoal.Context) -> None:
        if way.endswith("reply"):
            ctx.ask(cls.get, "other", then=self.replied)
        elif way == "ask":
            ctx.ask(cls.receive, "other", value, then=self.replied)
        else:
            ctx.tell("relay.receive" if way == "string" else cls.receive, "other", value)

    receive.__annotations__["body"], replied.__annotations__["reply"] = hint, hint | None
    if way == "reply":
        get.__annotations__["return"] = hint
    body = {"get": shoal.handler(get), "send": shoal.handler(send), "replied": shoal.on_reply(replied)}
    body["receive"] = shoal.handler(format="msgpack" if way == "msgpack" else "json")(receive)
    metaclass: Any = type(shoal.Entity)
    cls: Any = metaclass("Relay", (shoal.Entity,), body)
    kit_of(cls).send(cls.send, "r")
    return arrived


DECLARED = ["tell", "msgpack", "ask", "reply"]
UNDECLARED = ["string", "undeclared reply"]


@pytest.mark.parametrize("way", DECLARED + UNDECLARED)
@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Order, Order({"a": 1}, [2, [3]])),
        (Point, Point(1.5, "a", Point(2.5))),
        (Decimal, Decimal("1.50")),
        (datetime, NOON),
        (dict[str, int], {"a": 1}),
        (int, 0),
    ],
)
def test_a_faithful_value_arrives(kit_of: KitOf, way: str, hint: Any, value: object) -> None:
    assert repr(relay(kit_of, way, hint, value)) == repr([value])


@pytest.mark.parametrize("way", DECLARED + UNDECLARED)
@pytest.mark.parametrize(
    ("hint", "value", "text"),
    [
        (Order, Order({7: 1}, []), r"`\$.details.keys\(\)` has the class int.*annotate it"),
        (Order, Order({"a": Decimal(1)}, []), r"`\$.details\[...\]` has the class Decimal"),
        (Order, Order({}, [("JFK", 3)]), r"`\$.stops\[0\]` has the class tuple"),
        (Order, with_attribute(Order({}, [])), "has no field 'note'"),
        (Point, Point(2**53 + 1), r"`\$.x` is an int that a float would round"),
        (Point, Point(True), r"got `bool` - at `\$.x`: send a value of the annotated type"),
        (dict[str, Any], {"at": NOON}, "has the class datetime"),
    ],
)
def test_an_unfaithful_value_fails(kit_of: KitOf, way: str, hint: Any, value: object, text: str) -> None:
    with pytest.raises(TypeError, match=f"would not arrive as it was sent: .*{text}"):
        relay(kit_of, way, hint, value)


@pytest.mark.parametrize("way", DECLARED)
@pytest.mark.parametrize(
    ("hint", "value"), [(Order, Gift({}, [], "ada")), (Point, {"x": 1.0}), (deque[int], [1])]
)
def test_another_class_than_the_annotated_fails(kit_of: KitOf, way: str, hint: Any, value: object) -> None:
    with pytest.raises(TypeError, match=f"has the class {type(value).__name__}, but would come back as"):
        relay(kit_of, way, hint, value)


@pytest.mark.parametrize("way", ["reply", *UNDECLARED])
@pytest.mark.parametrize(("hint", "value"), [(Point, Point(math.nan)), (list[float | None], [math.inf])])
def test_nan_never_becomes_none(kit_of: KitOf, way: str, hint: Any, value: object) -> None:
    with pytest.raises(TypeError, match="NaN"):
        relay(kit_of, way, hint, value)


@pytest.mark.parametrize("way", DECLARED + UNDECLARED)
def test_a_scalar_of_numpy_arrives_as_the_built_in_one(kit_of: KitOf, way: str) -> None:
    assert repr(relay(kit_of, way, float, numpy.float32(0.5))) == "[0.5]"


def test_the_receiver_must_declare_what_is_sent(kit_of: KitOf) -> None:
    class Shop(shoal.Entity):
        @shoal.handler
        def get(self, ctx: shoal.Context) -> Gift:
            return Gift({}, [], "ada")

        @shoal.handler
        def send(self, ctx: shoal.Context) -> None:
            handler: Any = Shop.get
            ctx.tell(handler, "other", 5)

        @shoal.handler
        def fetch(self, ctx: shoal.Context) -> None:
            ctx.ask(Shop.get, "other", then=self.fetched)

        @shoal.on_reply
        def fetched(self, ctx: shoal.Context, order: Order) -> None:
            pass

    with pytest.raises(TypeError, match="would not get the body: add a parameter"):
        kit_of(Shop).send(Shop.send, "s")
    with pytest.raises(TypeError, match=r"`order` of .*fetched.*annotate it with the return type of .*get"):
        kit_of(Shop).send(Shop.fetch, "s")


def test_assignable_annotations() -> None:
    kept: list[tuple[Any, Any]] = [(int, float), (Order | None, Order), (Literal["a"], str), (Any, Order)]
    kept += [(dict[str, list[int]], Any), (list[int], list), (tuple[int, ...], tuple[float, ...])]
    changed: list[tuple[Any, Any]] = [(Gift, Order), (Order, Any), (Decimal, str), (dict[int, int], dict)]
    changed += [(list[datetime], list), (tuple[int, int], list[int]), (list[Gift], list[Order])]
    assert [pair for pair in kept + changed if is_assignable(*pair)] == kept


SCALARS = st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=2)
VALUES = st.recursive(
    SCALARS | st.datetimes(timezones=st.sampled_from([None, UTC])),
    lambda inner: st.one_of(
        st.lists(inner, max_size=2),
        st.dictionaries(SCALARS, inner, max_size=2),
        st.builds(Point, inner, SCALARS, st.none() | inner),
        st.builds(Order, inner, inner),
    ),
    max_leaves=4,
)
HINTS = [Any, float, int | float, bool | int, datetime | None, list[float], dict[str, Any], Point, Order]
HINTS += [Annotated[int, msgspec.Meta(gt=0)], Annotated[list[Any], msgspec.Meta(max_length=1)], numpy.float32]
PARAMETERS = [Parameter(hint, "the body", None, "json") for hint in HINTS]


@hypothesis.settings(
    max_examples=500,
    deadline=None,
    database=None,
    derandomize=True,
    suppress_health_check=list(hypothesis.HealthCheck),
)
@hypothesis.given(VALUES)
def test_a_plain_value_survives_the_round_trip(value: object) -> None:
    for parameter in PARAMETERS:
        if parameter.is_plain(value):
            parameter.check_sent(value, encode(value))


def test_common_values_need_no_round_trip() -> None:
    for value in (Point(1.5, "a", Point(2)), Order({"a": 1}, [2]), NOON):
        assert Parameter(type(value), "the body", None, "json").is_plain(value)
