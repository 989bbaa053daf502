"""The interval joins. They follow the C++ SDK's join.hpp and unordered_join.hpp, and have the same rows.

An item in the queue INCOMING waits until the alarm shows that no earlier one can arrive. It is then paired
with the items of the other side, and moves to its own side's queue until it expires. An item is checked when
it is added, and decoded only for a method. In between, its row is moved and marked as plain data.
"""

from abc import abstractmethod
from datetime import timedelta
from typing import Any, Generic, NamedTuple, TypeVar, cast

import msgspec
from msgspec import inspect

from ._collection import current_rows
from ._operator import F, Operator, whole_ms
from ._row_keys import INT32, TIME, UINT64, decode_parts, encode_parts
from ._turn import AFTER, AT_OR_AFTER, BEFORE, PERMANENT, Row

L = TypeVar("L")
R = TypeVar("R")

INCOMING, LEFTS, RIGHTS = range(3)
ITEM_BYTES_MAX = 200_000
# A row's field for how much earlier its item's own time is than the watermark at which it was queued.
BEHIND = "behind_ms"

# The fields of a row, as built-in types.
Fields = dict[str, Any]
_decode_fields = msgspec.msgpack.Decoder(Fields).decode


class Key(NamedTuple):
    queue: int
    time: int
    rank: int = 0
    origin: int = 0
    arrival: int = 0


Entry = tuple[Key, Row]


def _behind(fields: Fields) -> int:
    return fields.get(BEHIND) or 0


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
    def _place(self, queue: int, queued: Key, own: Fields) -> None:
        """Store the turn's item, whose side is `queue`. `queued` is its key in INCOMING."""

    @abstractmethod
    def _meet(self, own: Fields, key: Key, partner: Entry) -> bool:
        """Return whether the two are a pair. `key` is that of `own` on its side."""

    @abstractmethod
    def _settle(self, key: Key, own: Fields) -> None:
        """Move an item that has met its partners to its side."""

    def _entry(self, parts: tuple[int, ...], direction: int = AT_OR_AFTER) -> Entry | None:
        """Seek from a key, or from its first parts."""
        row = self._seek(encode_parts(self._prefix, parts), direction)
        return row and (Key._make(decode_parts(row[0], self._prefix)), row)

    def _find(self, parts: tuple[int, ...], direction: int = AT_OR_AFTER) -> Entry | None:
        """Like `_entry`, but within the key's queue."""
        entry = self._entry(parts, direction)
        return entry if entry and entry[0].queue == parts[0] else None

    def _lifetime(self, queue: int) -> int:
        return queue and max(self._partners[queue][1], 0)

    def _read(self, row: Row) -> Fields:
        self._count(row)
        return self._decode(row, _decode_fields)

    def _items(self, row: Row) -> Any:
        """Return a new object with the row's `left` and `right`, which a method may change."""
        return self._decode(row, self._codec.decode)[0]

    def _write(self, key: Key, fields: Fields, expiry: int = PERMANENT) -> None:
        stored = msgspec.msgpack.encode(fields)
        self._store_encoded(current_rows().turn, encode_parts(self._prefix, key), stored, expiry)

    def _unused(self, key: Key) -> Key:
        """Return a key after all that have the same queue, time and origin."""
        last = self._find((*key[:4], 2**64 - 1), BEFORE)
        return Key(*key[:4], last[0].arrival + 1 if last and last[0][:4] == key[:4] else 0)

    def _add(self, queue: int, value: Any) -> bool:
        time, watermark = self._input_times()
        if value.left is None and value.right is None:
            raise TypeError(f"an item of '{self._name}' cannot be None")
        (low, high), behind, turn = self._partners[queue], watermark - time, current_rows().turn
        if behind > 0:
            if behind > high - min(low, 0):
                return False
            turn._accept()
        queued = Key(INCOMING, watermark, 0, turn._origin())
        encoded = self._checked(encode_parts(self._prefix, queued), value, {})[0]
        if len(encoded) > ITEM_BYTES_MAX:
            raise ValueError(
                f"'{self._name}' got an item of over 200,000 bytes: add only the fields that it needs"
            )
        self._place(queue, queued, _decode_fields(encoded) | ({BEHIND: behind} if behind else {}))
        return True

    def _pair(self, entity: Any, own: Any, found: Any) -> None:
        left, right = (found, own) if own.left is None else (own, found)
        self._call(entity, "matched", left.left, right.right)

    def _match(self, entity: Any, queued: Key, row: Row) -> None:
        own = self._read(row)
        queue, other = (RIGHTS, LEFTS) if own.get("left") is None else (LEFTS, RIGHTS)
        (low, high), key = self._partners[queue], Key(queue, queued.time - _behind(own), *queued[2:])
        resumed, own["next"] = own.get("next"), None
        partner = self._find((other, resumed[0], 0, *resumed[1:]) if resumed else (other, key.time + low))
        while partner and partner[0].time <= key.time + high:
            if not self._take_budget():
                return self._write(queued, own | {"next": (partner[0].time, *partner[0][3:])})
            if self._meet(own, key, partner):
                self._count(row)  # each result may contain both items
                self._pair(entity, self._items(row), self._items(partner[1]))
            partner = self._find(partner[0], AFTER)
        self._erase(row[0])
        self._settle(key, own)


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

    def _place(self, queue: int, queued: Key, own: Fields) -> None:
        first = self._entry(())
        if first and (first[0].queue == INCOMING or queued[1:] <= first[0][1:]):
            if queued[1:] <= first[0][1:]:
                self._recall(queued)
            queued = self._unused(queued)
        elif not first and not _behind(own):  # an entity's only item has no earlier partner
            queued = Key(queue, *queued[1:])
        self._set_alarm(queued.time + self._lifetime(queued.queue))
        self._write(queued, own)

    def _recall(self, queued: Key) -> None:
        """Move an item that has skipped INCOMING back there, unless it is before `queued`."""
        entry = self._entry((LEFTS,))
        if entry and entry[0][1:] >= queued[1:]:
            fields = self._decode(entry[1], _decode_fields)
            if not fields.get("matched") and not _behind(fields):
                self._erase(entry[1][0])
                self._write(self._unused(entry[0]._replace(queue=INCOMING)), fields)

    def _fronts(self) -> list[Entry]:
        fronts, queue = [], INCOMING
        while queue <= RIGHTS and (front := self._entry((queue,))):
            fronts.append(front)
            queue = front[0].queue + 1
        return fronts

    def _order(self, entry: Entry) -> tuple[int, bool, tuple[int, ...]]:
        """Return the time at which an item is due. It expires after the incoming items of that instant."""
        key = entry[0]
        return key.time + self._lifetime(key.queue), key.queue != INCOMING, key[1:]

    def _take_steps(self, entity: Any) -> None:
        fronts = self._fronts()
        while fronts:
            (due, expires, _), front = min(zip(map(self._order, fronts), fronts, strict=True))
            if not self._may_take(due):
                return
            if expires:  # which leaves the other queues as they are
                self._expire(entity, *front)
                fronts.remove(front)
                fronts += filter(None, [self._find(front[0], AFTER)])
            else:
                self._match(entity, *front)
                fronts = self._fronts()

    def _expire(self, entity: Any, key: Key, row: Row) -> None:
        side = "left" if key.queue == LEFTS else "right"
        is_matched = self._read(row).get("matched")
        self._erase(row[0])
        if not is_matched:
            self._call(entity, f"only_{side}", getattr(self._items(row), side))

    def _meet(self, own: Fields, key: Key, partner: Entry) -> bool:
        found = self._read(partner[1])
        if not found.get("matched"):
            self._write(partner[0], found | {"matched": True})
        own["matched"] = True
        return True

    def _settle(self, key: Key, own: Fields) -> None:
        now = key.time + _behind(own)
        if own.get("matched") and key.time + self._lifetime(key.queue) <= now:
            following = self._find((INCOMING,))
            if not following or following[0].time > now:
                return  # it would expire before any other could meet it
        self._write(self._unused(key), own)


class UnorderedJoin(IntervalJoin[L, R]):
    """An inner join that finds the pairs of a `Join`, but reports each as soon as it has both items.

    The `matched` method runs when the handler that has added the second item returns, with that turn's event
    time. Only an item with very many partners waits for the watermark. Items expire without a turn.
    """

    _kind = "UnorderedJoin"

    def _place(self, queue: int, queued: Key, own: Fields) -> None:
        key = Key(queue, queued.time - _behind(own), *queued[2:])
        (low, high), other, rows = self._partners[queue], LEFTS + RIGHTS - queue, current_rows()
        entry = self._entry(())
        # An item that is halfway through its partners would miss one that is added among them.
        if entry and entry[0].queue == INCOMING and self._decode(entry[1], _decode_fields).get("next"):
            return self._defer(queued, own)
        starts_after_side, start = not entry or entry[0].queue > queue, (other, key.time + low)
        if entry and entry[0] < start:
            entry = self._entry(start)
        pairs, encoded = [], entry and msgspec.msgpack.encode(own)
        while encoded and entry and entry[0].queue == other and entry[0].time <= key.time + high:
            if not self._take_budget():
                return self._defer(queued, own)
            rows.bytes += len(encoded)
            if self._meet(own, key, entry):
                pairs.append((encoded, self._items(entry[1])))
            entry = self._entry(entry[0], AFTER)
        self._settle(key, own, is_alone=starts_after_side or (not entry and queue > other))
        rows.inputs.setdefault(self, []).extend(pairs)

    def _defer(self, queued: Key, own: Fields) -> None:
        self._set_alarm(queued.time)
        self._write(self._unused(queued), own)

    def _report(self, entity: Any, pairs: list[tuple[bytes, Any]]) -> None:
        for encoded, found in pairs:
            self._pair(entity, self._codec.decode_plain(encoded)[0], found)

    def _take_steps(self, entity: Any) -> None:
        while (front := self._find((INCOMING,))) and self._may_take(front[0].time):
            self._match(entity, *front)

    def _expiry_of(self, key: Key) -> int:
        return max(key.time + self._lifetime(key.queue), current_rows().turn._times()[2])

    def _meet(self, own: Fields, key: Key, partner: Entry) -> bool:
        # A partner that came after this item's expiry would have missed it in the other order of arrival.
        return partner[0].time + _behind(self._read(partner[1])) <= self._expiry_of(key)

    def _settle(self, key: Key, own: Fields, *, is_alone: bool = False) -> None:
        # An item behind the watermark cannot see all earlier ones of its time and origin.
        key = Key(*key[:3], (key.origin + _behind(own)) % 2**64, key.arrival)
        self._write(key if is_alone else self._unused(key), own, self._expiry_of(key))
