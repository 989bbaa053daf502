"""The base of all collections, each of which is a handle on the rows of its thread's current turn."""

import functools
import threading
from collections.abc import Callable, Iterable, Iterator
from typing import Any, TypeVar

import msgspec

from ._codec import DECODE_ERRORS, to_builtins
from ._errors import EffectError, Status, refused
from ._round_trip import check_round_trip
from ._row_keys import KeyCodec, decode_parts
from ._stored import RowCodec, Unknown, split_unknown
from ._turn import AFTER, AT_OR_AFTER, BEFORE, EQUAL, PERMANENT, Row, Turn
from ._versions import Version

T = TypeVar("T")

# Sorts after all keys of a collection.
END = b"\xff"
IMMUTABLE = frozenset({int, float, str, bool, bytes, type(None)})
EXPIRY_REFUSALS = {
    "unsupported": "rows that expire need cluster version 4: run `shoal cluster raise-version 4`",
    "invalid_argument": "the input is late: it is further behind the watermark than the time to live",
}


class _Thread(threading.local):
    @functools.cached_property  # a turn hides it with an attribute
    def rows(self) -> "TurnRows":
        raise RuntimeError("a collection can be used only in a handler of its entity; a test uses Kit.rows")


_thread = _Thread()
# A turn calls this many times, and it is twice as fast as a function.
current_rows: Callable[[], "TurnRows"] = functools.partial(getattr, _thread, "rows")


class TurnRows:
    """A turn's access to its rows. On success, it writes back the values that were changed in place."""

    __slots__ = ("bytes", "closed", "inputs", "steps", "turn", "values")

    def __init__(self, turn: Turn) -> None:
        self.turn = turn
        # By key: the collection, the object that the handler has, its last encoding and its unknown fields.
        self.values: dict[bytes, tuple[Collection, Any, bytes, Unknown]] = {}
        # The names of the operators that this alarm has visited, and the work that they have done.
        self.closed: list[str] = []
        self.steps = self.bytes = 0
        # What each operator has done with the turn's input, until that has been reported.
        self.inputs: dict[Any, Any] = {}

    def __enter__(self) -> None:
        _thread.rows = self

    def __exit__(self, failure: object, *_: object) -> None:
        del _thread.rows
        if failure is None:
            for key, (collection, value, before, unknown) in self.values.items():
                collection._write_back(self.turn, key, value, before, unknown)


def timed_turn(turn: Turn, name: str) -> tuple[int, int]:
    """Return the event time and the watermark of the turn in which a collection gets input."""
    _, time, watermark = turn._times()
    if watermark < 0:
        raise EffectError(
            f"'{name}' needs a timed turn: set `time` in the type's sources, or its `upstream`, "
            "and check ctx.is_timed for other input"
        )
    return time, watermark


class Collection:
    """Keys are whole row keys, which begin with `_prefix`."""

    _kind: str
    # The stored shapes of the key's parts, if they are not those of its classes.
    _key_shapes: list[dict[str, Any]] | None = None
    _time_to_live_ms = 0

    def __init__(
        self, key: object, value: object, name: str | None, older: Iterable[Version[Any, Any]]
    ) -> None:
        self._key_codec = KeyCodec(key)
        self._codec = RowCodec(value, f"a value of a {type(self).__name__}", older)
        self._name = name or ""

    def __set_name__(self, owner: type, name: str) -> None:
        self._name = self._name or name
        self._prefix = self._name.encode() + b"\0"

    def __bool__(self) -> bool:
        return self._first() is not None

    def _row_key(self, key: object) -> bytes:
        return self._prefix + self._key_codec.encode(key)

    def _key_of(self, row: Row) -> Any:
        return self._key_codec.decode(row[0][len(self._prefix) :])

    def _label(self, key: bytes) -> str:
        return f"row {str(decode_parts(key, self._prefix))[:100]} of '{self._name}'"

    def _seek(self, key: bytes, direction: int = EQUAL) -> Row | None:
        row = current_rows().turn._row_seek(key, direction)
        if isinstance(row, tuple):
            return row if row[0].startswith(self._prefix) else None
        if row != Status.NOT_FOUND:
            raise refused(row, f"read '{self._name}'")
        return None

    def _first(self) -> Row | None:
        return self._seek(self._prefix, AT_OR_AFTER)

    def _scan(self, start: bytes = b"") -> Iterator[Row]:
        row = self._seek(start or self._prefix, AT_OR_AFTER)
        while row:
            yield row
            row = self._seek(row[0], AFTER)

    def _between(self, after: bytes, before: bytes) -> list[Row]:
        """Return the rows between two keys of this collection at once, which is faster than a scan."""
        rows = current_rows().turn._rows_between(after, before)
        if isinstance(rows, int):
            raise refused(rows, f"read '{self._name}'")
        return rows

    def _scan_backwards(self) -> Iterator[Row]:
        key = self._prefix + END
        while row := self._seek(key, BEFORE):
            yield row
            key = row[0]

    def _decode(self, row: Row, decode: Callable[[bytes], T]) -> T:
        try:
            return decode(row[1])
        except DECODE_ERRORS as error:
            advice = "load a module that can read it, or erase the row"
            raise ValueError(
                f"{self._label(row[0])} cannot be decoded: {error}; {advice}"
            ) from error.__cause__

    def _value_of(self, row: Row) -> Any:
        key, values = row[0], current_rows().values
        if key in values:
            return values[key][1]
        value, encoded, unknown = self._decode(row, self._codec.decode)
        if type(value) not in IMMUTABLE:
            values[key] = self, value, encoded, unknown
        return value

    def _expiry(self, turn: Turn) -> int:
        if not self._time_to_live_ms:
            return PERMANENT
        return min(timed_turn(turn, self._name)[0] + self._time_to_live_ms, 2**63 - 1)

    def _put(self, key: bytes, value: object) -> None:
        rows = current_rows()
        former = rows.values.get(key)
        # Assigning the object that was read is an update, which keeps its unknown fields.
        unknown = former[3] if former and former[1] is value else {}
        encoded = self._store(rows.turn, key, value, unknown, self._expiry(rows.turn))
        if former or type(value) not in IMMUTABLE:
            rows.values[key] = self, value, encoded, unknown

    def _write_back(self, turn: Turn, key: bytes, value: object, before: bytes, unknown: Unknown) -> None:
        codec = self._codec
        try:
            if codec.is_plain(value):
                if (encoded := codec.encode_plain(value)) != before:
                    self._store_encoded(turn, key, codec.to_row(encoded, unknown), self._expiry(turn))
                return
            if msgspec.msgpack.encode(data := to_builtins(value)) == before:
                # A part may have been replaced by an equal one of another class.
                return check_round_trip(value, codec.convert(data))
        except (*DECODE_ERRORS, TypeError):
            pass  # `_store` reports it
        self._store(turn, key, value, unknown, self._expiry(turn))

    def _store(
        self, turn: Turn, key: bytes, value: object, unknown: Unknown, expiry: int = PERMANENT
    ) -> bytes:
        """Write a row, and return its plain encoding."""
        encoded, stored = self._checked(key, value, unknown)
        self._store_encoded(turn, key, stored, expiry)
        return encoded

    def _checked(self, key: bytes, value: object, unknown: Unknown) -> tuple[bytes, bytes]:
        """Return a value's plain encoding, and the bytes to store."""
        try:
            return (encoded := self._codec.checked(value)), self._codec.to_row(encoded, unknown)
        except (*DECODE_ERRORS, TypeError, OverflowError) as error:
            raise TypeError(f"{self._label(key)} cannot be stored: {error}") from error.__cause__

    def _store_encoded(self, turn: Turn, key: bytes, stored: bytes, expiry: int = PERMANENT) -> None:
        if status := turn._row_put(key, stored, expiry):
            reasons = {"too_large": "its key exceeds 1,024 bytes, or the turn exceeds journal.turn_size_max"}
            if expiry != PERMANENT and turn._row_seek(self._prefix, EQUAL) == Status.NOT_FOUND:
                reasons |= EXPIRY_REFUSALS
            raise refused(status, f"write {self._label(key)}", **reasons)

    def _erase(self, key: bytes) -> bool:
        rows = current_rows()
        status = rows.turn._row_erase(key)
        if status and status != Status.NOT_FOUND:
            reason = "the turn exceeds journal.turn_size_max"
            raise refused(status, f"erase {self._label(key)}", too_large=reason)
        rows.values.pop(key, None)
        return not status

    def _erase_all(self) -> None:
        for key, _ in self._scan():
            self._erase(key)

    def _edit(self, key: bytes, json: bytes | None) -> None:
        """Replace or erase a row for an operator."""
        if json is None:
            self._erase(key)
            return
        row = self._seek(key)
        try:
            former = row and msgspec.msgpack.decode(self._codec.in_current_version(row[1]))
            unknown = split_unknown(self._codec.info, former)
        except DECODE_ERRORS:
            unknown = {}  # an undecodable row is replaced entirely
        value = self._codec.decode_whole(msgspec.msgpack.encode(msgspec.json.decode(json)))
        self._store(current_rows().turn, key, value, unknown)
