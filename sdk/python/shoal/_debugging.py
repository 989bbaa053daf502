"""Debuggers inside a host. `shoal dev module` sets the variables that this file reads."""

import importlib
import inspect
import os
import sys
from typing import Any

# A process that tries a module for the host inherits the variables, but is not the command's child.
_is_dev_host = os.environ.get("PYSHOAL_DEV_PID") == str(os.getppid())
_debugpy: Any = None
_prompts = 0


def is_paused() -> bool:
    """Whether a turn may be waiting for a person, and so must not time out."""
    return _prompts > 0 or bool(_debugpy and _debugpy.is_client_connected())


def source_of(name: str) -> str | None:
    """Return the project's path of a bundle's file."""
    if not _is_dev_host:
        return None
    with open(os.environ["PYSHOAL_DEV_SOURCES"], encoding="utf-8", errors="surrogateescape") as inputs:
        return min(
            (path for path in inputs.read().splitlines() if path.endswith(f"/{name}")), key=len, default=None
        )


def traced(turn: Any) -> Any:
    """Make a turn visible to debugpy, which knows only the threads that Python has started."""

    def run(*arguments: object) -> Any:
        _debugpy.debug_this_thread()
        return turn(*arguments)

    return run if _debugpy else turn


def _breakpoint(**_: object) -> None:
    import pdb

    class Prompt(pdb.Pdb):
        def cmdloop(self, intro: Any = None) -> None:
            global _prompts
            _prompts += 1
            try:
                super().cmdloop(intro)
            finally:
                _prompts -= 1

    def parents(number: int, flags: int, mode: str) -> Any:
        return os.fdopen(os.open(f"/proc/{os.getppid()}/fd/{number}", flags | os.O_NOCTTY), mode, 1)

    streams = {}
    if _is_dev_host:
        # The host has no terminal of its own.
        streams = {
            "stdin": parents(0, os.O_RDONLY, "r"),
            "stdout": parents(1, os.O_WRONLY | os.O_APPEND, "w"),
        }
    caller = inspect.stack(0)[1].frame
    Prompt(nosigint=True, skip=["shoal.*"], **streams).set_trace(caller)


def start() -> None:
    """Call this before a generation is imported. Raises ImportError if debugpy is wanted but missing."""
    global _debugpy
    if _is_dev_host and _debugpy is None and (port := os.environ.get("PYSHOAL_DEV_DEBUGPY")):
        from . import _debug_port

        os.environ.setdefault("PYDEVD_DISABLE_FILE_VALIDATION", "1")
        debugpy = importlib.import_module("debugpy")
        build_directory = os.path.dirname(os.environ["PYSHOAL_DEV_SOURCES"])
        _debug_port.listen(debugpy, int(port), build_directory)  # also takes over `breakpoint`
        _debugpy = debugpy


if "PYTHONBREAKPOINT" not in os.environ:
    sys.breakpointhook = _breakpoint
