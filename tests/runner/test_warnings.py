"""Goal: a warning stops the build of the tests with a supported compiler, but never with a newer one.
Method: the preset dev is configured with a clang that pretends to have another version."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Warnings(unittest.TestCase):
    def sources_that_fail_on_warnings(self, major):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        compiler = folder / "clang++"
        pretence = f"-Wno-builtin-macro-redefined -U__clang_major__ -D__clang_major__={major}"
        compiler.write_text(f'#!/bin/sh\nexec clang++ {pretence} "$@"\n', encoding="utf-8")
        compiler.chmod(0o755)
        options = [f"-DCMAKE_CXX_COMPILER={compiler}", "-DSHOAL_TESTS=ON"]
        options.append(f"-DSHOAL_DOWNLOAD_DIR={os.environ['SHOAL_DOWNLOAD_DIR']}")
        subprocess.run(["cmake", "--preset", "dev", "-B", folder / "build", *options], cwd=ROOT, check=True)
        commands = json.loads((folder / "build/compile_commands.json").read_text(encoding="utf-8"))
        return [command["file"] for command in commands if "-Werror" in command["command"].split()]

    def test_a_supported_compiler(self):
        self.assertNotEqual([], self.sources_that_fail_on_warnings(19))

    def test_a_newer_compiler(self):
        self.assertEqual([], self.sources_that_fail_on_warnings(99))


if __name__ == "__main__":
    unittest.main()
