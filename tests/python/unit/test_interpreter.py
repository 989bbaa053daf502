"""Goal: a new Python still has the private interfaces that sdk/python/README.md lists. Method: uses each."""

import ctypes
import gc
import typing
import weakref


def test_the_caches_of_typing_can_be_emptied():
    class Model:
        pass

    model = weakref.ref(typing.List[Model].__args__[0])  # noqa: UP006
    del Model
    for clear in typing._cleanups:
        clear()
    gc.collect()
    assert model() is None


def test_the_deprecated_settings_of_the_stable_abi_exist():
    assert hasattr(ctypes.pythonapi, "Py_SetProgramName") and hasattr(ctypes.pythonapi, "Py_UTF8Mode")
