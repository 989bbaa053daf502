"""The right side of a foreign-key join. Its rows are those of the C++ SDK's referenced.hpp."""

import logging
from collections.abc import Callable, Iterable
from typing import Any, Generic, TypeVar, cast

import msgspec

from ._codec import decode_text, encode_id
from ._collection import current_rows
from ._entity import Entity, members
from ._join_side import REQUEST_NAME, JoinRequest, JoinSide, encode_change, percent_decoded, percent_encoded
from ._row_keys import decode_parts
from ._stored import Unknown
from ._turn import AFTER
from ._versions import Version

V = TypeVar("V")

VALUE_BYTES_MAX = 200_000
TURN_ANSWERS_MAX, TURN_BYTES_MAX = 1024, 256 * 1024
# The encoded key ("", "", "", 0) of the first row, which has the value. Each other row is a subscriber.
HEAD_PARTS = b"\2\0\2\0\2\0\x20"
ROW_WITHOUT_FIELDS = b"\x80"


class FanOut(msgspec.Struct):
    """It goes once around the subscribers, so that frequent changes cannot starve the last ones."""

    after: str
    last: str
    wraps: bool


class Publication(msgspec.Struct):
    version: int
    fan_out: FanOut | None = None


class Referenced(JoinSide, Generic[V]):
    """A value that is sent to each `ForeignKeyJoin` whose key is this entity's id. A type has at most one.

    Each subscriber is a row, so erase the entity only if this object is false. With `erases_entity`, that
    happens as soon as it has neither a value nor a subscriber. A turn sends a change to at most 1,024
    subscribers, or about 256 KiB, and leaves the others to later turns. The rules of `Map` apply.
    """

    _kind = "Referenced"

    def __init__(
        self,
        value: type[V],
        *,
        erases_entity: bool = False,
        name: str | None = None,
        older: Iterable[Version[Any, V]] = (),
    ) -> None:
        super().__init__(tuple[str, str, str, int], value, Publication, name, older)
        self._annotation, self._erases_entity = value, erases_entity

    def get(self) -> V | None:
        """Return a copy of the value, if there is one."""
        return cast("V | None", self._load_head()[0].value)

    def put(self, value: V | None) -> None:
        """Store the value, or with None delete it. Unless it is unchanged, the subscribers get it.

        Raises ValueError if it has over 200,000 bytes.
        """
        head, unknown = self._load_head()
        encoded = self._codec.encode(value)
        if len(encoded) > VALUE_BYTES_MAX:
            raise ValueError(
                f"'{self._name}' got a value of over 200,000 bytes: put only the fields that its joins need"
            )
        if unknown or encoded != self._codec.encode(head.value):
            former = head.progress
            start = former.fan_out.after if former.fan_out else percent_encoded(HEAD_PARTS)
            head = self._row_class(value, Publication(former.version + 1, FanOut(start, start, wraps=True)))
            # A handler may catch the TypeError of a wrong value, so that must not have been sent.
            self._store(current_rows().turn, self._prefix + HEAD_PARTS, head, {})
            self._fan_out(head, {})
        self._erase_entity_if_empty()

    def _handler(self, cls: type[Entity]) -> Callable[..., None]:
        if sum(isinstance(one, Referenced) for one in members(cls).values()) > 1:
            raise TypeError(
                f"{cls.__name__} can have only one shoal.Referenced: give one value all the fields"
            )
        return self._as_handler(REQUEST_NAME, JoinRequest, self._receive)

    def _load_head(self) -> tuple[Any, Unknown]:
        head, unknown = self._load(self._prefix + HEAD_PARTS)
        head.progress = head.progress or Publication(0)
        return head, unknown

    def _erase_if_unused(self, head: Any) -> bool:
        # The version must not start again while anyone is subscribed.
        is_unused = head.value is None and not self._seek(self._prefix + HEAD_PARTS, AFTER)
        if is_unused:
            self._erase(self._prefix + HEAD_PARTS)
        return is_unused

    def _receive(self, _: Entity, request: JoinRequest) -> None:
        (head, unknown), id = self._load_head(), percent_decoded(request.id)
        subscriber = self._row_key((request.type, request.join, decode_text(id), request.token))
        if request.action == "subscribe":
            self._store_encoded(current_rows().turn, subscriber, ROW_WITHOUT_FIELDS)
            return self._send_value(request, id, head, unknown)
        if request.action == "unsubscribe":
            if self._erase(subscriber):
                self._erase_if_unused(head)
        # Each change sends its own request to resume, which supersedes the earlier ones.
        elif head.progress.fan_out and head.progress.version == request.version:
            self._fan_out(head, unknown)
        self._erase_entity_if_empty()

    def _send_value(self, request: JoinRequest, id: bytes, head: Any, unknown: Unknown) -> None:
        # The subscriber knows a later version only if this entity has been erased since.
        if request.version > head.progress.version:
            head.progress.version = request.version
            self._store_progress(self._prefix + HEAD_PARTS, head, unknown)
        change = encode_change(current_rows().turn._id(), head.progress.version, head.value)
        is_sent = self._answer(request.type, request.join, id, request.token, change)
        self._require_sent(is_sent, request.type, f"the shoal.ForeignKeyJoin '{request.join}'")

    def _fan_out(self, head: Any, unknown: Unknown) -> None:
        progress, turn = head.progress, current_rows().turn
        if self._send_some(progress.fan_out, encode_change(turn._id(), progress.version, head.value)):
            self._request(turn._type_name, turn._id(), JoinRequest("resume", "", "", "", 0, progress.version))
        else:
            progress.fan_out = None
        if not self._erase_if_unused(head):
            self._store_progress(self._prefix + HEAD_PARTS, head, unknown)

    def _send_some(self, position: FanOut, change: bytes) -> bool:
        """Return True if subscribers are left."""
        after, last = (self._prefix + percent_decoded(one) for one in (position.after, position.last))
        count, size, skipped, removed_join = 0, 0, len(self._prefix), ""
        while True:
            row = self._seek(after, AFTER)
            if not row and position.wraps:
                position.wraps, after = False, self._prefix + HEAD_PARTS
                continue
            if not row or (not position.wraps and row[0] > last):
                return False
            if count == TURN_ANSWERS_MAX or size >= TURN_BYTES_MAX:
                position.after = percent_encoded(after[skipped:])
                return True
            after, count, size = row[0], count + 1, size + len(change) + len(row[0])
            type_name, join, id, token = decode_parts(after, self._prefix)
            if self._answer(type_name, join, encode_id(id), token, change):
                continue
            self._erase(after)
            if removed_join != join:
                removed_join = join
                logging.getLogger(__package__).warning(
                    f"'{self._name}' drops subscribers of the join '{join}' of type '{type_name}', "
                    "which no longer exists: if it was renamed, reprocess its source"
                )
