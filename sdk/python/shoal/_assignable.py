"""Compares the annotation of a handler's result with that of the parameter which gets it as a reply."""

import types
import typing
from typing import Annotated, Any, Literal

JSON_SCALARS = (str, int, float, bool, types.NoneType)


def _options(hint: Any) -> list[Any]:
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if origin is Annotated:
        return _options(arguments[0])
    if origin is Literal:
        return [type(one) for one in arguments]
    if origin in (typing.Union, types.UnionType):
        return [option for one in arguments for option in _options(one)]
    if isinstance(hint, typing.NewType):
        return _options(hint.__supertype__)
    return [Any if hint is object else types.NoneType if hint is None else hint]


def is_assignable(sent: Any, received: Any) -> bool:
    """Whether decoding into `received` keeps the classes of each value of `sent` that it accepts.

    None is never converted, and nothing is known about Any, so both are assignable.
    """
    return all(
        one in (Any, types.NoneType) or any(_keeps(one, other) for other in _options(received))
        for one in _options(sent)
    )


def _keeps(sent: Any, received: Any) -> bool:
    if sent == received or (sent, received) == (int, float):
        return True
    cls, parts = typing.get_origin(sent) or sent, typing.get_args(sent)
    if received is Any and cls not in (list, dict):
        return cls in JSON_SCALARS
    if received is not Any and cls is not (typing.get_origin(received) or received):
        return False
    others = typing.get_args(received) or (Any,) * len(parts)
    if cls is dict and parts and others[0] is Any and parts[0] not in (str, Any):
        return False  # JSON's keys are strings
    pairs = [pair for pair in zip(parts, others, strict=False) if pair[0] is not ...]
    return len(parts) in (0, len(others)) and all(is_assignable(*pair) for pair in pairs)
