"""Conversions between Python's values and the ABI's bodies, ids and times."""

import operator
import typing
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

import msgspec
from msgspec import inspect

from ._turn import BYTES, JSON

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MS = timedelta(milliseconds=1)
# All that msgspec raises for bad input.
DECODE_ERRORS = (msgspec.DecodeError, UnicodeDecodeError, RecursionError)

Id = str | int | bytes


def from_numpy(value: Any) -> Any:
    """Convert a scalar or an array of NumPy, without importing it. This is msgspec's `enc_hook`."""
    if hasattr(value, "tolist"):
        return value.tolist()
    raise TypeError(f"a {type(value).__name__} cannot be encoded: use dataclasses and built-in types")


encode = msgspec.json.Encoder(enc_hook=from_numpy).encode


def encode_body(value: object) -> tuple[int, bytes | None]:
    if isinstance(value, bytes):
        return BYTES, value
    return JSON, None if value is None else encode(value)


def encode_id(id: Id) -> bytes:
    if isinstance(id, str):
        return id.encode(errors="surrogateescape")
    if hasattr(id, "__index__"):
        return b"%d" % id.__index__()
    if isinstance(id, bytes):
        return id
    raise TypeError(f"an id or key is a str, an int or bytes, not a {type(id).__name__}")


def decode_text(text: bytes) -> str:
    return text.decode(errors="surrogateescape")


def to_ms(time: datetime | int) -> int:
    """Return milliseconds since the Unix epoch. A time without a zone is in UTC, as in C++."""
    if isinstance(time, datetime):
        return ((time if time.tzinfo else time.replace(tzinfo=UTC)) - EPOCH) // MS
    return operator.index(time)


def from_ms(time_ms: int) -> datetime:
    return EPOCH + time_ms * MS


def inner_types(info: inspect.Type) -> list[inspect.Type]:
    """Return the types of which a type directly consists."""
    inner = [getattr(info, name, None) for name in ("type", "key_type", "value_type", "item_type")]
    inner += [*getattr(info, "types", ()), *getattr(info, "item_types", ())]
    return [*filter(None, inner), *(field.type for field in getattr(info, "fields", ()))]


def nested_types(info: inspect.Type) -> Iterator[inspect.Type]:
    """Yield all types below a type, which may be recursive."""
    seen, waiting = set(), inner_types(info)
    while waiting:
        if id(one := waiting.pop()) not in seen:
            seen.add(id(one))
            waiting += inner_types(one)
            yield one


class _Default:
    """Replaces the class attribute of a dataclass's default, and copies it to each object that reads it.

    msgspec's decoder sets a missing field only if reading it fails, but its encoder ignores class attributes.
    A decoded value would therefore be stored or sent without its defaults.
    """

    def __init__(self, field: inspect.Field) -> None:
        self.field = field

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        if instance is not None:
            vars(instance)[self.field.name] = self.field.default
        return self.field.default


def prepare_type(annotation: object, user: str) -> inspect.Type:
    """Inspect a type for decoding. Raises TypeError if no value of some part of it could be decoded."""
    info = inspect.type_info(annotation)
    for one in (info, *nested_types(info)):
        if isinstance(one, inspect.DataclassType):
            cls = typing.get_origin(one.cls) or one.cls
            for field in one.fields:
                if getattr(cls, field.name, ...) is field.default:
                    setattr(cls, field.name, _Default(field))
        elif isinstance(getattr(one, "key_type", None), inspect.BoolType | inspect.TupleType):
            raise TypeError(f"{user} has a dict whose keys JSON cannot hold: use str, int or a shoal.Map")
        elif isinstance(one, inspect.CustomType) and one.cls is not object:
            raise TypeError(
                f"{user} has the type {one.cls.__name__}, which cannot be decoded: "
                "use a dataclass, a msgspec.Struct or a built-in type"
            )
    return info


def is_optional(info: inspect.Type) -> bool:
    if isinstance(info, inspect.Metadata):
        return is_optional(info.type)
    return isinstance(info, inspect.UnionType) and info.includes_none
