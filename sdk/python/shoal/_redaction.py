"""Describes the errors of msgspec, pydantic and attrs by their path and kind, without the bad value.

These texts reach the log, dead letters and spans. The text of a user's own exception is kept.
"""

import json
import re
import traceback
from collections.abc import Iterator, Mapping
from typing import Any

import msgspec

ERRORS_SHOWN_MAX = 3
QUOTED_VALUE = re.compile(r"(Invalid (?:enum )?value) (?!- at `)")
# A quoted value ends with a quote or a digit, so it cannot pass for the path.
PATH = re.compile(r" - at (?:`key` in )?`\$[^`]*`\Z")
# The parameters of pydantic's messages that come from the annotation, or are a length.
DECLARED = frozenset(
    {"gt", "ge", "lt", "le", "multiple_of", "max_digits", "decimal_places", "whole_digits", "pattern"}
    | {"min_length", "max_length", "actual_length", "field_type", "class", "class_name", "discriminator"}
    | {"expected", "expected_schemes", "expected_version"}
)


def _packages(error: BaseException | None) -> list[str]:
    """Return the package of each frame that an exception has left, outermost first."""
    frames = traceback.walk_tb(error.__traceback__ if error else None)
    return [frame.f_globals.get("__name__", "").partition(".")[0] for frame, _ in frames]


def redacted(error: Exception) -> Exception:
    """Return the equivalent of one of DECODE_ERRORS. Raise it `from None`."""
    if isinstance(error, UnicodeDecodeError):
        return msgspec.DecodeError("a string is not valid UTF-8")
    text = str(error)
    path = found[0] if (found := PATH.search(text)) else ""
    if _packages(error.__cause__)[-1:] == ["attr"]:
        return msgspec.ValidationError(f"A validator of attrs has refused the value{path}")
    if error.__cause__ is None and (kind := QUOTED_VALUE.match(text)):
        return msgspec.ValidationError(kind[1] + path)
    return error


def describe_pydantic_error(error: Any, schema: object, data: object) -> str:
    """Describe the ValidationError of a core schema for `data`, which may be JSON."""
    if isinstance(data, bytes):
        try:
            data = json.loads(data)
        except (ValueError, RecursionError):
            data = None
    names, texts = set(_field_names(schema)), []
    for one in error.errors(include_url=False, include_input=False)[:ERRORS_SHOWN_MAX]:
        unknown = one["loc"][-1:] if one["type"] == "extra_forbidden" else ()
        texts.append(f"{_kind(one)} - at `${_path(one['loc'], names.union(unknown), data)}`")
    return "; ".join(texts)


def _kind(details: Mapping[str, Any]) -> str:
    context = details.get("ctx", {})
    cause = context.get("error")
    is_from_user = isinstance(cause, Exception) and _packages(cause)[:1] not in ([], ["pydantic"])
    if is_from_user or context.keys() <= DECLARED:
        return " ".join(details["msg"].split())
    return f"Invalid input ({details['type']})"


def _field_names(schema: object) -> Iterator[object]:
    if isinstance(schema, Mapping):
        if isinstance(fields := schema.get("fields"), dict):
            yield from fields
        yield from (schema[key] for key in ("name", "validation_alias") if isinstance(schema.get(key), str))
        schema = [part for key, part in schema.items() if key not in ("default", "metadata")]
    if isinstance(schema, list | tuple):
        for part in schema:
            yield from _field_names(part)


def _path(location: tuple[str | int, ...], names: set[object], data: Any) -> str:
    """Return a location without the keys of dictionaries, which are data, or the labels of unions."""
    path = ""
    for part in location:
        if isinstance(data, list | tuple) and isinstance(part, int):
            path, data = f"{path}[{part}]", data[part] if part < len(data) else None
        elif part in names:
            path, data = f"{path}.{part}", data.get(part) if isinstance(data, dict) else None
        elif isinstance(data, dict) and (part in data or str(part) in data):
            path, data = f"{path}[...]", data.get(part, data.get(str(part)))
    return path
