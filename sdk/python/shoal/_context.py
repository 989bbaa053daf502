"""A handler's interface to the host."""

from collections.abc import Awaitable, Callable, Mapping
from datetime import datetime, timedelta
from types import EllipsisType
from typing import TYPE_CHECKING, Any, Generic, TypedDict, TypeVar, Unpack, overload

import msgspec

from ._codec import EPOCH, MS, Id, decode_text, encode, encode_body, encode_id, from_ms, to_ms
from ._errors import EffectError, refused
from ._method import Format, Method, encode_message, parameter_of_class
from ._turn import JSON, Ask, Headers, Turn

if TYPE_CHECKING:
    import typing_extensions

    Settings = typing_extensions.TypeVar("Settings", default=Any)
else:
    Settings = TypeVar("Settings")

B = TypeVar("B")  # a message's body
R = TypeVar("R")  # its reply
D = TypeVar("D")  # a continuation's data

Address = Callable[..., object] | str


class AskOptions(TypedDict, total=False):
    timeout: timedelta
    retry_for: timedelta
    parallelism: int


class Schedule(TypedDict, total=False):
    after: timedelta | None
    every: timedelta | None
    name: str | None


def encode_for(to: Address, body: object) -> tuple[int, bytes | None]:
    """Encode a message's body. Another module gets plain JSON, since it may not be written in Python."""
    if not isinstance(to, str):
        method: Method | None = getattr(to, "_method", None)
        if method:
            return method.encode_body(body)
        # The handler's class is not a type of this module.
        format: Format = getattr(to, "_format", "json")
        if format != "json":
            return encode_message(format, body)
    if body is None:
        return JSON, None
    cls: type = type(body)
    parameter = parameter_of_class(cls, "the message")
    return (JSON, encode(body)) if parameter.is_plain(body) else parameter.encode_json(body)


def _name_of(function: object) -> str:
    # The `repr` of a bound method or a partial would show a state or arguments.
    return getattr(function, "__name__", None) or f"a {type(function).__name__}"


def split_address(to: Address) -> tuple[str, str]:
    """Return the names of the type and the message."""
    address = to.split(".", 1) if isinstance(to, str) else getattr(to, "_address", [])
    if len(address) != 2:
        name = repr(to) if isinstance(to, str) else _name_of(to)
        raise TypeError(f'{name} is neither a method with @shoal.handler nor a string "type.message"')
    return address[0], address[1]


class Record(msgspec.Struct, frozen=True):
    """A Kafka record. `key` and `value` have the bytes in Kafka, before any format has converted them."""

    topic: str
    partition: int
    offset: int
    timestamp: datetime | None
    key: bytes | None
    value: bytes | None
    headers: list[tuple[str, bytes | None]]


class Context(Turn, Generic[Settings]):
    """One turn of one entity. Using it after the turn, or on another thread, raises RuntimeError.

    An async handler can also use it in the tasks that it starts, until it returns.
    Effects are buffered: the host releases them once the turn is committed, and discards them if it fails.
    An effect that the host refuses raises EffectError. Values are sent as JSON, but `bytes` as they are.
    """

    __slots__ = ()

    settings: Settings
    """The type's `[types.NAME.config]`, as its `settings` class or else a dict. Do not change it."""

    _continuations: dict[tuple[str, str], Method]

    @property
    def id(self) -> str:
        """The entity's id. Bytes that are not UTF-8 appear as with `errors="surrogateescape"`."""
        return decode_text(self._id())

    @property
    def now(self) -> datetime:
        """The wall-clock time in UTC, which is constant during the turn."""
        return EPOCH + timedelta(microseconds=self._times()[0])

    @property
    def event_time(self) -> datetime:
        """The time of the record or window that has led to this turn. Raises EffectError without one."""
        if (time_ms := self._times()[1]) < 0:
            raise EffectError("this turn has no event time, because no record has led to it: use ctx.now")
        return from_ms(time_ms)

    @property
    def is_timed(self) -> bool:
        """Whether watermarks cover this turn, so that it can add to windows."""
        return self._times()[2] >= 0

    @property
    def request_id(self) -> str | None:
        """The message's idempotency key, or the id that all attempts of an ask with `retry_for` share."""
        id = self._request_id()
        return None if id is None else decode_text(id)

    @property
    def record(self) -> Record | None:
        """The Kafka record that this turn handles, if any."""
        if (record := self._record()) is None:
            return None
        topic, partition, offset, time_ms, key, value, pairs = record
        # Any producer can write a timestamp beyond the year 9999.
        timestamp = from_ms(time_ms) if 0 <= time_ms < 253_402_300_800_000 else None
        headers = [(decode_text(name), content) for name, content in pairs]
        return Record(topic.decode(), partition, offset, timestamp, key, value, headers)

    def emit(
        self,
        sink: str,
        value: object,
        *,
        key: Id | EllipsisType | None = ...,
        headers: Mapping[str, str | bytes | None] | None = None,
        timestamp: datetime | int | None = None,
    ) -> None:
        """Produce a record to a sink. None is a null key or value.

        `key` defaults to the entity's id, but in a worker to the key of the turn's record. Without a record,
        a worker has to pass it. `timestamp` (an int is Unix ms) defaults to the turn's event time.
        """
        if key is ...:
            advice = "pass key=, or key=None; an ask with a `parallelism` keeps its record"
            raw_key = self._default_key(False, advice)
        else:
            raw_key = None if key is None else encode_id(key)
        time_ms = -1 if timestamp is None else to_ms(timestamp)
        if timestamp is not None and time_ms < 0:
            raise ValueError("a record's timestamp cannot be before 1970")
        codec, body = encode_body(value)
        self._produce(sink, raw_key, codec, body, (*headers.items(),) if headers else (), time_ms)

    def _default_key(self, keeps_key: bool, advice: str) -> bytes | None:
        if (key := self._key(keeps_key)) is ...:
            raise EffectError(f"cannot emit: a worker's turn without a record has no default key: {advice}")
        return key

    def _produce(
        self, sink: str, key: bytes | None, codec: int, body: bytes | None, pairs: Headers, time_ms: int
    ) -> None:
        if status := self._emit(sink, key, codec, body, pairs, time_ms):
            raise refused(
                status,
                "emit",
                not_found=f"there is no sink '{sink}': add it to the application's [[sinks]]",
                too_large=f"the record exceeds the size limit of the sink '{sink}'",
                invalid_argument=f"the format of the sink '{sink}' cannot convert the record",
            )

    @overload
    def tell(self, to: Callable[[Any, Any], object], id: Id) -> None: ...
    @overload
    def tell(self, to: Callable[[Any, Any, B], object], id: Id, body: B) -> None: ...
    @overload
    def tell(self, to: str, id: Id, body: object = None) -> None: ...
    def tell(self, to: Address, id: Id, body: object = None) -> None:
        """Send a message to the entity `id`. Between durable types, it takes effect once and in order.

        `to` is a handler such as `Merchant.payment`, or "merchant.payment" for a type of another module.
        Raises TypeError if the body would not arrive as it is.
        """
        self._message(to, id, body)

    @overload
    def ask(
        self,
        to: Callable[[Any, Any], Awaitable[R] | R],
        id: Id,
        *,
        then: Callable[[Any, R], object],
        **options: Unpack[AskOptions],
    ) -> None: ...
    @overload
    def ask(
        self,
        to: Callable[[Any, Any], Awaitable[R] | R],
        id: Id,
        *,
        then: Callable[[Any, R, D], object],
        data: D,
        **options: Unpack[AskOptions],
    ) -> None: ...
    @overload
    def ask(
        self,
        to: Callable[[Any, Any, B], Awaitable[R] | R],
        id: Id,
        body: B,
        *,
        then: Callable[[Any, R], object],
        **options: Unpack[AskOptions],
    ) -> None: ...
    @overload
    def ask(
        self,
        to: Callable[[Any, Any, B], Awaitable[R] | R],
        id: Id,
        body: B,
        *,
        then: Callable[[Any, R, D], object],
        data: D,
        **options: Unpack[AskOptions],
    ) -> None: ...
    @overload
    def ask(
        self,
        to: str,
        id: Id,
        body: object = None,
        *,
        then: Callable[..., object],
        data: object = None,
        **options: Unpack[AskOptions],
    ) -> None: ...
    def ask(
        self,
        to: Address,
        id: Id,
        body: object = None,
        *,
        then: Callable[..., object],
        data: object = None,
        timeout: timedelta = timedelta(minutes=1),
        retry_for: timedelta = timedelta(0),
        parallelism: int = 0,
    ) -> None:
        """Send a request as in `tell`. A later turn calls `then`, an `on_reply` method, exactly once.

        It gets the reply and `data`, which may take 64 KiB. Other messages may be handled meanwhile. With
        `retry_for`, the host repeats a durable entity's ask for that long, and `timeout` is per attempt.

        With a `parallelism` of 1 to 16,384, replies run in the order of their asks, each with its turn's
        record. While that many asks are outstanding, the entity's next records wait in Kafka.
        """
        if not 0 <= parallelism <= 16_384:
            raise ValueError("`parallelism` must be at most 16,384")
        if not (MS <= timeout <= timedelta(days=1) and timedelta(0) <= retry_for <= timedelta(days=7)):
            raise ValueError("`timeout` must be between 1 ms and a day, and `retry_for` at most 7 days")
        method = self._continuation(then, "on_reply")
        if handler := getattr(to, "_method", None):
            handler.check_asker(method)
        self._message(
            to, id, body, (method.number, method.payload(data), timeout // MS, retry_for // MS, parallelism)
        )

    @overload
    def remind(self, then: Callable[[Any], object], **schedule: Unpack[Schedule]) -> None: ...
    @overload
    def remind(self, then: Callable[[Any, D], object], *, data: D, **schedule: Unpack[Schedule]) -> None: ...
    def remind(
        self,
        then: Callable[..., object],
        *,
        after: timedelta | None = None,
        every: timedelta | None = None,
        data: object = None,
        name: str | None = None,
    ) -> None:
        """Schedule a durable call of `then`, an `on_reminder` method, by the wall clock.

        It is first due `after` this turn, which defaults to `every`, and repeats if `every` is given. It
        replaces the entity's reminder with the same `name`, which defaults to the method's.
        """
        delay = every if after is None else after
        if delay is None or (every is not None and every < MS):
            raise ValueError("a reminder needs `after`, or an `every` of at least 1 ms")
        method = self._continuation(then, "on_reminder")
        schedule = max(0, self._times()[0] // 1000 + delay // MS), every // MS if every else 0
        if status := self._set_reminder(name or method.name, *schedule, method.number, method.payload(data)):
            limits = "its name is limited to 255 bytes, and its data to 64 KiB"
            raise refused(status, "set a reminder", invalid_argument=limits, too_large=limits)

    def cancel(self, reminder: Callable[..., object] | str) -> None:
        """Cancel the reminder with this name, or with this method's name, if it exists."""
        name = reminder if isinstance(reminder, str) else self._continuation(reminder, "on_reminder").name
        if status := self._cancel_reminder(name):
            raise refused(status, "cancel a reminder")

    def set_alarm(self, time: datetime | int) -> None:
        """Schedule the `on_alarm` method for when the watermark passes `time` (an int is Unix ms).

        An entity has one alarm, which keeps the earlier time, and is cleared when it fires. If the watermark
        has passed a time that is not before the turn's own, the input is late.
        """
        if status := self._set_alarm(to_ms(time)):
            raise refused(
                status,
                "set an alarm",
                unsupported="the turn is not timed: set `time` in the type's sources, or its `upstream`",
                invalid_argument="the time is before ctx.event_time, or no method has @shoal.on_alarm",
                wrong_phase="only a @shoal.handler or an alarm's turn can",
            )

    def accept(self) -> None:
        """Take this turn's input even if it is behind the watermark, which would otherwise make it late."""
        self._accept()

    def reject(self, reason: str) -> None:
        """Make this turn's message a dead letter. The turn's changes and effects are kept."""
        if status := self._dead_letter(reason):
            raise refused(status, "reject", wrong_phase="only a @shoal.handler has a message to reject")

    def erase(self) -> None:
        """Delete this durable entity's state, rows, windows and reminders after the turn."""
        if status := self._erase():
            raise refused(status, "erase the entity")

    def _continuation(self, function: Callable[..., object], role: str) -> Method:
        name = _name_of(function)
        if method := self._continuations.get((role, name)):
            return method
        raise TypeError(f"{name} must be a method of this entity with @shoal.{role}")

    def _message(self, to: Address, id: Id, body: object, ask: Ask | None = None) -> None:
        type_name, message = split_address(to)
        codec, encoded = encode_for(to, body)
        if ask:
            status = self._send(type_name, message, encode_id(id), codec, encoded, ask)
        else:
            status = self._send(type_name, message, encode_id(id), codec, encoded)
        if status:
            raise refused(
                status,
                f"send {type_name}.{message}",
                not_found="there is no such type or message; the module's main file must import its types",
                invalid_argument="the id must have 1 to 1,024 bytes, and the body the message's codec",
                too_large="a body is limited to 1 MiB, and `data` to 64 KiB",
            )
