"""Conversions between Python's values and the ABI's bodies, ids and times."""

import builtins
import math
import operator
import re
from collections import deque
from datetime import UTC, datetime, timedelta
from typing import Any

import msgspec

from ._fields import SCALARS
from ._turn import BYTES, JSON
from ._zones import as_local, as_utc, zoned

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MS = timedelta(milliseconds=1)
# All that msgspec raises for bad input.
DECODE_ERRORS = (msgspec.DecodeError, UnicodeDecodeError, RecursionError)
# Python has frozendict since 3.15. It is not a subclass of dict.
DICTS: tuple[type[dict[Any, Any]], ...] = (dict, getattr(builtins, "frozendict", dict))
# Finds the end of a time without a zone in JSON.
_find_zoneless = re.compile(rb'T[\d:.]{8,}+"').search

Id = str | int | bytes


def to_plain(value: Any) -> Any:
    """Return the built-in equivalent of a scalar or time of NumPy or pandas, or else the value itself."""
    cls = type(value)
    if cls.__module__ == "numpy" and cls.__name__ != "ndarray" and hasattr(value, "dtype"):
        # Finer times would become integers.
        is_time = value.dtype.kind in "mM"
        plain = (value.astype(f"{value.dtype.kind}8[us]") if is_time else value).item()
        return as_utc(plain) if type(plain) is datetime else plain  # NumPy's clock and epoch are in UTC
    if cls.__module__.partition(".")[0] == "pandas":
        if cls.__name__ in ("NAType", "NaTType"):
            return None
        if cls.__name__ == "Timestamp":
            return value.isoformat() if value.nanosecond else value.to_pydatetime()
        if cls.__name__ == "Timedelta":
            return value.to_pytimedelta()
    return value


def from_plain(cls: Any, value: Any) -> Any:
    """Reverse `to_plain`."""
    if type(value) is datetime and value.tzinfo and cls.__module__ == "numpy":
        value = value.astimezone(UTC).replace(tzinfo=None)
    return cls(value)


def _to_sent(value: Any) -> Any:
    if hasattr(value, "model_dump"):
        return value.model_dump(mode="json", by_alias=True, warnings=False)  # warnings quote values
    return _to_stored(value)


def _unset_nones(model: Any) -> dict[str, Any]:
    """Return the fields to leave out, so that `exclude_unset` still tells an absent value from a null."""
    found: dict[str, Any] = {}
    fields = vars(model)
    for name, value in () if "root" in fields else fields.items():
        if value is None and name not in model.__pydantic_fields_set__:
            if (field := model.__pydantic_fields__.get(name)) and field.default is None:
                found[name] = True
        elif type(value) not in SCALARS and hasattr(value, "model_fields_set"):
            found[name] = _unset_nones(value)
    return found


def _to_stored(value: Any) -> Any:
    if hasattr(value, "model_dump"):
        exclude = _unset_nones(value) or None
        return value.model_dump(mode="json", by_alias=False, round_trip=True, exclude=exclude, warnings=False)
    if isinstance(value, deque):
        return list(value)
    if type(plain := to_plain(value)) is not type(value):
        return plain
    if hasattr(value, "tolist"):
        return value.tolist()
    raise TypeError(f"a {type(value).__name__} cannot be encoded: use dataclasses and built-in types")


def _plain_to_stored(model: Any) -> Any:
    fields, has_none = model.__dict__, False
    for value in fields.values():
        if type(value) not in SCALARS:
            return _to_stored(model)
        has_none = has_none or value is None
    absent = has_none and _unset_nones(model)
    return {name: value for name, value in fields.items() if name not in absent} if absent else fields


# For other programs. JSON has null in the place of NaN and the infinities.
encode = msgspec.json.Encoder(enc_hook=_to_sent).encode
# The same for a value that is decoded again: pydantic's fields have their own names, and none is computed.
encode_stored = msgspec.json.Encoder(enc_hook=_to_stored).encode
# The same bytes, for a value that has passed its `plain_test`.
encode_plain = msgspec.json.Encoder(enc_hook=_plain_to_stored).encode


def to_builtins(value: object) -> Any:
    """Return the stored form of a value, with its times and the keys of its dictionaries as text."""
    return msgspec.to_builtins(value, str_keys=True, builtin_types=(bytes,), enc_hook=_to_stored)


def encode_exactly(value: object, *, quote: bytes = b'"') -> bytes:
    """Like `encode_stored`, but writes "NaN", "Infinity" and "-Infinity", as the JSON of Protobuf does.

    Without the `quote`, they are the words of `json.dumps`, which need no annotation, but are not JSON.
    """

    def spell(data: Any) -> Any:
        if type(data) is float and not math.isfinite(data):
            word = b"NaN" if math.isnan(data) else b"Infinity" if data > 0 else b"-Infinity"
            return msgspec.Raw(quote + word + quote)
        if isinstance(data, DICTS):
            return {key: spell(one) for key, one in data.items()}
        return list(map(spell, data)) if isinstance(data, list | tuple) else data

    encoded = encode_stored(value)
    return encode_stored(spell(to_builtins(value))) if b"null" in encoded else encoded


def encode_body(value: object) -> tuple[int, bytes | None]:
    """Encode an emit. Its readers would take a time without a zone for UTC, but it is local time."""
    if value is None:
        return JSON, None
    if isinstance(value, bytes):
        return BYTES, value
    body = encode(value)
    # 84 is the T, for which a search is much faster than with the pattern.
    return JSON, encode(zoned(value, as_local)) if 84 in body and _find_zoneless(body) else body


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
    """Return milliseconds since the Unix epoch. A time without a zone is local time."""
    if type(time) is int:
        return time
    if type(time).__module__ == "numpy":
        time = to_plain(time)
    if isinstance(time, datetime):
        return ((time if time.tzinfo else as_local(time)) - EPOCH) // MS
    return operator.index(time)


def from_ms(time_ms: int) -> datetime:
    return EPOCH + time_ms * MS
