"""The base class and the decorators with which a module declares its entity types."""

import functools
import inspect
import re
import sys
import typing
from collections.abc import Awaitable, Callable, Sequence
from types import CellType, FrameType
from typing import Any, ClassVar, TypeVar, overload

import msgspec

from ._batch import Batch, paired
from ._codec import encode_body
from ._context import Context
from ._method import Format
from ._versions import Version

F = TypeVar("F", bound=Callable[..., object])
B = TypeVar("B")  # a message's body
R = TypeVar("R")  # its reply
BatchMethod = Callable[[Any, Any, list[B]], Awaitable[Sequence[R] | None] | Sequence[R] | None]


@overload
def handler(method: F, /) -> F: ...
@overload
def handler(*, name: str | None = None, format: Format = "json") -> Callable[[F], F]: ...
@overload
def handler(
    *, name: str | None = None, format: Format = "json", batch: Batch
) -> Callable[[BatchMethod[B, R]], Callable[[Any, Any, B], R]]: ...
def handler(
    method: F | None = None,
    /,
    *,
    name: str | None = None,
    format: Format = "json",
    batch: Batch | None = None,
) -> Any:
    """Mark a method `(self, ctx[, body])` as the handler of the message with its name, or with `name`.

    The body is decoded from JSON into its annotation. `bytes` gets it undecoded, and `Body | None` also
    accepts a Kafka tombstone. A result other than None is the reply, if the message is an ask.

    With the `format` "msgpack", the body is MessagePack, and with "text" a `str` in UTF-8. A function gets
    the bytes and returns the body; if it raises, the message is undecodable.

    With `batch`, the method is `(self, contexts, bodies)`, whose lists have an element for each input.
    It returns None, or a list of their replies. If it raises anything but Retry, each input is tried in a
    batch of its own. A batch spans entities, so the class cannot have state. It is a blocking type.
    """
    if not isinstance(batch, Batch | None):
        raise TypeError("`batch` must be a shoal.Batch, such as shoal.Batch(size=500)")
    if not callable(format) and format not in ("json", "msgpack", "text"):
        raise ValueError('`format` must be "json", "msgpack", "text" or a function')

    def mark(method: F) -> F:
        vars(method).update(_role="handler", _message=name or method.__name__, _format=format, _batch=batch)
        return method

    return mark(method) if method else mark


def _continuation(role: str, method: F | None, name: str | None) -> F | Callable[[F], F]:
    def mark(method: F) -> F:
        vars(method).update(_role=role, _stored_name=name)
        return method

    return mark(method) if method else mark


@overload
def on_reply(method: F, /) -> F: ...
@overload
def on_reply(*, name: str) -> Callable[[F], F]: ...
def on_reply(method: F | None = None, /, *, name: str | None = None) -> F | Callable[[F], F]:
    """Mark a method `(self, ctx, reply[, data])` as a continuation for `Context.ask`.

    A failed ask fails this turn, unless `reply` is annotated as `Reply | shoal.AskError`. Pending asks refer
    to the method by its name, so a renamed method needs its former one as `name`.
    """
    return _continuation("on_reply", method, name)


@overload
def on_reminder(method: F, /) -> F: ...
@overload
def on_reminder(*, name: str) -> Callable[[F], F]: ...
def on_reminder(method: F | None = None, /, *, name: str | None = None) -> F | Callable[[F], F]:
    """Mark a method `(self, ctx[, data])` for `Context.remind`.

    Stored reminders refer to the method by its name, so a renamed method needs its former one as `name`.
    """
    return _continuation("on_reminder", method, name)


def on_alarm(method: F) -> F:
    """Mark the method `(self, ctx)` that runs when the watermark passes the time of `Context.set_alarm`.

    It also runs for the alarms of the entity's windows and joins, before these give their results.
    """
    vars(method)["_role"] = "on_alarm"
    return method


def on_start(method: F) -> F:
    """Mark the method `(self, ctx)` with which a worker starts by itself, for example to set a reminder.

    It runs whenever the entity has been activated, so also after a restart, a move or a release. An entity
    that is not a worker is activated by a message, which it handles first.
    """
    vars(method)["_role"] = "on_start"
    return method


def flow(*, to: str, format: Format = "json", batch: Batch | None = None) -> Callable[[F], F]:
    """Make a stateless function of one record's value an entity type with one message, both named like it.

    Its result goes to the sink `to`, with the record's key, unless it is None. A generator yields any number
    of results. `format` is as for `handler`. The function itself can still be called.

    With `batch`, it takes a list of values, returns a list with one result for each, and may be async.
    """

    def mark(function: F) -> F:
        vars(function).update(_role="flow", _sink=to, _format=format, _address=(function.__name__,) * 2)
        vars(function)["_batch"] = batch
        return function

    return mark


def _forward(ctx: Context, sink: str, result: object) -> None:
    key = ctx._default_key(True, "feed the flow from a source, or use a class that passes key=")
    ctx._produce(sink, key, *encode_body(result), (), -1)


def flow_class(function: Any) -> type["Entity"]:
    parameters = list(inspect.signature(function).parameters)
    place, batch = f"the flow {function.__name__}", function._batch
    if len(parameters) != 1 or inspect.isasyncgenfunction(function):
        raise TypeError(f"{place} must have one parameter, and cannot be an async generator")
    if inspect.iscoroutinefunction(function) and not batch:
        raise TypeError(f"{place} is async, so it needs `batch`, or a class with the keyword blocking=True")
    sink, is_generator = function._sink, inspect.isgeneratorfunction(function)

    def run(self: Entity, ctx: Context, body: Any) -> None:
        for result in function(body) if is_generator else (function(body),):
            if result is not None:
                _forward(ctx, sink, result)

    def run_batch(self: Entity, ctx: list[Context], body: Any) -> None:
        for one, result in paired(ctx, ctx[0]._loop.result_of(function(body)), place):
            if result is not None:
                _forward(one, sink, result)

    method: Any = run_batch if batch else run
    hint = typing.get_type_hints(function, include_extras=True).get(parameters[0], Any)
    method.__annotations__ = {"body": hint, "return": None}
    vars(method)["_flow"] = function
    handler(name=function.__name__, format=function._format, batch=batch)(method)
    return typing.cast(
        type[Entity],
        EntityMeta(function.__name__, (Entity,), {"run": method}, name=function.__name__, emits=[sink]),
    )


def members(cls: type) -> dict[str, Any]:
    """Return the attributes of a class and its bases, in the order of their declaration."""
    # Modules load in parallel, and Python adds its cache of annotations to a base that they share.
    return {name: value for base in reversed(cls.__mro__) for name, value in vars(base).copy().items()}


def marked(cls: type, role: str) -> dict[str, Any]:
    functions = {name: value for name, value in members(cls).items() if inspect.isfunction(value)}
    return {name: function for name, function in functions.items() if vars(function).get("_role") == role}


def _alias(method: Any) -> Any:
    return functools.wraps(method)(lambda *arguments, **keywords: method(*arguments, **keywords))


def _annotation_scope(body: dict[str, Any], outside: FrameType) -> dict[str, Any]:
    """Return a class's namespace without the methods and fields that would hide a type from its annotations.

    Since Python 3.14, annotations are evaluated after the class's body, where `tags: list[str]` would find
    the handler `list` that is defined below it.
    """
    outer = outside.f_locals, outside.f_globals, outside.f_builtins
    return {
        name: value
        for name, value in body.items()
        if isinstance(value, type) or not name.islower() or not any(name in names for names in outer)
    }


class EntityMeta(msgspec.StructMeta):
    def __new__(cls, title: str, bases: tuple[type, ...], body: dict[str, Any], /, **options: Any) -> Any:
        words = re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "-", title)
        body["__type_name__"] = options.pop("name", words.lower())
        for option in options.keys() & {"blocking", "emits", "settings", "removed", "older"}:
            body[f"__{option}__"] = options.pop(option)
        cell = body.get("__classdictcell__", CellType())
        cell.cell_contents = scope = _annotation_scope(body, sys._getframe(1))
        made = super().__new__(cls, title, bases, body, **options)
        cell.cell_contents = scope  # `type` has replaced it with the class's attributes
        for name in made.__struct_fields__:
            if inspect.isfunction(body.get(name)):
                raise TypeError(f"{title}.{name} is both a field and a method: rename one of them")
        # A handler is also the address of its message, so each subclass needs its own function.
        for name, inherited in marked(made, "handler").items():
            method = body.get(name) or _alias(inherited)
            method._address = body["__type_name__"], method._message
            setattr(made, name, method)
        return made


class Entity(msgspec.Struct, metaclass=EntityMeta):
    """The base of an entity type. Its annotated fields are the state, and each needs a default.

    Each turn gets a new object, which is decoded from the state. The turn takes effect only if the handler
    returns, and all fields still match their types. These class keywords are optional:

    - `name`: the type's name. By default, the class `CardHolder` is the type `card-holder`.
    - `settings`: a dataclass into which `[types.NAME.config]` is decoded, for `Context.settings`.
    - `blocking`: if true, turns run in a thread pool and may wait for I/O. Such a type cannot be durable.
      Its methods may be async, and then run on the module's one event loop, which they must not block.
    - `emits`: a list of the sinks that the handlers use. A host refuses to deploy the type without them.
    - `removed`: a list of former fields, which are dropped from stored states instead of being preserved.
    - `older`: a list with a `Version` for each former type of the state.
    """

    __type_name__: ClassVar[str]
    __blocking__: ClassVar[bool] = False
    __older__: ClassVar[Sequence[Version[Any, Any]]] = ()
    __emits__: ClassVar[Sequence[str]] = ()
    __settings__: ClassVar[Any] = dict[str, Any]
