"""Finds the mistakes in a value that encoding and decoding would hide, by dropping or converting a part."""

import functools
import typing
from collections.abc import Callable
from typing import Any

import msgspec
from msgspec import inspect

from ._codec import inner_types


def check_round_trip(before: Any, after: Any, path: str = "$") -> None:
    """Raise if a key has changed, or a value has become text or ceased to be. A tuple may become a list."""
    try:
        if before == after:
            return
    except ValueError:
        pass  # NumPy compares by element
    if isinstance(before, str) != isinstance(after, str):
        change = f"`{type(before).__name__}` would become `{type(after).__name__}`"
        raise msgspec.ValidationError(f"{change} - at `{path}`")
    if isinstance(before, dict | set | frozenset) and isinstance(after, dict | set | frozenset):
        if set(before) != set(after):
            raise msgspec.ValidationError(f"a key would change: annotate the type of the keys - at `{path}`")
        if isinstance(before, dict) and isinstance(after, dict):
            for key in before:
                check_round_trip(before[key], after[key], f"{path}[...]")
    elif isinstance(before, list | tuple) and isinstance(after, list | tuple):
        for index, (one, other) in enumerate(zip(before, after, strict=False)):
            check_round_trip(one, other, f"{path}[{index}]")
    elif isinstance(before, type(after)):
        for name in getattr(after, "__struct_fields__", None) or getattr(after, "__dataclass_fields__", ()):
            check_round_trip(getattr(before, name, None), getattr(after, name, None), f"{path}.{name}")


def attribute_check(info: inspect.Type, parents: tuple[int, ...] = ()) -> Callable[[Any], None] | None:
    """Return a function that finds misspelt fields in a value, or None if the type cannot have any.

    A dataclass without slots accepts any attribute, which encoding would silently drop.
    """
    if id(info) in parents:
        return None
    checks = [attribute_check(one, (*parents, id(info))) for one in inner_types(info)]
    if isinstance(info, inspect.StructType | inspect.DataclassType):
        cls = typing.get_origin(info.cls) or info.cls
        known = {field.name for field in info.fields}
        known |= {name for name in dir(cls) if isinstance(getattr(cls, name, 0), functools.cached_property)}
        fields = [(field.name, check) for field, check in zip(info.fields, checks, strict=True) if check]

        def check_struct(value: Any) -> None:
            if type(value) is not cls:
                return
            if cls.__dictoffset__ and not known.issuperset(vars(value)):
                for name in vars(value).keys() - known:
                    if not name.startswith("_"):
                        raise TypeError(f"{cls.__name__} has no field '{name}'")
            for name, check in fields:
                check(getattr(value, name))

        return check_struct if fields or cls.__dictoffset__ else None
    inner = list(filter(None, checks))
    is_container = not isinstance(info, inspect.UnionType | inspect.Metadata)

    def check_elements(value: Any) -> None:
        if not is_container or not isinstance(value, dict | list | tuple):
            value = (value,)
        for check in inner:
            for element in value.values() if isinstance(value, dict) else value:
                check(element)

    return check_elements if inner else None
