"""The documents of the factories `shoal.schema/1` and `shoal.stored-shapes/1`, which sdk/ABI.md specifies."""

import contextlib
from datetime import datetime
from types import NoneType
from typing import Any

import msgspec
from msgspec import inspect

from ._codec import encode
from ._entity_type import EntityType
from ._fields import is_model
from ._row_keys import INT64, TIME
from ._stored import STRUCTS, NoValue, removed_fields
from ._turn import BYTES, JSON
from ._types import Converter, adapter_of, is_optional, stand_in, with_stand_ins
from ._versions import Versions

KEY_SHAPES: dict[type, Any] = {int: INT64, str: {"kind": "string"}, datetime: TIME}
KINDS: dict[type, str] = {
    inspect.AnyType: "any",
    inspect.CustomType: "any",
    inspect.BoolType: "boolean",
    inspect.FloatType: "double",
    inspect.StrType: "string",
    inspect.DateTimeType: "time",
    NoValue: "none",
}


def message_schemas(types: list[EntityType]) -> bytes:
    described: dict[str, dict[str, dict[str, Any]]] = {one.name: {} for one in types}
    wanted = []
    for one in types:
        for name, method in one.messages.items():
            entry = described[one.name][name] = {"reply": False} if method.result is NoneType else {}
            if method.result not in (NoneType, Any, bytes):
                wanted.append((entry, "reply", method.result))
            if not (method.optional and method.optional.codec == BYTES):
                wanted.append((entry, "body", method.optional.annotation if method.optional else dict))
    definitions: dict[str, Any] = {}

    def model_schema(hint: Any, part: str = "body") -> Any:
        schema = adapter_of(hint).json_schema(mode="validation" if part == "body" else "serialization")
        definitions.update(schema.pop("$defs", {}))
        return schema

    def custom_schema(cls: type) -> Any:
        if is_model(cls):
            return model_schema(cls)
        return msgspec.json.schema(stand_in(cls)) if stand_in(cls) else {"title": cls.__name__}

    for entry, part, hint in wanted:
        if Converter(hint, part).has_models:
            with contextlib.suppress(TypeError, RuntimeError):  # pydantic does not know a msgspec.Struct
                entry[part] = model_schema(hint, part)
    wanted = [(entry, part, hint) for entry, part, hint in wanted if part not in entry]
    hints = [with_stand_ins(hint) for _, _, hint in wanted]
    schemas, components = msgspec.json.schema_components(hints, schema_hook=custom_schema)
    definitions |= components
    for (entry, part, _), schema in zip(wanted, schemas, strict=True):
        entry[part] = schema
    sinks = {one.name: one.cls.__emits__ for one in types}
    return encode({"types": described, "sinks": sinks, "$defs": definitions})


def stored_shapes(types: list[EntityType]) -> bytes:
    table = ShapeTable()
    collections, values = [], []
    for one in types:
        state, kind = table.index(one.codec.info), f"version {one.codec.versions.current}"
        collections.append({"type": one.name, "name": "", "kind": kind, "key": [], "value": state})
        values += _versions(table, one.codec.versions, type=one.name, role="state", name="", codec="json")
        for name, rows in one.collections.items():
            key = list(map(table.add, rows._key_shapes or map(KEY_SHAPES.__getitem__, rows._key_codec.kinds)))
            value = table.index(rows._codec.info)
            collections.append(dict(type=one.name, name=name, kind=rows._kind, key=key, value=value))
            values += _versions(
                table, rows._codec.versions, type=one.name, role="rows", name=name, codec="msgpack"
            )
    # A reminder's data is decoded like a message.
    table.requires_optional_fields = True
    for one in types:
        for (role, _), method in one.continuations.items():
            if role == "on_reply":
                entry = dict(type=one.name, role="awaits", name=method.name, codec="json")
                values.append(entry | {"version": 1, "value": table.add({"kind": "any"}), "writes": True})
            else:
                value = (
                    table.index(method.optional.converter.info)
                    if method.optional
                    else table.add({"kind": "none"})
                )
                entry = dict(type=one.name, role="reminder", name=str(method.number), codec="json")
                values.append(entry | {"version": 1, "value": value, "writes": True})
    # A host compares these with what other modules send.
    for one in types:
        for name, method in one.messages.items():
            reply = method._reply if method._reply and not method._reply.accepts_none else None
            for role, part in ("receives", method.optional), ("replies", reply):
                if part and part.codec != BYTES:
                    codec = "json" if part.codec == JSON else "msgpack"
                    entry = dict(type=one.name, role=role, name=name, codec=codec)
                    values.append(
                        entry | {"version": 1, "value": table.index(part.converter.info), "writes": True}
                    )
    return encode(
        {"language": "python", "collections": collections, "values": values, "shapes": table.shapes}
    )


def _versions(table: "ShapeTable", versions: Versions, **entry: str) -> list[dict[str, Any]]:
    written = versions.current, *versions.revertible
    return [
        entry | {"version": number, "value": table.index(codec.info), "writes": number in written}
        for number, codec in sorted(versions.codecs.items())
    ]


def enumeration(values: dict[str, Any]) -> dict[str, Any]:
    """Return the shape of an enum with these values, by name. Only the values are stored."""
    numbers = [one for one in values.values() if type(one) is int and -(2**63) <= one < 2**63]
    if not numbers or len(numbers) < len(values):
        return {"kind": "enum", "members": [{"name": str(one), "required": False} for one in values.values()]}
    members = [{"name": name, "required": False, "number": number} for name, number in values.items()]
    return {"kind": "integer", "min": min(numbers), "max": max(0, *numbers), "members": members}


class ShapeTable:
    def __init__(self) -> None:
        self.shapes: list[dict[str, Any]] = []
        # Whether a field without a default must be present even if it may be None.
        self.requires_optional_fields = False
        self._indexes: dict[int, int] = {}

    def add(self, shape: dict[str, Any]) -> int:
        self.shapes.append({"min": 0, "max": 0, "members": [], "removed": []} | shape)
        return len(self.shapes) - 1

    def index(self, info: inspect.Type) -> int:
        if id(info) not in self._indexes:
            # The index is assigned first, because a struct may contain itself.
            self._indexes[id(info)] = index = self.add({})
            self.shapes[index].update(self._shape(info))
        return self._indexes[id(info)]

    def _member(self, name: object, info: inspect.Type, *, required: bool = False) -> dict[str, Any]:
        required = required and (self.requires_optional_fields or not is_optional(info))
        return {"name": str(name), "required": required, "shape": self.index(info)}

    def _shape(self, info: inspect.Type) -> dict[str, Any]:
        match info:
            case inspect.Metadata():
                return self._shape(info.type)
            case inspect.IntType():
                bounds = {"min": info.ge, "max": info.le}
                return INT64 | {name: bound for name, bound in bounds.items() if bound is not None}
            case inspect.EnumType() | inspect.LiteralType():
                if hasattr(info, "cls"):
                    return enumeration({one.name: one.value for one in info.cls})
                return enumeration({str(one): one for one in info.values})
            case inspect.UnionType():
                options = [one for one in info.types if not isinstance(one, inspect.NoneType)]
                members = [self._member(getattr(one, "tag", 0) or type(one).__name__, one) for one in options]
                # Unlike a C++ variant, a union is not wrapped in an object.
                shape = {"kind": "union", "members": members}
                if not info.includes_none:
                    return shape
                element = self.index(options[0]) if len(options) == 1 else self.add(shape)
                return {"kind": "optional", "element": element}
            case inspect.CollectionType():
                repeats = 1 if isinstance(info, inspect.SetType | inspect.FrozenSetType) else 2**64 - 1
                return {"kind": "list", "max": repeats, "element": self.index(info.item_type)}
            case inspect.DictType():
                key, element = self.index(info.key_type), self.index(info.value_type)
                return {"kind": "dictionary", "key": key, "element": element}
            case inspect.TupleType():
                return {"kind": "tuple", "members": [self._member("", one) for one in info.item_types]}
            case inspect.NamedTupleType() | inspect.StructType(array_like=True):
                members = [self._member(one.name, one.type) for one in info.fields]
                return {"kind": "tuple", "members": members}
        if isinstance(info, STRUCTS):
            members = [self._member(one.encode_name, one.type, required=one.required) for one in info.fields]
            if isinstance(info, inspect.StructType) and info.tag_field:
                tag = self.add(enumeration({str(info.tag): info.tag}))
                members.append({"name": info.tag_field, "required": False, "shape": tag})
            return {"kind": "object", "members": members, "removed": removed_fields(info.cls)}
        return {"kind": KINDS.get(type(info), type(info).__name__)}
