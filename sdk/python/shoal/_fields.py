"""The fields of dataclasses, Structs, attrs classes and pydantic's models, and the parts of types."""

import dataclasses
import functools
from collections.abc import Iterator
from typing import Any

import msgspec
from msgspec import inspect

SCALARS = frozenset({int, float, str, bool, bytes, type(None)})


def is_model(cls: object) -> bool:
    """Whether this is a model or a dataclass of pydantic, which need not be installed."""
    return isinstance(cls, type) and hasattr(cls, "__pydantic_validator__")


def field_names(cls: type) -> list[str]:
    """Return the fields of a dataclass, a Struct or an attrs class, and none for any other class."""
    if issubclass(cls, msgspec.Struct):
        return list(cls.__struct_fields__)
    fields = dataclasses.fields(cls) if dataclasses.is_dataclass(cls) else getattr(cls, "__attrs_attrs__", ())
    return [field.name for field in fields]


@functools.cache
def fields_of(cls: Any) -> frozenset[str] | None:
    """Like `field_names`, but also for models, and None for a class of any other kind."""
    names = getattr(cls, "__pydantic_fields__", None) or field_names(cls)
    return frozenset(names) if names or is_model(cls) or hasattr(cls, "__dataclass_fields__") else None


def set_field(value: Any, name: str, content: object) -> None:
    """Also sets the field of a frozen object."""
    (msgspec.structs.force_setattr if isinstance(value, msgspec.Struct) else object.__setattr__)(
        value, name, content
    )


def inner_types(info: inspect.Type) -> list[inspect.Type]:
    """Return the types of which a type directly consists."""
    inner = [getattr(info, name, None) for name in ("type", "key_type", "value_type", "item_type")]
    inner += [*getattr(info, "types", ()), *getattr(info, "item_types", ())]
    return [*filter(None, inner), *(field.type for field in getattr(info, "fields", ()))]


def nested_types(info: inspect.Type, *, enters_models: bool = True) -> Iterator[inspect.Type]:
    """Yield a type, which may be recursive, and all types below it."""
    seen, waiting = set(), [info]
    while waiting:
        if id(one := waiting.pop()) not in seen:
            seen.add(id(one))
            yield one
            waiting += inner_types(one) if enters_models or not is_model(getattr(one, "cls", 0)) else ()
