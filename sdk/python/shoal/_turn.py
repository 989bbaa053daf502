"""The ABI's `shoal_turn`, which the bridge implements in a host, and the testkit in a test."""

from abc import ABC, abstractmethod
from types import EllipsisType
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ._event_loop import EventLoop

BYTES, JSON, MSGPACK = range(3)
EQUAL, AT_OR_AFTER, AFTER, BEFORE = range(4)
# The expiry of a row that has none.
PERMANENT = -1

Row = tuple[bytes, bytes]
Headers = tuple[tuple[str, str | bytes | None], ...]
# The topic, partition, offset, timestamp in ms, key, value and headers.
RawRecord = tuple[bytes, int, int, int, bytes | None, bytes | None, list[tuple[bytes, bytes | None]]]
# The continuation's id and payload, the timeout and the time to retry for in ms, and the parallelism.
Ask = tuple[int, bytes, int, int, int]


class Turn(ABC):
    """An integer result is a Status. sdk/include/shoal/abi/entity.h documents the effects."""

    __slots__ = ()

    # The name of the entity's type, which has its own subclass.
    _type_name: str
    _loop: "EventLoop"

    @abstractmethod
    def _share(self, thread: int) -> None:
        """Let this other thread use the turn too."""

    @abstractmethod
    def _times(self) -> tuple[int, int, int]:
        """Return the clock in microseconds, and the event time and watermark in ms, or -1 for none."""

    @abstractmethod
    def _key(self, keeps_key: bool) -> bytes | EllipsisType | None:
        """Return the entity's id, or the record's key in a worker or with `keeps_key`.

        A worker's turn without a record has no key, and gets `...`.
        """

    @abstractmethod
    def _origin(self) -> int: ...
    @abstractmethod
    def _id(self) -> bytes: ...
    @abstractmethod
    def _expects_reply(self) -> bool: ...
    @abstractmethod
    def _request_id(self) -> bytes | None: ...
    @abstractmethod
    def _record(self) -> RawRecord | None: ...
    @abstractmethod
    def _reply(self, codec: int, body: bytes | None) -> int: ...
    @abstractmethod
    def _emit(
        self, sink: str, key: bytes | None, codec: int, body: bytes | None, pairs: Headers, time_ms: int
    ) -> int: ...
    @abstractmethod
    def _send(self, to: str, name: str, id: bytes, codec: int, body: bytes | None, *ask: Ask) -> int: ...
    @abstractmethod
    def _set_reminder(self, name: str, due_ms: int, interval_ms: int, then: int, payload: bytes) -> int: ...
    @abstractmethod
    def _cancel_reminder(self, name: str) -> int: ...
    @abstractmethod
    def _dead_letter(self, reason: str) -> int: ...
    @abstractmethod
    def _erase(self) -> int: ...
    @abstractmethod
    def _set_alarm(self, time_ms: int) -> int: ...
    @abstractmethod
    def _accept(self) -> None: ...
    @abstractmethod
    def _row_seek(self, key: bytes, direction: int) -> Row | int: ...
    @abstractmethod
    def _rows_between(self, after: bytes, before: bytes) -> list[Row] | int: ...
    @abstractmethod
    def _row_put(self, key: bytes, value: bytes, expires_ms: int) -> int: ...
    @abstractmethod
    def _row_erase(self, key: bytes) -> int: ...
