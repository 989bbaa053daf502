"""Runs a module's entities without a host, through the same turn functions and codecs."""

import contextlib
import heapq
import itertools
from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import UTC, datetime, timedelta
from types import ModuleType, NoneType
from typing import Any, TypeVar, cast

import msgspec

from ._batch import Batch
from ._codec import MS, Id, decode_text, encode, encode_body, encode_id, from_ms, to_ms
from ._collection import Collection
from ._context import Address, split_address
from ._entity import Entity
from ._entity_type import (
    ALARM_TURN,
    FIRST_MESSAGE_TURN,
    REMINDER_TURN,
    REPLY_TURN,
    START_TURN,
    EntityType,
    entity_types,
)
from ._errors import AskError, DecodeError, EffectError, Status
from ._event_loop import EventLoop
from ._hooks import hooks_beside
from ._method import encode_message
from ._simulated_turn import Input, SimulatedTurn, Stored
from ._turn import JSON
from ._types import Converter

__all__ = ["Kit"]

E = TypeVar("E", bound=Entity)

_TURNS_MAX = 1_000_000
# All kits share it, because a module's global clients are bound to their loop, and outlive a kit.
_loop = EventLoop(contextlib.nullcontext)


def _decoded(codec: int, body: bytes | None, annotation: Any = Any) -> Any:
    if body is None or codec != JSON:
        return body
    if annotation is Any:
        return msgspec.json.decode(body)
    return Converter(annotation, "the reply").from_exact_json(body)


class Kit:
    """Runs all entity types of a module on the calling thread, with a simulated clock and watermark.

    Each call returns once all resulting messages have been handled. A turn that fails has no effects, and its
    exception reaches the test. Every type is durable, and every sink exists. Coroutines run on an event loop
    in another thread, which all kits share.

    - `settings` has each type's `config` table, as a dict or an object of its settings class.
    - `external` stands in for other modules. It maps "type.message" to a function that takes the id and the
      decoded JSON, and returns the reply or raises AskError.
    - With `lateness`, the watermark follows the records' greatest time at that distance, as in a partition.
    - `upstream` orders types whose windows close at the same time. The kit also learns that from their tells.

    The constructor runs the module's `on_load` functions, and `close` its `on_unload` functions.
    """

    emitted: dict[str, list[tuple[str | None, Any]]]
    """The keys and decoded JSON values of the records of each sink."""
    timestamps: dict[str, list[datetime | None]]
    """The timestamps of those records."""
    rejected: list[str]
    """The reasons that were passed to `Context.reject`."""
    late: list[tuple[str, str]]
    """The type and id of each input that was discarded as late."""

    def __init__(
        self,
        module: ModuleType,
        *,
        settings: Mapping[type[Entity], object] | None = None,
        external: Mapping[str, Callable[[str, Any], object]] | None = None,
        lateness: timedelta | None = None,
        upstream: Mapping[type[Entity], Iterable[type[Entity]]] | None = None,
        now: datetime = datetime(2025, 1, 1, tzinfo=UTC),
    ) -> None:
        self.emitted, self.rejected, self.late = defaultdict(list), [], []
        self.timestamps, self._module = defaultdict(list), module
        self._types: dict[str, EntityType] = {}
        self._settings = {cls.__type_name__: table for cls, table in (settings or {}).items()}
        self._external = external or {}
        self._upstream: dict[str, set[str]] = defaultdict(set)
        for cls, senders in (upstream or {}).items():
            self._upstream[cls.__type_name__].update(sender.__type_name__ for sender in senders)
        self._lateness, self._now_ms, self._watermark_ms = lateness, to_ms(now), 0
        self._horizon_ms = 0  # the watermark before the alarms that are firing
        self._stored: dict[tuple[str, bytes], Stored] = {}
        self._workers: set[tuple[str, bytes]] = set()  # as `start` and `send` have named them
        self._queue: deque[Input] = deque()
        self._batched: list[Input] = []  # waits until the queue is empty
        self._is_collecting = False
        # Heaps of due times, with entries that may be stale.
        self._alarms: dict[str, list[tuple[int, bytes]]] = {}
        self._reminders: list[tuple[int, str, bytes, str]] = []
        self._offsets = itertools.count()
        self.replace(module)
        for function in hooks_beside(module, "on_load"):
            _loop.result_of(function())

    def close(self) -> None:
        """Run the module's `on_unload` functions."""
        for function in reversed(hooks_beside(self._module, "on_unload")):
            _loop.result_of(function())

    def start(self, cls: type[Entity], id: Id = 0) -> None:
        """Run a worker's `on_start` method."""
        self._workers.add((cls.__type_name__, encode_id(id)))
        self._deliver(Input(cls.__type_name__, encode_id(id), START_TURN))

    @property
    def now(self) -> datetime:
        """The simulated wall clock."""
        return from_ms(self._now_ms)

    def send(
        self,
        to: Address,
        id: Id | None,
        body: object = None,
        *,
        timestamp: datetime | None = None,
        headers: Mapping[str, bytes | None] | None = None,
        worker: int | None = None,
    ) -> None:
        """Deliver a Kafka record, whose body is an object, a dict or encoded bytes.

        If `id` is None, the body's `entity_id()` names the entity. The event time is the body's
        `event_time()`, or else `timestamp`; without either, the turn is not timed. With `worker`, the record
        goes to that worker, and `id` is only its key.
        """
        input = self._input(to, b"" if id is None else id, body)
        entity_type, message = self._types[input.type_name], str(input.turn)
        parameter = entity_type.messages[message].optional
        has_time = bool(parameter and parameter.has_method("event_time"))
        index = list(entity_type.messages).index(message)
        time_ms, named = entity_type.time_and_id(
            index, input.content, has_time, id is None and worker is None
        )
        timestamp_ms = to_ms(timestamp or self._now_ms)
        pairs = [(name.encode(), value) for name, value in (headers or {}).items()]
        input.record = b"test", 0, next(self._offsets), timestamp_ms, input.id or None, input.content, pairs
        input.id = (input.id or named) if worker is None else encode_id(worker)
        if worker is not None:
            self._workers.add((input.type_name, input.id))
        if not input.id or (has_time and time_ms < 0 and body is not None):
            raise ValueError("the record has no entity id or no time, so a host would make it a dead letter")
        input.time_ms = time_ms if has_time else timestamp_ms
        if time_ms >= 0 or (timestamp and not has_time):
            input.is_timed, input.watermark_ms = True, max(input.time_ms, self._watermark_ms)
        self._deliver(input)
        if input.is_timed and self._lateness is not None:
            self.advance_watermark(input.time_ms - self._lateness // MS)

    def ask(self, to: Address, id: Id, body: object = None) -> Any:
        """Return the reply to a request, as the handler's return annotation or else as decoded JSON."""
        input = self._input(to, id, body)
        input.expects_reply = True
        result = self._types[input.type_name].messages[str(input.turn)].result
        reply = self._deliver(input)
        return reply and _decoded(*reply, Any if result is NoneType else result)

    @contextlib.contextmanager
    def batch(self) -> Iterator[None]:
        """Collect the input of batch handlers, and run it in batches at the block's end or at an `ask`."""
        was_collecting, self._is_collecting = self._is_collecting, True
        try:
            yield
        finally:
            self._is_collecting = was_collecting
        self._drain(runs_batches=not was_collecting)

    def state(self, cls: type[E], id: Id) -> E:
        """Return a copy of an entity's state, which has the defaults if the entity does not exist."""
        state = self._stored.get((cls.__type_name__, encode_id(id)), Stored()).state
        return cast(E, self._types[cls.__type_name__].codec.decode(state or b"{}"))

    def rows(self, collection: Collection, id: Id) -> dict[Any, Any]:
        """Return a copy of a collection such as `Card.recent`, by key, position or Window."""
        return {
            collection._key_of(row): collection._codec.decode(row[1])[0]
            for name, one in self._types.items()
            if one.collections.get(collection._name) is collection
            for row in self._stored.get((name, encode_id(id)), Stored()).drop_expired(self._horizon_ms).rows
            if row[0].startswith(collection._prefix)
        }

    def save(self, cls: type[Entity], id: Id, *, version: int | None = None) -> bytes:
        """Return an entity's state as stored JSON, or revert it to an older version. Raises ValueError."""
        entity_type = self._types[cls.__type_name__]
        state = self._stored.get((entity_type.name, encode_id(id)), Stored()).state
        return entity_type.save_as(entity_type.codec.versions.current if version is None else version, state)

    def load(self, cls: type[Entity], id: Id, state: bytes, *, version: int) -> None:
        """Give an entity the state that a module has saved in this version. Raises DecodeError."""
        state = self._types[cls.__type_name__].load(version, state)
        self._stored.setdefault((cls.__type_name__, encode_id(id)), Stored()).state = state

    def replace(self, module: ModuleType) -> None:
        """Continue with a newer or older module, which gets all states, rows, reminders and settings.

        Unlike a host, the kit does not compare the modules' types. If a state cannot be converted, this
        raises ValueError, and changes nothing.
        """
        types = {one.name: one for one in entity_types(module)}
        for name in self._types.keys() - types.keys():
            raise LookupError(f"{module.__name__} lacks the type '{name}'")
        turn_classes = {
            name: one.context_class(SimulatedTurn, encode(self._settings.get(name, {})), _loop)
            for name, one in types.items()
        }
        converted = {key: stored.copy() for key, stored in self._stored.items()}
        for (name, _), stored in converted.items():
            if stored.state is not None:
                old, new = self._types[name], types[name]
                version = min(old.codec.versions.current, new.codec.versions.current)
                stored.state = new.load(version, old.save_as(version, stored.state))
        self._types, self._turn_classes, self._stored = types, turn_classes, converted
        self._alarms = {name: self._alarms.get(name, []) for name in types}
        self._addresses = {f"{one.name}.{name}" for one in types.values() for name in one.messages}
        self._addresses.update(self._external)

    def advance(self, duration: timedelta) -> None:
        """Advance the wall clock, and fire the reminders in the order of their times."""
        end_ms = self._now_ms + duration // MS
        while self._reminders and self._reminders[0][0] <= end_ms:
            due_ms, type_name, id, name = self._reminders[0]
            stored = self._stored.get((type_name, id), Stored()).copy()
            reminder = stored.reminders.pop(name, None)
            if reminder is None or reminder[0] != due_ms:
                heapq.heappop(self._reminders)
                continue
            if interval_ms := reminder[1]:
                stored.reminders[name] = due_ms + interval_ms, *reminder[1:]
            self._now_ms = max(self._now_ms, due_ms)
            self._deliver(Input(type_name, id, REMINDER_TURN, (*reminder[2:], name.encode())), stored)
        self._now_ms = end_ms

    def advance_watermark(self, time: datetime | int) -> None:
        """End the windows and rows that are due by `time` (an int is Unix ms), and make their input late."""
        self._fire_alarms(to_ms(time))
        self._horizon_ms = self._watermark_ms = max(self._watermark_ms, to_ms(time))

    def close_windows(self) -> None:
        """Advance the watermark until all windows of the pipeline have closed."""
        self._fire_alarms(2**63)

    def _fire_alarms(self, before_ms: int) -> None:
        while due := [name for name, heap in self._alarms.items() if heap and heap[0][0] < before_ms]:
            name = min(due, key=lambda name: (self._alarms[name][0][0], len(self._lineage(name))))
            time_ms, id = self._alarms[name][0]
            stored = self._stored.get((name, id), Stored()).copy()
            if stored.alarm_ms != time_ms:
                heapq.heappop(self._alarms[name])
                continue
            stored.alarm_ms = None
            self._watermark_ms = max(self._watermark_ms, time_ms + 1)
            self._deliver(Input(name, id, ALARM_TURN, None, time_ms, time_ms, is_timed=True), stored)

    def _lineage(self, type_name: str) -> set[str]:
        return {type_name}.union(*map(self._lineage, self._upstream[type_name]))

    def _input(self, to: Address, id: Id, body: object) -> Input:
        type_name, message = split_address(to)
        if type_name not in self._types or message not in self._types[type_name].messages:
            raise LookupError(f"the module has no handler {type_name}.{message}")
        format: Any = getattr(self._types[type_name].messages[message].function, "_format", "json")
        return Input(type_name, encode_id(id), message, encode_message(format, body)[1])

    def _deliver(self, first: Input, stored: Stored | None = None) -> tuple[int, bytes | None] | None:
        if self._batch_of(first):
            self._batched.append(first)
        else:
            first.reply = self._run(first, stored)
        self._drain(runs_batches=first.expects_reply or not self._is_collecting)
        return first.reply

    def _drain(self, *, runs_batches: bool) -> None:
        for _ in range(_TURNS_MAX):
            if not self._queue:
                if not (self._batched and runs_batches):
                    return
                self._run_batch(self._batched[0])
            elif self._batch_of(input := self._queue.popleft()):
                self._batched.append(input)
            else:
                self._answer(input, *self._handle(input))
        raise RuntimeError(f"the entities are still sending messages after {_TURNS_MAX:,} turns")

    def _answer(self, input: Input, status: int, body: bytes | None) -> None:
        if input.reply_to:
            input.reply_to.content += status, body
            self._queue.append(input.reply_to)

    def _batch_of(self, input: Input) -> Batch | None:
        if input.type_name not in self._types or f"{input.type_name}.{input.turn}" in self._external:
            return None
        method = self._types[input.type_name].messages.get(str(input.turn))
        return method.batch if method else None

    def _run_batch(self, first: Input) -> None:
        name, size = first.type_name, cast(Batch, self._batch_of(first)).size
        turns: list[Any] = []
        waiting, self._batched = self._batched, []
        for input in waiting:
            if (input.type_name, input.turn) == (name, first.turn) and len(turns) < size:
                input.is_for_worker = (name, input.id) in self._workers
                turns.append(self._turn_classes[name](input, Stored(), self._now_ms, self._addresses))
                turns[-1].is_batched = True
            else:
                self._batched.append(input)
        index = list(self._types[name].messages).index(str(first.turn))
        try:
            errors = dict(self._types[name].run_batch(index, turns, [one.input.content for one in turns]))
        finally:
            for turn in turns:
                turn.has_ended = True
        for turn in (one for place, one in enumerate(turns) if place not in errors):
            turn.input.reply, body = turn.reply, turn.reply and turn.reply[1]
            self._release_effects(turn)
            self._answer(turn.input, Status.NO_REPLY if body is None else Status.OK, body)
        for error in errors.values():
            raise DecodeError(error)

    def _handle(self, input: Input) -> tuple[int, bytes | None]:
        if function := self._external.get(f"{input.type_name}.{input.turn}"):
            try:
                body = encode_body(function(decode_text(input.id), _decoded(JSON, input.content)))[1]
            except AskError as error:
                return Status[error.status.upper()], error.reason.encode()
        else:
            body = (self._run(input) or (JSON, None))[1]
        return Status.NO_REPLY if body is None else Status.OK, body

    def _run(self, input: Input, stored: Stored | None = None) -> tuple[int, bytes | None] | None:
        name, key = input.type_name, (input.type_name, input.id)
        input.is_for_worker = key in self._workers
        before = self._stored.get(key, Stored())
        stored = (stored or before.copy()).drop_expired(self._horizon_ms)
        turn: SimulatedTurn = self._turn_classes[name](input, stored, self._now_ms, self._addresses)
        index = input.turn
        if isinstance(index, str):
            index = FIRST_MESSAGE_TURN + list(self._types[name].messages).index(index)
        try:
            stored.state = self._types[name].turns[index](turn, stored.state, input.content)
        except EffectError:
            if not turn.is_late:
                raise
        finally:
            turn.has_ended = True
        is_behind = input.is_timed and input.time_ms < input.watermark_ms
        if turn.is_late or (is_behind and not (turn.is_accepted or turn.messages)):
            self.late.append((name, decode_text(input.id)))
            return None
        self._stored[key] = Stored() if turn.is_erased else stored
        if stored.alarm_ms is not None and stored.alarm_ms != before.alarm_ms:
            heapq.heappush(self._alarms[name], (stored.alarm_ms, input.id))
        for reminder, (due_ms, *_) in stored.reminders.items() - before.reminders.items():
            heapq.heappush(self._reminders, (due_ms, *key, reminder))
        self._release_effects(turn)
        return turn.reply

    def _release_effects(self, turn: SimulatedTurn) -> None:
        self.rejected += turn.rejections
        for sink, key, codec, value, time_ms in turn.emits:
            self.timestamps[sink].append(from_ms(time_ms) if time_ms >= 0 else None)
            self.emitted[sink].append((None if key is None else decode_text(key), _decoded(codec, value)))
        sender = turn.input
        for message, ask in turn.messages:
            if ask:
                times = sender.time_ms, sender.watermark_ms
                message.reply_to = Input(sender.type_name, sender.id, REPLY_TURN, ask[0][:2], *times)
                message.expects_reply = True
                if ask[0][4]:
                    message.reply_to.record = sender.record
            elif sender.watermark_ms >= 0 and message.type_name not in self._lineage(sender.type_name):
                self._upstream[message.type_name].add(sender.type_name)
                message.is_timed, message.watermark_ms = True, sender.watermark_ms
            self._queue.append(message)
