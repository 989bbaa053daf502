"""Goal: a message's field reads each way of writing a value, and a time without a zone keeps its meaning.
Method: the table in sdk/spellings.json, which the C++ SDK's tests use too; turns in the zone of Tokyo."""

import dataclasses
import enum
import json
import pathlib
import time as clock
import typing
from collections import defaultdict, deque
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Annotated, Any
from uuid import UUID

import msgspec
import numpy
import pandas
import pydantic
import pytest

import shoal
from shoal._codec import DECODE_ERRORS, EPOCH, MS, encode_body, from_ms, to_ms
from shoal._entity_type import EntityType
from shoal._method import Parameter
from shoal._row_keys import KeyCodec
from shoal._stored import RowCodec

TABLE = json.loads((pathlib.Path(__file__).parents[3] / "sdk/spellings.json").read_bytes())["types"]
WALL = datetime(2026, 3, 4, 5, 6, 7)
AT = WALL.replace(tzinfo=UTC)
Wall = Annotated[datetime, msgspec.Meta(tz=False)]


@dataclasses.dataclass
class AvroDuration:
    months: int
    days: int
    milliseconds: int


def time_text(value):
    assert value.tzinfo
    return from_ms(to_ms(value)).isoformat(timespec="milliseconds")[:-6].removesuffix(".000") + "Z"


# By the table's types: the annotation, and what makes its value comparable with the table's.
FIELDS = {
    "time": (datetime, time_text),
    "date": (date, lambda value: f"{value}T00:00:00Z"),
    "duration_ms": (timedelta, lambda value: value // MS),
    "time_of_day": (time, lambda value: to_ms(datetime.combine(EPOCH, value, UTC))),
    "int64": (int, int),
    "uint64": (Annotated[int, msgspec.Meta(ge=0)], int),
    "int8": (Annotated[int, msgspec.Meta(ge=-128, le=127)], int),
    "double": (float, float),
    "decimal": (Decimal, str),
    "uuid": (UUID, str),
    "avro_duration": (AvroDuration, dataclasses.asdict),
}


def read(hint, body, format="json"):
    return Parameter(hint, "the body", None, format).decode(body if type(body) is bytes else body.encode())


def packed(text):
    """As the host converts JSON: a real keeps its text."""
    decoder = msgspec.json.Decoder(float_hook=lambda real: msgspec.msgpack.Ext(74, real.encode()))
    return msgspec.msgpack.encode(decoder.decode(text))


@pytest.fixture
def tokyo(monkeypatch):
    with monkeypatch.context() as patch:
        patch.setenv("TZ", "JST-9")
        clock.tzset()
        yield
    clock.tzset()


@pytest.mark.parametrize("kind", TABLE)
def test_each_spelling_has_its_value_or_is_refused(kind, tokyo):
    hint, comparable = FIELDS[kind]
    message = dataclasses.make_dataclass("Message", [("value", hint), ("other", float, 0.0)])
    for text, wanted, _ in TABLE[kind]:
        plain, beside_nan = (f'{{"value":{text}{more}}}' for more in ("", ',"other":"NaN"'))
        for body, format in (plain, "json"), (packed(plain), "msgpack"), (beside_nan, "json"):
            if wanted is None:
                with pytest.raises(msgspec.ValidationError, match=r"at `\$\.value`"):
                    pytest.fail(f"{body} is read as {read(message, body, format)}")
            else:
                assert comparable(read(message, body, format).value) == wanted, body


class Paid(msgspec.Struct, tag=True, rename="camel"):
    paid_at: datetime


class Sent(msgspec.Struct, tag=True):
    paid_at: str


class Row(msgspec.Struct, tag=True, array_like=True):
    at: datetime


class Pair(typing.NamedTuple):
    name: str
    at: datetime


class Entry(typing.TypedDict):
    at: datetime


@dataclasses.dataclass(frozen=True)
class Node:
    at: datetime | None = None
    next: "Node | None" = None


class Model(pydantic.BaseModel):
    at: datetime = pydantic.Field(alias="when")


@pytest.mark.parametrize("text", ["1772600767000", "[2026,3,4,5,6,7]", '"2026-03-04T05:06:07"'])
@pytest.mark.parametrize(
    ("hint", "pattern", "wanted"),
    [
        (datetime | None, "@", AT),
        (list[datetime], "[@]", [AT]),
        (deque[datetime], "[@]", deque([AT])),
        (frozenset[Node], '[{"at":@}]', frozenset([Node(AT)])),
        (tuple[str, datetime], '["1",@]', ("1", AT)),
        (defaultdict[str, list[datetime]], '{"a":[@]}', {"a": [AT]}),
        (Pair, '["1",@]', Pair("1", AT)),
        (Entry, '{"at":@}', {"at": AT}),
        (Sent | Paid, '{"type":"Paid","paidAt":@}', Paid(AT)),
        (Row, '["Row",@]', Row(AT)),
        (
            Node,
            '{"next":' * 6 + '{"at":@}' + "}" * 6,
            Node(None, Node(None, Node(None, Node(None, Node(None, Node(None, Node(AT))))))),
        ),
        (list[Model], '[{"when":@}]', [Model(when=AT)]),
        (tuple[float, datetime], "[Infinity,@]", (float("inf"), AT)),
        (pandas.Timestamp, "@", AT),
        (numpy.datetime64, "@", numpy.datetime64(WALL)),
    ],
)
def test_a_time_is_read_wherever_it_is(hint, pattern, wanted, text, tokyo):
    value = read(hint, pattern.replace("@", text))
    assert value == wanted


def test_unix_seconds_are_refused_with_their_path_but_without_a_key():
    with pytest.raises(msgspec.ValidationError, match=r"in seconds: send .* at `\$\[\.\.\.\]\[0\]\.at`"):
        read(dict[str, list[Node]], '{"secret":[{"at":1772600767}]}')


def test_an_event_time_in_unix_seconds_is_refused_unless_it_is_a_datetime():
    @dataclasses.dataclass
    class Reading:
        at: int | datetime

        def event_time(self):
            return self.at

    class Meter(shoal.Entity):
        @shoal.handler
        def measure(self, ctx, body: Reading):
            pass

    def time_of(text):
        return EntityType(Meter).time_and_id(0, b'{"at":%s}' % text, True, False)[0]

    with pytest.raises(ValueError, match="seems to be in seconds: return milliseconds"):
        time_of(b"1772600767")
    assert time_of(b"1772600767000") == 1772600767000
    assert time_of(b'"1970-01-21T12:23:20.767Z"') == 1772600767


def test_a_value_that_its_annotation_accepts_is_not_respelled():
    class Level(enum.IntEnum):
        LOW = 1

    hint = tuple[int, Level, int | str, Any, str, int | datetime, Wall]
    body = '["1", "1", "1", "1", "2026-03-04T05:06:07", 1, [2026,3,4,5,6,7]]'
    assert read(hint, body)[:6] == (1, Level.LOW, "1", "1", "2026-03-04T05:06:07", 1)
    assert read(Wall, "[2026,3,4,5,6,7]") == WALL
    # pydantic takes this for seconds, also beside a spelling that it refuses.
    assert read(list[Model], '[{"at":1772600767},{"at":[2026,3,4,5,6,7]}]') == [Model(when=AT)] * 2


def test_a_model_has_its_times_in_utc_unless_it_declares_otherwise():
    class Open(pydantic.BaseModel, extra="allow"):
        at: datetime
        wall: pydantic.NaiveDatetime

    class Closed(Open, extra="ignore"): ...

    for hint in Open, Closed:
        value = read(hint, '{"at":"2026-03-04T05:06:07","wall":"2026-03-04T05:06:07"}')
        assert (value.at, value.wall) == (AT, WALL)


@pytest.mark.parametrize("hint", [Node, Model, Any])
def test_a_syntax_error_names_its_position(hint):
    # The bar marks the position.
    for text in b'{"x":[1,|', b'{"x":[1,|?]}', b'{"at":"a|\xff"}', b'{"\xc3\xa9":[NaN,|?]}':
        with pytest.raises(msgspec.DecodeError, match=rf"\(byte {text.index(b'|')}\)"):
            read(hint, text.replace(b"|", b""))
    assert read(Node, '\ufeff{"at":"2026-03-04T05:06:07Z"}') == Node(AT)


def test_deep_input_is_refused():
    for hint in Node, Any:
        for body, format in (b'{"next":' * 200_000, "json"), (b"\x81\xa4next" * 200_000, "msgpack"):
            with pytest.raises(DECODE_ERRORS):
                read(hint, body, format)


def test_stored_times_without_a_zone_stay_in_utc(tokyo):
    class Seen(shoal.Entity):
        last: datetime | None = None

        @shoal.handler
        def get(self, ctx):
            pass

    assert EntityType(Seen).load(1, b'{"last":"2026-03-04T05:06:07"}') == b'{"last":"2026-03-04T05:06:07Z"}'
    row = msgspec.msgpack.encode({"at": "2026-03-04T05:06:07", "next": None})
    assert RowCodec(Node, "a row").decode(row)[0] == Node(AT)


def test_a_turn_tells_input_in_utc_from_local_time(kit_of, tokyo):
    class Clock(shoal.Entity, emits=["out"]):
        last: datetime | None = None

        @shoal.handler
        def echo(self, ctx, body: Node):
            self.last = body.at
            ctx.emit("out", {"at": body.at}, timestamp=body.at)
            local = datetime.fromtimestamp(body.at.timestamp())
            ctx.emit("out", {"at": local}, timestamp=local)

        @shoal.handler
        def store(self, ctx):
            self.last = datetime.now()

        @shoal.handler
        def reply(self, ctx) -> datetime:
            return datetime.now()

    kit = kit_of(Clock)
    kit.send(Clock.echo, "c", b'{"at":"2026-03-04T05:06:07"}')
    assert kit.emitted["out"] == [("c", {"at": "2026-03-04T05:06:07Z"})] * 2
    assert kit.timestamps["out"] == [AT, AT]
    for method in Clock.store, Clock.reply:
        with pytest.raises(TypeError, match=r"has no time zone.*datetime.now\(UTC\)"):
            kit.ask(method, "c")
    with pytest.raises(TypeError, match="the key has no time zone"):
        KeyCodec(datetime).encode(WALL)


def test_an_emit_converts_only_its_local_times_and_leaves_the_value_alone(tokyo):
    @dataclasses.dataclass
    class Declared:
        wall: Wall

    value = [Node(WALL), {WALL: Model(when=WALL)}, pandas.Timestamp(WALL), WALL.isoformat(), Declared(WALL)]
    value += [numpy.datetime64(WALL), datetime.min, pandas.NaT]
    local, wall = "2026-03-03T20:06:07Z", "2026-03-04T05:06:07"
    assert json.loads(encode_body(value)[1]) == [
        *({"at": local, "next": None}, {local: {"when": local}}, local, wall, {"wall": wall}),
        *(wall + "Z", "0001-01-01T00:00:00Z", None),
    ]
    assert value[:2] == [Node(WALL), {WALL: Model(when=WALL)}]


def test_a_default_without_a_zone_is_refused():
    @dataclasses.dataclass
    class Stamped:
        at: datetime = dataclasses.field(default_factory=datetime.now)

    class Dated(pydantic.BaseModel):
        at: datetime = datetime.min

    for hint in Stamped, Dated:
        with pytest.raises(TypeError, match=f"the default of {hint.__name__}.at has no time zone"):
            read(list[hint], "[]")
