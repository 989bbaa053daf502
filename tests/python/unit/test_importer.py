"""Goal: each generation sees only its own files, also through libraries. Method: importers in one process."""

import pickle
import sys

import pytest
from shoal._importer import Importer

MAIN = """
from __future__ import annotations
import dataclasses, importlib, importlib.resources, pickle, typing

@dataclasses.dataclass
class Model:
    part: Part | None = None

class Part:
    pass

def run(code):
    return eval(code)
"""


@pytest.fixture
def generation(tmp_path):
    importers = []

    def load(id="scoring", **files):
        folder = tmp_path / str(len(importers))
        for name, text in {"scoring": MAIN, **files}.items():
            path = folder / (name.replace("__", "/", 1) + ".py")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        importers.append(
            Importer(f"{folder}/", ["scoring", *(name.partition("__")[0] for name in files)], id)
        )
        return importers[-1].module("scoring")

    yield load
    for importer in importers:
        importer.close()
    assert "scoring" not in sys.modules


@pytest.mark.parametrize("protocol", [None, 0, 2])
def test_any_generation_unpickles_into_its_own_classes(generation, protocol):
    old, new = generation(), generation()
    for writer in (old, new):
        data = writer.run(f"pickle.dumps(Model(Part()), {protocol})")
        for reader in (old, new):
            assert type(reader.run(f"pickle.loads({data})").part) is reader.Part
        assert type(pickle.loads(data)) is new.Model, "other code gets the newest"


def test_libraries_find_the_callers_modules(generation):
    modules = [
        generation(
            rules____init__="", rules__lazy=f"from . import limit\nN = limit.N", rules__limit=f"N = {n}"
        )
        for n in range(3)
    ]
    for number, module in enumerate(modules):
        assert module.run("importlib.import_module('rules.lazy').N") == number
        assert module.run("__import__('rules.lazy').lazy.N") == number
        assert (
            module.run("importlib.resources.files('rules').joinpath('limit.py').read_text()")
            == f"N = {number}"
        )
        assert module.run("typing.get_type_hints(Model)['part']") == module.Part | None


def test_another_modules_file_is_not_found(generation):
    first, second = generation(secret="N = 1"), generation("other")
    with pytest.raises((ModuleNotFoundError, AttributeError, pickle.UnpicklingError)):
        pickle.loads(first.run("pickle.dumps(Model())"))  # as on a pool's thread
    assert first.run("__import__('secret').N") == 1
    for code in ("__import__('secret')", "importlib.import_module('secret').N"):
        with pytest.raises((ModuleNotFoundError, AttributeError)):
            second.run(code)


@pytest.mark.parametrize("is_imported", [False, True])
def test_a_bundle_hides_no_installed_package_from_others(generation, tmp_path, monkeypatch, is_imported):
    (tmp_path / "shared.py").write_text("N = 'installed'")
    (tmp_path / "library.py").write_text("from shared import N")
    monkeypatch.syspath_prepend(tmp_path)
    if is_imported:
        __import__("shared")
    first, second = generation(shared="N = 'vendored'"), generation()
    try:
        assert first.run("__import__('shared').N, __import__('library').N") == ("vendored", "installed")
        assert second.run("__import__('shared').N, importlib.import_module('shared').N") == ("installed",) * 2
    finally:
        del sys.modules["library"], sys.modules["shared"]


def test_circular_and_failing_imports(generation):
    module = generation(a____init__="", a__b="from . import c\nN = 1", a__c="from . import b", bad="1 / 0")
    assert module.run("__import__('a.b').c.b.N") == 1
    for _ in range(2):
        with pytest.raises(ZeroDivisionError):
            module.run("__import__('bad')")
