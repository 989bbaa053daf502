"""The commands of the Python tutorial succeed, and print what the page shows.

This tree's program and package take the place of the first section, which installs the wheel.
"""

import os
import pathlib
import sys
import tempfile
import unittest

import session
from pages import section, steps

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/python"))

import environment  # noqa: E402


class PythonTutorial(unittest.TestCase):
    def test_as_typed(self):
        programs = environment.activate(), pathlib.Path(os.environ["SHOAL_BINARY"])
        os.environ["PATH"] = os.pathsep.join([*(str(one.parent) for one in programs), os.environ["PATH"]])
        page = (ROOT / "docs/python/tutorial.md").read_text(encoding="utf-8")
        home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-docs-")))
        session.check(steps(page.replace(section(page, "1. Install Shoal"), "\n")), ROOT, home)


if __name__ == "__main__":
    unittest.main()
