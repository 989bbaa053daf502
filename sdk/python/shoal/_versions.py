"""The older versions of a state or of a collection's values, and the conversions from and to them."""

from collections.abc import Callable, Iterable
from typing import Any, Generic, Protocol, TypeVar

import msgspec
from msgspec import inspect

from ._codec import DECODE_ERRORS

Old = TypeVar("Old")
Current = TypeVar("Current")


class Version(Generic[Old, Current]):
    """A former type of a state or of a collection's values, for their option `older`.

    Versions are numbered from 1 without gaps, and the current type has the next number. `migrate` takes a
    value of `type`, and returns one of the current type. `revert` does the opposite, so that the former
    module can still read the data; a version can have it only if all later ones do.

    Both run outside handlers and perhaps repeatedly, so their result must depend only on their argument. If
    one raises, or returns a value of the wrong type, the stored data stays as it is.
    """

    def __init__(
        self,
        number: int,
        type: type[Old],
        *,
        migrate: Callable[[Old], Current],
        revert: Callable[[Current], Old] | None = None,
    ) -> None:
        self.number = number
        self.type = type
        self.migrate = migrate
        self.revert = revert


class Codec(Protocol):
    """The encoding of one version."""

    info: inspect.Type

    def checked(self, value: object) -> bytes: ...

    def decode_whole(self, stored: bytes) -> Any:
        """Return the value. Raises if it has an unknown field, which a conversion would lose."""


class Versions:
    """Converts encoded values between versions. A failure is one of DECODE_ERRORS."""

    def __init__(
        self, codec: Codec, older: Iterable[Version[Any, Any]], codec_of: Callable[[Any], Codec], user: str
    ) -> None:
        older = list(older)
        self.current = len(older) + 1
        self._older = {one.number: one for one in older if isinstance(one, Version)}
        if self._older.keys() != set(range(1, self.current)):
            raise TypeError(f"`older` of {user} needs one shoal.Version for each number from 1 on")
        self.codecs = {one.number: codec_of(one.type) for one in older} | {self.current: codec}
        # The older versions that can be written, highest first.
        self.revertible = sorted((one.number for one in older if one.revert), reverse=True)
        for number in self.revertible:
            if number + 1 not in (self.current, *self.revertible):
                raise TypeError(f"version {number + 1} of {user} needs `revert`, because {number} has it")

    def migrate(self, number: int, stored: bytes) -> bytes:
        if number not in self._older:
            raise msgspec.DecodeError(f"it has version {number}, but this module has version {self.current}")
        name = f"`migrate` of version {number}"
        return self._convert(self._older[number].migrate, name, stored, number, self.current)

    def revert(self, number: int, stored: bytes) -> bytes:
        if number not in self.revertible:
            raise msgspec.DecodeError(f"this module has no `revert` for version {number}")
        name = f"`revert` of version {number}"
        return self._convert(self._older[number].revert, name, stored, self.current, number)

    def _convert(self, function: Any, name: str, stored: bytes, source: int, target: int) -> bytes:
        value, codec = self.codecs[source].decode_whole(stored), self.codecs[target]
        try:
            result = function(value)
        except Exception as error:
            raise msgspec.DecodeError(f"{name} has raised {type(error).__name__}: {error}") from error
        try:
            return codec.checked(result)
        except (*DECODE_ERRORS, TypeError, ValueError, OverflowError) as error:
            raise msgspec.DecodeError(f"the result of {name} has the wrong type: {error}") from None
