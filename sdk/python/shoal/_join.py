"""The interval joins. They follow the C++ SDK's join.hpp and unordered_join.hpp, and have the same rows.

An item in the queue INCOMING waits until the alarm shows that no earlier one can arrive. It is then paired
with the items of the other side, and moves to its own side's queue until it expires.
"""

import functools
from abc import abstractmethod
from collections.abc import Callable
from datetime import timedelta
from typing import Any, Generic, NamedTuple, TypeVar, cast

import msgspec
from msgspec import inspect

from ._collection import current_rows
from ._operator import F, Operator, whole_ms
from ._row_keys import INT32, TIME, UINT64, decode_parts, encode_integer
from ._stored import Unknown
from ._turn import AFTER, AT_OR_AFTER, BEFORE, PERMANENT, Row

L = TypeVar("L")
R = TypeVar("R")

INCOMING, LEFTS, RIGHTS = range(3)
ITEM_BYTES_MAX = 200_000
# How much earlier an item's own time is than the watermark at which it was queued.
BEHIND = ("behind_ms",)


class Key(NamedTuple):
    queue: int
    time: int
    rank: int = 0
    origin: int = 0
    arrival: int = 0


class IntervalJoin(Operator, Generic[L, R]):
    """What Join and UnorderedJoin have in common."""

    _required = "matched"

    def __init__(
        self,
        left: type[L],
        right: type[R],
        *,
        before: timedelta = timedelta(0),
        after: timedelta = timedelta(0),
        name: str | None = None,
    ) -> None:
        # `next` is the next partner's time, origin and arrival, if one turn could not report all pairs.
        fields = [
            ("left", cast(Any, left) | None, None),
            ("right", cast(Any, right) | None, None),
            ("matched", bool, False),
            ("next", tuple[int, int, int] | None, None),
        ]
        self._row_class: Any = msgspec.defstruct("JoinRow", fields)
        super().__init__(tuple[int, int, int, int, int], self._row_class, name, ())
        self._key_shapes, self._callbacks = [INT32, TIME, INT32, UINT64, UINT64], {}
        parts = cast(Any, self._codec.info).fields[3].type.types[0]
        parts.item_types = parts.item_types[0], *[inspect.IntType(ge=0, le=2**64 - 1)] * 2
        low, high = -whole_ms(before, "before"), whole_ms(after, "after")
        if low > high:
            raise ValueError("the interval from `before` to `after` is empty")
        self._partners = {LEFTS: (low, high), RIGHTS: (-high, -low)}

    def add_left(self, item: L) -> bool:
        """Store an item with the turn's event time. Raises EffectError if the turn is not timed.

        Returns False instead if it is so far behind the watermark that no partner can be waiting anymore.
        """
        return self._add(LEFTS, self._row_class(left=item))

    def add_right(self, item: R) -> bool:
        """Like `add_left`, for the other side."""
        return self._add(RIGHTS, self._row_class(right=item))

    def matched(self, method: F) -> F:
        """Mark the method `(self, ctx, left, right)` that gets each pair."""
        return self._mark("matched", method)

    @abstractmethod
    def _place(self, queue: int, queued: Key, own: Any, unknown: Unknown) -> None:
        """Store the turn's item, whose side is `queue`. `queued` is its key in INCOMING."""

    @abstractmethod
    def _meet(self, own: Any, key: Key, partner: tuple[Key, Row]) -> Any:
        """Return the row of a partner, or None to skip it. `key` is that of `own` on its side."""

    @abstractmethod
    def _settle(self, key: Key, own: Any, unknown: Unknown) -> None:
        """Move an item that has met its partners to its side."""

    def _encode_key(self, key: Key) -> bytes:
        return self._prefix + b"".join(map(encode_integer, key))

    def _entry(self, row: Row | None) -> tuple[Key, Row] | None:
        return row and (Key(*decode_parts(row[0][len(self._prefix) :])), row)

    def _find(self, key: Key, direction: int) -> tuple[Key, Row] | None:
        """Seek within the key's queue."""
        entry = self._entry(self._seek(self._encode_key(key), direction))
        return entry if entry and entry[0].queue == key.queue else None

    def _lifetime(self, queue: int) -> int:
        return queue and max(self._partners[queue][1], 0)

    def _read(self, row: Row) -> tuple[Any, Unknown]:
        self._count(row)
        value = self._value_of(row)
        return value, current_rows().values.pop(row[0])[3]

    def _write(self, key: Key, value: Any, unknown: Unknown, expiry: int = PERMANENT) -> None:
        self._store(current_rows().turn, self._encode_key(key), value, unknown, expiry)

    def _unused(self, key: Key) -> Key:
        """Return a key after all that have the same queue, time and origin."""
        last = self._find(key._replace(arrival=2**64 - 1), BEFORE)
        return key._replace(arrival=last[0].arrival + 1 if last and last[0][:4] == key[:4] else 0)

    def _add(self, queue: int, value: Any) -> bool:
        time, watermark = self._input_times()
        if value.left is None and value.right is None:
            raise TypeError(f"an item of '{self._name}' cannot be None")
        (low, high), behind, turn = self._partners[queue], watermark - time, current_rows().turn
        if behind > 0:
            if behind > high - min(low, 0):
                return False
            turn._accept()
        if len(self._codec.encode(value)) > ITEM_BYTES_MAX:
            raise ValueError(
                f"'{self._name}' got an item of over 200,000 bytes: add only the fields that it needs"
            )
        self._place(
            queue, Key(INCOMING, watermark, 0, turn._origin()), value, {BEHIND: behind} if behind else {}
        )
        return True

    def _pair(self, entity: Any, own: Any, found: Any) -> None:
        left, right = (found, own) if own.left is None else (own, found)
        self._call(entity, "matched", left.left, right.right)

    def _match(self, entity: Any, key: Key, row: Row) -> None:
        own, unknown = self._read(row)
        queue, other = (RIGHTS, LEFTS) if own.left is None else (LEFTS, RIGHTS)
        time, turn = key.time - (unknown.get(BEHIND) or 0), current_rows().turn
        (low, high), key = self._partners[queue], key._replace(queue=queue, time=time)
        start = Key(other, own.next[0], 0, *own.next[1:]) if own.next else Key(other, time + low)
        own.next, partner = None, self._find(start, AT_OR_AFTER)
        while partner and partner[0].time <= time + high:
            if not self._take_budget():
                own.next = partner[0].time, *partner[0][3:]
                self._store(turn, row[0], own, unknown)
                return
            if found := self._meet(own, key, partner):
                self._pair(entity, self._read(row)[0], found)  # a copy, since the method may change its items
            partner = self._find(partner[0], AFTER)
        self._erase(row[0])
        self._settle(key, own, unknown)


class Join(IntervalJoin[L, R]):
    """Pairs each left item of an entity with each right item that is near it in event time.

    Two items match if `-before <= right time - left time <= after`. A pair has the time of its later item. An
    item has at most 200,000 bytes. The object is true while it has items. The rules of `Map` apply.
    """

    _kind = "Join"

    def only_left(self, method: F) -> F:
        """Mark a method `(self, ctx, item)` that gets each left item for which no partner has come."""
        return self._mark("only_left", method)

    def only_right(self, method: F) -> F:
        """Like `only_left`, for the other side."""
        return self._mark("only_right", method)

    def _place(self, queue: int, queued: Key, own: Any, unknown: Unknown) -> None:
        first = self._entry(self._first())
        if first and (first[0].queue == INCOMING or queued[1:] <= first[0][1:]):
            if queued[1:] <= first[0][1:]:
                self._recall(queued)
            queued = self._unused(queued)
        elif not first and not unknown:  # an entity's only item has no earlier partner
            queued = queued._replace(queue=queue)
        self._set_alarm(queued.time + self._lifetime(queued.queue))
        self._write(queued, own, unknown)

    def _recall(self, queued: Key) -> None:
        """Move an item that has skipped INCOMING back there, unless it is before `queued`."""
        entry = self._entry(self._seek(self._prefix + encode_integer(LEFTS), AT_OR_AFTER))
        if entry and entry[0][1:] >= queued[1:]:
            value, _, unknown = self._codec.decode(entry[1][1])
            if not value.matched and not unknown.get(BEHIND):
                self._erase(entry[1][0])
                self._write(self._unused(entry[0]._replace(queue=INCOMING)), value, unknown)

    def _next_step(self, entity: Any) -> tuple[int, Callable[[], None]] | None:
        steps, queue = [], INCOMING
        while front := self._entry(self._seek(self._prefix + encode_integer(queue), AT_OR_AFTER)):
            queue = front[0].queue
            # An item expires after the incoming items of that instant.
            steps.append((front[0].time + self._lifetime(queue), queue != INCOMING, front[0][1:], front))
            queue += 1
        if not steps:
            return None
        due, expires, _, front = min(steps)
        return due, functools.partial(self._expire if expires else self._match, entity, *front)

    def _expire(self, entity: Any, key: Key, row: Row) -> None:
        value = self._read(row)[0]
        self._erase(row[0])
        if not value.matched:
            self._call(
                entity, *(("only_left", value.left) if key.queue == LEFTS else ("only_right", value.right))
            )

    def _meet(self, own: Any, key: Key, partner: tuple[Key, Row]) -> Any:
        found, unknown = self._read(partner[1])
        if not found.matched:
            found.matched = True
            self._write(partner[0], found, unknown)
        own.matched = True
        return found

    def _settle(self, key: Key, own: Any, unknown: Unknown) -> None:
        now = key.time + (unknown.get(BEHIND) or 0)
        if own.matched and key.time + self._lifetime(key.queue) <= now:
            following = self._find(Key(INCOMING, -(2**63)), AT_OR_AFTER)
            if not following or following[0].time > now:
                return  # it would expire before any other could meet it
        self._write(self._unused(key), own, unknown)


class UnorderedJoin(IntervalJoin[L, R]):
    """An inner join that finds the pairs of a `Join`, but reports each as soon as it has both items.

    The `matched` method runs when the handler that has added the second item returns, with that turn's event
    time. Only an item with very many partners waits for the watermark. Items expire without a turn.
    """

    _kind = "UnorderedJoin"

    def _place(self, queue: int, queued: Key, own: Any, unknown: Unknown) -> None:
        key = queued._replace(queue=queue, time=queued.time - (unknown.get(BEHIND) or 0))
        (low, high), other, rows = self._partners[queue], LEFTS + RIGHTS - queue, current_rows()
        entry = self._entry(self._first())
        # An item that is halfway through its partners would miss one that is added among them.
        if entry and entry[0].queue == INCOMING and self._codec.decode(entry[1][1])[0].next:
            return self._defer(queued, own, unknown)
        starts_after_side, start = not entry or entry[0].queue > queue, Key(other, key.time + low)
        if entry and entry[0] < start:
            entry = self._entry(self._seek(self._encode_key(start), AT_OR_AFTER))
        pairs, encoded = [], entry and self._codec.encode(own)
        while encoded and entry and entry[0].queue == other and entry[0].time <= key.time + high:
            if not self._take_budget():
                return self._defer(queued, own, unknown)
            rows.bytes += len(encoded)
            if found := self._meet(own, key, entry):
                pairs.append((encoded, found))
            entry = self._entry(self._seek(entry[1][0], AFTER))
        self._settle(key, own, unknown, is_alone=starts_after_side or (not entry and queue > other))
        rows.inputs.setdefault(self, []).extend(pairs)

    def _defer(self, queued: Key, own: Any, unknown: Unknown) -> None:
        self._set_alarm(queued.time)
        self._write(self._unused(queued), own, unknown)

    def _report(self, entity: Any, pairs: list[tuple[bytes, Any]]) -> None:
        for encoded, found in pairs:
            self._pair(entity, self._codec.decode_plain(encoded)[0], found)

    def _next_step(self, entity: Any) -> tuple[int, Callable[[], None]] | None:
        front = self._find(Key(INCOMING, -(2**63)), AT_OR_AFTER)
        return front and (front[0].time, functools.partial(self._match, entity, *front))

    def _expiry_of(self, key: Key) -> int:
        return max(key.time + self._lifetime(key.queue), current_rows().turn._times()[2])

    def _meet(self, own: Any, key: Key, partner: tuple[Key, Row]) -> Any:
        found, unknown = self._read(partner[1])
        # A partner that came after this item's expiry would have missed it in the other order of arrival.
        return found if partner[0].time + (unknown.get(BEHIND) or 0) <= self._expiry_of(key) else None

    def _settle(self, key: Key, own: Any, unknown: Unknown, *, is_alone: bool = False) -> None:
        # An item behind the watermark cannot see all earlier ones of its time and origin.
        key = key._replace(origin=(key.origin + (unknown.get(BEHIND) or 0)) % 2**64)
        self._write(key if is_alone else self._unused(key), own, unknown, self._expiry_of(key))
