"""Goal: the wheel is valid, and works on a Debian 12 that has Python but no compiler.

Method: the tools `wheel` and `auditwheel` check the file. A user's commands run in a chroot,
which has no network, so pip is configured with a folder of downloaded packages as its index.
"""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/kafka"), str(ROOT / "tests/docs")]

import bare_debian  # noqa: E402
import requirements  # noqa: E402
import session  # noqa: E402
from bare_debian import USER, BareDebian  # noqa: E402
from pages import steps  # noqa: E402

TOOLS = ("auditwheel==6.8.2", "wheel==0.48.0")
PIP_CONFIGURATION = "[global]\nno-index = true\nfind-links = /index\n"
IMPORTS = "import _hashlib, sqlite3, ssl, scipy.optimize\n"  # these need OpenSSL and libstdc++


def tool(name, *arguments):
    script = '"$1" -m venv "$0" && shift && "$0/bin/pip" install "$@"'
    words = [sys.executable, *TOOLS]
    folder = requirements.fetched("-".join(TOOLS), lambda folder: ["sh", "-c", script, folder, *words])
    return subprocess.check_output([folder / "bin" / name, *arguments], text=True)


class Wheel(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.wheel,) = bare_debian.files_to_test(cls.folder / "files").glob("*.whl")
        tool("pip", "download", "--only-binary=:all:", "--dest", cls.folder / "index", cls.wheel, "pytest")

    def system_after(self, installation):
        """A system that has the wheel where `./dev package` puts it."""
        system = self.enterContext(BareDebian())
        system.run(f"apt-get update && yes | {installation}")
        self.assertEqual(system.run("command -v cc c++ gcc clang cmake", succeeds=False), "")
        shutil.copytree(self.folder / "index", system.root / "index", ignore=lambda *_: [self.wheel.name])
        (system.root / "etc/pip.conf").write_text(PIP_CONFIGURATION, encoding="utf-8")
        (system.home / "build/package").mkdir(parents=True)
        shutil.copy(self.wheel, system.home / "build/package")
        return system

    def test_record_licences_and_platform_tag(self):
        tool("wheel", "unpack", "--dest", self.folder, self.wheel)  # verifies RECORD
        (licences,) = self.folder.glob("shoal-*/shoal-*.dist-info/licenses/copyright")
        self.assertIn("===== librdkafka", licences.read_text(encoding="utf-8"))
        platform = re.fullmatch(r"shoal-[\d.]+-cp311-abi3-(manylinux_\w+)", self.wheel.stem)[1]
        report = " ".join(tool("auditwheel", "show", self.wheel).split())
        self.assertIn(f'constrains the platform tag to "{platform}"', report)

    def test_tutorial_as_typed(self):
        tutorial = (ROOT / "docs/python/tutorial.md").read_text(encoding="utf-8")
        system = self.system_after(re.search(r"\$ sudo (apt-get install .*)", tutorial)[1])
        session.check(steps(tutorial), "/", system.home, system.launcher(USER))

    def test_the_error_without_libpython_names_the_package_that_fixes_it(self):
        system = self.system_after("apt-get install --no-install-recommends python3-venv")

        def run(script, **options):
            return system.run(f"PATH=$HOME/venv/bin:$PATH && {script}", user=USER, **options)

        run("python3 -m venv venv && pip install build/package/*.whl pytest && shoal new --python counter")
        self.assertEqual(run("find counter -name __pycache__"), "")  # pip has compiled the template
        run("cd counter && pytest && shoal pack")
        check = "shoal module check counter/counter.shoal"
        refusal = run(check, succeeds=False)
        self.assertIn("install the package libpython3.11,", refusal)
        system.run("apt-get install -y libpython3.11")
        run(check)
        run("pip uninstall --yes shoal")
        self.assertEqual(run("find venv -iname '*shoal*'"), "")

    def test_conda_whose_libraries_are_newer_than_those_of_the_system(self):
        packages = "python=3.14", "python-gil", "scipy"
        conda = requirements.or_skip(lambda: requirements.from_conda_forge("conda-python-3.14", *packages))
        source = (ROOT / "sdk/python/template/counter.py").read_text(encoding="utf-8")
        (self.folder / "counter.py").write_text(IMPORTS + source, encoding="utf-8")
        script = """
            "$0" -m venv --system-site-packages venv
            venv/bin/pip install "$1"
            venv/bin/shoal pack counter.py
            venv/bin/shoal module check counter.shoal
        """
        subprocess.run(["sh", "-ec", script, conda / "python", self.wheel], cwd=self.folder, check=True)


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs=bare_debian.pristine)
