"""The ABI's statuses, and the exceptions that stand for them."""

import enum

import msgspec


class Status(enum.IntEnum):
    OK = 0
    FAILED = 1
    UNSUPPORTED = 2
    INVALID_ARGUMENT = 3
    WRONG_PHASE = 4
    TOO_LARGE = 5
    NOT_FOUND = 6
    UNDECODABLE = 7
    DEAD_LETTER = 8
    OVERLOADED = 9
    DEADLINE = 10
    NOT_ACTIVE = 11
    OUT_OF_MEMORY = 12
    IN_DOUBT = 13
    UNAVAILABLE = 14
    NO_REPLY = 15
    REPLY_NOT_KEPT = 16
    IN_PROGRESS = 17
    KEY_REUSED = 18
    RETRY = 19


class Retry(Exception):
    """Raise this to discard the turn. The host repeats it with back-off, before the entity's later input."""


class DecodeError(ValueError):
    """A message or a stored state does not match its type."""


class Unfaithful(msgspec.ValidationError):
    """A part of a value would change. `path` leads to that part."""

    def __init__(self, problem: str) -> None:
        super().__init__(problem)
        self.path = ""

    def __str__(self) -> str:
        return f"`${self.path}` {self.args[0]}"


class AskError(Exception):
    """An ask has failed. `status` names the cause, such as "deadline" or "failed"."""

    def __init__(self, status: str, reason: str = "") -> None:
        super().__init__(f"{status}: {reason}")
        self.status = status
        self.reason = reason


class EffectError(Exception):
    """The host has refused an effect. If the handler catches this, the turn continues without the effect."""


def refused(status: int, effect: str, **reasons: str) -> EffectError:
    """Describe a refused effect. `reasons` has the explanations by the name of the status."""
    name = Status(status).name.lower()
    reasons.setdefault("unsupported", 'the type is not durable: set its durability = "state"')
    reasons.setdefault("wrong_phase", "a batch handler can only reply, emit, tell and reject")
    reasons.setdefault("overloaded", "the host's buffer is full: send less in one turn")
    return EffectError(f"cannot {effect}: {reasons.get(name, name)}")
