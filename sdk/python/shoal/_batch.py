"""The limits of a batch, and the checks of a batch handler's annotations and results."""

import typing
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, TypeVar

T = TypeVar("T")


@dataclass(frozen=True)
class Batch:
    """A batch runs once it has `size` inputs (1 to 10,000), or the first has waited `wait` (up to 1 s)."""

    size: int = 500
    wait: timedelta = timedelta(milliseconds=5)

    def __post_init__(self) -> None:
        if type(self.size) is not int or not 1 <= self.size <= 10_000:
            raise ValueError("a batch's `size` must be an int from 1 to 10,000")
        if not isinstance(self.wait, timedelta) or not timedelta(0) <= self.wait <= timedelta(seconds=1):
            raise ValueError("a batch's `wait` must be a timedelta of at most a second")


def element_of(hint: Any, user: str) -> Any:
    """Return the type of one input or result."""
    if hint is Any or (typing.get_origin(hint) or hint) in (list, Sequence):
        return next(iter(typing.get_args(hint)), Any)
    raise TypeError(f"{user} has one element for each input of a batch: annotate it as list[...]")


def paired(inputs: Sequence[T], results: Iterable[object] | None, place: str) -> Iterator[tuple[T, object]]:
    """Pair each input with its result. None stands for no results."""
    if results is None:
        return iter(())
    if not isinstance(results, Iterable) or isinstance(results, str | bytes | dict | set):
        raise TypeError(f"{place} must return a list or None, not a {type(results).__name__}")
    if len(results := list(results)) != len(inputs):
        raise ValueError(f"{place} has returned {len(results)} results for {len(inputs)} inputs")
    return zip(inputs, results, strict=True)
