"""Goal: each generation pickles its own classes. Method: two importers load modules of the same name."""

import importlib
import io
import pickle

import pytest
from shoal._importer import Importer

SOURCE = """
import pickle

class Model:
    class Part:
        pass

def score():
    pass
"""


@pytest.fixture
def generations(tmp_path):
    (tmp_path / "scoring.py").write_text(SOURCE)
    importers, modules = [Importer(str(tmp_path), ["scoring"]) for _ in range(2)], []
    for importer in importers:
        with importer.opened():
            modules.append(importlib.import_module("scoring"))
    yield modules
    for importer in importers:
        importer.close()


def test_a_file_is_loaded_with_the_callers_classes(generations):
    trained = pickle.dumps(generations[-1].Model())
    for module in generations:
        assert type(module.pickle.load(io.BytesIO(trained))) is module.Model


@pytest.mark.parametrize("protocol", [None, 0, 2])
def test_any_generation_reads_what_any_has_dumped(generations, protocol):
    old, new = generations
    for writer in generations:
        data = writer.pickle.dumps((writer.Model.Part(), writer.score, io.BytesIO), protocol)
        for loads, reader in ((old.pickle.loads, old), (new.pickle.loads, new), (pickle.loads, new)):
            part, *named = loads(data)
            assert [type(part), *named] == [reader.Model.Part, reader.score, io.BytesIO]


def test_a_function_without_a_name_is_refused(generations):
    for module in generations:
        with pytest.raises(pickle.PicklingError):
            module.pickle.dumps(eval("lambda: 0", vars(module)))
