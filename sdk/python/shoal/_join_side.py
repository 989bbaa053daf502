"""The messages and rows of a foreign-key join, and the base of its two sides.

This follows the C++ SDK's detail/join_side.hpp, which explains the tokens and versions.
"""

import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable
from typing import Any, Literal

import msgspec

from ._codec import encode, encode_exactly
from ._collection import Collection, current_rows
from ._entity import Entity, handler
from ._errors import EffectError, Retry, Status, refused
from ._stored import Unknown
from ._turn import JSON
from ._versions import Version

REQUEST_NAME = "join-request"
_UNPRINTABLE, _ESCAPE = re.compile(rb"[^ -$&-~]"), re.compile(rb"%([0-9A-Fa-f]{2})")

Action = Literal["subscribe", "unsubscribe", "resume"]


class JoinRequest(msgspec.Struct):
    action: Action
    type: str
    join: str
    id: str
    token: int
    version: int


def percent_encoded(data: bytes) -> str:
    """Return an id as text, since a JSON string cannot hold all bytes."""
    return _UNPRINTABLE.sub(lambda found: b"%%%02X" % found[0][0], data).decode()


def percent_decoded(text: str) -> bytes:
    return _ESCAPE.sub(lambda found: bytes([int(found[1], 16)]), text.encode())


def _row_class(value: Any, progress: Any) -> Any:
    return msgspec.defstruct(
        "JoinSideRow", [("value", value | None, None), ("progress", progress | None, None)]
    )


def _row_conversion(convert: Callable[[Any], Any], target: Any) -> Callable[[Any], Any]:
    return lambda row: target(None if row.value is None else convert(row.value), row.progress)


class JoinSide(Collection, ABC):
    _erases_entity: bool

    def __init__(
        self, key: object, value: Any, progress: type, name: str | None, older: Iterable[Version[Any, Any]]
    ) -> None:
        self._row_class = _row_class(value, progress)

        def of_row(version: Version[Any, Any]) -> Version[Any, Any]:
            former = _row_class(version.type, progress)
            migrate = _row_conversion(version.migrate, self._row_class)
            revert = version.revert and _row_conversion(version.revert, former)
            return Version(version.number, former, migrate=migrate, revert=revert)

        # `Versions` reports anything else.
        super().__init__(
            key, self._row_class, name, [of_row(one) if isinstance(one, Version) else one for one in older]
        )

    @abstractmethod
    def _handler(self, cls: type[Entity]) -> Callable[..., None]:
        """Return the handler of this side's message. Raises TypeError if `cls` lacks something."""

    @staticmethod
    def _as_handler(name: str, body: Any, receive: Callable[[Entity, Any], None]) -> Callable[..., None]:
        def run(entity: Entity, ctx: object, message: Any) -> None:
            receive(entity, message)

        run.__annotations__ = {"message": body, "return": None}
        run.__qualname__ = f"the handler of '{name}'"
        return handler(name=name)(run)

    def _erase_entity_if_empty(self) -> None:
        # A message of the join stores its receiver, even one that was erased while it was in flight.
        if self._erases_entity and not self and (status := current_rows().turn._erase()):
            raise refused(status, "erase the entity")

    def _load(self, key: bytes) -> tuple[Any, Unknown]:
        """Return a copy of a row, so that no change in place bypasses the join."""
        if not (row := self._seek(key)):
            return self._row_class(), {}
        return self._value_of(row), current_rows().values.pop(key)[3]

    def _store_progress(self, key: bytes, row: object, unknown: Unknown) -> None:
        """Write a row whose value has been stored before, and so needs no check."""
        self._store_encoded(current_rows().turn, key, self._codec.to_row(self._codec.encode(row), unknown))

    def _send(self, type_name: str, message: str, id: bytes, body: bytes) -> bool:
        """Return False if there is no such type or message."""
        status = current_rows().turn._send(type_name, message, id, JSON, body)
        if status == Status.OVERLOADED:  # a dead letter would leave the result stale
            raise Retry(f"'{self._name}' waits for the receivers of its shard's earlier tells")
        if status and status != Status.NOT_FOUND:
            advice = f"declare its message '{message}' with the codec shoal::json"
            raise refused(status, f"send from '{self._name}' to type '{type_name}'", invalid_argument=advice)
        return not status

    def _require_sent(self, is_sent: bool, type_name: str, side: str) -> None:
        if not is_sent:
            advice = f"the application needs that type, with {side}"
            raise EffectError(f"'{self._name}' cannot send to type '{type_name}': {advice}")

    def _request(self, type_name: str, id: bytes, request: JoinRequest) -> None:
        is_sent = self._send(type_name, REQUEST_NAME, id, encode(request))
        self._require_sent(is_sent, type_name, "a shoal.Referenced")

    def _answer(self, type_name: str, join: str, id: bytes, token: int, change: bytes) -> bool:
        """Send a JoinAnswer, whose other members `encode_change` has encoded."""
        return self._send(type_name, join, id, b'{"join":%b,"token":%d,%b' % (encode(join), token, change))


def encode_change(key: bytes, version: int, value: object) -> bytes:
    """Return the end of a JoinAnswer, which is the same for all subscribers."""
    return encode_exactly({"key": percent_encoded(key), "version": version, "value": value}, quote=b"")[1:]
