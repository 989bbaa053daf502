"""Recognizes, by its classes alone, a value that is certain to be decoded as it was encoded."""

import dataclasses
import keyword
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any

from msgspec import inspect

# These bound the expression for a recursive or very large type.
DEPTH_MAX, NAMES_MAX = 4, 32
KEYS = (inspect.StrType(), inspect.AnyType())
# Conditions on the value `{0}`. NaN and the infinities fail the one for floats.
LEAVES = (
    (inspect.NoneType(), "{0} is None"),
    (inspect.BoolType(), "type({0}) is bool"),
    (inspect.IntType(), "type({0}) is int"),
    (inspect.StrType(), "type({0}) is str"),
    (inspect.FloatType(), "type({0}) is float and {0} - {0} == 0.0 or type({0}) is int and abs({0}) < 2**53"),
    (inspect.DateTimeType(), "type({0}) is datetime and {0}.tzinfo is UTC"),
    (inspect.AnyType(), "type({0}) in scalars or type({0}) is float and {0} - {0} == 0.0"),
)


def plain_test(annotation: Any) -> Callable[[object], bool]:
    """Return the test for an annotation without pydantic's types. A value that fails it needs a round trip.

    The test is compiled to one expression, because a call for each field would cost more than the encoding.
    """
    names: dict[str, Any] = {"datetime": datetime, "UTC": UTC, "scalars": {str, int, bool, type(None)}}
    condition = _condition(inspect.type_info(annotation), "value", 0, names)
    test: Callable[[object], bool] = eval(f"lambda value: {condition}", names)
    return test


def _condition(info: inspect.Type, value: str, depth: int, names: dict[str, Any]) -> str:
    """Return an expression in parentheses, and add the classes that it refers to to `names`."""

    def inner(part: inspect.Type, name: str) -> str:
        return _condition(part, name, depth + 1, names)

    one = f"element_{depth}"
    for leaf, condition in LEAVES:
        if info == leaf:
            return f"({condition.format(value)})"
    if isinstance(info, inspect.UnionType):
        # msgspec refuses a union whose members JSON could not tell apart.
        return f"({' or '.join(_condition(option, value, depth, names) for option in info.types)})"
    if depth == DEPTH_MAX or len(names) == NAMES_MAX:
        return "(False)"
    if isinstance(info, inspect.ListType) and info == inspect.ListType(info.item_type):
        return f"(type({value}) is list and all([{inner(info.item_type, one)} for {one} in {value}]))"
    if isinstance(info, inspect.DictType) and info in (
        inspect.DictType(key, info.value_type) for key in KEYS
    ):
        entry = f"type(key) is str and {inner(info.value_type, one)}"
        return f"(type({value}) is dict and all([{entry} for key, {one} in {value}.items()]))"
    if isinstance(info, inspect.StructType | inspect.DataclassType) and _only_holds_fields(info):
        names[name := f"class_{len(names)}"] = info.cls
        parts = [f"type({value}) is {name}"]
        if info.cls.__dictoffset__:
            count = len(info.fields) if isinstance(info, inspect.DataclassType) else 0
            parts.append(f"len({value}.__dict__) == {count}")
        parts += [inner(field.type, f"{value}.{field.name}") for field in info.fields]
        return f"({' and '.join(parts)})"
    return "(False)"


def _only_holds_fields(info: inspect.StructType | inspect.DataclassType) -> bool:
    return (
        isinstance(info.cls, type)
        and (isinstance(info, inspect.StructType) or dataclasses.is_dataclass(info.cls))
        and not hasattr(info.cls, "__post_init__")
        and all(
            one.name.isidentifier() and not keyword.iskeyword(one.name) and one.name[0] != "_"
            for one in info.fields
        )
    )
