"""Imports the Python modules of one generation, beside those of others that have the same names.

Modules keep their natural names, which pickle and type hints look up. `sys.modules` has those of the first
importer in `sys.meta_path`, normally the newest. An `import` statement always gets its own generation's.
"""

import builtins
import contextlib
import os
import sys
import threading
from collections.abc import Iterator, Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import ModuleType
from typing import Any

from ._errors import Retry
from ._pickling import pickle_module

_lock = threading.RLock()


def _owner(name: str) -> "Importer | None":
    return next((one for one in sys.meta_path if isinstance(one, Importer) and one.has(name)), None)


class _Loader(SourceFileLoader):
    builtins: dict[str, Any]

    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__builtins__"] = self.builtins
        super().exec_module(module)

    def set_data(self, *_: Any, **__: Any) -> None:
        """Write no bytecode, because a bundle's directory must not change."""


class Importer:
    def __init__(self, directory: str, names: Sequence[str]) -> None:
        self.directory = directory  # ends with a slash
        self._is_loading = False
        self._names = frozenset(names)
        self._builtins = vars(builtins) | {"__import__": self._import}
        self._hidden: dict[str, ModuleType] = {}  # its modules that are not in sys.modules
        self._results: dict[object, ModuleType] = {}
        self._pickle = pickle_module(self.has, self._import)

    def has(self, name: str) -> bool:
        return name.partition(".")[0] in self._names

    def find_spec(self, name: str, path: Sequence[str] | None, target: object = None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path or [self.directory]) if self.has(name) else None
        if spec and isinstance(spec.loader, SourceFileLoader):
            spec.loader = _Loader(name, spec.loader.path)
            spec.loader.builtins = self._builtins
        elif spec and spec.submodule_search_locations:
            # A namespace package would otherwise search sys.path again.
            spec.submodule_search_locations = [self.directory + name.replace(".", os.sep)]
        return spec

    @contextlib.contextmanager
    def opened(self) -> Iterator[None]:
        """Make this the newest importer. No other generation imports its modules inside the block."""
        with _lock:
            self._move_to(0)
            self._is_loading = True
            try:
                yield
            finally:
                self._is_loading = False

    def close(self) -> None:
        with _lock:
            self._move_to(None)
        for path in list(sys.path_importer_cache):
            if path.startswith(self.directory):
                sys.path_importer_cache.pop(path, None)

    def _move_to(self, position: int | None) -> None:
        for name in filter(self.has, list(sys.modules)):
            module = sys.modules.pop(name)
            if owner := _owner(name):
                owner._hidden[name] = module
        # Other threads may be iterating over the list.
        finders = [one for one in sys.meta_path if one is not self]
        if position is not None:
            finders.insert(position, self)
        sys.meta_path = finders
        for owner in filter(None, set(map(_owner, self._names))):
            for name in [name for name in owner._hidden if _owner(name) is owner]:
                sys.modules[name] = owner._hidden.pop(name)

    def _import(
        self, name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0
    ) -> ModuleType:
        if self._is_loading or not (level or self.has(name)):
            return self._pickle if name == "pickle" else __import__(name, globals, locals, fromlist, level)
        key = name, level and globals["__package__"], level, tuple(fromlist or ())
        if key not in self._results:
            # A load can take longer than the turn's timeout.
            if not _lock.acquire(timeout=0.1):
                raise Retry(f"importing {name} has to wait for another module that is being loaded")
            try:
                with self._in_front():
                    self._results[key] = __import__(name, globals, locals, fromlist, level)
            finally:
                _lock.release()
        return self._results[key]

    @contextlib.contextmanager
    def _in_front(self) -> Iterator[None]:
        # A registered callback may run after its importer has been closed.
        position = sys.meta_path.index(self) if self in sys.meta_path else None
        if position != 0:
            self._move_to(0)
        try:
            yield
        finally:
            if position != 0:
                self._move_to(position)
