"""The part of the package that runs only in a host. The bridge imports it, which sets up the interpreter."""

import functools
import gc
import importlib
import io
import logging
import os
import re
import sys
import threading
import time
import traceback
import typing
import weakref
from collections.abc import Callable
from types import ModuleType
from typing import Any

import msgspec

from . import _bridge, _debugging, _fields, _method, _metrics, _schemas, _types, _zones
from ._context import Context
from ._entity_type import EntityType, decode_settings, entity_types
from ._errors import DecodeError, Retry, Status
from ._event_loop import EventLoop
from ._hooks import add_hook, take_hooks
from ._importer import Importer, calling_importer, importer_of
from ._manifest import Manifest

WATCHDOG_INTERVAL_MS = 100
METRICS_INTERVAL_S = 1
DEBUG, WARNING, ERROR = 1, 3, 4
CONFLICT_ADVICE = (
    "another version of the module is loaded, so if a library's global state is the cause, release this "
    "version by a rolling restart: see docs/python/deploying.md#release-by-a-rolling-restart"
)

_generations: list["Generation"] = []
_collecting = threading.Lock()  # `gc.collect` does nothing while another thread collects


class HostContext(_bridge.Turn, Context[Any]):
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

    def __init__(self, data_directory: bytes, config: bytes, capsule: object) -> None:
        directory = os.fsdecode(data_directory)
        with open(f"{directory}/python.json", "rb") as file:
            self.manifest = msgspec.json.decode(file.read(), type=Manifest)
        self.timeout_ms = decode_settings(config, ModuleSettings, "the module's config").turn_timeout_ms()
        self.importer = Importer(
            f"{directory}/app/", self.manifest.modules + self.manifest.vendored, self.manifest.id
        )
        self.importer.locate, self.importer.adapt = _debugging.source_of, _adapt
        self.loop = EventLoop(self.importer.entered)
        self.capsule = capsule  # identifies the generation to the bridge
        self.types: list[EntityType] = []
        self._has_warned_of_metrics = False
        _generations.insert(0, self)

    def load(self, types_max: int) -> list[object]:
        self.manifest.check_environment()
        importlib.invalidate_caches()  # finds packages that were installed since the last load
        _debugging.start()
        with self.importer.entered():
            self.types = entity_types(
                self._start(functools.partial(self.importer.module, self.manifest.main))
            )
            if len(self.types) > types_max:
                raise TypeError(f"a Python module can have {types_max} entity types: split it")
            for function in take_hooks(self.importer, "on_load"):
                self._start(function)
        self.publish_metrics()
        return [one.declaration() for one in self.types]

    def _start(self, step: Callable[[], Any]) -> Any:
        try:
            return self.loop.result_of(step())
        except Exception as error:
            is_second = any(
                one.types and one.importer.id == self.importer.id for one in _generations if one is not self
            )
            if is_second and not isinstance(error, SyntaxError | NameError | ModuleNotFoundError):
                error.add_note(CONFLICT_ADVICE)
            raise

    def configure(self, index: int, config: bytes) -> tuple[object, ...]:
        one, enter = self.types[index], self.importer.entered()
        turns = tuple(map(_debugging.traced, one.turns))
        context_class = enter(one.context_class)(HostContext, config, self.loop)
        return one, turns, _debugging.traced(one.run_batch), context_class, self.timeout_ms

    def schemas(self) -> bytes:
        with self.importer.entered():
            return _schemas.message_schemas(self.types)

    def stored_shapes(self) -> bytes:
        return _schemas.stored_shapes(self.types)

    def log(self, level: int, text: str) -> None:
        _bridge.log(self.capsule, level, text.encode(errors="backslashreplace"))

    def publish_metrics(self) -> None:
        try:
            registry = _metrics.registries.get(vars(self).get("importer"))  # it may have been closed
            if registry and not _bridge.publish_metrics(self.capsule, _metrics.document(registry)):
                raise ValueError("they exceed 4 MiB: use fewer label values")
        except Exception as error:
            if not self._has_warned_of_metrics:
                self._has_warned_of_metrics = True
                self.log(WARNING, f"its metrics are not updated: {describe_failure(error)[1].decode()}")

    def interrupt_stuck_loop(self) -> None:
        loop = vars(self).get("loop")  # it may have been closed
        if thread := loop and loop.stuck_thread(self.timeout_ms / 1000):
            _bridge.interrupt(TurnTimeout, thread)

    def close(self) -> None:
        self._run_unload_hooks(self.loop)
        if not self.loop.close(self.timeout_ms / 1000):
            self.log(
                ERROR, "a cancelled asyncio task has not ended within config.turn_timeout: it is abandoned"
            )
        _generations.remove(self)
        _metrics.registries.pop(self.importer, None)
        take_hooks(self.importer, "on_load")
        self.importer.close()
        # All globals of the generation refer to its importer. They are not cleared, because that would break
        # a callback that is still registered somewhere.
        importer = weakref.ref(self.importer)
        del self.importer, self.loop, self.types
        for clear_cache in (
            *getattr(typing, "_cleanups", ()),
            _method.parameter_of_class.cache_clear,
            _fields.fields_of.cache_clear,
            _zones.zoned_fields.cache_clear,
            _types.adapter_of.cache_clear,
        ):
            clear_cache()
        # Turns allocate too little to trigger a collection. An entity in a traceback is untracked, and hides
        # its class from the first one.
        with _collecting:
            gc.collect()
            if importer():
                gc.collect()
        if importer():
            cause = (
                "a thread, a cache or a registered callback refers to its code: end these in shoal.on_unload"
            )
            self.log(WARNING, f"a replaced version stays in memory until the host restarts, because {cause}")

    def _run_unload_hooks(self, loop: EventLoop) -> None:
        def run() -> None:
            while hooks:
                try:
                    loop.result_of(hooks.pop()())
                except BaseException as error:
                    self.log(
                        ERROR, f"an on_unload function has failed: {describe_failure(error)[1].decode()}"
                    )

        if hooks := take_hooks(self.importer, "on_unload"):
            thread = threading.Thread(target=run, name="shoal-unload", daemon=True)
            thread.start()
            thread.join(self.timeout_ms / 1000)
            if thread.is_alive():
                self.log(
                    ERROR,
                    "an on_unload function has not returned within config.turn_timeout: it is abandoned",
                )


def _calling_generation() -> Generation | None:
    importer = calling_importer()
    return next((one for one in _generations[:] if getattr(one, "importer", 0) is importer), None)


def _register_at_exit(function: Any, /, *arguments: object, **keywords: object) -> Any:
    add_hook("on_unload", functools.partial(function, *arguments, **keywords))
    return function


def _unregister_at_exit(function: object) -> None:
    if importer := calling_importer():
        for hook in take_hooks(importer, "on_unload"):
            if getattr(hook, "func", None) != function:
                add_hook("on_unload", hook)


_atexit = ModuleType("atexit")
vars(_atexit).update(register=_register_at_exit, unregister=_unregister_at_exit)
_metrics_thread = threading.Thread(target=lambda: _publish_metrics(), name="shoal-metrics", daemon=True)


def _adapt(module: Any) -> Any:
    """Adapt the libraries whose global state would outlive a generation, when one imports them."""
    if _metrics_thread.ident is None and hasattr(library := sys.modules.get("prometheus_client"), "REGISTRY"):
        _metrics_thread.start()
        _metrics.adopt(library)
    return _atexit if getattr(module, "__name__", "") == "atexit" else module


def _publish_metrics() -> None:
    never, spent = threading.Event(), 0.0
    # Collecting holds the GIL, so it gets at most a twentieth of the time.
    while not never.wait(max(METRICS_INTERVAL_S, 20 * spent)):
        began = time.thread_time()
        for generation in _generations[:]:
            generation.publish_metrics()
        spent = time.thread_time() - began


def describe_failure(error: BaseException) -> tuple[int, bytes]:
    """Return an exception's status, and its text with the last three frames of the user's code."""
    frames = []
    for frame, line in traceback.walk_tb(error.__traceback__):
        code = frame.f_code
        if (owner := importer_of(frame)) and not code.co_filename.startswith("<"):
            frames.append(f"{code.co_filename.removeprefix(owner.directory)}:{line} in {code.co_name}")
    # The host keeps 1,024 bytes, which must include the frames.
    text = str(error).encode(errors="backslashreplace")[:560].decode(errors="ignore")
    if isinstance(error, DecodeError) and not frames:
        return Status.UNDECODABLE, text.encode()
    text = "; ".join(
        [type(error).__name__ + (text and f": {text}"), *frames[:-4:-1], *getattr(error, "__notes__", ())]
    )
    return Status.RETRY if isinstance(error, Retry) else Status.FAILED, text.encode(errors="replace")


class _HostLog(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        try:
            if generation := _calling_generation() or next(iter(_generations), None):
                generation.log(min(max(record.levelno // 10, DEBUG), ERROR), self.format(record))
        except Exception:
            self.handleError(record)


def _run_watchdog() -> None:
    # The clock counts wake-ups, so a paused process times out no turn.
    never, clock_ms = threading.Event(), 0
    while not never.wait(WATCHDOG_INTERVAL_MS / 1000):
        if not _debugging.is_paused():
            clock_ms += WATCHDOG_INTERVAL_MS
            _bridge.interrupt_overdue(TurnTimeout, clock_ms)
            for generation in _generations[:]:
                generation.interrupt_stuck_loop()


# A lane releases the GIL after each turn. With the default of 5 ms, any busy thread would starve it.
sys.setswitchinterval(50e-6)
# The interpreter is never finalized, so nothing else would flush `print`. Whole lines are written even with
# PYTHONUNBUFFERED, since their fragments would interleave with the host's log.
for stream in (sys.stdout, sys.stderr):
    if isinstance(stream, io.TextIOWrapper):
        stream.reconfigure(line_buffering=True, write_through=False)
logging.basicConfig(level=logging.INFO, format="%(message)s", handlers=[_HostLog()])
threading.Thread(target=_run_watchdog, name="shoal-watchdog", daemon=True).start()
