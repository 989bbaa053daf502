"""The fixtures of the SDK's unit tests."""

import os
import tempfile
import types

import pytest
from shoal.testing import Kit

STORAGE = tempfile.TemporaryDirectory(prefix="shoal-hypothesis-")
os.environ["HYPOTHESIS_STORAGE_DIRECTORY"] = STORAGE.name


@pytest.fixture
def kit_of():
    """Makes a Kit for entity classes that are local to a test."""

    def make(*classes, **options):
        module = types.ModuleType("local")
        vars(module).update({cls.__name__: cls for cls in classes})
        return Kit(module, **options)

    return make
