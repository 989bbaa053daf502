"""Map, Set and Deque, the large collections of a durable entity."""

from collections.abc import Iterable, Iterator, MutableMapping, MutableSet
from datetime import timedelta
from typing import Any, Generic, TypeVar, cast

from ._collection import END, Collection, current_rows
from ._operator import whole_ms
from ._row_keys import decode_parts
from ._stored import EmptyCodec
from ._turn import AT_OR_AFTER, BEFORE, Row
from ._versions import Version

K = TypeVar("K")
V = TypeVar("V")


class Keyed(Collection, Generic[K]):
    """What Map and Set have in common."""

    def _expire_after(self, time_to_live: timedelta | None) -> None:
        if time_to_live is not None:
            self._time_to_live_ms = whole_ms(time_to_live, "time_to_live")
            if self._time_to_live_ms <= 0:
                raise ValueError("`time_to_live` must be positive")

    def __contains__(self, key: object) -> bool:
        return self._seek(self._row_key(key)) is not None

    def __iter__(self) -> Iterator[K]:
        return map(self._key_of, self._scan())

    def __reversed__(self) -> Iterator[K]:
        return map(self._key_of, self._scan_backwards())

    def __len__(self) -> int:
        return sum(1 for _ in self._scan())

    def clear(self) -> None:
        """Remove all entries, without decoding them."""
        self._erase_all()


class Map(Keyed[K], MutableMapping[K, V]):
    """A sorted dictionary whose entries are stored as rows, so that a turn pays only for those that it uses.

    Assign it to an attribute of an entity's class, without an annotation. `key` is int, str, datetime (stored
    in milliseconds) or a tuple of these, and `value` is any type that a field can have. `name` identifies the
    stored rows, and defaults to the attribute's name. `older` has a `Version` for each former type of the
    values: a row is migrated whenever it is read, and is rewritten only when it changes.

    A value that a turn changes in place is written back. Each access takes O(log n) time, but `len` takes
    O(n). A key or value of the wrong type raises TypeError, and any use outside a turn RuntimeError.

    With `time_to_live`, an entry is absent for input that is more than that later than its last write, in
    event time. The host deletes it once the watermark is that far too. Only a timed turn can then write, and
    its input is late if the watermark has already passed the entry's expiry.
    """

    _kind = "Map"

    def __init__(
        self,
        key: type[K],
        value: type[V],
        *,
        name: str | None = None,
        older: Iterable[Version[Any, V]] = (),
        time_to_live: timedelta | None = None,
    ) -> None:
        super().__init__(key, value, name, older)
        self._expire_after(time_to_live)

    def __getitem__(self, key: K) -> V:
        if row := self._seek(self._row_key(key)):
            return cast(V, self._value_of(row))
        raise KeyError(key)

    def __setitem__(self, key: K, value: V) -> None:
        self._put(self._row_key(key), value)

    def __delitem__(self, key: K) -> None:
        if not self._erase(self._row_key(key)):
            raise KeyError(key)

    def range(self, start: K | None = None, stop: K | None = None) -> Iterator[tuple[K, V]]:
        """Yield the items with `start <= key < stop` in order. The map may be changed meanwhile."""
        end = self._prefix + END if stop is None else self._row_key(stop)
        for row in self._scan(b"" if start is None else self._row_key(start)):
            if row[0] >= end:
                return
            yield self._key_of(row), self._value_of(row)

    def floor(self, key: K) -> tuple[K, V] | None:
        """Return the item with the greatest key that is at most `key`, such as the price at a time."""
        row = self._seek(self._row_key(key) + b"\0", BEFORE)
        return row and (self._key_of(row), self._value_of(row))

    def ceiling(self, key: K) -> tuple[K, V] | None:
        """Return the item with the least key that is at least `key`."""
        row = self._seek(self._row_key(key), AT_OR_AFTER)
        return row and (self._key_of(row), self._value_of(row))


class Set(Keyed[K], MutableSet[K]):
    """A sorted set whose keys are stored as rows, with the rules of `Map`."""

    _kind = "Set"

    def __init__(
        self, key: type[K], *, name: str | None = None, time_to_live: timedelta | None = None
    ) -> None:
        super().__init__(key, None, name, ())
        self._codec = EmptyCodec()
        self._expire_after(time_to_live)

    def add(self, key: K) -> bool:  # type: ignore[override]
        """Insert a key. Returns False if the set already had it; the key then keeps its expiry."""
        turn, row_key = current_rows().turn, self._row_key(key)
        expiry = self._expiry(turn)
        if is_new := not self._seek(row_key):
            self._store_encoded(turn, row_key, b"", expiry)
        return is_new

    def discard(self, key: K) -> None:
        """Remove a key if it is present."""
        self._erase(self._row_key(key))

    @classmethod
    def _from_iterable(cls, keys: Iterable[Any]) -> Any:
        return set(keys)  # the result of an operator such as `&`


class Deque(Collection, Generic[V]):
    """A `collections.deque` whose elements are stored as rows, with the rules of `Map`.

    With `maxlen`, adding to a full deque discards an element at the other end. `len` takes O(log n) time.
    """

    _kind = "Deque"

    def __init__(
        self,
        value: type[V],
        maxlen: int | None = None,
        *,
        name: str | None = None,
        older: Iterable[Version[Any, V]] = (),
    ) -> None:
        super().__init__(int, value, name, older)
        if maxlen is not None and maxlen < 1:
            raise ValueError("maxlen must be at least 1")
        self.maxlen = maxlen

    def __len__(self) -> int:
        return len(self._positions())

    def __getitem__(self, index: int) -> V:
        return cast(V, self._value_of(self._row_at(index)))

    def __setitem__(self, index: int, value: V) -> None:
        self._put(self._row_at(index)[0], value)

    def __iter__(self) -> Iterator[V]:
        return map(self._value_of, self._scan())

    def __reversed__(self) -> Iterator[V]:
        return map(self._value_of, self._scan_backwards())

    def append(self, value: V) -> None:
        """Add an element at the back."""
        positions = self._positions()
        self._add(positions.stop, value, positions[::-1])

    def appendleft(self, value: V) -> None:
        """Add an element at the front."""
        positions = self._positions()
        self._add(positions.start - 1, value, positions)

    def extend(self, values: Iterable[V]) -> None:
        """Add elements at the back."""
        for value in list(values):
            self.append(value)

    def pop(self) -> V:
        """Remove and return the last element. Raises IndexError if the deque is empty."""
        return self._take(-1)

    def popleft(self) -> V:
        """Remove and return the first element. Raises IndexError if the deque is empty."""
        return self._take(0)

    def clear(self) -> None:
        """Remove all elements, without decoding them."""
        self._erase_all()

    def _positions(self) -> range:
        first, last = self._first(), self._seek(self._prefix + END, BEFORE)
        if not first or not last:
            return range(0)
        (front,), (back,) = decode_parts(first[0], self._prefix), decode_parts(last[0], self._prefix)
        return range(front, back + 1)

    def _row_at(self, index: int) -> Row:
        positions = self._positions()
        if -len(positions) <= index < len(positions) and (row := self._seek(self._row_key(positions[index]))):
            return row
        raise IndexError(f"the deque '{self._name}' has no element {index}")

    def _add(self, position: int, value: V, nearest_first: range) -> None:
        self._put(self._row_key(position), value)
        if self.maxlen:
            for excess in reversed(nearest_first[self.maxlen - 1 :]):
                self._erase(self._row_key(excess))

    def _take(self, index: int) -> V:
        row = self._row_at(index)
        value: V = self._value_of(row)
        self._erase(row[0])
        return value

    def _edit(self, key: bytes, json: bytes | None) -> None:
        super()._edit(key, json)
        position = self._key_of((key, b""))
        for near in range(position - 1, position + 2):
            if near in self._positions() and not self._seek(self._row_key(near)):
                raise ValueError("a deque's keys must be consecutive: add and delete rows only at its ends")
