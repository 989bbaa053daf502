"""The `pickle` that a generation imports.

The standard one finds classes in `sys.modules`, which has the newest generation's. During a canary, the older
generation would therefore load objects with the newer one's code, and fail to dump its own.
"""

import functools
import io
import pickle
import pkgutil
from collections.abc import Callable
from types import FunctionType, ModuleType
from typing import Any


def pickle_module(is_own: Callable[[str], bool], import_module: Callable[..., ModuleType]) -> ModuleType:
    """`is_own` selects the generation's modules by name, and `import_module` is its `__import__`."""

    def resolve_name(reference: str) -> Any:
        module, _, name = reference.partition(":")
        return functools.reduce(getattr, name.split("."), import_module(module, fromlist=["__name__"]))

    class Pickler(pickle.Pickler):
        def reducer_override(self, value: Any) -> Any:
            is_named = isinstance(value, type | FunctionType) and "<" not in value.__qualname__
            if is_named and is_own(str(value.__module__)):
                # The standard pickle can load this too.
                return pkgutil.resolve_name, (f"{value.__module__}:{value.__qualname__}",)
            return NotImplemented

    class Unpickler(pickle.Unpickler):
        def find_class(self, module: str, name: str) -> Any:
            found = resolve_name(f"{module}:{name}") if is_own(module) else super().find_class(module, name)
            return resolve_name if found is pkgutil.resolve_name else found

    def dump(obj: object, file: Any, protocol: int | None = None, **options: Any) -> None:
        Pickler(file, protocol, **options).dump(obj)

    def dumps(obj: object, protocol: int | None = None, **options: Any) -> bytes:
        dump(obj, file := io.BytesIO(), protocol, **options)
        return file.getvalue()

    def load(file: Any, **options: Any) -> Any:
        return Unpickler(file, **options).load()

    def loads(data: bytes, /, **options: Any) -> Any:
        return load(io.BytesIO(data), **options)

    module = ModuleType("pickle")
    vars(module).update(vars(pickle), Pickler=Pickler, Unpickler=Unpickler)
    vars(module).update(dump=dump, dumps=dumps, load=load, loads=loads)
    return module
