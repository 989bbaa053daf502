"""Goal: `./dev test` compiles nothing again that `./dev demo` or `./dev build` has compiled.
Method: a tree is configured as for the product and then as for the tests, and the commands are compared."""

import json
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class SharedTree(unittest.TestCase):
    def check(self, preset, *first_options):
        tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

        def commands(*options):
            subprocess.run(["cmake", "--preset", preset, "-B", tree, *options], cwd=ROOT, check=True)
            return {one["command"] for one in json.loads((tree / "compile_commands.json").read_bytes())}

        product = commands(*first_options)
        self.assertEqual(set(), product - commands("-DSHOAL_REGISTRY=ON", "-DSHOAL_TESTS=ON"))

    def test_the_tests_change_no_command_of_the_demo(self):
        self.check("dev", "-DSHOAL_REGISTRY=OFF")

    def test_the_tests_change_no_command_of_the_release_build(self):
        self.check("release", "-DCMAKE_CXX_COMPILER_LAUNCHER=ccache")


if __name__ == "__main__":
    unittest.main()
