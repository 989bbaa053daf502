"""The interval join. Its rows are those of the C++ SDK's join.hpp and detail/timed_queues.hpp.

An item waits in the queue INCOMING until the alarm shows that no earlier one can arrive. It is then paired
with the items of the other side, and moves to its own side's queue until it expires.
"""

import functools
from collections.abc import Callable
from datetime import timedelta
from typing import Any, Generic, NamedTuple, TypeVar, cast

import msgspec
from msgspec import inspect

from ._collection import current_rows
from ._operator import F, Operator, whole_ms
from ._row_keys import INT32, TIME, UINT64, decode_parts, encode_integer
from ._stored import Unknown
from ._turn import AFTER, AT_OR_AFTER, BEFORE, Row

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


class Join(Operator, Generic[L, R]):
    """Pairs each left item of an entity with each right item that is near it in event time.

    Two items match if `-before <= right time - left time <= after`. An item has at most 200,000 bytes. The
    object is true while it has items. The rules of `Map` apply.
    """

    _kind, _required = "Join", "matched"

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
        """Mark the method `(self, ctx, left, right)` that gets each pair, at the time of its later item."""
        return self._mark("matched", method)

    def only_left(self, method: F) -> F:
        """Mark a method `(self, ctx, item)` that gets each left item for which no partner has come."""
        return self._mark("only_left", method)

    def only_right(self, method: F) -> F:
        """Like `only_left`, for the other side."""
        return self._mark("only_right", method)

    def _encode_key(self, key: Key) -> bytes:
        return self._prefix + b"".join(map(encode_integer, key))

    def _find(self, key: Key, direction: int) -> tuple[Key, Row] | None:
        """Seek within the key's queue."""
        row = self._seek(self._encode_key(key), direction)
        found = row and Key(*decode_parts(row[0][len(self._prefix) :]))
        return (found, row) if row and found and found.queue == key.queue else None

    def _read(self, row: Row) -> tuple[Any, Unknown]:
        self._count(row)
        value = self._value_of(row)
        return value, current_rows().values.pop(row[0])[3]

    def _append(self, key: Key, value: Any, unknown: Unknown) -> None:
        """Store a row after all that have the same queue, time and origin."""
        last = self._find(key._replace(arrival=2**64 - 1), BEFORE)
        arrival = last[0].arrival + 1 if last and last[0][:4] == key[:4] else 0
        self._store(current_rows().turn, self._encode_key(key._replace(arrival=arrival)), value, unknown)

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
        self._set_alarm(watermark)
        self._append(Key(INCOMING, watermark, 0, turn._origin()), value, {BEHIND: behind} if behind else {})
        return True

    def _next_step(self, entity: Any) -> tuple[int, Callable[[], None]] | None:
        steps = []
        for queue in (INCOMING, LEFTS, RIGHTS):
            if front := self._find(Key(queue, -(2**63)), AT_OR_AFTER):
                lifetime = queue and max(self._partners[queue][1], 0)
                # An item expires after the incoming items of that instant.
                steps.append((front[0].time + lifetime, queue != INCOMING, front[0][1:], front))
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

    def _match(self, entity: Any, key: Key, row: Row) -> None:
        own, unknown = self._read(row)
        queue, other = (RIGHTS, LEFTS) if own.left is None else (LEFTS, RIGHTS)
        time, turn = key.time - (unknown.get(BEHIND) or 0), current_rows().turn
        low, high = self._partners[queue]
        start = Key(other, own.next[0], 0, *own.next[1:]) if own.next else Key(other, time + low)
        own.next, partner = None, self._find(start, AT_OR_AFTER)
        while partner and partner[0].time <= time + high:
            if not self._take_budget():
                own.next = partner[0].time, *partner[0][3:]
                self._store(turn, row[0], own, unknown)
                return
            found, its_unknown = self._read(partner[1])
            if not found.matched:
                found.matched = True
                self._store(turn, partner[1][0], found, its_unknown)
            own.matched = True
            copy = self._read(row)[0]  # the method may change its items
            self._call(
                entity, "matched", *((copy.left, found.right) if queue == LEFTS else (found.left, copy.right))
            )
            partner = self._find(partner[0], AFTER)
        self._erase(row[0])
        self._append(key._replace(queue=queue, time=time), own, unknown)
