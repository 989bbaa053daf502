"""Goal: `./dev demo` works on a Debian 12 that has nothing else installed.

Method: it runs in a chroot, on a copy of the sources, and prints how long it took.
"""

import pathlib
import shutil
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kafka"))

import bare_debian  # noqa: E402
import requirements  # noqa: E402


class FirstBuild(unittest.TestCase):
    def test_demo(self):
        system = self.enterContext(bare_debian.BareDebian())
        skipped = shutil.ignore_patterns("build", ".git")
        shutil.copytree(bare_debian.ROOT, system.home / "shoal", ignore=skipped, symlinks=True)
        # This machine's network may need certificate authorities of its own.
        shutil.copy("/etc/ssl/certs/ca-certificates.crt", system.home)
        output = system.run("time NODE_EXTRA_CA_CERTS=$HOME/ca-certificates.crt shoal/dev demo")
        print(output)
        self.assertRegex(output, r"the first build takes about \d+ minutes")
        self.assertIn("26,849 flights, none lost, none twice", output)


if __name__ == "__main__":
    requirements.main_guard(unittest.main, needs=bare_debian.pristine)
