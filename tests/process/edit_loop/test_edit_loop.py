"""Goal: under `shoal dev module` each save of a module's source takes effect, and no mistake in it loses the
count of a counter. Method: a copy of the template is edited, and its counter is asked after each save. It is
one test, since the first build takes as long as all later ones.
"""

import os
import subprocess
import unittest

from edited_template import EditedTemplate

LOADED = r"^counter: loaded in \d+\.\d s, \d+ entities$"


class EditLoop(unittest.TestCase):
    def setUp(self):
        self.loop = EditedTemplate(os.environ["SHOAL_BINARY"], os.environ["SHOAL_BUILD_DIRECTORY"])
        self.addCleanup(self.loop.close)
        self.data = self.loop.project / "rates.bin"
        self.data.write_bytes(b"1")
        lists = self.loop.project / "CMakeLists.txt"
        text = lists.read_text(encoding="utf-8").replace("evenly.cpp", "evenly.cpp BUNDLE DATA rates.bin")
        lists.write_text(text, encoding="utf-8")

    def expect(self, pattern):
        line = self.loop.line()
        self.assertRegex(line, pattern, self.loop.log.read_text(errors="replace")[-6000:])

    def start(self, *options):
        self.loop.start(*options)
        self.expect(LOADED)
        self.expect("^evenly: loaded in ")

    def test_the_count_stays(self):
        self.start()
        self.loop.add(2)
        self.assertEqual({"count": 2}, self.loop.ask())
        self.check_the_output_and_the_debug_information()
        self.check_a_second_command_is_refused()
        self.check_new_code()
        self.check_a_saved_data_file()
        self.check_a_saved_configuration()
        self.check_a_syntax_error()
        self.check_a_new_field()
        self.check_a_crash()
        self.check_reset()

    def check_the_output_and_the_debug_information(self):
        self.assertNotIn(" info ", self.loop.log.read_text(errors="replace"))
        words = ["readelf", "--debug-dump=info", self.loop.project / "build" / "dev" / "counter.so"]
        self.assertIn(b"DW_TAG_formal_parameter", subprocess.check_output(words))

    def check_a_second_command_is_refused(self):
        done = subprocess.run(self.loop.command(), env=self.loop.environment, capture_output=True, text=True)
        self.assertEqual(1, done.returncode)
        self.assertIn(f"a host already listens on port {self.loop.port}", done.stderr)

    def check_new_code(self):
        self.loop.edit(("+= add.amount", "+= 10 * add.amount"), ("struct Get", "#warning hm\nstruct Get"))
        self.expect(r"^counter: loaded in \d+\.\d s, 1 entities$")
        self.assertIn("warning: ", self.loop.log.read_text(errors="replace"))
        self.loop.add(1)
        self.assertEqual({"count": 12}, self.loop.ask())

    def check_a_saved_data_file(self):
        self.data.write_bytes(b"22")
        self.expect("^evenly: loaded in ")

    def check_a_saved_configuration(self):
        file = self.loop.project / "app.toml"
        text = file.read_text(encoding="utf-8") + "[types.counter]\n"
        file.write_text(text + "no_such_key = 1\n", encoding="utf-8")
        self.expect("^configuration: refused$")
        file.write_text(text + 'passivate_after = "10m"\n', encoding="utf-8")
        self.expect(r"^revision \d+ -> \d+$")
        self.expect(r"^~ type +counter +passivate_after .* -> 10m")
        self.expect(r"^revision \d+: converged$")
        self.assertEqual({"count": 12}, self.loop.ask())

    def check_a_syntax_error(self):
        self.loop.edit(("struct Get {};", "struct Get {} oops"))
        self.expect("^build failed$")
        self.assertRegex(self.loop.log.read_text(errors="replace"), r"counter\.cpp:\d+:\d+: error")
        self.assertEqual({"count": 12}, self.loop.ask())

    def check_a_new_field(self):
        fields = "SHOAL_FIELDS(Counter, count, adds)"
        self.loop.edit(("{} oops", "{};"), ("SHOAL_FIELDS(Counter, count)", f"int adds = 7;\n  {fields}"))
        self.expect("^counter: refused: .*the new field 'adds': list it in SHOAL_DEFAULTED")
        self.assertEqual({"count": 12}, self.loop.ask())
        self.loop.edit((fields, fields + " SHOAL_DEFAULTED(Counter, adds)"))
        self.expect(LOADED)
        self.assertEqual({"count": 12, "adds": 7}, self.loop.ask())

    def check_a_crash(self):
        self.loop.edit(("ctx.reply(*this);", "ctx.reply(*this); __builtin_trap();"))
        self.expect(LOADED)
        with self.assertRaises(OSError):
            self.loop.ask()
        self.expect("^host: ended by SIG.*, started again; counter: rolled back")
        self.assertEqual({"count": 12, "adds": 7}, self.loop.ask())

    def check_reset(self):
        self.assertEqual(0, self.loop.stop())
        with self.assertRaises(ConnectionRefusedError):
            self.loop.ask()
        self.loop.edit((" __builtin_trap();", ""), ("int adds = 7;", 'std::string adds = "none";'))
        self.start("--reset", "--host-log")
        self.assertIn(" info ", self.loop.log.read_text(errors="replace"))
        self.assertEqual({"count": 0, "adds": "none"}, self.loop.ask())


if __name__ == "__main__":
    unittest.main()
