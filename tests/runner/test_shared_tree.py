"""Goal: `./dev test` compiles nothing again that `./dev demo` has compiled.
Method: a tree is configured as for the demo and then as for the tests, and the commands are compared."""

import json
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class SharedTree(unittest.TestCase):
    def test_the_tests_change_no_command_of_the_product(self):
        tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

        def commands(switch):
            options = [f"-DSHOAL_REGISTRY={switch}", f"-DSHOAL_TESTS={switch}"]
            subprocess.run(["cmake", "--preset", "dev", "-B", tree, *options], cwd=ROOT, check=True)
            return {one["command"] for one in json.loads((tree / "compile_commands.json").read_bytes())}

        demo = commands("OFF")
        self.assertEqual(set(), demo - commands("ON"))


if __name__ == "__main__":
    unittest.main()
