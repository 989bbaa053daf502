"""Recognizes, by its classes alone, a value that is certain to be decoded as it was encoded."""

import dataclasses
import keyword
from collections.abc import Callable
from datetime import UTC, date, datetime
from decimal import Decimal
from inspect import getattr_static, isdatadescriptor, ismemberdescriptor
from typing import Any
from uuid import UUID

from msgspec import inspect

from ._fields import is_model
from ._plain_models import Model, Schemas
from ._types import adapter_of, has_model

# These bound the expression for a recursive or very large type.
DEPTH_MAX, NAMES_MAX = 8, 40
# Conditions on the value `{0}`. Decoders limit the size of integers. NaN and the infinities fail FLOAT.
INT, FLOAT = "type({0}) is int and {0}.bit_length() < 64", "type({0}) is float and {0} - {0} == 0.0"
STR, EXACT_INT = "type({0}) is str", "type({0}) is int and abs({0}) < 2**53"
KEYS = ((inspect.StrType(), STR), (inspect.AnyType(), STR), (inspect.IntType(), INT))
LEAVES = (
    (inspect.NoneType(), "{0} is None"),
    (inspect.BoolType(), "type({0}) is bool"),
    (inspect.IntType(), INT),
    (inspect.StrType(), STR),
    (inspect.FloatType(), FLOAT),
    (inspect.DateTimeType(), "type({0}) is datetime and {0}.tzinfo == UTC"),
    (inspect.DateType(), "type({0}) is date"),
    (inspect.DecimalType(), "type({0}) is Decimal"),
    (inspect.UUIDType(), "type({0}) is UUID"),
    (inspect.AnyType(), f"{STR} or {INT} or {FLOAT} or {{0}} is None or type({{0}}) is bool"),
)
# A message may have an int in the place of a float. A stored value must also be encoded alike once decoded.
SENT_LEAVES = ((inspect.FloatType(), f"{FLOAT} or {EXACT_INT}"), *LEAVES)

Leaves = tuple[tuple[inspect.Type, str], ...]


def plain_test(annotation: Any, leaves: Leaves = LEAVES) -> Callable[[object], bool]:
    """Return the test for an annotation without aliases. A value that fails it needs a round trip.

    The test is compiled to one expression, because a call for each field would cost more than the encoding.
    """
    compiler = _Compiler()
    info = adapter_of(annotation).core_schema if has_model(annotation) else inspect.type_info(annotation)
    source = f"""def is_plain(value):
        try:
            return {compiler.condition(info, "value", 0, leaves)}
        except (AttributeError, KeyError):  # a field has been deleted
            return False"""
    exec(source, compiler.names)
    test: Callable[[object], bool] = compiler.names["is_plain"]
    return test


class _Compiler:
    def __init__(self) -> None:
        # The globals of the expression.
        self.names: dict[str, Any] = dict(datetime=datetime, UTC=UTC, date=date, Decimal=Decimal, UUID=UUID)
        self._schemas = Schemas()

    def condition(self, info: Any, value: str, depth: int, leaves: Leaves) -> str:
        """Return an expression in parentheses for a type of msgspec, or a core schema of pydantic."""

        def inner(part: Any, name: str) -> str:
            return self.condition(part, name, depth + 1, leaves)

        if isinstance(info, inspect.CustomType) and is_model(info.cls):
            info = adapter_of(info.cls).core_schema
        if isinstance(info, dict):
            info = self._schemas.type_of(info)
        one = f"element_{depth}"
        for leaf, condition in leaves:
            if info == leaf:
                return f"({condition.format(value)})"
        if isinstance(info, inspect.UnionType):
            # msgspec refuses members that JSON could not tell apart, but another may take a float's integers.
            leaves = leaves if len(info.types) == 2 and info.includes_none else LEAVES
            return f"({' or '.join(self.condition(option, value, depth, leaves) for option in info.types)})"
        if depth == DEPTH_MAX or len(self.names) == NAMES_MAX:
            return "(False)"
        if isinstance(info, inspect.EnumType):
            members = {id(one): one for key, one in info.cls._value2member_map_.items() if one.value is key}
            self.names[name := f"members_{len(self.names)}"] = members
            return f"(id({value}) in {name})"
        if isinstance(info, inspect.ListType) and info == inspect.ListType(info.item_type):
            return f"(type({value}) is list and all([{inner(info.item_type, one)} for {one} in {value}]))"
        for key, condition in KEYS:
            if isinstance(info, inspect.DictType) and info == inspect.DictType(key, info.value_type):
                entry = f"{condition.format('key')} and {inner(info.value_type, one)}"
                return f"(type({value}) is dict and all([{entry} for key, {one} in {value}.items()]))"
        if isinstance(info, inspect.StructType | inspect.DataclassType) and _only_holds_fields(info):
            self.names[name := f"class_{len(self.names)}"] = info.cls
            parts, read = [f"type({value}) is {name}"], f"{value}.{{}}"
            if _has_fields_in_dict(info):
                parts.append(f"len({name}_fields := {value}.__dict__) == {len(info.fields)}")
                read = f"{name}_fields['{{}}']"
            elif info.cls.__dictoffset__:
                parts.append(f"not {value}.__dict__")
            if isinstance(info, Model):
                parts.append(f"{value}.__pydantic_extra__ is {value}.__pydantic_private__ is None")
            parts += [inner(field.type, read.format(field.name)) for field in info.fields]
            return f"({' and '.join(parts)})"
        return "(False)"


def _has_fields_in_dict(info: inspect.StructType | inspect.DataclassType) -> bool:
    return isinstance(info, inspect.DataclassType) and info.cls.__dictoffset__ != 0


def _only_holds_fields(info: inspect.StructType | inspect.DataclassType) -> bool:
    """Whether none of the class's own code runs when an object is encoded, decoded or read."""
    cls: Any = info.cls
    if not isinstance(cls, type) or hasattr(cls, "__post_init__"):
        return False
    if isinstance(info, inspect.DataclassType):
        is_known = isinstance(info, Model) or (dataclasses.is_dataclass(cls) and not is_model(cls))
        if not is_known or getattr_static(cls, "__new__") is not object.__new__:
            return False
    names = [field.name for field in info.fields]
    members, in_dict = [getattr_static(cls, name, None) for name in names], _has_fields_in_dict(info)
    return (
        getattr_static(cls, "__getattribute__") is object.__getattribute__
        and all(name.isidentifier() and not keyword.iskeyword(name) and name[0] != "_" for name in names)
        and all(not isdatadescriptor(one) if in_dict else ismemberdescriptor(one) for one in members)
    )
