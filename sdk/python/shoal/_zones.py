"""Gives a time zone to each `datetime` that lacks one.

In input and in stored data, such a time is in UTC. If the program has made it, it is local time, as
everywhere in Python. Decoding adds the zone at once, because later the two could not be told apart.
"""

import contextlib
import copy
import functools
import keyword
import typing
from collections import deque
from collections.abc import Callable, Mapping, MutableMapping
from datetime import UTC, datetime
from typing import Any

import msgspec
from msgspec import inspect

from ._aliases import without_aliases
from ._fields import SCALARS, fields_of, nested_types, set_field

ADD_ZONE = "give it one, as in datetime.now(UTC) or .astimezone(UTC)"
# The type of a value that only pydantic can describe. Unlike a plain `Any`, it may hold a `datetime`.
OPAQUE = inspect.AnyType()
# This bounds the expression for a recursive type.
DEPTH_MAX = 4


def as_utc(time: datetime) -> datetime:
    return time.replace(tzinfo=UTC)


def as_local(time: datetime) -> datetime:
    try:
        # pandas refuses `astimezone` without a zone.
        offset = datetime.combine(time.date(), time.time()).astimezone().tzinfo
        return time.replace(tzinfo=offset).astimezone(UTC)
    except (ValueError, OverflowError):
        return as_utc(time)  # datetime.min and datetime.max stand for no particular instant


def _forbids_zone(hint: Any) -> bool:
    if isinstance(hint, msgspec.Meta):
        return hint.tz is False
    return getattr(hint, "__name__", "") == "NaiveDatetime" or any(map(_forbids_zone, typing.get_args(hint)))


@functools.cache
def zoned_fields(cls: Any) -> tuple[str, ...]:
    """Return a class's fields, except those whose annotation declares times without a zone."""
    names, hints = [*(fields_of(cls) or ()), *["__pydantic_extra__"] * hasattr(cls, "model_extra")], {}
    with contextlib.suppress(NameError, TypeError):  # the annotations of an emit's class need not resolve
        hints = typing.get_type_hints(cls, include_extras=True) if names else {}
    return tuple(name for name in names if not _forbids_zone(without_aliases(hints.get(name))))


def zoned(value: Any, attach: Callable[[datetime], datetime]) -> Any:
    """Return the value itself if all of its times have a zone. Otherwise return a copy in which they do."""
    if isinstance(value, datetime):
        return attach(value) if value.tzinfo is None and value == value else value  # NaT equals nothing
    cls: Any = type(value)
    if names := zoned_fields(cls):
        result = value
        for name in names:
            old = getattr(value, name, None)
            if type(old) not in SCALARS and (new := zoned(old, attach)) is not old:
                result = copy.copy(value) if result is value else result
                set_field(result, name, new)
        return result
    if not isinstance(value, list | tuple | set | frozenset | deque | Mapping):
        return value
    parts = list(value.items() if isinstance(value, Mapping) else value)
    changed = [one if type(one) in SCALARS else zoned(one, attach) for one in parts]
    if all(one is other for one, other in zip(parts, changed, strict=True)):
        return value
    if isinstance(value, MutableMapping):
        (result := copy.copy(value)).clear()  # it keeps a default_factory
        result.update(dict(changed))
        return result
    return cls(changed, value.maxlen) if isinstance(value, deque) else getattr(cls, "_make", cls)(changed)


def adding_utc(decode: Callable[[Any], Any], info: inspect.Type) -> Callable[[Any], Any]:
    """Return a decoder that puts times without a zone in UTC.

    It is compiled, because searching a value for times would cost more than decoding it.
    """
    names: dict[str, Any] = {"decode": decode, "zoned": zoned, "as_utc": as_utc, "add_utc": _add_utc}
    source = f"""def decode_in_utc(data):
        value = decode(data)
        try:
            if {_has_zones(info, "value", 0, names) or True}:
                return value
        except (AttributeError, TypeError):  # a default or a validator's result has another type
            pass
        return zoned(value, as_utc)"""
    exec(source, names)
    return typing.cast(Callable[[Any], Any], names["decode_in_utc"])


def _add_utc(owner: object, name: str) -> bool:
    set_field(owner, name, zoned(getattr(owner, name), as_utc))
    return True


def _has_zones(info: inspect.Type, value: str, depth: int, names: dict[str, Any]) -> str:
    """Return a condition that is false if a time lacks its zone, or nothing if the type has no times.

    The condition itself adds the zone in a field, which saves copying the field's owner.
    """
    search = f"zoned({value}, as_utc) is {value}"
    if isinstance(info, inspect.Metadata):
        return _has_zones(info.type, value, depth, names)
    if isinstance(info, inspect.DateTimeType):
        return f"{value}.tzinfo" if info.tz is None else ""
    if isinstance(info, inspect.UnionType):
        conditions = []
        for option in info.types:
            if condition := _has_zones(option, value, depth, names):
                if len(info.types) == 2 and info.includes_none:
                    return f"({value} is None or {condition})"
                if not isinstance(option, inspect.StructType) or typing.get_origin(option.cls):
                    return search
                names[name := f"class_{len(names)}"] = option.cls
                conditions.append(f"(type({value}) is not {name} or {condition})")
        return " and ".join(conditions)
    if not has_times(info):
        return ""
    if depth == DEPTH_MAX:
        return search
    if isinstance(info, inspect.ListType | inspect.VarTupleType):
        one = f"element_{depth}"
        return f"all([{_has_zones(info.item_type, one, depth + 1, names)} for {one} in {value}])"
    if isinstance(info, inspect.StructType | inspect.DataclassType) and all(
        one.name.isidentifier() and not keyword.iskeyword(one.name) for one in info.fields
    ):
        allowed = zoned_fields(typing.get_origin(info.cls) or info.cls)
        fields = [one for one in info.fields if one.name in allowed]
        parts = {one.name: _has_zones(one.type, f"{value}.{one.name}", depth + 1, names) for one in fields}
        return " and ".join(f"({one} or add_utc({value}, {name!r}))" for name, one in parts.items() if one)
    return search


def has_times(info: inspect.Type) -> bool:
    """Whether a value of the type can hold a time that may or may not have a zone."""
    return any(
        one is OPAQUE or (isinstance(one, inspect.DateTimeType) and one.tz is None)
        for one in nested_types(info)
    )


def check_defaults(info: inspect.Type) -> None:
    """Raise TypeError for a default without a zone, which would be mistaken for input."""
    for one in nested_types(info):
        if isinstance(one, inspect.StructType | inspect.DataclassType):
            _check_own_defaults(one)


def _check_own_defaults(info: inspect.StructType | inspect.DataclassType) -> None:
    cls = typing.get_origin(info.cls) or info.cls
    for field in info.fields:
        if not field.required and has_times(field.type) and field.name in zoned_fields(cls):
            declared = getattr(cls, "__pydantic_fields__", {}).get(field.name, field)
            default = declared.default
            if callable(declared.default_factory):
                with contextlib.suppress(TypeError):  # a factory of pydantic may take the other fields
                    default = declared.default_factory()
            if zoned(default, as_utc) is not default:
                raise TypeError(f"the default of {cls.__name__}.{field.name} has no time zone: {ADD_ZONE}")
