"""Finds the parts of pydantic's core schemas that have no validator, serializer or constraint."""

from datetime import date, datetime
from typing import Any

from msgspec import inspect

# Any other key of a schema or a model's configuration, also one of a later release, may change a value.
HARMLESS = frozenset(
    {"type", "schema", "metadata", "ref", "schema_ref", "definitions", "items_schema", "keys_schema"}
    | {"values_schema", "default", "default_factory", "default_factory_takes_data", "microseconds_precision"}
    | {"cls", "generic_origin", "custom_init", "root_model", "config", "frozen", "title", "model_name"}
    | {"fields", "computed_fields", "extra_fields_behavior", "validation_alias", "serialization_alias"}
    | {"validate_by_name", "validate_by_alias", "serialize_by_alias"}
)
LEAVES = dict(none=None, bool=bool, int=int, float=float, str=str, datetime=datetime, date=date, any=Any)


class Model(inspect.DataclassType):
    """A model that does nothing but check the types of its fields."""


class Schemas:
    def __init__(self) -> None:
        self._definitions: dict[str, Any] = {}

    def type_of(self, schema: Any) -> inspect.Type | None:
        """Return msgspec's equivalent, if any. Its parts are still schemas, because they may be recursive."""
        match schema if HARMLESS.issuperset(schema) else None:
            case {"type": "definitions" | "model-field" | "default", "schema": inner}:
                self._definitions |= {one["ref"]: one for one in schema.get("definitions", ())}
                return self.type_of(inner)
            case {"type": "definition-ref", "schema_ref": name} if name in self._definitions:
                return self.type_of(self._definitions[name])
            case {"type": "nullable", "schema": inner}:
                return inspect.UnionType((inspect.NoneType(), inner))
            case {"type": "list", "items_schema": item}:
                return inspect.ListType(item)
            case {"type": "dict", "keys_schema": key, "values_schema": value} if key := self.type_of(key):
                return inspect.DictType(key, value)
            case {"type": "model", "custom_init": False, "root_model": False} if _only_checks_types(schema):
                fields = schema["schema"]["fields"].items()
                return Model(schema["cls"], tuple(inspect.Field(name, name, one) for name, one in fields))
            case {"type": kind} if kind in LEAVES:
                return inspect.type_info(LEAVES[kind])
        return None


def _only_checks_types(model: Any) -> bool:
    import pydantic

    inner, config = model["schema"], model.get("config", {})
    if inner["type"] != "model-fields" or not HARMLESS.issuperset(inner | config):
        return False
    # A model is stored by its fields' names, but a decoder prefers their aliases.
    aliases = {name: one.get("validation_alias", name) for name, one in inner["fields"].items()}
    return (
        model["cls"].model_dump is pydantic.BaseModel.model_dump
        and config.get("extra_fields_behavior") != "allow"
        and all(one == name or (type(one) is str and one not in aliases) for name, one in aliases.items())
    )
