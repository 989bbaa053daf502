"""Goal: the commands of a module's workflow work for a Python project.

Method: the project of `shoal new --python` is tested, edited, packed and deployed with the real program.
"""

import collections
import json
import os
import pathlib
import subprocess
import sys
import unittest

import environment

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "process/edit_loop"))

from edited_template import EditedProject  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402

LOADED = r"^counter: loaded in \d+\.\d s, \d+ entities$"


class Commands(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.python = environment.activate()

    def setUp(self):
        self.loop = EditedProject(SHOAL, "counter.py")
        self.addCleanup(self.loop.close)
        self.project = self.loop.project
        self.project.mkdir()
        self.shoal("new", "--python", ".")

    def shoal(self, *words, code=0, **variables):
        options = {"cwd": self.project, "env": os.environ | variables, "capture_output": True, "text": True}
        done = subprocess.run([SHOAL, *words], check=False, **options)
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr if code else done.stdout

    def log(self):
        return self.loop.log.read_text(errors="replace")

    def expect(self, pattern):
        self.assertRegex(self.loop.line(), pattern, self.log())

    def test_the_template_is_tested_packed_and_described(self):
        subprocess.run([self.python, "-m", "pytest", "-q"], cwd=self.project, check=True)
        self.shoal("pack", "counter.py", "--output", "other.shoal")
        report = self.shoal("module", "check", "other.shoal")
        self.assertIn("counter: state version", report)
        self.assertNotIn("unmaps", report)
        document = json.loads(self.shoal("module", "openapi", "other.shoal"))
        self.assertEqual({"add", "get"}, {path.rpartition("/")[2] for path in document["paths"]})
        schemas = document["components"]["schemas"]
        self.assertEqual(["amount"], schemas["Add"]["required"])
        self.assertEqual("integer", schemas["Counter"]["properties"]["count"]["type"])

    def test_a_new_project_warns_of_a_missing_libpython(self):
        def warnings(folder, **variables):
            command = [SHOAL, "new", "--python", self.project / folder]
            return subprocess.run(command, env=os.environ | variables, capture_output=True, check=True).stderr

        self.assertEqual(b"", warnings("with"))
        self.assertRegex(
            warnings("without", PYSHOAL_LIBRARY="/absent"), b"/absent is missing.*another Python"
        )

    def test_refusals(self):
        for command in (["pack"], ["dev", "module"]):
            self.assertIn("pip install", self.shoal(*command, code=1, PYSHOAL_PROGRAM=""))
        self.assertIn("cannot run /absent", self.shoal("pack", code=1, PYSHOAL_PROGRAM="/absent"))
        self.assertIn("absent.py", self.shoal("pack", "absent.py", code=1))
        self.assertIn("no pyproject.toml", self.shoal("dev", "module", "..", code=1))

    def test_apply_rehearsal_canary_and_rollback(self):
        host = self.enterContext(Host({}, accept_modules=True)).start_ready()
        bundle = str(self.project / self.shoal("pack").strip())
        host.apply({"modules": [{"path": bundle}], "types.counter": {"durability": "state"}})

        def module(*words, code=0):
            return self.shoal("module", *words, "--management", f"127.0.0.1:{host.port}", code=code)

        def add_to_all():
            """Returns how many counters have each count."""
            for number in range(40):
                host.ask("counter", str(number), "add", {"amount": 1})
            return collections.Counter(host.ask("counter", str(n), "get")[1]["count"] for n in range(40))

        self.assertEqual({1: 40}, add_to_all())
        self.loop.edit(("count: int = 0", 'count: str = ""'))
        self.shoal("pack")
        self.assertIn("Expected `str`, got `int`", module("rehearse", bundle, code=1))
        self.loop.edit(('count: str = ""', "count: int = 0"), ("+= add", "+= 10 * add"))
        self.shoal("pack")
        self.assertEqual("same", json.loads(module("rehearse", bundle, "--format", "json"))["verdict"])
        module("load", bundle, "--share", "50")
        counts = add_to_all()
        self.assertEqual({2, 11}, set(counts))
        module("rollback", "counter")
        self.assertEqual({3: counts[2], 12: counts[11]}, add_to_all())

    def test_each_save_takes_effect_and_no_mistake_loses_the_count(self):
        factor = self.project / "n.txt"
        factor.write_text("10", encoding="utf-8")
        with open(self.project / "pyproject.toml", "a", encoding="utf-8") as file:
            file.write('[tool.shoal]\ninclude = ["n.txt"]\n')
        self.loop.environment["PYTHONUNBUFFERED"] = "1"
        self.loop.start()
        self.expect(LOADED)
        self.loop.add(2)
        reading = 'import pathlib, shoal\nFACTOR = int(pathlib.Path(__file__).with_name("n.txt").read_text())'
        interrupted_line = "import os; print('by', end=' '); os.write(2, b'other output'); print(FACTOR)"
        self.loop.edit(("import shoal", reading), ("add.amount", f"FACTOR * add.amount; {interrupted_line}"))
        self.expect(LOADED)
        self.loop.add(1)
        factor.write_text("100", encoding="utf-8")
        self.expect(LOADED)
        self.assertIn("by 10\n", self.log())
        self.loop.add(1)
        self.check_mistakes()
        self.assertEqual({"count": 112}, self.loop.ask())
        self.assertEqual(0, self.loop.stop())
        self.loop.start("--reset")
        self.expect(LOADED)
        self.assertEqual({"count": ""}, self.loop.ask())

    def test_a_renamed_type_does_not_start_empty_without_a_word(self):
        self.loop.start()
        self.expect(LOADED)
        self.loop.add(2)
        self.loop.edit(("(shoal.Entity", '(shoal.Entity, name="tally"'))
        self.expect(LOADED)
        self.assertIn("warning: type counter is gone", self.log())
        (self.project / "app.toml").touch()
        self.expect("^allowing remove=counter$")

    def check_mistakes(self):
        self.loop.edit(("import pathlib", "import ?, pathlib"))
        self.expect("^build failed$")
        self.assertIn("counter.py", self.log())
        self.loop.edit(("import ?", "import absent"))
        self.expect("^counter: refused: .*No module named 'absent'")
        self.loop.edit()  # as after installing the package
        self.expect("^counter: refused: .*No module named 'absent'")
        self.loop.edit(("absent, ", ""), ("count: int = 0", "total: int = 0"))
        self.expect(r"^counter: refused: .*lacks 'count'.*shoal.field\(name=.*removed=\[")
        self.loop.edit(("total: int = 0", 'count: str = ""'))
        self.expect(r"^counter: refused: .*state\.count changes from integer to string: .*shoal\.Version")


if __name__ == "__main__":
    unittest.main()
