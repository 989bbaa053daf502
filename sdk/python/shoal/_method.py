"""A marked method of an entity type, with the decoders of its parameters."""

import codecs
import contextlib
import dis
import functools
import inspect
import json
import operator
import os
import types
import typing
from collections.abc import Callable
from typing import Any

import msgspec

from ._aliases import without_aliases
from ._assignable import is_assignable
from ._batch import Batch, element_of
from ._codec import DECODE_ERRORS, encode, encode_exactly, to_builtins
from ._errors import AskError, Unfaithful
from ._plain import SENT_LEAVES, plain_test
from ._redaction import redacted
from ._round_trip import check_round_trip
from ._spellings import respelled, with_floats
from ._turn import BYTES, JSON, MSGPACK
from ._types import Converter, has_model

Format = typing.Literal["json", "msgpack", "text"] | Callable[[bytes], object]

# The MessagePack extension with the JSON text of a number that a double would round.
JSON_EXTENSION = 74

# The parameters after `ctx`, and how many of them are required.
SIGNATURES = {
    "handler": (["body"], 0),
    "on_reply": (["reply", "data"], 1),
    "on_reminder": (["data"], 0),
    "on_alarm": ([], 0),
    "on_start": ([], 0),
    "closed": (["window", "value"], 2),
    "changed": (["window", "value"], 2),
    "replaced": (["window"], 1),
    "matched": (["left", "right"], 2),
    "joined": (["left", "right"], 2),
    "only_left": (["item"], 1),
    "only_right": (["item"], 1),
}


def crc32c(name: str) -> int:
    """Return the number that `shoal::event_number` gives a name in C++."""
    crc = 0xFFFFFFFF
    for byte in name.encode():
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


_decode_keeping_reals = msgspec.json.Decoder(float_hook=msgspec.Raw).decode


def _parse_json(body: bytes) -> Any:
    """Also accept the bare words that `json.dumps` writes for NaN and infinity."""
    try:
        return _decode_keeping_reals(body)
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        reason = str(error).replace("was truncated", f"was truncated (byte {len(body)})")
    try:
        text = body.decode()
        if "NaN" in text or "Infinity" in text:
            return json.loads(text, parse_float=msgspec.Raw)
    except UnicodeDecodeError as error:
        reason = f"a string is not valid UTF-8 (byte {error.start})"
    except json.JSONDecodeError as error:
        reason = f"JSON is malformed: {error.msg} (byte {len(text[: error.pos].encode())})"
    except ValueError:
        reason = "an integer has too many digits"
    raise msgspec.DecodeError(reason)


def _call_decoder(function: Callable[[bytes], object], body: bytes) -> Any:
    try:
        return function(body)
    except Exception as error:
        raise msgspec.DecodeError(f"{type(error).__name__}: {error}") from error


def _decode_utf8(body: bytes) -> str:
    try:
        return body.decode()
    except UnicodeDecodeError as error:
        raise redacted(error) from None


def encode_message(format: Format, body: object) -> tuple[int, bytes | None]:
    """Encode the body for a handler with this format."""
    if format == "msgpack" and body is not None:
        return MSGPACK, body if isinstance(body, bytes) else msgspec.msgpack.encode(to_builtins(body))
    if isinstance(body, bytes):
        return BYTES, body
    if format == "json":
        return JSON, None if body is None else encode_exactly(body, quote=b"")
    if format == "text" and isinstance(body, str):
        return BYTES, body.encode()
    if body is None:
        return MSGPACK if format == "msgpack" else BYTES, None
    raise TypeError(f"the handler's format needs bytes or, if it is text, a str, not a {type(body).__name__}")


def _never(_: object) -> bool:
    return False


class Parameter:
    def __init__(self, hint: Any, user: str, default: object, format: Format | None) -> None:
        """`format` is None for a continuation's data, which is always JSON."""
        self.default = default
        is_union = typing.get_origin(hint) in (typing.Union, types.UnionType)
        options = typing.get_args(hint) if is_union else (hint,)
        self.accepts_error = AskError in options
        self.accepts_none = types.NoneType in options
        self.annotation = functools.reduce(operator.or_, [one for one in options if one is not AskError])
        self.classes = [one for one in options if one not in (AskError, types.NoneType)]
        self.may_be_none = self.accepts_none or self.annotation is Any
        self.user = user
        # True only for a value whose plain JSON is a body that needs no check.
        self.is_plain: Callable[[object], bool] = _never
        # It takes a body that is not empty.
        self.decode_strictly: Callable[[bytes], Any]
        if callable(format) or format == "text" or (format == "json" and self.classes == [bytes]):
            self.codec = BYTES
            built_in = _decode_utf8 if format == "text" else bytes
            self.decode_strictly = functools.partial(_call_decoder, format) if callable(format) else built_in
            return
        self.converter = converter = Converter(self.annotation, user)
        self._is_model = has_model(self.annotation)
        self.codec, self.decode_strictly = JSON, converter.from_json
        if format == "msgpack":
            self.codec, self.decode_strictly = MSGPACK, self._decode_msgpack
        elif not converter.has_models:
            self.is_plain = plain_test(self.annotation, SENT_LEAVES)

    def decode(self, body: bytes | None) -> Any:
        if body and self.codec == JSON:
            return self._decode_json(body)
        if body or (self.codec == BYTES and body is not None):
            return self.decode_strictly(body)
        if self.may_be_none:
            return None
        if self.default is not inspect.Parameter.empty:
            return self.default
        # A message without required fields may omit its body.
        return self.decode_strictly(b"") if self.codec == BYTES else self.converter.from_builtins({})

    def _decode_msgpack(self, body: bytes) -> Any:
        numbers: list[msgspec.Raw] = []

        def extension(code: int, data: memoryview) -> object:
            if code != JSON_EXTENSION:
                return msgspec.msgpack.Ext(code, bytes(data))
            numbers.append(msgspec.Raw(bytes(data)))
            return numbers[-1]

        data = msgspec.msgpack.decode(body, ext_hook=extension)
        if numbers:
            return self._decode_json(encode(data))
        with contextlib.suppress(msgspec.DecodeError):
            return self.converter.from_builtins(data)
        return self.converter.from_builtins(respelled(self.converter.info, data, in_model=self._is_model))

    def _decode_json(self, body: bytes) -> Any:
        try:
            return self.converter.from_json(body)
        except (msgspec.DecodeError, UnicodeDecodeError):
            pass
        data = _parse_json(body.removeprefix(codecs.BOM_UTF8))
        data = respelled(self.converter.info, data, in_model=self._is_model)
        if b"NaN" in body or b"Infinity" in body:  # JSON has no such numbers
            return self.converter.from_builtins(with_floats(data))
        return self.converter.from_exact_json(encode(data))

    def check_sent(self, value: object, body: bytes | None) -> None:
        """Raise TypeError unless the encoded `body` is decoded to the value again."""
        try:
            check_round_trip(value, self.decode(body))
        except Unfaithful as error:
            raise TypeError(f"{self.user} would not arrive as it was sent: {error}") from None
        except DECODE_ERRORS as error:
            advice = "send a value of the annotated type, or change the annotation"
            if "got `null`" in str(error):
                advice += "; NaN and infinity count as None"
            raise TypeError(f"{self.user} would not arrive as it was sent: {error}: {advice}") from None

    def encode_json(self, value: object) -> tuple[int, bytes]:
        """Encode a value other than None for a receiver that may not be written in Python."""
        if isinstance(value, bytes):
            return BYTES, value
        body = encode(value)
        if not self.is_plain(value):
            self.check_sent(value, body)
        return JSON, body

    def has_method(self, name: str) -> bool:
        return bool(self.classes) and all(inspect.isfunction(getattr(one, name, 0)) for one in self.classes)


@functools.lru_cache(maxsize=1024)
def parameter_of_class(cls: type, user: str) -> Parameter:
    """Return the parameter that stands in for an annotation which is missing, or in another module."""
    return Parameter(cls, f"{user}, whose type is taken to be {cls.__name__},", None, None)


def _awaiting(function: Any) -> Any:
    @functools.wraps(function)
    def run(entity: object, ctx: Any, *arguments: object) -> Any:
        turns = ctx[:] if isinstance(ctx, list) else [ctx]
        return turns[0]._loop.result_of(function(entity, ctx, *arguments), *turns)

    return run


class Method:
    def __init__(self, function: Any, role: str, *, is_blocking: bool = False) -> None:
        self.function = function
        self.name: str = getattr(function, "_stored_name", None) or function.__name__
        self.number = crc32c(self.name)
        self.batch: Batch | None = getattr(function, "_batch", None)
        code = inspect.unwrap(function).__code__
        # A flow's handler calls the user's function.
        self._source = inspect.unwrap(getattr(function, "_flow", function))
        self.place = self.place_of("")
        if code.co_flags & (inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR):
            raise TypeError(f"{self.place} is a generator: use ctx.emit, or return a list")
        if inspect.iscoroutinefunction(inspect.unwrap(function, stop=inspect.iscoroutinefunction)):
            if not is_blocking:
                raise TypeError(
                    f"{self.place} is async, but only a blocking type can wait: give its class the keyword "
                    "blocking=True, or if it must be durable, call such a type with ctx.ask(..., then=...)"
                )
            self.function = _awaiting(function)
        given = list(inspect.signature(function).parameters.values())
        allowed, required = SIGNATURES[role]
        is_positional = all(one.kind <= one.POSITIONAL_OR_KEYWORD for one in given)
        if not (is_positional and required <= len(given) - 2 <= len(allowed)):
            raise TypeError(f"{self.place} must have the parameters (self, ctx, {', '.join(allowed)})")
        hints = typing.get_type_hints(function, include_extras=True)
        hints = {name: without_aliases(hint) for name, hint in hints.items()}
        if self.batch:
            if len(given) != 3:
                raise TypeError(
                    f"{self.place} takes a batch, so it needs the parameters (self, contexts, bodies)"
                )
            hints[given[2].name] = element_of(hints.get(given[2].name, Any), f"the input of {self.place}")
            if hints.get("return") is not types.NoneType:
                hints["return"] = element_of(hints.get("return", Any), f"the result of {self.place}")
        self.parameters = []
        # An operator passes objects to its methods.
        for one, use in zip(given[2:], allowed if role.startswith(("handler", "on_")) else (), strict=False):
            hint, user = hints.get(one.name, Any), f"`{one.name}` of {self.place}"
            format: Any = None if use == "data" else getattr(function, "_format", "json")
            self.parameters.append(Parameter(hint, user, one.empty if self.batch else one.default, format))
        self.optional = self.parameters[-1] if len(self.parameters) > required else None
        vars(getattr(function, "_flow", function))["_method"] = self
        self.result = hints.get("return", Any)
        self._reply: Parameter | None = None
        # The test of the latest reply's parameter. A reply that passes it needs no `encode_reply`.
        self.is_plain_reply: Callable[[object], bool] = _never
        self._askers: set[Method] = set()
        if self.result not in (Any, object, types.NoneType):
            try:
                self._reply = Parameter(self.result, f"the reply of {self.place}", None, None)
            except TypeError:
                self.result = Any  # it may still be encodable, like a union of dataclasses

    def encode_body(self, body: object) -> tuple[int, bytes | None]:
        """Encode a message for this handler. Raises TypeError if the handler would get another value."""
        parameter = self.optional
        if body is not None:
            if parameter is None:
                raise TypeError(f"{self.place} would not get the body: add a parameter for it, or send none")
            if parameter.is_plain(body):
                return JSON, encode(body)
        codec, encoded = encode_message(self.function._format, body)
        if parameter and body is not None and not isinstance(body, bytes):
            parameter.check_sent(body, encoded)
        return codec, encoded

    def encode_reply(self, reply: object) -> tuple[int, bytes]:
        """Encode a result other than None. Raises TypeError unless its annotation would give it back."""
        cls: type = type(reply)
        parameter = self._reply or parameter_of_class(cls, f"the reply of {self.place}")
        self.is_plain_reply = parameter.is_plain
        return parameter.encode_json(reply)

    def check_asker(self, continuation: "Method") -> None:
        """Raise TypeError if the continuation would get this handler's reply as another type."""
        if continuation not in self._askers:
            if not is_assignable(self.result, continuation.parameters[0].annotation):
                raise TypeError(
                    f"{continuation.parameters[0].user} would not arrive as it was sent: "
                    f"annotate it with the return type of {self.place}"
                )
            self._askers.add(continuation)

    def place_of(self, field: str) -> str:
        """Name the method, with the line that last assigns or uses this field, or else its first line."""
        code = self._source.__code__
        uses = [
            one for one in dis.get_instructions(code) if one.argval == field and one.opname.endswith("_ATTR")
        ]
        uses.sort(key=lambda one: one.opname == "STORE_ATTR")
        line = uses[-1].positions.lineno if uses and uses[-1].positions else code.co_firstlineno
        return f"{self._source.__qualname__} ({os.path.basename(code.co_filename)}:{line})"

    def payload(self, data: object) -> bytes:
        """Encode a continuation's data. Raises TypeError now if the later turn could not decode it."""
        if self.optional is None:
            if data is not None:
                raise TypeError(f"{self.place} has no parameter for `data`")
            return b""
        payload = b"" if data is None else encode_exactly(data, quote=b"")
        if data is not None and self.optional.is_plain(data):
            return payload
        try:
            decoded = self.optional.decode(payload)
            if data is not None:
                check_round_trip(data, decoded)
        except DECODE_ERRORS as error:
            raise TypeError(f"`data` does not match {self.place}: {error}") from None
        return payload

    def resume(self, payload: bytes | None, *arguments: object) -> None:
        self.function(*arguments, *([self.optional.decode(payload)] if self.optional else []))
