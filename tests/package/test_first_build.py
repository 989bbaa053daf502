"""Goal: the README's two commands, and the manual's build with plain CMake, work on a bare Debian.

Method: they run in a chroot of the suite SHOAL_DEBIAN, on a copy of the sources, and print their times.
"""

import os
import pathlib
import re
import shutil
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kafka"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "docs"))

import bare_debian  # noqa: E402
import requirements  # noqa: E402
from bare_debian import ROOT, USER  # noqa: E402
from pages import section  # noqa: E402

SUITE = os.environ["SHOAL_DEBIAN"]
CHECKED = "26,849 flights, none lost, none twice"
LOCAL_AUTHORITIES = "usr/local/share/ca-certificates"
TRUST = "export {NODE_EXTRA_CA_CERTS,PIP_CERT}=/etc/ssl/certs/ca-certificates.crt"


class FirstBuild(unittest.TestCase):
    def setUp(self):
        self.system = self.enterContext(bare_debian.BareDebian(SUITE))
        skipped = shutil.ignore_patterns("build", ".git")
        shutil.copytree(ROOT, self.system.home / "shoal", ignore=skipped, symlinks=True)

    def build_first_module(self, folder, **where):
        script = f"{folder}/shoal new counter && cd counter && cmake -S . -B build && cmake --build build"
        self.system.run(f"{script} && ctest --test-dir build", **where)

    def test_demo(self):
        # This machine's network may need certificate authorities of its own.
        shutil.copytree(f"/{LOCAL_AUTHORITIES}", self.system.root / LOCAL_AUTHORITIES, dirs_exist_ok=True)
        output = self.system.run(f"{TRUST} && time shoal/dev demo")
        print(output)
        self.assertRegex(output, r"the first build takes about \d+ minutes")
        self.assertIn(CHECKED, output)
        print(self.system.run(f"{TRUST} && time CI=true shoal/dev test"))
        self.build_first_module("shoal/build/bin")

    def test_plain_cmake(self):
        """The user has neither npm nor a network, but has the archives."""
        page = section((ROOT / "docs/operations/install.md").read_text(encoding="utf-8"), "Build with CMake")
        install, *build, demo = re.findall(r"(?m)^\$ ((?:.*\\\n)*.*)", page)
        self.system.run(f"apt-get update && yes | {install.removeprefix('sudo ')}")
        archives = self.system.home / "shoal/build/downloads"
        shutil.copytree(ROOT / "build/downloads", archives)
        self.system.run(f"chown -R {USER} shoal")
        print(self.system.run("\n".join(["cd shoal", *(f"time {command}" for command in build)]), user=USER))
        self.system.run("rm -r shoal")
        self.assertIn(CHECKED, self.system.run(demo, user=USER))
        self.assertNotIn("unoptimized", self.system.run(".local/bin/shoal --version", user=USER))
        self.assertIn("[$ORIGIN/../lib/shoal]", self.system.run("readelf --dynamic .local/bin/shoal"))
        self.build_first_module(".local/bin", user=USER)


if __name__ == "__main__":
    requirements.main_guard(unittest.main, needs=lambda: bare_debian.pristine(SUITE))
