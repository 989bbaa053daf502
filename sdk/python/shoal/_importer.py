"""Imports the Python modules of one generation, beside those of others that have the same names.

An `import` statement gets its own generation's modules, because their `__import__` is their Importer's.
Libraries such as pickle, joblib and typing search `sys.modules` instead. For each name that a bundle has,
that holds a proxy, which selects the generation by the code that is on the calling thread's stack.
"""

import builtins
import contextlib
import inspect
import sys
import threading
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import module_from_spec, resolve_name
from types import CodeType, FrameType, ModuleType
from typing import Any

_thread = threading.local()


class _Source:
    """Has the modules of a bundle, or the installed ones whose names a bundle has too."""

    def __init__(self) -> None:
        self.modules: dict[str, Any] = {}
        self._complete: set[str] = set()
        self._locks: dict[str, threading.RLock] = defaultdict(threading.RLock)

    def has(self, name: str) -> bool:
        top = name.partition(".")[0]
        return top in self.modules or self.find(top, None) is not None

    def find(self, name: str, path: Sequence[str] | None) -> ModuleSpec | None:
        specs = (finder.find_spec(name, path) for finder in sys.meta_path if finder is not _Finder)
        return next(filter(None, specs), None)

    def module(self, name: str) -> Any:
        """Return a module, and import it if necessary."""
        if name not in self._complete:
            parent, _, child = name.rpartition(".")
            package = (
                self.module(parent) if parent and parent not in self.modules else self.modules.get(parent)
            )
            with self._locks[name]:
                if name not in self.modules:
                    self._load(name, package, child)
        return self.modules[name]

    def _load(self, name: str, package: Any, child: str) -> None:
        spec = self.find(name, None if package is None else getattr(package, "__path__", ()))
        if spec is None:
            if name in sys.modules and type(sys.modules[name]) is not _Proxy:
                self.modules[name] = sys.modules[name]  # its package has put it there, as six does
                return
            raise ModuleNotFoundError(f"No module named '{name}'", name=name)
        self.modules[name] = module = module_from_spec(spec)
        proxy = _add_proxy(name)
        try:
            if spec.loader:
                spec.loader.exec_module(module)
        except BaseException:
            del self.modules[name]
            raise
        if sys.modules.get(name, proxy) is not proxy:
            self.modules[name] = sys.modules[name]  # it has replaced itself
        sys.modules[name] = proxy
        self._complete.add(name)
        if package is not None:
            setattr(package, child, self.modules[name])

    def import_statement(self, name: str, fromlist: Sequence[str] | None) -> Any:
        module = self.module(name)
        if not fromlist:
            return self.modules[name.partition(".")[0]]
        if hasattr(module, "__path__"):
            for child in getattr(module, "__all__", ()) if "*" in fromlist else fromlist:
                if not hasattr(module, child) and self.find(f"{name}.{child}", module.__path__):
                    self.module(f"{name}.{child}")
        return module


class _Loader(SourceFileLoader):
    importer: "Importer"

    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__builtins__"] = self.importer.builtins
        super().exec_module(module)

    def get_code(self, fullname: str) -> CodeType:
        """Use no bytecode, because a bundle's directory must not change."""
        shown = self.importer.locate(self.path.removeprefix(self.importer.directory)) or self.path
        return self.source_to_code(self.get_data(self.path), shown)


class Importer(_Source):
    """The modules of one generation, whose top-level `names` are in `directory`."""

    def __init__(self, directory: str, names: Sequence[str], id: str) -> None:
        super().__init__()
        self.id = id  # the module's
        self.directory = directory  # ends with a slash
        self.builtins = vars(builtins) | {"__import__": self._import, "__importer__": self}
        # Returns the path that a debugger knows a file by, if it has one.
        self.locate: Callable[[str], str | None] = lambda _: None
        # Gets each installed module that is imported, and may return a substitute.
        self.adapt: Callable[[Any], Any] = lambda module: module
        self._names = frozenset(names)
        if _Finder not in sys.meta_path:
            sys.meta_path = [_Finder, *sys.meta_path]
        _importers.insert(0, self)
        for name in [*names, *filter(self.has, list(sys.modules))]:
            _add_proxy(name)

    def has(self, name: str) -> bool:
        return name.partition(".")[0] in self._names

    def find(self, name: str, path: Sequence[str] | None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, [self.directory] if path is None else path)
        if spec and isinstance(spec.loader, SourceFileLoader):
            spec.loader = _Loader(name, spec.loader.path)
            spec.loader.importer = self
        elif spec and spec.submodule_search_locations:
            # A namespace package would otherwise search sys.path again.
            spec.submodule_search_locations = [self.directory + name.replace(".", "/")]
        return spec

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """Make the calling thread act for this generation, although none of its code is on the stack."""
        former, _thread.importer = getattr(_thread, "importer", None), self
        try:
            yield
        finally:
            _thread.importer = former

    def close(self) -> None:
        _importers.remove(self)
        for name in filter(self.has, list(sys.modules)):
            if not any(one.has(name) for one in _importers):
                sys.modules.pop(name, None)
                if name in _installed.modules:
                    sys.modules[name] = _installed.modules.pop(name)
                    _installed._complete.discard(name)
        for path in list(sys.path_importer_cache):
            if path.startswith(self.directory[:-1]):
                sys.path_importer_cache.pop(path, None)

    def _import(
        self, name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0
    ) -> Any:
        if level:
            name, fromlist = (
                resolve_name("." * level + name, globals["__package__"]),
                fromlist or ["__name__"],
            )
        if self.has(name):
            return self.import_statement(name, fromlist)
        if type(sys.modules.get(name.partition(".")[0])) is _Proxy:
            return _installed.import_statement(name, fromlist)
        return self.adapt(__import__(name, globals, locals, fromlist))


_installed = _Source()
_importers: list[Importer] = []  # the newest is first


def importer_of(frame: FrameType) -> Importer | None:
    return frame.f_builtins.get("__importer__")


def callers() -> Iterator[_Source]:
    """Yield the sources of the code on this thread's stack, innermost first.

    An installed module counts only while it is being imported, when it acts for the whole process.
    """
    frame = inspect.currentframe()
    while frame:
        if importer := importer_of(frame):
            yield importer
        elif frame.f_code.co_name == "<module>" and frame.f_globals.get("__spec__") and frame.f_back:
            yield _installed
        frame = frame.f_back
    if importer := getattr(_thread, "importer", None):
        yield importer


def calling_importer() -> Importer | None:
    """Return the generation for which this thread acts, if any."""
    return next((one for one in callers() if isinstance(one, Importer)), None)


def _source_of(name: str) -> _Source:
    for source in callers():
        if source.has(name):
            return source
    if calling_importer() or _installed.has(name):
        return _installed
    # On a library's thread, the name is missing if it would be a guess whose file is meant.
    owners = [one for one in _importers[:] if one.has(name)]
    return owners[0] if len({one.id for one in owners}) == 1 else _installed


class _Proxy(ModuleType):
    def __getattribute__(self, attribute: str) -> Any:
        name = super().__getattribute__("__name__")
        if attribute in ("__name__", "__class__"):
            return super().__getattribute__(attribute)
        source = _source_of(name)
        # Every import reads `__spec__`. Tools that search all modules must not import any.
        if attribute == "__spec__" or (
            source.has(name) and (attribute == "__path__" or attribute[:2] != "__")
        ):
            source.module(name)
        if name not in source.modules:
            raise AttributeError(f"the module '{name}' belongs to another bundle, or has not been imported")
        return getattr(source.modules[name], attribute)

    def __setattr__(self, attribute: str, value: object) -> None:
        setattr(_source_of(self.__name__).module(self.__name__), attribute, value)

    def __dir__(self) -> list[str]:
        return dir(_source_of(self.__name__).module(self.__name__))


def _add_proxy(name: str) -> ModuleType:
    present = sys.modules.get(name)
    if type(present) is not _Proxy:
        if present is not None:
            _installed.modules[name] = present
        sys.modules[name] = _Proxy(name)
    return sys.modules[name]


class _Finder:
    """Handles a library's import of a bundle's submodule that has no proxy yet."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, target: object = None) -> ModuleSpec | None:
        if path is None or not any(one.has(name) for one in _importers[:]):
            return None
        source = _source_of(name)
        spec = source.find(name, path) if isinstance(source, Importer) else None
        return spec and ModuleSpec(name, _Finder, origin=spec.origin)  # type: ignore[arg-type]

    @staticmethod
    def create_module(spec: ModuleSpec) -> None:
        return None

    @staticmethod
    def exec_module(placeholder: ModuleType) -> None:
        del sys.modules[placeholder.__name__]
        _source_of(placeholder.__name__).module(placeholder.__name__)
