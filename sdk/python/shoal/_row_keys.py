"""The order-preserving encoding of row keys, which sdk/ABI.md specifies.

The bridge has faster versions of `encode_parts` and `decode_parts`. The testkit also runs without it.
"""

import operator
import typing
from datetime import datetime
from typing import Any

from ._aliases import without_aliases
from ._codec import decode_text, encode_id, from_ms, to_ms
from ._zones import ADD_ZONE

TEXT_TAG, ZERO_TAG = 0x02, 0x20
# The stored shapes of parts.
INT32 = {"kind": "integer", "min": -(2**31), "max": 2**31 - 1}
INT64 = {"kind": "integer", "min": -(2**63), "max": 2**63 - 1}
UINT64 = {"kind": "integer", "min": 0, "max": 2**64 - 1}
TIME = INT64 | {"unit": "1/1000"}


def _encode_part(part: int | bytes) -> bytes:
    if isinstance(part, bytes):
        return b"%c%b\0" % (TEXT_TAG, part.replace(b"\1", b"\1\2").replace(b"\0", b"\1\1"))
    number = operator.index(part)
    if not -(2**63) <= number < 2**64:
        raise OverflowError("an integer in a key must fit into 64 bits")
    size = ((number if number >= 0 else ~number).bit_length() + 7) // 8
    tag = ZERO_TAG + size if number >= 0 else ZERO_TAG - 1 - size
    return (tag << 8 * size | number % (1 << 8 * size)).to_bytes(size + 1)


def _encode_parts(prefix: bytes, parts: tuple[int | bytes, ...], /) -> bytes:
    """Return the prefix, followed by the encoded parts."""
    return prefix + b"".join(map(_encode_part, parts))


def _decode_parts(key: bytes, prefix: bytes = b"", /) -> list[Any]:
    """Return the strings and integers that follow the prefix in a key of any type. Raises ValueError."""
    parts: list[Any] = []
    data = key[len(prefix) :]
    while data:
        part: int | bytes
        if (tag := data[0]) == TEXT_TAG:
            part = data[1:].partition(b"\0")[0].replace(b"\1\1", b"\0").replace(b"\1\2", b"\1")
        else:
            size = min(tag - ZERO_TAG if tag >= ZERO_TAG else ZERO_TAG - 1 - tag, 8)
            part = max(int.from_bytes(data[1 : size + 1]) - ((tag < ZERO_TAG) << 8 * size), -(2**63))
        if not data.startswith(encoded := _encode_part(part)):
            raise ValueError("the row's key is malformed")
        parts.append(decode_text(part) if isinstance(part, bytes) else part)
        data = data[len(encoded) :]
    return parts


try:
    from ._bridge import decode_parts as decode_parts
    from ._bridge import encode_parts as encode_parts
except ImportError:
    decode_parts, encode_parts = _decode_parts, _encode_parts


def _to_part(kind: type, part: Any) -> int | bytes:
    if kind is not str:
        if isinstance(part, datetime) and part.tzinfo is None:
            raise TypeError(f"the key has no time zone: {ADD_ZONE}")
        return to_ms(part) if kind is datetime else operator.index(part)
    if not isinstance(part, str):
        raise TypeError(f"the key must be a str, not {type(part).__name__}")
    return encode_id(part)


class KeyCodec:
    def __init__(self, annotation: Any) -> None:
        annotation = without_aliases(annotation)
        self.is_tuple = typing.get_origin(annotation) is tuple
        self.kinds = typing.get_args(annotation) if self.is_tuple else (annotation,)
        if not self.kinds or not set(self.kinds) <= {int, str, datetime}:
            raise TypeError(f"a key is an int, a str, a datetime or a tuple of these, not {annotation}")

    def encode(self, key: Any) -> bytes:
        if not self.is_tuple:
            return encode_parts(b"", (_to_part(self.kinds[0], key),))
        if not isinstance(key, tuple | list) or len(key) != len(self.kinds):
            raise TypeError(f"the key must be a tuple of {len(self.kinds)} parts")
        return encode_parts(b"", tuple(map(_to_part, self.kinds, key)))

    def decode(self, data: bytes) -> Any:
        parts = decode_parts(data)
        if [isinstance(part, str) for part in parts] != [kind is str for kind in self.kinds]:
            raise ValueError("a stored key does not match the collection's key type")
        key = [from_ms(part) if self.kinds[at] is datetime else part for at, part in enumerate(parts)]
        return tuple(key) if self.is_tuple else key[0]
