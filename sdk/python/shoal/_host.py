"""The part of the package that runs only in a host. The bridge imports it, which sets up the interpreter."""

import atexit
import gc
import importlib
import io
import itertools
import logging
import os
import re
import sys
import threading
import traceback
import typing
import weakref

import msgspec

from . import _bridge, _schemas
from ._context import Context
from ._entity_type import EntityType, decode_settings, entity_types
from ._errors import DecodeError, Retry, Status
from ._importer import Importer
from ._manifest import Manifest

WATCHDOG_INTERVAL_MS = 100
DEBUG, WARNING, ERROR = 1, 3, 4

_generations: list["Generation"] = []


class HostContext(_bridge.Turn, Context[typing.Any]):
    __slots__ = ()


class TurnTimeout(BaseException):
    def __str__(self) -> str:
        return "the turn has run for longer than the module's config.turn_timeout"


class ModuleSettings(msgspec.Struct):
    turn_timeout: str = "5s"

    def turn_timeout_ms(self) -> int:
        if found := re.fullmatch(r"([1-9]\d{0,8})(ms|s|m|h)", self.turn_timeout):
            return int(found[1]) * {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000}[found[2]]
        raise ValueError('config.turn_timeout must be a positive duration such as "5s" or "500ms"')


class Generation:
    """One loaded copy of a bundle. The bridge calls `close` even if `load` fails."""

    def __init__(self, data_directory: bytes, config: bytes, log: object) -> None:
        directory = os.fsdecode(data_directory)
        with open(f"{directory}/python.json", "rb") as file:
            self.manifest = msgspec.json.decode(file.read(), type=Manifest)
        self.timeout_ms = decode_settings(config, ModuleSettings, "the module's config").turn_timeout_ms()
        self.directory = f"{directory}/app/"
        self.importer = Importer(self.directory, self.manifest.modules + self.manifest.vendored)
        self.log = log
        self.types: list[EntityType] = []
        _generations.insert(0, self)

    def load(self, types_max: int) -> list[object]:
        self.manifest.check_environment()
        importlib.invalidate_caches()  # finds packages that were installed since the last load
        with self.importer.opened():
            self.types = entity_types(importlib.import_module(self.manifest.main))
        if len(self.types) > types_max:
            raise TypeError(f"a Python module can have {types_max} entity types: split it")
        return [one.declaration() for one in self.types]

    def configure(self, index: int, config: bytes) -> tuple[object, ...]:
        one = self.types[index]
        return one, one.turns, one.context_class(HostContext, config), self.timeout_ms

    def schemas(self) -> bytes:
        return _schemas.message_schemas(self.types)

    def stored_shapes(self) -> bytes:
        return _schemas.stored_shapes(self.types)

    def close(self) -> None:
        _generations.remove(self)
        self.importer.close()
        # All globals of the generation refer to its importer. They are not cleared, because that would break
        # a callback that is still registered somewhere.
        importer = weakref.ref(self.importer)
        del self.importer, self.types
        for clear_cache in (*getattr(typing, "_cleanups", ()), atexit._clear):
            clear_cache()
        gc.collect()  # turns allocate too little to trigger it
        if importer():
            text = (
                b"a replaced version stays in memory until the host restarts, because a thread, a cache or "
            )
            _bridge.log(self.log, WARNING, text + b"a registered callback refers to its code")


def _generation_of(file: str) -> Generation | None:
    return next((one for one in _generations[:] if file.startswith(one.directory)), None)


def describe_failure(error: BaseException) -> tuple[int, bytes]:
    """Return an exception's status, and its text with the last three frames of the user's code."""
    frames = []
    for frame, line in traceback.walk_tb(error.__traceback__):
        code = frame.f_code
        if owner := _generation_of(code.co_filename):
            frames.append(f"{code.co_filename.removeprefix(owner.directory)}:{line} in {code.co_name}")
    # The host keeps 1,024 bytes, which must include the frames.
    text = str(error).encode(errors="backslashreplace")[:600].decode(errors="ignore")
    if isinstance(error, DecodeError) and not frames:
        return Status.UNDECODABLE, text.encode()
    text = "; ".join([type(error).__name__ + (text and f": {text}"), *frames[:-4:-1]])
    return Status.RETRY if isinstance(error, Retry) else Status.FAILED, text.encode(errors="replace")


class _HostLog(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        try:
            if generation := _generation_of(record.pathname) or next(iter(_generations), None):
                level = min(max(record.levelno // 10, DEBUG), ERROR)
                _bridge.log(generation.log, level, self.format(record).encode(errors="backslashreplace"))
        except Exception:
            self.handleError(record)


def _run_watchdog() -> None:
    # The clock counts wake-ups, so a paused process times out no turn.
    never = threading.Event()
    for clock_ms in itertools.count(0, WATCHDOG_INTERVAL_MS):
        never.wait(WATCHDOG_INTERVAL_MS / 1000)
        _bridge.interrupt_overdue(TurnTimeout, clock_ms)


# A lane releases the GIL after each turn. With the default of 5 ms, any busy thread would starve it.
sys.setswitchinterval(50e-6)
# The interpreter is never finalized, so nothing else would flush `print`. Whole lines are written even with
# PYTHONUNBUFFERED, since their fragments would interleave with the host's log.
for stream in (sys.stdout, sys.stderr):
    if isinstance(stream, io.TextIOWrapper):
        stream.reconfigure(line_buffering=True, write_through=False)
logging.basicConfig(level=logging.INFO, format="%(message)s", handlers=[_HostLog()])
threading.Thread(target=_run_watchdog, name="shoal-watchdog", daemon=True).start()
