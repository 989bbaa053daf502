"""The functions that run when a module starts and ends."""

import inspect
import os
from collections.abc import Callable
from types import ModuleType
from typing import NamedTuple, TypeVar

from ._importer import Importer, calling_importer

F = TypeVar("F", bound=Callable[[], object])


class Hook(NamedTuple):
    role: str
    function: Callable[[], object]
    owner: Importer | str  # outside a host, the file that has registered it


_hooks: list[Hook] = []


def on_load(function: F) -> F:
    """Register a function that a host calls once the module has been imported, before its first turn.

    If it raises, or does not return within `node.module_load_timeout`, the module is refused. A process that
    only checks or rehearses the module calls it too. An async function runs on the module's event loop.
    """
    add_hook("on_load", function)
    return function


def on_unload(function: F) -> F:
    """Register a function that a host calls when this version has no more entities, or the host stops.

    Use it to stop threads and close connections. The last one registered runs first, and all of them together
    get the module's `config.turn_timeout`. They also run if the load fails. An async function runs on the
    module's event loop, whose remaining tasks are cancelled afterwards.
    """
    add_hook("on_unload", function)
    return function


def add_hook(role: str, function: Callable[[], object]) -> None:
    if not callable(function):
        raise TypeError(f"shoal.{role} needs a function")
    owner = calling_importer() or inspect.stack(0)[2].filename
    _hooks.append(Hook(role, function, owner))


def take_hooks(owner: Importer, role: str) -> list[Callable[[], object]]:
    taken = [hook for hook in _hooks[:] if hook.owner is owner and hook.role == role]
    for hook in taken:
        _hooks.remove(hook)
    return [hook.function for hook in taken]


def hooks_beside(module: ModuleType, role: str) -> list[Callable[[], object]]:
    """Return the hooks of the files in and below a module's directory, outside a host."""
    directory = os.path.join(os.path.dirname(getattr(module, "__file__", None) or "\0/"), "")
    return [hook.function for hook in _hooks if hook.role == role and str(hook.owner).startswith(directory)]
