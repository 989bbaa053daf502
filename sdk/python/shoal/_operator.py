"""The base of Windows and Join, whose rows become due at certain event times.

All operators of an entity share its alarm: the host clears it when it fires, and each operator then sets it
to the time of its own next step. This follows the C++ SDK's detail/operator.hpp.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable
from datetime import timedelta
from typing import Any, ClassVar, TypeVar

from ._codec import MS
from ._collection import Collection, current_rows, timed_turn
from ._errors import refused
from ._turn import Row

F = TypeVar("F", bound=Callable[..., object])

# The work of one alarm. The alarm fires again for the rest.
STEPS_MAX, BYTES_MAX = 64, 64 * 1024


def whole_ms(duration: timedelta, name: str) -> int:
    if duration % MS:
        raise ValueError(f"`{name}` must be a number of whole milliseconds")
    return duration // MS


class Operator(Collection, ABC):
    # The decorator that each operator needs a method for.
    _required: ClassVar[str]
    # The names of the entity's methods, by their decorator.
    _callbacks: dict[str, str]

    @abstractmethod
    def _take_steps(self, entity: Any) -> None:
        """Take the steps in the order of their times, for as long as `_may_take` allows it."""

    def _mark(self, role: str, method: F) -> F:
        if role in self._callbacks:
            raise TypeError(f"`{role}` already marks the method {self._callbacks[role]}")
        self._callbacks[role] = method.__name__
        return method

    def _call(self, entity: Any, role: str, *arguments: object) -> None:
        if name := self._callbacks.get(role):
            getattr(entity, name)(current_rows().turn, *arguments)
            report_inputs(entity)

    def _input_times(self) -> tuple[int, int]:
        """Return the event time and the watermark of the turn's input."""
        rows = current_rows()
        time, watermark = timed_turn(rows.turn, self._name)
        if self._name in rows.closed:
            raise RuntimeError(f"declare '{self._name}' after the windows or joins whose results it takes")
        return time, watermark

    def _set_alarm(self, time_ms: int) -> None:
        if status := current_rows().turn._set_alarm(time_ms):
            raise refused(status, f"schedule the next result of '{self._name}'")

    def _run_due(self, entity: Any) -> None:
        current_rows().closed.append(self._name)
        self._take_steps(entity)

    def _may_take(self, due_ms: int) -> bool:
        """Return whether the alarm can take a step with this time. If not, set the next alarm for it."""
        now = current_rows().turn._times()[1]
        if due_ms <= now and self._take_budget():
            return True
        self._set_alarm(max(due_ms, now))
        return False

    @staticmethod
    def _take_budget() -> bool:
        """Count one step. The budget is shared, so no operator overtakes an earlier one that feeds it."""
        rows = current_rows()
        rows.steps += 1
        return rows.steps <= STEPS_MAX and rows.bytes < BYTES_MAX

    @staticmethod
    def _count(row: Row) -> None:
        rows = current_rows()
        # Moving a row logs two keys, each with the entity's id.
        rows.bytes += len(row[1]) + 2 * (len(row[0]) + len(rows.turn._id()))


def report_inputs(entity: Any) -> None:
    """Give the immediate results of the operators that the method which has just returned has fed."""
    inputs = current_rows().inputs
    while inputs:
        operator = next(iter(inputs))
        operator._report(entity, inputs.pop(operator))
