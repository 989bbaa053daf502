"""Replaces the aliases of `type` statements, which Python has since 3.12, with what they stand for."""

import types
import typing
from typing import Any


def rebuilt(origin: Any, arguments: tuple[Any, ...]) -> Any:
    """Return the annotation for which `typing.get_origin` and `typing.get_args` give these."""
    generic = typing.Union if origin is types.UnionType else origin
    return generic[arguments[0] if len(arguments) == 1 else arguments]


def without_aliases(hint: Any, entered: tuple[object, ...] = ()) -> Any:
    """Return the annotation itself if it has no alias. A recursive alias stays inside its own value."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if origin is typing.Literal:
        return hint
    parts = tuple(without_aliases(one, entered) for one in arguments)
    alias = origin or hint
    if type(alias).__name__ == "TypeAliasType" and alias not in entered:
        value = without_aliases(alias.__value__, (*entered, alias))
        given = dict(zip(alias.__type_params__, parts, strict=False))
        if given and (free := getattr(value, "__parameters__", ())):
            return value[tuple(given.get(one, one) for one in free)]
        if isinstance(value, typing.TypeVar):
            return given.get(value, value)
        return types.NoneType if value is None else value
    is_same = all(one is other for one, other in zip(parts, arguments, strict=True))
    return hint if is_same else rebuilt(origin, parts)
