"""Goal: replaced code leaves the process, and a rollback works even if no more code can be mapped. Method:
new settings or files make new generations on a real host."""

import pathlib
import re
import unittest

from depot_case import DURABLE, MODULES, DepotCase, application


class Unmapping(DepotCase):
    def test_static_and_thread_local_variables_are_destroyed(self):
        def tables(number):
            return application(clerk=DURABLE | {"config": {"obituary": str(self.files / f"{number}")}})

        host = self.start(tables(0))
        for number in range(1, 6):
            self.assertEqual({number}, self.count_all(host))
            host.apply(tables(number))
        for file in (self.files / f"{number}" for number in range(4)):
            host.wait(lambda: file.exists() and "static" in file.read_text(), f"{file} is destroyed")
            self.assertRegex(file.read_text(), r"^(thread_local\n)+static\n$")
        maps = pathlib.Path(f"/proc/{host.process.pid}/maps")

        def mapped_copies():
            return set(re.findall(rf"{re.escape(str(host.folder))}/\S+\.so$", maps.read_text(), re.M))

        host.wait(lambda: len(mapped_copies()) == 2, "only the last two generations are mapped")
        self.shoal(host, "module", "rollback", "depot")
        self.assertEqual({6}, self.count_all(host))
        self.assertEqual(0, host.stop(), host.log())

    def test_a_rollback_after_the_thread_local_storage_has_run_out(self):
        def file(number):
            path = self.files / f"{number}.so"
            path.write_bytes(pathlib.Path(MODULES[3]).read_bytes() + bytes(number))
            return str(path)

        host = self.start(application(3, clerk=DURABLE))
        for number in range(1, 30):
            code, out, err = host.shoal("module", "load", file(number), "--allow", "failures")
            if code != 0:
                break
            self.assertEqual({number}, self.count_all(host))
        self.assertIn("static TLS", out + err + host.log(200))
        self.wait_why(host, "restart_advised")
        self.shoal(host, "module", "rollback", "depot")
        host.says("reuses the static variables")
        self.assertEqual({number}, self.count_all(host))


if __name__ == "__main__":
    unittest.main()
