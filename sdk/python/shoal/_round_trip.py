"""Verifies that a stored or sent value comes back equal in every part, and with the same classes.

There are two exceptions, which keep the value: an `int` may become a `float`, and a scalar of NumPy or pandas
its built-in equivalent.
"""

import functools
import marshal
import math
from collections import defaultdict, deque
from datetime import UTC, datetime, time
from decimal import Decimal
from typing import Any

from ._codec import DICTS, from_plain, to_plain
from ._errors import Unfaithful
from ._fields import SCALARS, fields_of
from ._zones import ADD_ZONE

# marshal writes these exactly, with the classes of their elements, and much faster than Python compares them.
CONTAINERS = frozenset({list, dict, tuple, set, frozenset})
WITH_ELEMENTS: tuple[type[Any], ...] = (*DICTS, list, tuple, deque, set, frozenset)
TEMPLATE_ADVICE = "make it a field of an entity or a dataclass, whose default has the same one"
ADVICE = {
    "Counter": "annotate it as a Counter[...]",
    "defaultdict": "annotate it as a defaultdict[..., ...]",
    "OrderedDict": "annotate it as an OrderedDict[..., ...]",
    "deque": "annotate it as a deque[...]",
    "float": "NaN and infinity need the annotation float",
    "ndarray": "use its .tolist()",
    "Series": "use its .tolist()",
}


def check_round_trip(before: Any, after: Any) -> None:
    """Raise Unfaithful unless `after`, which was decoded from `before`, can take its place."""
    cls: Any = type(before)
    if cls is not type(after):
        _compare_converted(before, after)
    elif cls in SCALARS:
        if before != after and (before == before or after == after):  # NaN equals nothing
            raise _changed(before, after)
    elif (cls is datetime and before.tzinfo is UTC and before == after) or (
        cls in CONTAINERS and _are_identical(before, after)
    ):
        pass
    elif isinstance(before, WITH_ELEMENTS):
        _compare_elements(before, after)
    elif (names := fields_of(before.__class__)) is not None:
        _compare_fields(before, after, names)
    elif isinstance(before, datetime | time) and before.tzinfo and before.tzinfo.utcoffset(None) is None:
        raise Unfaithful("would lose its time zone: use .astimezone(datetime.UTC)")
    elif isinstance(before, datetime) and before.tzinfo is None and after.tzinfo:
        raise Unfaithful(f"has no time zone, and would come back as UTC: {ADD_ZONE}")
    elif str(before) != str(after) if cls is Decimal else before != after and before == before:
        raise _changed(before, after)


def _changed(before: object, after: object) -> Unfaithful:
    if repr(before) == repr(after):
        return Unfaithful(f"is a {type(before).__name__}, whose content would be lost: use a plain value")
    if type(before) is not type(after):
        return Unfaithful("is an int that a float would round: annotate it as an int")
    return Unfaithful(
        f"would come back as a different {type(before).__name__}: "
        "it must be encoded in full, and validators and __post_init__ must leave it as it is"
    )


def _compare_converted(before: Any, after: Any) -> None:
    plain = to_plain(before)
    if type(plain) is int and type(after) is float:
        if plain != after:
            raise _changed(before, after)
    elif type(plain) is type(after) and (
        plain is None or plain != plain or from_plain(type(before), plain) == before
    ):
        check_round_trip(plain, after)
    elif type(plain) is float and after is None and not math.isfinite(plain):
        raise Unfaithful("is NaN or infinite, but would come back as None: convert it to None or a string")
    else:
        name, other = type(before).__name__, type(after).__name__
        advice = ADVICE.get(
            name if name != "float" or other == "str" else "",
            f"annotate it with its class, or convert it to {other}",
        )
        raise Unfaithful(f"has the class {name}, but would come back as {other}: {advice}")


def _are_identical(before: Any, after: Any) -> bool:
    try:
        return marshal.dumps(before, 2) == marshal.dumps(after, 2)  # later versions depend on identities
    except ValueError:
        return False


def _compare_elements(before: Any, after: Any) -> None:
    if isinstance(before, deque) and before.maxlen != after.maxlen:
        raise Unfaithful(f"would lose its maxlen: {TEMPLATE_ADVICE}, or use a shoal.Deque")
    if isinstance(before, defaultdict) and before.default_factory is not after.default_factory:
        made = [one.default_factory and one.default_factory() for one in (before, after)]
        if type(made[0]) is not type(made[1]) or made[0] != made[1]:
            raise Unfaithful(f"would lose its default_factory: {TEMPLATE_ADVICE}")
    if len(before) != len(after):
        raise Unfaithful("would lose elements: annotate their type, and that of any keys")
    if isinstance(before, set | frozenset):
        equals = {one: one for one in after}
        after = [equals.get(one, equals.get(to_plain(one))) for one in before]
    place = ""
    try:
        for index, (one, other) in enumerate(zip(before, after, strict=True)):
            if isinstance(before, DICTS):
                place = ".keys()"
                check_round_trip(one, other)
                place, one, other = "[...]", before[one], after[other]
            elif type(one) is not type(other) or type(one) not in SCALARS or one != other:
                place = f"[{index}]"
            check_round_trip(one, other)
    except Unfaithful as error:
        error.path = place + error.path
        raise


def _compare_fields(before: Any, after: Any, names: frozenset[str]) -> None:
    # A dataclass without slots accepts any attribute. A private one, or a cached property, is a cache.
    attributes = getattr(before, "__dict__", None)
    if attributes is not None and not names.issuperset(attributes):
        for name in attributes.keys() - names:
            if name[0] != "_" and not isinstance(getattr(type(before), name, 0), functools.cached_property):
                raise Unfaithful(f"is a {type(before).__name__}, which has no field '{name}'")
    more = ("model_extra", "__pydantic_private__") if hasattr(before, "model_dump") else ()
    for name in (*names, *more):
        try:
            check_round_trip(getattr(before, name), getattr(after, name))
        except Unfaithful as error:
            error.path = f".{name}{error.path}"
            raise
