"""Goal: the commands of docs/guide/alpakka.md succeed, and print what the page shows. Method: they run in one
shell against a real broker. The test does what the page's first block does, which needs Kafka's scripts."""

import os
import pathlib
import re
import shlex
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "docs"))

import pages  # noqa: E402
import requirements  # noqa: E402
import session  # noqa: E402
import shoal_host  # noqa: E402
import topics  # noqa: E402
from broker import Broker  # noqa: E402


class AlpakkaPage(unittest.TestCase):
    def test_the_examples_run(self):
        text = (ROOT / "docs" / "guide" / "alpakka.md").read_text(encoding="utf-8")
        bootstrap = self.enterContext(Broker()).bootstrap
        topics.create(bootstrap, dict.fromkeys(re.search(r"for topic in (.*); do", text).group(1).split(), 1))
        home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-docs-")))
        (home / "patterns").mkdir()
        variables = {
            "PATH": f"{pathlib.Path(shoal_host.SHOAL).parent}:{os.environ['PATH']}",
            "modules": os.environ["SHOAL_EXAMPLE_MODULES"],
            "broker": bootstrap,
        }
        setup = "".join(f"export {name}={shlex.quote(value)}\n" for name, value in variables.items())
        session.check([pages.Step(setup, []), *pages.steps(text)], home / "patterns", home)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
