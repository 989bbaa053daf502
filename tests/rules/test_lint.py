"""Goal: each linter finds a fault in a new file, and the list of unlinted files only shrinks.
Method: lint.py checks a small project with planted faults. `./dev lint` runs this test, with its tools."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import lint

# The path, the text, and what its linter reports.
FAULTS = (
    ("tests/test_unused.py", "import os\n", "F401"),
    ("tests/test_quotes.py", "print('text')\n", '+print("text")'),
    ("deploy/untyped.py", '"""A script."""\n\n\ndef _same(value):\n    return value\n', "no-untyped-def"),
    ("sdk/python/shoal/mistyped.py", '"""A module."""\n\ncount: int = "one"\n', "[assignment]"),
    ("deploy/unquoted.sh", "#!/bin/sh\nls $1\n", "SC2086"),
    ("deploy/no_ending", "#!/usr/bin/env bash\ncd folder\n", "SC2164"),
    ("host/dashboard/misspelled.js", "export const title = documnet.title;\n", "noUndeclaredVariables"),
)


class Lint(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for configuration in ("ruff.toml", "biome.json"):
            shutil.copy(lint.ROOT / configuration, self.root)
        for path, text, _ in FAULTS:
            self.write(path, text)
        self.list_faults()

    def write(self, path: str, text: str) -> None:
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text, encoding="utf-8")

    def list_faults(self, *further: str) -> None:
        self.write(lint.UNLINTED, "\n".join(["# A comment.", *(path for path, _, _ in FAULTS), *further]))

    def lint(self, status: int, *options: str) -> str:
        command = [sys.executable, "-B", lint.__file__, "--root", self.root, *options]
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(status, done.returncode, done.stdout)
        return done.stdout

    def test_each_linter_finds_its_faults(self) -> None:
        self.write(lint.UNLINTED, "")
        output = self.lint(1)
        self.assertIn("failed checks: ruff, mypy, ShellCheck, Biome\n", output)
        for _, _, finding in FAULTS:
            self.assertIn(finding, output)

    def test_listed_files_and_clean_ones_pass(self) -> None:
        self.write("tests/test_untyped.py", "def same(value):\n    return value\n")
        self.write("deploy/quoted.sh", '#!/bin/sh\nls "$1"\n')
        self.write("host/dashboard/title.js", "export const title = document.title;\n")
        self.lint(0)

    def test_only_new_files_are_formatted(self) -> None:
        self.write("tests/test_new.py", "print('text')\n")
        self.lint(0, "--format")
        self.assertEqual('print("text")\n', (self.root / "tests/test_new.py").read_text(encoding="utf-8"))
        self.assertEqual("print('text')\n", (self.root / "tests/test_quotes.py").read_text(encoding="utf-8"))

    def test_a_stale_entry_fails(self) -> None:
        self.list_faults("deploy/deleted.py")
        self.assertIn("remove deploy/deleted.py: there is no such source file", self.lint(1))

    def test_an_added_entry_fails(self) -> None:
        git = ["git", "-C", self.root, "-c", "user.name=Test", "-c", "user.email=test@example.org"]
        for words in ("init --initial-branch=main", "add --all", "commit --no-gpg-sign --message=Start"):
            subprocess.run([*git, *words.split()], check=True, capture_output=True)
        self.lint(0)
        self.write("deploy/new.py", "import os\n")
        self.list_faults("deploy/new.py")
        self.assertIn("remove deploy/new.py: the list only shrinks", self.lint(1))


if __name__ == "__main__":
    unittest.main()
