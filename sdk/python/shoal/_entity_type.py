"""The functions through which the bridge and the testkit run an entity type. They raise if they fail."""

import contextlib
import dataclasses
import functools
import inspect
import numbers
import re
import typing
from collections.abc import Callable, Iterator
from types import ModuleType
from typing import Any

import msgspec

from ._batch import paired
from ._codec import DECODE_ERRORS, MS, decode_text, encode, encode_exactly, encode_id, encode_plain, to_ms
from ._collection import Collection, TurnRows
from ._entity import Entity, flow_class, handler, marked, members
from ._errors import AskError, DecodeError, Status, refused
from ._event_loop import EventLoop
from ._fields import nested_types
from ._join_side import JoinSide
from ._method import Method, Parameter
from ._operator import Operator, report_inputs
from ._row_keys import decode_parts
from ._spellings import is_unix_seconds
from ._stored import PRESERVED, StateCodec, refuse_unknown, split_unknown
from ._turn import JSON, MSGPACK, Turn
from ._types import Converter

# Takes the turn, the state or None for a new entity, and the input. Returns the new state.
TurnFunction = Callable[[Turn, bytes | None, Any], bytes]
# Indexes into `EntityType.turns`.
REPLY_TURN, REMINDER_TURN, ALARM_TURN, START_TURN, SET_ROW_TURN, FIRST_MESSAGE_TURN = range(6)
# The ABI's flags of types and messages.
ROWS, JUDGES_LATENESS = 1, 2
ACCEPTS_NULL, NAMES_ENTITY, HAS_TIME, EXACT_NUMBERS = 1, 2, 4, 8

NAME = re.compile(r"[A-Za-z][A-Za-z0-9_.-]{0,63}")


def entity_types(module: ModuleType) -> list["EntityType"]:
    """Return the flows and public entity classes with handlers that a module defines or imports."""
    values = list(vars(module).values())  # a thread that the module has started may add globals
    classes = [one for one in values if isinstance(one, type) and issubclass(one, Entity)]
    public = [
        one
        for one in classes
        if one.__name__[0] != "_" and (marked(one, "handler") or marked(one, "on_start"))
    ]
    functions = dict.fromkeys(filter(inspect.isfunction, values))
    public += [flow_class(one) for one in functions if vars(one).get("_role") == "flow"]
    if not public:
        raise TypeError(
            f"{module.__name__} has no subclass of shoal.Entity with a @shoal.handler, and no @shoal.flow"
        )
    return [EntityType(cls) for cls in dict.fromkeys(public)]


def decode_settings(json: bytes, annotation: Any, table: str) -> Any:
    data = msgspec.json.decode(json)
    with undecodable(f"{table}: "):
        converter = Converter(annotation, "a setting")
        classes: list[Any] = [getattr(one, "cls", None) for one in nested_types(converter.info)]
        models = [cls for cls in classes if hasattr(cls, "model_fields")]
        aliases = {field.alias for cls in models for field in cls.model_fields.values()}
        for path in split_unknown(converter.info, msgspec.json.decode(json) if models else data):
            if path[-1] not in aliases:
                raise ValueError(f"there is no setting '{'.'.join(path)}'")
        return converter.from_builtins(data)


@contextlib.contextmanager
def undecodable(prefix: str = "") -> Iterator[None]:
    try:
        yield
    except (*DECODE_ERRORS, TypeError, ValueError, OverflowError) as error:
        raise DecodeError(f"{prefix}{error}") from None


class EntityType:
    def __init__(self, cls: type[Entity]) -> None:
        self.cls = cls
        self.name = cls.__type_name__
        self._check_members()
        self.codec = StateCodec(cls, cls.__older__)
        try:
            self.codec.checked(cls())
        except (*DECODE_ERRORS, TypeError) as error:
            raise _unloadable(f"the defaults of {cls.__name__}", error) from None
        collections = [one for one in members(cls).values() if isinstance(one, Collection)]
        handlers = [*marked(cls, "handler").values()] or [_wake]  # the ABI demands a message
        handlers += [one._handler(cls) for one in collections if isinstance(one, JoinSide)]
        for names in ([one._message for one in handlers], [one._name for one in collections]):
            for name in names:
                if names.count(name) > 1 or not NAME.fullmatch(name):
                    raise TypeError(f"'{name}' in {cls.__name__} must be unique, and match {NAME.pattern}")
        has_batches = any(one._batch for one in marked(cls, "handler").values())
        if has_batches and (cls.__struct_fields__ or collections):
            raise TypeError(
                f"{cls.__name__} has a batch handler, whose batches span entities, so it cannot have fields "
                "or collections: keep them in another type, which asks this one"
            )
        self.is_blocking = bool(cls.__blocking__ or has_batches)
        method_of = functools.partial(Method, is_blocking=self.is_blocking)
        self.messages: dict[str, Method] = {one._message: method_of(one, "handler") for one in handlers}
        self._bodies = [(name, method.optional) for name, method in self.messages.items()]
        self.collections = {one._name: one for one in collections}
        self.operators = [one for one in collections if isinstance(one, Operator)]
        for operator in self.operators:
            if operator._required not in operator._callbacks:
                raise TypeError(f"{cls.__name__} needs a method with @{operator._name}.{operator._required}")
            for role, name in operator._callbacks.items():
                Method(getattr(cls, name), role)
        self.hooks = {
            role: [method_of(one, role) for one in marked(cls, role).values()]
            for role in ("on_alarm", "on_start")
        }
        self.continuations = {
            (role, function.__name__): method_of(function, role)
            for role in ("on_reply", "on_reminder")
            for function in marked(cls, role).values()
        }
        self._numbered = {(role, method.number): method for (role, _), method in self.continuations.items()}
        if len(self._numbered) < len(self.continuations):
            raise TypeError(f"two on_reply or on_reminder methods of {cls.__name__} have the same `name`")
        self.turns = (
            self._turn(self._on_reply, f"an @on_reply method of {cls.__name__}"),
            self._turn(self._on_reminder, f"an @on_reminder method of {cls.__name__}"),
            self._turn(self._on_alarm, f"an alarm, a window or a join of {cls.__name__}"),
            self._turn(self._on_start, f"the @on_start method of {cls.__name__}"),
            self._set_row,
            *(self._handler_turn(method) for method in self.messages.values()),
        )

    def declaration(self) -> tuple[object, ...]:
        """Return the ABI's name, execution and flags, which hooks exist, state versions and messages."""
        messages = []
        for name, method in self.messages.items():
            body, batch, flags = method.optional, method.batch, 0
            if body:
                flags = ACCEPTS_NULL * body.accepts_none | EXACT_NUMBERS * (body.codec == MSGPACK)
                flags |= NAMES_ENTITY * body.has_method("entity_id") | HAS_TIME * body.has_method(
                    "event_time"
                )
            limits = (batch.size, batch.wait // MS) if batch else (0, 0)
            messages.append((name, flags, body.codec if body else JSON, *limits))
        roles = {role for role, _ in self.continuations}
        hooks = (
            "on_reply" in roles,
            "on_reminder" in roles,
            bool(self.operators or self.hooks["on_alarm"]),
            bool(self.hooks["on_start"]),
        )
        flags = JUDGES_LATENESS | ROWS * bool(self.collections)
        versions = self.codec.versions.current, min(self.codec.versions.revertible, default=0)
        return self.name, self.is_blocking, flags, *hooks, *versions, messages

    def context_class(self, base: type, config: bytes, loop: EventLoop) -> type:
        settings = decode_settings(config, self.cls.__settings__, f"types.{self.name}.config")
        body = {"__slots__": (), "settings": settings, "_continuations": self.continuations}
        return type("Context", (base,), body | {"_type_name": self.name, "_loop": loop})

    def initial_state(self) -> bytes:
        """Return it as a turn that only reads would, in which a float's default of 0 becomes 0.0."""
        return encode_exactly(self.codec.decode(encode_exactly(self.cls())))

    def load(self, version: int, stored: bytes) -> bytes:
        try:
            if version != self.codec.versions.current:
                stored = self.codec.versions.migrate(version, stored)
            return self.codec.load(stored)
        except DECODE_ERRORS as error:
            text = f"an entity of type '{self.name}' cannot load its state: {error}"
            raise DecodeError(text) from error.__cause__

    def save_as(self, version: int, state: bytes | None) -> bytes:
        state = state or self.initial_state()
        if version == self.codec.versions.current:
            return state.lstrip()
        try:
            return self.codec.versions.revert(version, state)
        except DECODE_ERRORS as error:
            text = f"an entity of type '{self.name}' cannot revert its state: {error}"
            raise ValueError(text) from error.__cause__

    def time_and_id(self, index: int, body: bytes, wants_time: bool, wants_id: bool) -> tuple[int, bytes]:
        name, parameter = self._bodies[index]
        message = _decode_message(name, parameter, body) if parameter else None
        time = message.event_time() if wants_time and message is not None else None
        id = message.entity_id() if wants_id and message is not None else None
        time_ms = -1 if time is None else to_ms(time)
        if is_unix_seconds(time_ms) and isinstance(
            time, numbers.Integral
        ):  # a datetime has no unit to mistake
            raise ValueError("the time seems to be in seconds: return milliseconds, or a datetime")
        return time_ms, b"" if id is None else encode_id(id)

    # Inspection and repair by an operator.

    def parse(self, json: bytes, former: bytes | None) -> bytes:
        with undecodable():
            preserved = self.codec.unknown_in(former or b"{}")
            given = self.codec.unknown_in(json)
            refuse_unknown({path: None for path in given if path not in preserved})
            return self.codec.preserve(encode_exactly(self.codec.decode(json)), preserved | given)

    def describe_row(self, key: bytes, value: bytes | None) -> bytes:
        name, _, rest = key.partition(b"\0")
        shown: dict[str, object] = {"map": name.decode(errors="replace"), "key": None, "value": None}
        try:
            parts = decode_parts(rest)
            parts = [encode_id(one).decode(errors="replace") if type(one) is str else one for one in parts]
            shown["key"] = parts[0] if len(parts) == 1 else parts
            shown["value"] = self._collection(name)._codec.decode(value or b"")[0]
        except (*DECODE_ERRORS, ValueError) as error:
            shown["error"] = str(error)
        return encode_exactly(shown)

    def parse_row_key(self, name: bytes, json: bytes) -> bytes:
        with undecodable():
            return self._collection(name)._row_key(msgspec.json.decode(json))

    def _set_row(self, turn: Turn, _: bytes | None, row: tuple[bytes, bytes | None]) -> bytes:
        with undecodable(), TurnRows(turn):
            self._collection(row[0].partition(b"\0")[0])._edit(*row)
        return b""

    def _collection(self, name: bytes) -> Collection:
        if decode_text(name) not in self.collections:
            raise ValueError(f"the type has no such collection, only: {', '.join(self.collections)}")
        return self.collections[decode_text(name)]

    # Turns.

    def run_batch(self, index: int, turns: list[Turn], inputs: list[bytes | None]) -> list[tuple[int, str]]:
        """Run a batch of this message. Returns the place and error of each undecodable input."""
        name, parameter = self._bodies[index]
        assert parameter
        method, contexts, bodies, errors = self.messages[name], [], [], []
        for place, input in enumerate(inputs):
            try:
                bodies.append(_decode_message(name, parameter, input))
                contexts.append(turns[place])
            except DecodeError as error:
                errors.append((place, str(error).encode(errors="backslashreplace").decode()))
        # The handler gets its own list, since it may sort it.
        results = method.function(self.cls(), contexts[:], bodies) if bodies else None
        for turn, reply in paired(contexts, results, method.place):
            if reply is not None and turn._expects_reply():
                _send_reply(method, turn, reply)
        return errors

    def _check_members(self) -> None:
        sinks = self.cls.__emits__
        if not isinstance(sinks, list | tuple) or not all(isinstance(sink, str) for sink in sinks):
            raise TypeError(f"`emits` of {self.cls.__name__} must be a list of names, such as ['alerts']")
        for field in msgspec.structs.fields(self.cls):
            subject = f"{self.cls.__name__}.{field.name}"
            if field.required:
                raise TypeError(f"{subject} needs a default, with which a new entity starts")
            if isinstance(field.default, Collection):
                raise TypeError(f"{subject} is a collection, not a field: remove its annotation")
            if isinstance(field.default, dataclasses.Field):
                raise TypeError(f"{subject} needs shoal.field, because an entity is not a dataclass")
        hints = typing.get_type_hints(self.cls)
        for name, value in members(self.cls).items():
            subject = f"{self.cls.__name__}.{name}"
            if any(hasattr(vars(base).get(name), "_role") for base in self.cls.__mro__):
                if not hasattr(value, "_role"):
                    raise TypeError(f"{subject} needs the decorator of the method that it overrides")
            elif not (
                name.startswith(("__", "_abc_"))
                or name.isupper()
                or callable(value)
                or hasattr(value, "__get__")
                or isinstance(value, Collection)
                or typing.ClassVar in (hints.get(name), typing.get_origin(hints.get(name)))
            ):
                raise TypeError(
                    f"{subject} would be shared by all entities, and not be stored: to make it a field, "
                    "annotate it in a subclass of shoal.Entity; otherwise annotate it as a ClassVar"
                )

    def _handler_turn(self, method: Method) -> TurnFunction:
        function = method.function
        if method.batch:
            return self._turn(_refuse_single, method)
        if method.optional:
            return self._turn(function, method, method.optional)
        return self._turn(lambda entity, turn, _: function(entity, turn), method)

    def _turn(self, function: Any, origin: Method | str, body: Parameter | None = None) -> TurnFunction:
        """Return the hot path, in which every call of a Python function is measurable."""
        codec, decode, is_plain = self.codec, self.codec.decode_finite, self.codec.is_plain
        run = _with_rows(function) if self.collections else function
        # Only a handler's turn can expect a reply.
        method = origin if isinstance(origin, Method) else None

        def run_turn(turn: Turn, state: bytes | None, input: Any) -> bytes:
            if body is not None:
                try:
                    input = body.decode_strictly(input) if input else body.decode(input)
                except DECODE_ERRORS:
                    input = _decode_message(function._message, body, input)
            # A new entity is decoded too, so that it shares no default with another.
            state = state or encode_exactly(self.cls())
            try:
                entity = decode(state)
            except msgspec.ValidationError:
                entity = codec.decode(state)
            reply = run(entity, turn, input)
            if reply is not None and method and turn._expects_reply():
                _send_reply(method, turn, reply)
            try:
                # msgspec encodes whatever a field holds, so in general only decoding shows what comes back.
                after = encode_plain(entity) if is_plain(entity) else codec.checked(entity)
            except (*DECODE_ERRORS, TypeError, ValueError) as error:
                raise _unloadable(_place(origin, error), error) from None
            return codec.preserve(after, codec.unknown_in(state)) if state[0] == PRESERVED else after

        return run_turn

    def _continuation(self, role: str, number: int, subject: str) -> Method:
        if method := self._numbered.get((role, number)):
            return method
        raise LookupError(
            f"{subject} is for a @shoal.{role} method that {self.cls.__name__} no longer has: "
            f"restore it, or if it was renamed, declare it with @shoal.{role}(name=FORMER)"
        )

    def _on_reply(self, entity: Entity, turn: Turn, input: tuple[int, bytes, int, bytes | None]) -> None:
        number, payload, status, body = input
        method = self._continuation("on_reply", number, "a reply")
        if status == Status.OK or (status == Status.NO_REPLY and method.parameters[0].may_be_none):
            try:
                reply = method.parameters[0].decode(body if status == Status.OK else None)
            except DECODE_ERRORS as error:
                reply = AskError("undecodable", f"the reply does not match {method.place}: {error}")
        else:
            reply = AskError(Status(status).name.lower(), (body or b"").decode(errors="replace"))
        if isinstance(reply, AskError) and not method.parameters[0].accepts_error:
            advice = f"to handle this, add `| shoal.AskError` to the reply's annotation in {method.place}"
            raise AskError(reply.status, f"{reply.reason}; {advice}")
        method.resume(payload, entity, turn, reply)

    def _on_reminder(self, entity: Entity, turn: Turn, input: tuple[int, bytes, bytes]) -> None:
        number, payload, name = input
        method = self._continuation("on_reminder", number, f"the reminder '{decode_text(name)}'")
        method.resume(payload, entity, turn)

    def _on_alarm(self, entity: Entity, turn: Turn, _: None) -> None:
        for method in self.hooks["on_alarm"]:
            method.function(entity, turn)
        for operator in self.operators:
            report_inputs(entity)
            operator._run_due(entity)

    def _on_start(self, entity: Entity, turn: Turn, _: None) -> None:
        for method in self.hooks["on_start"]:
            method.function(entity, turn)


@handler(name="wake")
def _wake(self: Entity, ctx: Turn) -> None:
    pass


def _refuse_single(*_: object) -> None:
    raise TypeError("a batch handler cannot take a type's `stop_message`")


def _send_reply(method: Method, turn: Turn, reply: object) -> None:
    if method.is_plain_reply(reply):
        status = turn._reply(JSON, encode(reply))
    else:
        status = turn._reply(*method.encode_reply(reply))
    if status:
        raise refused(status, f"send the reply of {method.place}", too_large="it exceeds 1 MiB")


def _decode_message(name: str, parameter: Parameter, body: bytes | None) -> Any:
    try:
        return parameter.decode(body)
    except DECODE_ERRORS as error:
        raise DecodeError(f"message '{name}': {error}") from None


def _with_rows(function: Any) -> Callable[[Entity, Turn, object], object]:
    def run(entity: Entity, turn: Turn, input: object) -> object:
        with TurnRows(turn):
            reply = function(entity, turn, input)
            report_inputs(entity)
            return reply

    return run


def _place(origin: Method | str, error: object = "") -> str:
    field = re.search(r"`\$\.(\w+)", str(error))
    return origin if isinstance(origin, str) else origin.place_of(field[1] if field else "")


def _unloadable(origin: str, error: Exception) -> TypeError:
    return TypeError(f"the state from {origin} could not be loaded again: {error}")
