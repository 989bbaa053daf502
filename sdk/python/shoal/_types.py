"""Decodes the values of an annotation.

msgspec does the work for the types that it knows. Any other supported class has a stand-in among those, such
as `dict[str, int]` for `Counter[str]`, which gives it its stored form and its schema.
"""

import collections
import dataclasses
import functools
import types
import typing
from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Annotated, Any

import msgspec
from msgspec import inspect

from ._aliases import rebuilt, without_aliases
from ._codec import DECODE_ERRORS, DICTS, from_plain
from ._errors import Unfaithful
from ._fields import field_names, is_model, nested_types, set_field
from ._redaction import describe_pydantic_error, redacted
from ._zones import OPAQUE, adding_utc, check_defaults, has_times

NUMPY_KINDS = dict(b=bool, i=int, u=int, f=float, U=str)
# These are known by name, because NumPy deprecates making one without a unit.
NUMPY_TIMES = {"datetime64": datetime, "timedelta64": timedelta}
MAPPINGS = (collections.Counter, collections.defaultdict, collections.OrderedDict)


def stand_in(hint: Any) -> Any:
    """Return the annotation that has the stored form of a class which msgspec does not know, or None."""
    cls, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
    if cls in MAPPINGS:
        key, value, *_ = *arguments, Any, Any
        return types.GenericAlias(dict, (key, int if cls is collections.Counter else value))
    if cls is collections.deque:
        return types.GenericAlias(list, arguments or Any)
    library = getattr(cls, "__module__", "").partition(".")[0]
    if library == "numpy" and hasattr(cls, "dtype") and cls.__name__ != "ndarray":
        return NUMPY_TIMES.get(cls.__name__) or NUMPY_KINDS.get(cls().dtype.kind)
    if library == "pandas":
        return {"Timestamp": datetime, "Timedelta": timedelta}.get(cls.__name__)
    return None


def with_stand_ins(hint: Any) -> Any:
    hint = stand_in(hint) or hint
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if origin is Annotated:
        return Annotated[with_stand_ins(arguments[0]), *arguments[1:]]
    if origin is None or origin is typing.Literal or not arguments:
        return hint
    return rebuilt(origin, tuple(map(with_stand_ins, arguments)))


def has_model(hint: Any) -> bool:
    """Whether pydantic decodes this annotation, as it does `list[Model]` or `PositiveInt`."""
    is_constraint = type(hint).__module__.partition(".")[0] in ("pydantic", "annotated_types")
    return (
        is_constraint
        or is_model(typing.get_origin(hint) or hint)
        or any(map(has_model, typing.get_args(hint)))
    )


@functools.cache
def adapter_of(hint: Any) -> Any:
    import pydantic

    return pydantic.TypeAdapter(hint)


def _validate(adapter: Any, data: Any, method: str = "validate_python", strict: bool | None = False) -> Any:
    try:
        return getattr(adapter.validator, method)(data, strict=strict, by_name=True)
    except ValueError as error:
        text = describe_pydantic_error(error, adapter.core_schema, data)
    raise msgspec.ValidationError(text) from None


def _construct(cls: Any, value: object) -> Any:
    try:
        return from_plain(cls, value)
    except (ValueError, OverflowError):
        # NumPy and pandas quote the value.
        raise ValueError(f"Invalid `{cls.__name__}`") from None


def _empty_value(hint: Any) -> Any:
    cls = typing.get_origin(hint) or hint
    return _build(hint, {}) if cls in MAPPINGS else cls()


def _build(hint: Any, data: Any, *, strict: bool = True) -> Any:
    """Make an object of a class that msgspec does not know. This is its `dec_hook`."""
    if hasattr(hint, "__pydantic_validator__") or is_model(typing.get_origin(hint)):
        return _validate(adapter_of(hint), data)
    cls, stored = typing.get_origin(hint) or hint, stand_in(hint)
    if stored is None:
        return data
    if stored is datetime and issubclass(cls, datetime) and isinstance(data, str):
        return _construct(cls, data)  # with its nanoseconds
    hook = functools.partial(_build, strict=strict)
    try:
        value = msgspec.convert(data, stored, str_keys=True, strict=strict, dec_hook=hook)
    except DECODE_ERRORS as error:
        raise redacted(error) from None
    if cls is collections.defaultdict:
        kind = typing.get_args(stored)[1]
        return cls(None if kind is Any else functools.partial(_empty_value, kind), value)
    return _construct(cls, value)


def is_optional(info: inspect.Type) -> bool:
    if isinstance(info, inspect.Metadata):
        return is_optional(info.type)
    return isinstance(info, inspect.UnionType) and info.includes_none


def _field_hint(cls: Any, name: str) -> Any:
    return without_aliases(typing.get_type_hints(cls, include_extras=True).get(name))


class _Inspector:
    """Like `msgspec.inspect.type_info`, with stand-ins, and with the fields of pydantic's classes."""

    def __init__(self) -> None:
        self._structs: dict[Any, inspect.Type] = {}

    def info(self, hint: Any) -> inspect.Type:
        try:
            return self._expand(inspect.type_info(with_stand_ins(hint)))
        except TypeError:
            if has_model(hint):
                return OPAQUE  # such as a union of models
            raise

    def _validated_info(self, hint: Any) -> inspect.Type:
        try:
            info = self.info(without_aliases(hint))
        except TypeError:
            return OPAQUE
        return OPAQUE if any(type(one) is inspect.CustomType for one in nested_types(info)) else info

    def _model(self, cls: Any) -> inspect.Type:
        if getattr(cls, "__pydantic_root_model__", False):
            return self._validated_info(cls.model_fields["root"].annotation)
        if getattr(cls, "model_config", {}).get("extra") == "allow":
            return OPAQUE
        self._structs[cls] = info = inspect.DataclassType(cls, ())
        info.fields = tuple(
            inspect.Field(name, name, self._validated_info(field.annotation), field.is_required())
            for name, field in cls.__pydantic_fields__.items()
        )
        return info

    def _expand(self, info: Any) -> inspect.Type:
        cls = getattr(info, "cls", None)
        if cls in self._structs:
            return self._structs[cls]
        if is_model(cls):
            adapter_of(cls)  # resolves its forward references now
            return self._model(cls)
        if isinstance(info, inspect.CustomType) and stand_in(cls):
            return self.info(cls)
        if type(info).__name__ == "FrozenDictType":  # it is stored like a dict
            info = inspect.DictType(*msgspec.structs.astuple(info))
        if hasattr(info, "fields"):
            self._structs[cls] = info
            for field in info.fields:
                # msgspec reports a `Counter[str]` without its arguments.
                is_custom = any(type(one) is inspect.CustomType for one in nested_types(field.type))
                if is_custom and not typing.get_args(cls):
                    field.type = self.info(_field_hint(cls, field.name))
                else:
                    field.type = self._expand(field.type)
        for name in ("type", "key_type", "value_type", "item_type", "types", "item_types"):
            if inner := getattr(info, name, None):
                setattr(
                    info,
                    name,
                    tuple(map(self._expand, inner)) if type(inner) is tuple else self._expand(inner),
                )
        return typing.cast(inspect.Type, info)


class _Default:
    """Replaces the class attribute of a dataclass's default, and copies it to each object that reads it.

    msgspec's decoder sets a missing field only if reading it fails, but its encoder ignores class attributes.
    A decoded value would therefore be stored or sent without its defaults.
    """

    def __init__(self, field: inspect.Field) -> None:
        self.field = field

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        if instance is not None:
            vars(instance)[self.field.name] = self.field.default
        return self.field.default


def _check_constraints(cls: type, name: str) -> None:
    def has_constraint(hint: Any) -> bool:
        parts = typing.get_args(hint)
        return any(map(has_constraint, parts)) if parts else has_model(hint) and not is_model(hint)

    if has_constraint(_field_hint(cls, name)):
        problem = Unfaithful(
            f"has a constraint of pydantic that {cls.__name__} cannot apply: "
            "put the field into a pydantic model, or use msgspec.Meta"
        )
        problem.path = f".{name}"
        raise TypeError(str(problem))


class Converter:
    """Decodes into one annotation. Its functions raise DECODE_ERRORS.

    The constructor raises TypeError if no value of some part of the annotation could be decoded.
    """

    def __init__(self, annotation: Any, user: str) -> None:
        self.annotation = annotation = without_aliases(annotation)
        try:
            self.info = _Inspector().info(annotation)
        except TypeError as error:
            raise TypeError(
                f"{user} cannot be decoded: {error}; a union of models needs a pydantic.RootModel"
            ) from None
        # By class and field: a default whose `maxlen` or `default_factory` the field's values get.
        self._templates: dict[type, dict[str, Any]] = {}
        self._needs_finish = False
        self.has_models = has_model(annotation) or any(
            is_model(getattr(one, "cls", 0)) for one in nested_types(self.info)
        )
        self._adapter = adapter_of(annotation) if has_model(annotation) else None
        self._lenient: Callable[[bytes], Any] | None = None
        self.from_builtins: Callable[[object], Any] = self._convert_builtins
        # Only for JSON that this SDK has written, in which all times have their zone.
        self.from_own_json: Callable[[bytes], Any]
        if self._adapter:
            self.from_own_json = lambda json: _validate(self._adapter, json, "validate_json", strict=None)
        else:
            for one in nested_types(self.info, enters_models=False):
                self._prepare(one, user)
            self._lenient, self.from_own_json = self._decoder(strict=False), self._decoder(strict=True)
        # Its errors may quote a value, so a caller reports only those of `from_exact_json`.
        self.from_json = self.from_own_json
        if has_times(self.info):
            check_defaults(self.info)
            self.from_json = adding_utc(self.from_json, self.info)
            self.from_builtins = adding_utc(self.from_builtins, self.info)
            self._lenient = self._lenient and adding_utc(self._lenient, self.info)

    def from_exact_json(self, json: bytes) -> Any:
        """Like `from_json`, which is faster, but also accepts all results of `encode_exactly`."""
        try:
            return self.from_json(json)
        except DECODE_ERRORS as error:
            if not self._lenient or not (b'"NaN"' in json or b'Infinity"' in json):
                raise redacted(error) from None
        try:
            return self._lenient(json)
        except DECODE_ERRORS as error:
            raise redacted(error) from None

    def _decoder(self, *, strict: bool) -> Callable[[bytes], Any]:
        hook = _build if strict else functools.partial(_build, strict=False)
        decode = msgspec.json.Decoder(self.annotation, strict=strict, dec_hook=hook).decode
        return (lambda json: self._finish(decode(json))) if self._needs_finish else decode

    def _convert_builtins(self, data: object) -> Any:
        if self._adapter:
            return _validate(self._adapter, data)
        try:
            return self._finish(msgspec.convert(data, self.annotation, str_keys=True, dec_hook=_build))
        except DECODE_ERRORS as error:
            raise redacted(error) from None

    def _prepare(self, info: inspect.Type, user: str) -> None:
        if isinstance(info, inspect.DataclassType | inspect.StructType):
            cls = typing.get_origin(info.cls) or info.cls
            self._needs_finish |= is_model(cls) and dataclasses.is_dataclass(cls)
            for field in () if is_model(cls) else info.fields:
                _check_constraints(cls, field.name)
                self._prepare_field(cls, field)
        elif isinstance(getattr(info, "key_type", None), inspect.BoolType | inspect.TupleType):
            raise TypeError(f"{user} has a dict whose keys JSON cannot hold: use str, int or a shoal.Map")
        elif isinstance(info, inspect.CustomType) and info.cls is not object:
            raise TypeError(
                f"{user} has the type {info.cls.__name__}, which cannot be decoded: "
                "use a dataclass, a pydantic model or a built-in type"
            )

    def _prepare_field(self, cls: type, field: inspect.Field) -> None:
        if not issubclass(cls, msgspec.Struct) and getattr(cls, field.name, ...) is field.default:
            setattr(cls, field.name, _Default(field))
        if isinstance(field.type, inspect.DictType | inspect.ListType):
            default = field.default if field.default_factory is msgspec.NODEFAULT else field.default_factory()
            if getattr(default, "maxlen", None) is not None or getattr(default, "default_factory", None):
                self._templates.setdefault(cls, {})[field.name] = default
                self._needs_finish = True

    def _finish(self, value: Any) -> Any:
        """Do in place what msgspec omits: apply the templates, and validate pydantic's dataclasses."""
        if not self._needs_finish:
            return value
        names = field_names(type(value))
        if is_model(type(value)):
            self._validate_dataclass(value, names)
            return value
        for name, template in self._templates.get(type(value), {}).items():
            if type(content := getattr(value, name)) is type(template) is collections.deque:
                set_field(value, name, collections.deque(content, template.maxlen))
            elif type(content) is type(template):
                content.default_factory = template.default_factory
        parts = value.values() if isinstance(value, DICTS) else [getattr(value, name) for name in names]
        for part in value if isinstance(value, list | tuple | set | frozenset | collections.deque) else parts:
            self._finish(part)
        return value

    @staticmethod
    def _validate_dataclass(value: Any, names: list[str]) -> None:
        if names:
            given = {name: getattr(value, name) for name in names}
            # A missing field has its `pydantic.Field` as its value.
            given = {name: one for name, one in given.items() if type(one).__name__ != "FieldInfo"}
            valid = _validate(adapter_of(value.__class__), given)
            for name in names:
                set_field(value, name, getattr(valid, name))
