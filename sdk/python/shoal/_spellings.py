"""Rewrites a message that msgspec has refused, if it has values in the other spellings that C++ reads.

sdk/spellings.json lists them. A value that has none of them is left for msgspec to report, with its path.
"""

import re
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import ROUND_FLOOR, Context, Decimal
from typing import Any

import msgspec
from msgspec import inspect

from ._codec import EPOCH, MS
from ._fields import is_model

DAY = timedelta(days=1)
# Unix times in seconds: these are in 1973 and 2286.
USUAL_SECONDS_MIN, USUAL_SECONDS_MAX = 10**8, 10**10
# The program may have changed the current context.
EXACT = Context(prec=40, rounding=ROUND_FLOOR)
NUMBER = re.compile(r"-?(?:0|[1-9]\d*+)(?:\.\d++)?(?:[eE][+-]?\d{1,9})?", re.ASCII)
NINE_DECIMALS = re.compile(r"-?\d++\.\d{9}")
TIME = re.compile(
    r"""(\d{4})-(\d\d)-(\d\d)
    (?: [Tt\ ] (\d\d):(\d\d) (?: :([0-5]\d|60) (?: [.,](\d++) )? )?
        (?: \ ?(?P<utc>UTC|GMT)
          | \ ?(?: (?P<z>[Zz]) | (?P<sign>[+-])(\d\d) (?: :?([0-5]\d) (?: :([0-5]\d) )? )? )
            (?: \ [A-Z\d+-]{3,}+ | \[.+\] )?
        )?
    )?""",
    re.ASCII | re.VERBOSE,
)
CLOCK = re.compile(r"(-?)(\d{1,9}):([0-5]\d)(?::([0-5]\d)(?:\.(\d++))?)?", re.ASCII)

OWN_TYPES: dict[type, type] = {int: inspect.IntType, str: inspect.StrType}
TIMES = (inspect.DateTimeType, inspect.DateType, inspect.TimeDeltaType)
OBJECTS = (inspect.StructType, inspect.DataclassType, inspect.TypedDictType)
ARRAYS = (inspect.CollectionType, inspect.TupleType, inspect.NamedTupleType)
TEXTS = (inspect.StrType, inspect.BytesType, inspect.ByteArrayType, inspect.DecimalType, inspect.UUIDType)
INTEGERS = (inspect.IntType, inspect.EnumType, inspect.LiteralType)
# By the class of a value, the members of a union in the order in which they are tried.
NUMERIC = (inspect.FloatType, inspect.DecimalType, *INTEGERS, *TIMES)
CHOICES: dict[type, tuple[Any, ...]] = {
    str: (*TEXTS, inspect.EnumType, inspect.LiteralType, *TIMES, inspect.TimeType, *NUMERIC),
    list: (*ARRAYS, inspect.StructType, *TIMES),
    dict: (*OBJECTS, inspect.DictType),
    **dict.fromkeys((int, float, msgspec.Raw), NUMERIC),
}


class InSeconds(msgspec.ValidationError):
    """A count of milliseconds that seems to be one of seconds. msgspec would only report a wrong type."""

    path = ""

    def __str__(self) -> str:
        advice = "send milliseconds or text, or annotate the field as int"
        return f"the time seems to be in seconds: {advice} - at `${self.path}`"


def is_unix_seconds(time_ms: int) -> bool:
    """As seconds, it is from 2001 to 2096. A whole minute is exempt, because it may be a date of birth."""
    return 10**9 <= time_ms < 4 * 10**9 and time_ms % 60_000 != 0


def respelled(info: Any, data: Any, *, in_model: bool = False) -> Any:
    """Return decoded JSON or MessagePack, whose reals may be a `msgspec.Raw`, as msgspec reads it."""
    if data is None or type(info) is OWN_TYPES.get(type(data)):
        return data
    if isinstance(info, inspect.Metadata):
        return respelled(info.type, data, in_model=in_model)
    if isinstance(info, inspect.UnionType):
        return respelled(_member_for(info, data), data, in_model=in_model)
    if type(data) is dict or (type(data) is list and not isinstance(info, TIMES)):
        in_model = in_model or is_model(getattr(info, "cls", None))
        for key, part in _parts(info, data):
            try:
                data[key] = respelled(part, data[key], in_model=in_model)
            except InSeconds as error:
                step = f".{key}" if type(data) is dict else f"[{key}]"
                error.path = ("[...]" if isinstance(info, inspect.DictType) else step) + error.path
                raise
    elif in_model and isinstance(info, TIMES) and _is_number(data):
        pass  # pydantic has its own units
    elif read := READERS.get(type(info)):
        try:
            return read(info, data)
        except InSeconds:
            raise
        except (ValueError, ArithmeticError, msgspec.DecodeError):
            return data
    return data


def with_floats(data: Any) -> Any:
    """Replace the reals that `respelled` has left as text."""
    if type(data) is dict:
        return {key: with_floats(one) for key, one in data.items()}
    if type(data) is list:
        return list(map(with_floats, data))
    return float(bytes(data)) if type(data) is msgspec.Raw else data


def _member_for(union: inspect.UnionType, data: Any) -> Any:
    if len(union.types) == 2 and type(union.types[1]) is inspect.NoneType:
        return union.types[0]
    members: list[Any] = [getattr(one, "type", one) for one in union.types]  # without Metadata
    for kind in CHOICES.get(type(data), ()):
        for member in members:
            if isinstance(member, kind) and _has_tag(member, data):
                return member
    return None


def _has_tag(info: Any, data: Any) -> bool:
    if not isinstance(info, inspect.StructType):
        return True
    if type(data) is list:
        return info.array_like and (info.tag is None or data[:1] == [info.tag])
    return bool(data.get(info.tag_field, info.tag) == info.tag)


def _parts(info: Any, data: Any) -> list[tuple[Any, inspect.Type]]:
    """Return the keys or indexes of a dict or a list, with their types."""
    fields = getattr(info, "fields", ())
    if type(data) is dict:
        if isinstance(info, inspect.DictType):
            return [(key, info.value_type) for key in data]
        parts = [(one.encode_name, one.type) for one in fields if one.encode_name in data]
        if declared := getattr(getattr(info, "cls", None), "__pydantic_fields__", None):
            aliases = [(declared[one.name].validation_alias, one.type) for one in fields]
            parts += [(name, part) for name, part in aliases if isinstance(name, str) and name in data]
        return parts
    if isinstance(info, inspect.CollectionType):
        return [(index, info.item_type) for index in range(len(data))]
    types = getattr(info, "item_types", None) or [one.type for one in fields]
    return list(zip(range(1 if getattr(info, "tag_field", None) else 0, len(data)), types, strict=False))


def _is_number(data: object) -> bool:
    return type(data) in (int, float, msgspec.Raw)


def _number_text(data: Any) -> str:
    text = str(data, "ascii") if type(data) is msgspec.Raw else repr(data) if _is_number(data) else data
    if type(text) is not str or not NUMBER.fullmatch(text):
        raise ValueError
    return text


def _integer(info: Any, data: Any) -> int:
    if type(data) is int:
        return data
    members = getattr(info, "values", None) or [one.value for one in getattr(info, "cls", ())]
    number = Decimal(text := _number_text(data))
    # With an exponent, it comes from a double, which stands for several integers from 2**53 on.
    is_exact = -(2**63) <= number < 2**64 if "e" not in text.lower() else number.copy_abs() < 2**53
    if not is_exact or number != int(number) or (members and int(number) not in members):
        raise ValueError
    return int(number)


def _real(_: object, data: Any) -> Any:
    if type(data) is not str:
        return data
    if data in ("NaN", "Infinity", "-Infinity"):
        return float(data)
    return msgspec.json.decode(_number_text(data), type=float)


def _decimal(_: object, data: Any) -> Any:
    return _number_text(data) if type(data) is msgspec.Raw else data


def _seconds(text: str) -> timedelta:
    # Quantizing fails at once for a huge exponent.
    seconds = EXACT.quantize(Decimal(text), Decimal("1e-6"))
    return timedelta(microseconds=int(EXACT.scaleb(seconds, 6)))


def _microseconds(decimals: str | None) -> int:
    return int((decimals or "")[:6].ljust(6, "0"))


def _time_of_text(text: str) -> datetime:
    if not (found := TIME.fullmatch(text)):
        raise ValueError
    year, month, day, hour, minute, second = (int(one or 0) for one in found.groups()[:6])
    zone = UTC if found["utc"] or found["z"] else None
    if found["sign"]:
        hours, minutes, seconds = (int(one or 0) for one in found.groups()[-3:])
        zone = timezone(int(found["sign"] + "1") * timedelta(hours=hours, minutes=minutes, seconds=seconds))
    # A leap second counts as the second after it.
    value = datetime(year, month, day, hour, minute, 0, _microseconds(found[7]), zone) + timedelta(0, second)
    return value.astimezone(UTC) if found[13] else value  # RFC 3339 has no seconds in an offset


def _time(_: object, data: Any, unit: timedelta = MS) -> datetime:
    """Read a time. An integer counts the `unit`, as does a real that cannot be seconds: 1772600767250.0."""
    if type(data) is str:
        return _time_of_text(data)
    if type(data) is list and len(data) in (3, 5, 6, 7) and all(type(one) is int for one in data):
        year, month, day, hour, minute, second, ns = data + [0] * (7 - len(data))
        return datetime(year, month, day, hour, minute, second, ns // 1000)
    if type(data) is not int:
        number = Decimal(text := _number_text(data))
        is_usual = (USUAL_SECONDS_MIN if unit is DAY else 0) <= number.copy_abs() < USUAL_SECONDS_MAX
        if is_usual or number != number.to_integral_value() or NINE_DECIMALS.fullmatch(text):
            return EPOCH + _seconds(text)
    elif unit is MS and is_unix_seconds(data):
        raise InSeconds
    return EPOCH + _integer(None, data) * unit


def _date(info: object, data: Any) -> date:
    """Midnight in any zone stands for that date."""
    value = _time(info, data, DAY)
    return (value.astimezone(UTC) if value.tzinfo and value.time() != time() else value).date()


def _duration(_: object, data: Any) -> timedelta:
    """Any other number is refused, because its unit is unknown."""
    if type(data) is msgspec.Raw and NINE_DECIMALS.fullmatch(text := _number_text(data)):
        return _seconds(text)
    if type(data) is not str or not (found := CLOCK.fullmatch(data)):
        raise ValueError
    hours, minutes, seconds = (int(one or 0) for one in found.groups()[1:4])
    span = timedelta(hours=hours, minutes=minutes, seconds=seconds, microseconds=_microseconds(found[5]))
    return -span if found[1] else span


def _time_of_day(info: object, data: Any) -> time:
    if type(data) is not str or not timedelta() <= (span := _duration(info, data)) < DAY:
        raise ValueError
    return (EPOCH + span).time()


READERS: dict[type, Any] = dict.fromkeys(INTEGERS, _integer) | {
    inspect.FloatType: _real,
    inspect.DecimalType: _decimal,
    inspect.DateTimeType: _time,
    inspect.DateType: _date,
    inspect.TimeDeltaType: _duration,
    inspect.TimeType: _time_of_day,
}
