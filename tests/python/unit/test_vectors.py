"""Goal: the SDK writes the stored formats of sdk/ABI.md, and reads all that another SDK may write.
Method: the vectors in sdk/stored_formats.json, which the C++ SDK's tests use too."""

import enum
import json
import pathlib
from dataclasses import dataclass
from datetime import datetime, timedelta

import msgspec
import pytest
import shoal
from shoal._row_keys import KeyCodec
from shoal._stored import RowCodec, StateCodec

VECTORS = json.loads((pathlib.Path(__file__).parents[3] / "sdk/stored_formats.json").read_bytes())


class Stage(enum.Enum):
    PLACED = "placed"
    IN_TRANSIT = "in-transit"


@dataclass
class Lot:
    id: int
    count: int = 7
    note: str | None = None


TYPES = {
    "boolean": bool,
    "integer": int,
    "double": float,
    "string": str,
    "time": datetime,
    "enum": Stage,
    "list of optional integers": list[int | None],
    "tuple of string and integer": tuple[str, int],
    "dictionary by string": dict[str, int],
    "dictionary by integer": dict[int, int],
    "struct": Lot,
}


@dataclass
class Item:
    time: datetime
    number: int

    def event_time(self):
        return self.time


@dataclass
class Total:
    sum: int = 0


class Sample(shoal.Entity):
    count: int = 0
    map = shoal.Map(int, int)
    set = shoal.Set(int)
    deque = shoal.Deque(int)
    hours = shoal.Windows(Total, every=timedelta(hours=1))
    days = shoal.Windows(Total, every=timedelta(days=1), offset=timedelta(hours=-8))

    @shoal.handler
    def item(self, ctx, item: Item):
        self.count += 1
        self.map[item.number] = self.count
        self.set.add(item.number)
        (self.deque.appendleft if item.number < 0 else self.deque.append)(item.number)
        self.hours.current.sum += item.number
        self.days.current.sum += item.number

    @shoal.handler
    def contents(self, ctx):
        return msgspec.json.encode([list(self.map.items()), list(self.deque)])

    @hours.closed
    def report_hour(self, ctx, window, total):
        ctx.emit("hours", (window.start, window.end, total.sum))

    @days.closed
    def report_day(self, ctx, window, total):
        ctx.emit("days", (window.start, window.end, total.sum))


def each(section):
    return pytest.mark.parametrize("vector", VECTORS[section], ids=lambda vector: vector["type"])


def check_value(vector, value):
    expected = msgspec.json.decode(vector["json"][0], type=TYPES[vector["type"]])
    assert (type(value), value) == (type(expected), expected)


@each("values")
def test_every_form_of_a_field_is_read_and_one_is_written(vector):
    codec = StateCodec(msgspec.defstruct("State", [("field", TYPES[vector["type"]])]))
    forms = [b'{"field":%b}' % text.encode() for text in vector["json"]]
    for form in forms:
        written = codec.load(form)
        check_value(vector, codec.decode(written).field)
        assert written in forms


@each("values")
def test_every_form_of_a_row_is_read_and_one_is_written(vector):
    codec = RowCodec(TYPES[vector["type"]], "a value")
    forms = [bytes.fromhex(text) for text in vector["msgpack"]]
    for form in forms:
        value = codec.decode(form)[0]
        check_value(vector, value)
        assert codec.encode(value) in forms


@each("keys")
def test_a_key_has_one_form(vector):
    kind = TYPES[vector["type"]]
    key, form = msgspec.convert(vector["key"], kind), bytes.fromhex(vector["bytes"])
    assert KeyCodec(kind).encode(key) == form
    assert KeyCodec(kind).decode(form) == key


def test_an_entity_writes_and_reads_its_state_and_rows(kit_of):
    entity, kit = VECTORS["entity"], kit_of(Sample)
    for item in entity["inputs"]:
        kit.send(Sample.item, "a", item)
    stored = kit._stored["sample", b"a"]
    assert stored.state.decode() == entity["state"]
    assert dict(stored.rows) == {
        row["collection"].encode() + b"\0" + bytes.fromhex(row["key"]): bytes.fromhex(row["value"])
        for row in entity["rows"]
    }

    assert msgspec.json.decode(kit.ask(Sample.contents, "a")) == entity["contents"]
    kit.close_windows()
    closed = {sink: [value for _, value in records] for sink, records in kit.emitted.items()}
    assert closed == entity["closed"]


def versioned_codec(version, oldest):
    kinds = [int, msgspec.defstruct("Second", [("n", int)]), msgspec.defstruct("Third", [("m", int)])]
    offsets = 0, 2, 5

    def conversion(source, target):
        def convert(value):
            number = value if source == 1 else msgspec.structs.astuple(value)[0]
            return kinds[target - 1](number - offsets[source - 1] + offsets[target - 1])

        return convert

    older = [
        shoal.Version(
            number,
            kinds[number - 1],
            migrate=conversion(number, version),
            revert=conversion(version, number) if number >= oldest else None,
        )
        for number in range(1, version)
    ]
    return RowCodec(kinds[version - 1], "a value", older)


@pytest.mark.parametrize("vector", VECTORS["row_versions"]["writes"], ids=lambda vector: vector["bytes"])
def test_a_row_is_written_in_each_version_that_has_revert(vector):
    codec = versioned_codec(vector["version"], vector["oldest"])
    value = codec.convert(vector["value"])
    assert codec.to_row(codec.checked(value), {}) == bytes.fromhex(vector["bytes"])


@pytest.mark.parametrize("vector", VECTORS["row_versions"]["reads"], ids=lambda vector: vector["bytes"])
def test_a_row_is_read_in_the_highest_known_version(vector):
    codec, stored = versioned_codec(vector["version"], 1), bytes.fromhex(vector["bytes"])
    if "value" in vector:
        assert codec.decode(stored)[0] == codec.convert(vector["value"])
    else:
        with pytest.raises(msgspec.DecodeError):
            codec.decode(stored)
