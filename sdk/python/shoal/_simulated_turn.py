"""The testkit's implementation of a turn, which buffers its effects as a host does."""

import bisect
from collections.abc import Container
from dataclasses import dataclass, field
from types import EllipsisType
from typing import Any

from ._context import Context
from ._errors import Status
from ._turn import AFTER, BEFORE, EQUAL, PERMANENT, Ask, Headers, RawRecord, Row

KEY_BYTES_MAX = 1024


@dataclass
class Stored:
    """All that a host stores for an entity."""

    state: bytes | None = None
    rows: list[Row] = field(default_factory=list)  # sorted
    # By name: the due time and interval in ms, and the continuation's id and payload.
    reminders: dict[str, tuple[int, int, int, bytes]] = field(default_factory=dict)
    alarm_ms: int | None = None
    expiries: dict[bytes, int] = field(default_factory=dict)  # by the row's key, in ms

    def copy(self) -> "Stored":
        return Stored(
            self.state, self.rows.copy(), self.reminders.copy(), self.alarm_ms, self.expiries.copy()
        )

    def drop_expired(self, horizon_ms: int) -> "Stored":
        if expired := {key for key, expires_ms in self.expiries.items() if expires_ms < horizon_ms}:
            self.rows = [row for row in self.rows if row[0] not in expired]
            self.expiries = {key: self.expiries[key] for key in self.expiries.keys() - expired}
        return self


@dataclass
class Input:
    type_name: str
    id: bytes
    turn: str | int  # a message's name, or the index of another kind of turn
    content: Any = None
    time_ms: int = -1
    watermark_ms: int = -1  # also set in a reply's turn, which is not timed but sends timed tells
    is_timed: bool = False
    record: RawRecord | None = None
    is_for_worker: bool = False
    expects_reply: bool = False
    reply_to: "Input | None" = None
    reply: tuple[int, bytes | None] | None = None  # the codec and body, once the turn has succeeded


class SimulatedTurn(Context[Any]):
    def __init__(self, input: Input, stored: Stored, now_ms: int, addresses: Container[str]) -> None:
        self.input, self.stored, self.now_ms, self.addresses = input, stored, now_ms, addresses
        self.has_ended = self.is_batched = self.is_erased = self.is_accepted = self.is_late = False
        self.reply: tuple[int, bytes | None] | None = None
        self.emits: list[tuple[str, bytes | None, int, bytes | None, int]] = []
        self.messages: list[tuple[Input, tuple[Ask, ...]]] = []
        self.rejections: list[str] = []

    def _ok(self) -> int:
        if self.has_ended:
            raise RuntimeError("ctx is valid only during its turn")
        return Status.OK

    def _share(self, thread: int) -> None:
        pass

    def _times(self) -> tuple[int, int, int]:
        self._ok()
        return self.now_ms * 1000, self.input.time_ms, self.input.watermark_ms if self.input.is_timed else -1

    def _id(self) -> bytes:
        self._ok()
        return self.input.id

    def _key(self, keeps_key: bool) -> bytes | EllipsisType | None:
        if not (record := self.input.record):
            return ... if self.input.is_for_worker else self._id()
        return record[4] if keeps_key or self.input.is_for_worker else self._id()

    def _origin(self) -> int:
        return 0

    def _expects_reply(self) -> bool:
        return self.input.expects_reply

    def _request_id(self) -> bytes | None:
        return None

    def _record(self) -> RawRecord | None:
        return self.input.record

    def _reply(self, codec: int, body: bytes | None) -> int:
        self.reply = codec, body
        return self._ok()

    def _emit(
        self, sink: str, key: bytes | None, codec: int, body: bytes | None, pairs: Headers, time_ms: int
    ) -> int:
        self.emits.append((sink, key, codec, body, self.input.time_ms if time_ms < 0 else time_ms))
        return self._ok()

    def _send(self, to: str, name: str, id: bytes, codec: int, body: bytes | None, *ask: Ask) -> int:
        if ask and self.is_batched:
            return Status.WRONG_PHASE
        if not 1 <= len(id) <= KEY_BYTES_MAX:
            return Status.INVALID_ARGUMENT
        if f"{to}.{name}" not in self.addresses:
            return Status.NOT_FOUND
        self.messages.append((Input(to, id, name, body, self.input.time_ms), ask))
        return self._ok()

    def _set_reminder(self, name: str, due_ms: int, interval_ms: int, then: int, payload: bytes) -> int:
        if self.is_batched:
            return Status.WRONG_PHASE
        self.stored.reminders[name] = due_ms, interval_ms, then, payload
        return self._ok()

    def _cancel_reminder(self, name: str) -> int:
        self.stored.reminders.pop(name, None)
        return self._ok()

    def _dead_letter(self, reason: str) -> int:
        if not isinstance(self.input.turn, str):
            return Status.WRONG_PHASE
        self.rejections.append(reason)
        return self._ok()

    def _erase(self) -> int:
        self.is_erased = True
        return self._ok()

    def _set_alarm(self, time_ms: int) -> int:
        if not self.input.is_timed:
            return Status.UNSUPPORTED
        if time_ms < self.input.watermark_ms:
            self.is_late |= time_ms >= self.input.time_ms
            return Status.INVALID_ARGUMENT
        if self.stored.alarm_ms is None or time_ms < self.stored.alarm_ms:
            self.stored.alarm_ms = time_ms
        return Status.OK

    def _accept(self) -> None:
        self.is_accepted = True

    def _row_seek(self, key: bytes, direction: int) -> Row | int:
        rows = self.stored.rows
        at = bisect.bisect_left(rows, (key + b"\0" * (direction == AFTER),)) - (direction == BEFORE)
        while 0 <= at < len(rows) and (direction != EQUAL or rows[at][0] == key):
            if (
                not self.input.is_timed
                or self.stored.expiries.get(rows[at][0], 2**63) >= self.input.watermark_ms
            ):
                return rows[at]
            at += -1 if direction == BEFORE else 1
        return Status.NOT_FOUND

    def _rows_between(self, after: bytes, before: bytes) -> list[Row] | int:
        rows = []
        while isinstance(row := self._row_seek(after, AFTER), tuple) and (after := row[0]) < before:
            rows.append(row)
        return rows

    def _row_put(self, key: bytes, value: bytes, expires_ms: int) -> int:
        if len(key) > KEY_BYTES_MAX:
            return Status.TOO_LARGE
        if PERMANENT < expires_ms < self.input.watermark_ms:
            self.is_late = True
            return Status.INVALID_ARGUMENT
        self.stored.expiries.pop(key, None)  # so that the next call finds a row that has expired
        self._row_erase(key)
        bisect.insort(self.stored.rows, (key, value))
        if expires_ms != PERMANENT:
            self.stored.expiries[key] = expires_ms
        return Status.OK

    def _row_erase(self, key: bytes) -> int:
        if self._row_seek(key, EQUAL) == Status.NOT_FOUND:
            return Status.NOT_FOUND
        del self.stored.rows[bisect.bisect_left(self.stored.rows, (key,))]
        self.stored.expiries.pop(key, None)
        return Status.OK
