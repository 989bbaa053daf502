"""Goal: each task of `./dev` installs and builds only what it needs, and uses the right tree.
Method: a copy of `./dev` runs on a machine without packages, whose tools only record their arguments."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
# It builds the file `up-to-date`, and a dry run has work to do without that file.
NINJA = """case "$*" in
  *" -n "*) [ -e up-to-date ] && echo "ninja: no work to do." || echo "[1/1] Linking shoal" ;;
  *"release -j"*) touch up-to-date ;;
esac"""


class Packages(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        tools = ("apt-get", "cmake", "ninja", "build/release/shoal", "build/dev/shoal")
        scripts = {tool: f'echo {tool} "$@" >>calls' for tool in tools}
        scripts["ninja"] += f"\n{NINJA}"
        for tool, script in {**scripts, "dpkg-query": "exit 1", "sudo": '"$@"'}.items():
            (self.folder / tool).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / tool).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
            (self.folder / tool).chmod(0o755)
        for file in ("dev", "CMakePresets.json"):
            shutil.copy(ROOT / file, self.folder)
        for name in ("deploy", "tests"):
            (self.folder / name).symlink_to(ROOT / name)

    def calls_of(self, *task):
        """The calls of the tools, and what the task prints."""
        (self.folder / "calls").unlink(missing_ok=True)
        environment = {**os.environ, "PATH": f"{self.folder}:{os.environ['PATH']}"}
        done = subprocess.run([self.folder / "dev", *task], env=environment, capture_output=True, text=True)
        return (self.folder / "calls").read_text(encoding="utf-8") + done.stdout

    def test_a_demo_and_then_a_build(self):
        demo = self.calls_of("demo")
        self.assertRegex(demo, r"(?s)librocksdb-dev.*-DSHOAL_REGISTRY=OFF.*--component sdk.*dev/shoal demo")
        self.assertRegex(demo, r"unoptimized.*\./dev build")
        self.assertNotRegex(demo, r"libprotobuf|libprotoc|registry|plugins/all| g\+\+|ccache")
        self.assertRegex(self.calls_of("build"), r"(?s)libprotoc-dev.*-DSHOAL_REGISTRY=ON.*plugins/all")

    def test_only_the_package_needs_the_headers_of_python(self):
        for task in ("demo", "build"):
            self.assertNotRegex(self.calls_of(task), "python3-dev|shoal_python")
        self.assertRegex(self.calls_of("package"), "(?s)libpython3-dev.*shoal_python")

    def test_the_demo_uses_the_release_build_only_while_that_is_up_to_date(self):
        self.calls_of("build")
        demo = self.calls_of("demo")
        self.assertIn("build/release/shoal demo", demo)
        self.assertNotRegex(demo, "build/dev|unoptimized")
        (self.folder / "up-to-date").unlink()
        self.assertIn("build/dev/shoal demo", self.calls_of("demo"))
        self.assertTrue((self.folder / "build/bin/shoal").samefile(self.folder / "build/dev/shoal"))

    def test_the_quick_tier_needs_fewer_packages_than_the_gate(self):
        quick, gate = self.calls_of("test"), self.calls_of("test", "--gate")
        self.assertRegex(quick, r"(?s)maven.*--preset dev")
        self.assertNotRegex(quick, r"libc\+\+|kcat|xgboost|--preset (release|asan)")
        self.assertRegex(gate, r"(?s)kcat.*xgboost.*--preset release.*--preset asan")
        self.assertNotIn("build/dev", gate)

    def test_the_quick_tier_uses_the_release_build_only_while_that_is_up_to_date(self):
        self.calls_of("build")
        quick = self.calls_of("test")
        self.assertRegex(quick, "-DSHOAL_TESTS=ON .*build/release")
        self.assertNotRegex(quick, "build/dev|--preset dev")
        (self.folder / "up-to-date").unlink()
        self.assertIn("--preset dev", self.calls_of("test"))

    def test_benchmarks_and_packages_never_use_the_unoptimized_tree(self):
        for task in (("bench", "--help"), ("package",)):
            calls = self.calls_of(*task)
            self.assertIn("build/release -j", calls)
            self.assertNotIn("build/dev", calls)


if __name__ == "__main__":
    unittest.main()
