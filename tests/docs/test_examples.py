"""The commands of the README and of the manual's examples succeed, and print what the pages show.

Each test is one shell session. It starts in this checkout, with an empty home directory.
"""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

import session
from pages import section, steps

ROOT = pathlib.Path(__file__).resolve().parents[2]
# This recipe continues in the README's project.
STRATEGY = ROOT / "docs/recipes/strategy.md"
# Runs the application of the README's example.
FEEDING = """
```sh
shoal dev kafka --topic clicks:4 --bootstrap-file kafka.address >kafka.log 2>&1 &
until [ -s kafka.address ]; do sleep 0.2; done
export SHOAL_KAFKA__BOOTSTRAP_SERVERS=$(cat kafka.address)
printf 'door|{"amount": %d}\\n' 3 4 | kcat -b "$SHOAL_KAFKA__BOOTSTRAP_SERVERS" -P -t clicks -K '|'
shoal run --config host.toml --set node.data_dir=fed-data 2>fed.log &
until shoal status >/dev/null 2>&1; do sleep 0.2; done
shoal apply app.toml --yes
until shoal ask counter door get 2>/dev/null | grep '{"count":7}'; do sleep 0.2; done
kill $(jobs -p) && wait
```
"""


def read(page):
    return page.read_text(encoding="utf-8")


class Examples(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-docs-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        # The pages build, too. A first build would exceed a session's timeout.
        subprocess.run(["./dev", "build"], cwd=ROOT, env=session.environment(cls.folder), check=True)

    def follow(self, *texts):
        of_pages = [steps(text) for text in texts]
        self.assertTrue(all(of_pages), "a page has no commands")
        all_steps = [step for of_page in of_pages for step in of_page]
        home = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        session.check(all_steps, ROOT, home)

    def test_first_module(self):
        readme = read(ROOT / "README.md")
        example, first_module = section(readme, "An example"), section(readme, "Your first module")
        self.follow(first_module, read(STRATEGY), example + FEEDING)

    def test_tutorial(self):
        self.follow(read(ROOT / "docs/tutorial.md"))


if __name__ == "__main__":
    unittest.main()
