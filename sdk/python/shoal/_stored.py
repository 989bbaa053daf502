"""The codecs of states and rows, which never drop a field that another version of the module has stored.

msgspec skips unknown fields, so they are split off before decoding, and merged back after encoding. As in
C++, that is impossible inside a container, whose elements have no stable path.
"""

from collections.abc import Callable, Iterable
from typing import Any, get_origin

import msgspec
from msgspec import inspect

from ._codec import DECODE_ERRORS, encode_exactly, encode_stored, to_builtins
from ._fields import nested_types
from ._plain import plain_test
from ._round_trip import check_round_trip
from ._types import Converter, is_optional
from ._versions import Version, Versions

STRUCTS = (inspect.StructType, inspect.DataclassType, inspect.TypedDictType)
# The types whose stored form is msgspec's own MessagePack.
DIRECT = {
    *(inspect.NoneType, inspect.BoolType, inspect.IntType, inspect.FloatType, inspect.StrType),
    *(inspect.ListType, inspect.TupleType, inspect.UnionType, inspect.StructType, inspect.DataclassType),
}
# The first byte, a space, of a state that has unknown fields. The bridge does not save it.
PRESERVED = 0x20
# The first byte of a row that has versions. MessagePack never uses it.
VERSIONED = b"\xc1"

Path = tuple[str, ...]
Unknown = dict[Path, Any]


def removed_fields(cls: type) -> list[str]:
    return list(getattr(cls, "__removed__", ()))


def stored_converter(annotation: object, user: str) -> Converter:
    """Also refuses fields that msgspec would not store as they are declared."""
    converter = Converter(annotation, user)
    for one in nested_types(converter.info):
        if isinstance(one, inspect.DataclassType):
            cls = get_origin(one.cls) or one.cls
            for field in getattr(cls, "__attrs_attrs__", ()):
                if field.name.startswith("_"):
                    raise TypeError(
                        f"{user} has the attrs class {cls.__name__}, whose private field '{field.name}' "
                        "would not be stored: remove the leading underscore, or use a dataclass"
                    )
            for field in one.fields:
                if isinstance(field.default, type(msgspec.field())) and field.default.name:
                    raise TypeError(
                        f"{cls.__name__}.{field.name} cannot have another stored name in a dataclass: "
                        "derive the class from msgspec.Struct instead, which is stored in the same way"
                    )
    return converter


def split_unknown(info: inspect.Type, data: Any, path: Path = ()) -> Unknown:
    """Remove and return the fields of `data` that its type lacks, and add missing optional ones as None."""
    unknown: Unknown = {}
    elements: list[tuple[inspect.Type, Any]] = []
    if isinstance(info, inspect.Metadata):
        return split_unknown(info.type, data, path)
    if isinstance(info, inspect.UnionType):
        if len(info.types) == 2 and info.includes_none:
            return split_unknown(info.types[0], data, path) | split_unknown(info.types[1], data, path)
        elements = [(one, data) for one in info.types]
    elif isinstance(data, dict) and isinstance(info, STRUCTS):
        tag_field, tag = getattr(info, "tag_field", None), getattr(info, "tag", None)
        if data.get(tag_field, tag) != tag:
            return {}
        known = {tag_field, *(field.encode_name for field in info.fields)}
        for name in removed_fields(info.cls):
            data.pop(name, None)
        unknown = {(*path, name): data.pop(name) for name in list(data) if name not in known}
        for field in info.fields:
            if field.required and is_optional(field.type):
                data.setdefault(field.encode_name, None)
            unknown |= split_unknown(field.type, data.get(field.encode_name), (*path, field.encode_name))
    elif isinstance(data, dict) and isinstance(info, inspect.DictType):
        elements = [(info.value_type, value) for value in data.values()]
    elif isinstance(data, list) and isinstance(info, inspect.CollectionType):
        elements = [(info.item_type, value) for value in data]
    elif isinstance(data, list) and isinstance(info, inspect.TupleType):
        elements = list(zip(info.item_types, data, strict=False))
    elif isinstance(data, list) and isinstance(info, inspect.StructType | inspect.NamedTupleType):
        values = data[1:] if getattr(info, "tag_field", None) else data
        elements = [(field.type, value) for field, value in zip(info.fields, values, strict=False)]
    for element_type, element in elements:
        refuse_unknown(split_unknown(element_type, element, (*path, "*")))
    return unknown


def refuse_unknown(unknown: Unknown) -> None:
    for path in unknown:
        raise msgspec.ValidationError(
            f"the field `$.{'.'.join(path)}` is unknown: declare it, or list it in its class's `__removed__`"
        )


def merge_unknown(data: Any, unknown: Unknown) -> Any:
    """Put the fields back, unless their struct has become None."""
    for (*parents, name), value in unknown.items():
        struct = data
        for parent in parents:
            struct = struct and struct.get(parent)
        if isinstance(struct, dict):
            struct[name] = value
    return data


class StateCodec:
    """A state is JSON."""

    def __init__(self, cls: type, older: Iterable[Version[Any, Any]] = ()) -> None:
        converter = stored_converter(cls, f"a field of {cls.__name__}")
        self.info = converter.info
        self.versions = Versions(self, older, StateCodec, cls.__name__)
        # `decode_finite` is for a state that `load` or `checked` has returned.
        self.decode, self.decode_finite = converter.from_exact_json, converter.from_own_json
        self._has_structs = sum(isinstance(one, STRUCTS) for one in nested_types(self.info)) > 1
        # A state that passes this test needs only `encode_plain`, instead of `checked`.
        self.is_plain = plain_test(cls)

    def checked(self, value: object) -> bytes:
        """Return the bytes to store. Raises unless `decode` would give the value back."""
        stored = encode_stored(value)
        try:
            return self._check(value, stored)
        except msgspec.ValidationError:
            if (exact := encode_exactly(value)) == stored:
                raise
        return self._check(value, exact)

    def _check(self, value: object, stored: bytes) -> bytes:
        check_round_trip(value, decoded := self.decode(stored))
        # A tolerated object of another class may have more fields.
        if self._has_structs and encode_stored(decoded) != stored:
            refuse_unknown(self.unknown_in(stored))
        return stored

    def decode_whole(self, stored: bytes) -> Any:
        refuse_unknown(self.unknown_in(stored))
        return self.decode(self.load(stored))

    def unknown_in(self, state: bytes) -> Unknown:
        return split_unknown(self.info, msgspec.json.decode(state))

    def preserve(self, state: bytes, unknown: Unknown) -> bytes:
        if not unknown:
            return state
        return bytes([PRESERVED]) + encode_stored(merge_unknown(msgspec.json.decode(state), unknown))

    def load(self, stored: bytes) -> bytes:
        """Return a stored state as this version would write it."""
        try:
            if encode_stored(self.decode(stored)) == stored:
                return stored
        except msgspec.ValidationError:
            pass
        data = msgspec.json.decode(stored)
        unknown = split_unknown(self.info, data)
        return self.preserve(encode_exactly(self.decode(encode_stored(data))), unknown)


class RowCodec:
    """A row's value is MessagePack, with times and the keys of dictionaries as text.

    From version 2 on, a row holds that encoding for each version that its writer can produce.
    """

    def __init__(self, annotation: Any, user: str, older: Iterable[Version[Any, Any]] = ()) -> None:
        converter = stored_converter(annotation, user)
        self.info, self.convert = converter.info, converter.from_builtins
        self.is_plain = plain_test(converter.annotation)
        # Like `encode`, for a value that has passed that test. A direct type needs no conversions.
        self.encode_plain: Callable[[object], bytes] = self.encode
        self._decode_directly: Callable[[bytes], Any] | None = None
        if not converter.has_models and DIRECT.issuperset(
            map(type, nested_types(inspect.type_info(converter.annotation)))
        ):
            self.encode_plain = msgspec.msgpack.encode
            self._decode_directly = msgspec.msgpack.Decoder(converter.annotation).decode
        self.versions = Versions(self, older, lambda former: RowCodec(former, user), user)

    def encode(self, value: object) -> bytes:
        return msgspec.msgpack.encode(to_builtins(value))

    def decode(self, stored: bytes) -> tuple[Any, bytes, Unknown]:
        """Return the value, its encoding by this version, and its unknown fields."""
        if self.versions.current > 1 or stored[:1] == VERSIONED:
            stored = self.in_current_version(stored)
        return self.decode_plain(stored)

    def in_current_version(self, stored: bytes) -> bytes:
        """Return the plain encoding of a row's value."""
        parts = {1: stored}
        if stored[:1] == VERSIONED:
            parts = msgspec.msgpack.decode(stored[1:], type=dict[int, bytes])
        if not parts:
            raise msgspec.DecodeError("it has no version")
        current = self.versions.current
        number = max(parts.keys() & self.versions.codecs.keys(), default=min(parts))
        return parts[number] if number == current else self.versions.migrate(number, parts[number])

    def decode_whole(self, stored: bytes) -> Any:
        value, _, unknown = self.decode_plain(stored)
        refuse_unknown(unknown)
        return value

    def decode_plain(self, stored: bytes) -> tuple[Any, bytes, Unknown]:
        try:
            if self._decode_directly and self.encode_plain(value := self._decode_directly(stored)) == stored:
                return value, stored, {}
        except (*DECODE_ERRORS, TypeError):
            pass
        data = msgspec.msgpack.decode(stored)
        try:
            if self.encode(value := self.convert(data)) == stored:
                return value, stored, {}
        except DECODE_ERRORS:
            pass
        unknown = split_unknown(self.info, data)
        value = self.convert(data)
        return value, self.encode(value), unknown

    def checked(self, value: object) -> bytes:
        """Return the value's plain encoding. Raises unless `decode` would give the value back."""
        if self.is_plain(value):
            return self.encode_plain(value)
        check_round_trip(value, self.decode_whole(encoded := self.encode(value)))
        return encoded

    def to_row(self, encoded: bytes, unknown: Unknown) -> bytes:
        """Return the bytes to store for a plain encoding."""
        stored, versions = encoded, self.versions
        if unknown:
            stored = msgspec.msgpack.encode(merge_unknown(msgspec.msgpack.decode(encoded), unknown))
        if versions.current == 1:
            return stored
        older = {number: versions.revert(number, encoded) for number in versions.revertible}
        return VERSIONED + msgspec.msgpack.encode({versions.current: stored} | older)


class NoValue(inspect.NoneType):
    """The type of the value of a set's row, which has no bytes."""


class EmptyCodec(RowCodec):
    def __init__(self) -> None:
        super().__init__(None, "a value of a Set")
        self.info = NoValue()

    def decode(self, stored: bytes) -> tuple[Any, bytes, Unknown]:
        return None, stored, {}

    def to_row(self, encoded: bytes, unknown: Unknown) -> bytes:
        return b""
