"""Windows in event time. Each row holds one pane, and has the key (start, end, size, step, offset).

The C++ SDK's detail/window_panes.hpp explains panes, bookmarks and shifts. This file follows it.
"""

import contextlib
import functools
import operator
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from datetime import datetime, timedelta
from typing import Any, Generic, TypeVar, cast

import msgspec

from ._codec import DECODE_ERRORS, from_ms, to_builtins
from ._collection import current_rows
from ._operator import F, Operator, whole_ms
from ._row_keys import decode_parts, encode_parts
from ._stored import RowCodec
from ._turn import AFTER, AT_OR_AFTER, BEFORE, Row
from ._versions import Version

V = TypeVar("V")

STEPS_MAX = 20_000  # of one window
NO_TIME = -(2**63)


class Window(msgspec.Struct, frozen=True):
    """The event times with `start <= time < end`, in UTC."""

    start: datetime
    end: datetime


class Grid(msgspec.Struct):
    """Windows of length `size` start at `offset` plus multiples of `step`. Sessions have only a `size`."""

    size: int
    step: int = 0
    offset: int = 0

    @property
    def overlaps(self) -> bool:
        return self.size > self.step > 0

    @property
    def is_session(self) -> bool:
        return self.size > self.step == 0

    def floor(self, time: int) -> int:
        return time - (time - self.offset) % self.step


class Pane(msgspec.Struct):
    start: int
    end: int
    grid: Grid
    shift: int = 0
    row: Row = b"", b""

    def first_start(self) -> int:
        """Return the start of the first window that has this pane."""
        if not self.grid.overlaps:
            return self.start - self.shift
        return (
            self.start
            if self.start == self.end
            else self.grid.floor(self.start - self.grid.size) + self.grid.step
        )

    def window(self, start: int | None = None) -> "Open":
        start = self.first_start() if start is None else start
        return Open(start, start + self.grid.size if self.grid.overlaps else self.end, self)

    def due(self) -> int:
        return self.window().end - 1 + self.shift * self.grid.overlaps

    def counts_in(self, window: "Open") -> bool:
        is_shifted_out = self.grid.overlaps and self.shift and window.start < self.first_start() + self.shift
        return self.start != self.end and not is_shifted_out


class Open(msgspec.Struct):
    """An open window, with its first pane."""

    start: int
    end: int
    first: Pane

    def bounds(self) -> Window:
        return Window(from_ms(self.start), from_ms(self.end))


class Input(msgspec.Struct):
    """The pane and the row's key of a turn's input, and the sessions that it has replaced."""

    pane: Pane
    key: bytes
    replaced: list[Window]
    row: Row | None = None  # if it has been read, and not been assigned since


def _merge_by_method(earlier: Any, later: Any) -> Any:
    result = earlier.merge(later) if hasattr(earlier, "merge") else earlier.update(later)
    return earlier if result is None else result


def _merge_function(
    empty: object, given: Callable[[Any, Any], Any] | None
) -> Callable[[Any, Any], Any] | None:
    def checked(earlier: Any, later: Any) -> Any:
        if given and (result := given(earlier, later)) is not None:
            return result
        raise TypeError("`merge` must return the combined value")

    if given:
        return checked
    if hasattr(empty, "merge") or isinstance(empty, set | Counter):
        return _merge_by_method
    return operator.add if hasattr(empty, "__add__") and not isinstance(empty, tuple | bool) else None


class Windows(Operator, Generic[V]):
    """Aggregates an entity's input in windows of event time, and reports each complete window.

    - With `every` alone, windows are adjacent (tumbling). They are counted from the Unix epoch plus `offset`.
    - With a greater `size` too, a window of that length starts `every` so often (hopping).
    - With `gap`, a window lasts from its first input until that long after its last (a session).

    Each value starts as `value()`. Hopping windows and sessions combine partial values with `merge(earlier,
    later)`, which returns the result. It defaults to the value's method `merge(later)`, which returns it or
    works in place; to the union of sets; or else to `+`, so it must be given for a minimum, for example.

    Input arrives in any order, so the aggregate should be commutative and associative. The object is true
    while a window is open. The rules of `Map` apply.
    """

    _required = "closed"

    def __init__(
        self,
        value: type[V],
        *,
        every: timedelta | None = None,
        size: timedelta | None = None,
        gap: timedelta | None = None,
        offset: timedelta = timedelta(0),
        merge: Callable[[V, V], V] | None = None,
        name: str | None = None,
        older: Iterable[Version[Any, V]] = (),
    ) -> None:
        super().__init__(tuple[datetime, datetime, datetime, datetime, datetime], value, name, older)
        if gap and gap > timedelta(0) and every is None and size is None and not offset:
            self._grid = Grid(whole_ms(gap, "gap"))
            self._kind = f"Windows(gap {self._grid.size} ms)"
        elif every and gap is None and timedelta(0) < every <= (size or every) <= STEPS_MAX * every:
            step = whole_ms(every, "every")
            self._grid = Grid(whole_ms(size or every, "size"), step, whole_ms(offset, "offset") % step)
            self._kind = f"Windows(size {self._grid.size} ms, step {step} ms, offset {self._grid.offset} ms)"
        else:
            raise ValueError(
                "windows need a positive `gap`, or a positive `every` and a `size` of 1 to 20,000 times that"
            )
        self._value_type, self._callbacks = value, {}
        self._list_codec = RowCodec(cast(Any, list)[value], "a value of a Windows")
        empty = self._new_value()  # refuses a field without a default
        self._merge: Any = _merge_function(empty, merge)
        if self._grid.size != self._grid.step and not self._merge:
            raise TypeError(
                f"hopping windows and sessions need `merge`, or a method {type(empty).__name__}.merge"
            )

    def closed(self, method: F) -> F:
        """Mark the method `(self, ctx, window, value)` that gets each window once the watermark passes it.

        The window has been deleted by then, and the turn's event time is its last millisecond.
        """
        return self._mark("closed", method)

    def changed(self, method: F) -> F:
        """Mark a method `(self, ctx, window, value)` that gets early results.

        After each turn's method that has used `current`, it gets every window that contains the input.
        """
        return self._mark("changed", method)

    def replaced(self, method: F) -> F:
        """Mark a method `(self, ctx, window)` that retracts early results.

        Before `changed`, it gets the former bounds of each session that the input has extended or merged.
        """
        return self._mark("replaced", method)

    @property
    def current(self) -> V:
        """The value to which the turn's input is added. Change it in place, or assign it.

        Using it opens or extends a window. For hopping windows, it is only a part of each window's value. If
        all windows with the turn's event time have closed, the value is discarded, and the input is late
        unless other windows take it. Raises EffectError if the turn is not timed.
        """
        input = self._input()
        row = input and (input.row or self._seek(input.key))
        return self._value_of(row) if row else self._new_value()

    @current.setter
    def current(self, value: V) -> None:
        if input := self._input():
            input.row = None
            self._put(input.key, value)

    def items(self) -> Iterator[tuple[Window, V]]:
        """Yield the open windows with their values so far, oldest first, in any turn."""
        for pane in self._panes_from(self._first()):
            window = self._window_at(pane)
            while window:
                if values := self._values_in(window)[0]:
                    yield window.bounds(), functools.reduce(self._merge, values)
                start = window.start + pane.grid.step
                window = pane.window(start) if pane.grid.overlaps and start <= pane.start else None

    # Panes.

    def _new_value(self) -> V:
        return cast(V, self._codec.convert(to_builtins(self._value_type())))

    def _pane_of(self, row: Row) -> Pane:
        start, end, size, step, offset = decode_parts(row[0], self._prefix)
        shift = offset - offset % step if step else offset
        return Pane(start, end, Grid(size, step, offset - shift), shift, row)

    def _key_of(self, row: Row) -> Window:
        pane = self._pane_of(row)
        return Window(from_ms(pane.start if pane.grid.overlaps else pane.first_start()), from_ms(pane.end))

    def _pane_key(self, pane: Pane) -> bytes:
        parts = pane.start, pane.end, pane.grid.size, pane.grid.step, pane.grid.offset + pane.shift
        return encode_parts(self._prefix, parts)

    def _panes_from(self, row: Row | None, direction: int = AFTER) -> Iterator[Pane]:
        while row:
            yield self._pane_of(row)
            row = self._seek(row[0], direction)

    def _panes_before(self, start: int) -> Iterator[Pane]:
        return self._panes_from(self._seek(encode_parts(self._prefix, (start,)), BEFORE), BEFORE)

    def _sessions_before(self, start: int) -> Iterator[Pane]:
        return (pane for pane in self._panes_before(start) if pane.grid.is_session)

    def _panes_in(self, window: Open) -> Iterator[Pane]:
        for pane in self._panes_from(window.first.row):
            if pane.start >= window.end:
                return
            if pane.grid == window.first.grid:
                yield pane
            if not window.first.grid.overlaps:
                return

    def _values_in(self, window: Open) -> tuple[list[Any], bool]:
        """Return the parts of a window's value. Those of a hopping window are copies.

        The flag says that it is one, and that no pane of another shape lies between its first and its end.
        """
        first, grid = window.first, window.first.grid
        if not grid.overlaps:
            return [self._value_of(first.row)], False
        if not self._merge:
            raise TypeError(
                f"'{self._name}' has open hopping windows, and needs `merge` until they have closed"
            )
        rows, has_one_shape, prefix = [first.row] * first.counts_in(window), True, self._prefix
        for row in self._between(first.row[0], encode_parts(prefix, (window.end,))):
            start, end, size, step, offset = decode_parts(row[0], prefix)
            if size != grid.size or step != grid.step or offset != grid.offset or start == end:
                pane = self._pane_of(row)
                has_one_shape &= pane.grid == grid
                if pane.grid != grid or not pane.counts_in(window):
                    continue
            rows.append(row)
        return self._copies_of(rows), has_one_shape

    def _copies_of(self, rows: list[Row]) -> list[Any]:
        values, held = None, current_rows().values
        if self._codec.versions.current == 1:
            # One list is decoded several times as fast as its elements, but cannot have unknown fields.
            with contextlib.suppress(*DECODE_ERRORS):
                values = self._list_codec.decode_plain(
                    msgspec.msgpack.encode([msgspec.Raw(row[1]) for row in rows])
                )[0]
        values = values or [self._decode(row, self._codec.decode)[0] for row in rows]
        for index, (key, _) in enumerate(rows) if held else ():
            if key in held:
                values[index] = self._codec.convert(to_builtins(held[key][1]))
        return values

    def _window_at(self, pane: Pane) -> Open | None:
        """Return the earliest open window whose first pane this is."""
        start = pane.first_start()
        if pane.grid.overlaps:
            earlier = self._panes_from(self._seek(pane.row[0], BEFORE), BEFORE)
            if other := next((one for one in earlier if one.grid == pane.grid), None):
                start = max(start, pane.grid.floor(other.start) + pane.grid.step)
        return pane.window(start) if start <= pane.start else None

    # Input.

    def _input(self) -> Input | None:
        """Find or create the pane of the turn's input. Returns None if the input is late."""
        rows = current_rows()
        if self in rows.inputs:
            return cast(Input, rows.inputs[self])
        time, watermark = self._input_times()
        input = None
        if pane := self._pane_for(time, watermark):
            key = self._pane_key(pane)
            if not pane.grid.step:
                input = self._join_sessions(pane)
            elif row := self._seek(key):
                input = Input(pane, key, [], row)
        if not input:
            # After a change of shape, an open window of the former shape is preferred to opening a new one.
            former = next(self._panes_before(time + 1), None)
            if (
                former
                and time < former.end
                and former.due() >= watermark
                and not (former.grid.overlaps and former.shift)
            ):
                input = Input(former, former.row[0], [])
            elif pane:
                from_ms(
                    pane.end + pane.grid.size * pane.grid.overlaps
                )  # refuses what could never be reported
                self._set_alarm(pane.due())
                self._put(key, self._new_value())
                input = Input(pane, key, [])
            else:
                return None
        if time < watermark:
            rows.turn._accept()
        rows.inputs[self] = input
        return input

    def _pane_for(self, time: int, watermark: int) -> Pane | None:
        grid = self._grid
        if not grid.step:  # sessions
            # Any other time behind the watermark may belong to a session that has closed.
            last = next(self._sessions_before(watermark + 1), None) if time < watermark else None
            if time < watermark and not (last and last.end > watermark and last.first_start() <= time):
                return None
            return Pane(watermark, max(watermark, time + grid.size), grid, watermark - time)
        start = grid.floor(time)
        cut = start + grid.size % grid.step
        pane = Pane(start, cut, grid) if time < cut else Pane(cut, start + grid.step, grid)
        if time >= watermark or pane.due() >= watermark:
            return pane
        first_open = grid.floor(watermark - grid.size) + grid.step
        pane.shift = first_open - pane.first_start()
        return pane if grid.overlaps and first_open <= time else None

    def _join_sessions(self, own: Pane) -> Input | None:
        """Merge the input's session with the stored ones that it overlaps, if any."""
        found: list[Pane] = []
        for pane in self._sessions_before(max(own.end, own.start + 1)):
            if pane.end <= own.start or pane.first_start() >= own.first_start() + own.grid.size:
                break
            found.insert(0, pane)
            if pane.start <= own.start:
                break
        if not found:
            return None
        start = min(own.start, found[0].start)
        first_start = min(one.first_start() for one in (own, *found))
        session = Pane(start, max(own.end, found[-1].end), own.grid, start - first_start)
        key, values = self._pane_key(session), current_rows().values
        replaced = [pane for pane in found if pane.row[0] != key]
        if replaced:
            from_ms(session.end)
            value = functools.reduce(self._merge, [self._value_of(pane.row) for pane in found])
            oldest = values.get(found[0].row[0])
            for pane in replaced:
                self._erase(pane.row[0])
            if oldest:
                values[key] = self, value, *oldest[2:]  # keeps its unknown fields
            self._put(key, value)
        return Input(session, key, [pane.window().bounds() for pane in replaced])

    def _report(self, entity: Any, input: Input) -> None:
        for former in input.replaced:
            self._call(entity, "replaced", former)
        if "changed" not in self._callbacks:
            return
        pane, grid = input.pane, input.pane.grid
        if not grid.overlaps:
            value = self._value_of(cast(Row, self._seek(input.key)))
            return self._call(entity, "changed", pane.window().bounds(), value)
        for start in range(pane.first_start() + pane.shift, pane.start + 1, grid.step):
            panes = self._panes_from(self._seek(encode_parts(self._prefix, (start,)), AT_OR_AFTER))
            window = next(one for one in panes if one.grid == grid).window(start)
            self._call(
                entity, "changed", window.bounds(), functools.reduce(self._merge, self._values_in(window)[0])
            )

    # Results.

    def _take_steps(self, entity: Any) -> None:
        one_shape_until = NO_TIME
        while first := self._first():
            window = self._window_to_close(first, one_shape_until)
            if not self._may_take(window.end - 1):
                return
            has_one_shape = self._close(entity, window) and window.first.row is first
            one_shape_until = window.end if has_one_shape else NO_TIME

    def _window_to_close(self, first: Row, one_shape_until: int) -> Open:
        """Find a window that is due, or else the next one. After a change of shape, it may not be first.

        All panes that start before `one_shape_until` must have the same hopping shape.
        """
        now, best = current_rows().turn._times()[1], self._pane_of(first).window()
        if best.end - 1 <= now:
            return best
        after = max(first[0], encode_parts(self._prefix, (one_shape_until,)))
        for pane in self._panes_from(self._seek(after, AFTER)):
            if pane.start >= best.end or best.end - 1 <= now:
                break
            is_later = pane.grid.overlaps and pane.grid == best.first.grid
            if not is_later and (window := self._window_at(pane)) and window.end < best.end:
                best = window
        return best

    def _close(self, entity: Any, window: Open) -> bool:
        """Return the flag of `_values_in`."""
        self._count(window.first.row)
        (values, has_one_shape), grid = self._values_in(window), window.first.grid
        following = window.start + grid.step if grid.overlaps else window.end
        for pane in self._panes_in(window):
            if pane.start >= following:
                bookmark = self._pane_key(Pane(following, following, grid))
                self._store(current_rows().turn, bookmark, self._new_value(), {})
                break
            self._erase(pane.row[0])
        if values:
            self._call(entity, "closed", window.bounds(), functools.reduce(self._merge, values))
        return has_one_shape
