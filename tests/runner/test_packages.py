"""Goal: the demo neither installs libprotobuf nor builds the module registry, and a build does both.
Method: a copy of `./dev` runs on a machine without packages, whose tools only record their arguments."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Packages(unittest.TestCase):
    def test_a_demo_and_then_a_build(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "build/release").mkdir(parents=True)
        tools = ("apt-get", "cmake", "ninja", "build/release/shoal")
        scripts = {tool: f'echo {tool} "$@" >>calls' for tool in tools}
        for tool, script in {**scripts, "dpkg-query": "exit 1", "sudo": '"$@"'}.items():
            (folder / tool).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
            (folder / tool).chmod(0o755)
        for file in ("dev", "CMakePresets.json"):
            shutil.copy(ROOT / file, folder)
        environment = {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}", "SHOAL_LIBRDKAFKA": "/usr"}

        def calls_of(task):
            (folder / "calls").unlink(missing_ok=True)
            subprocess.run([folder / "dev", task], env=environment, check=True, stdout=subprocess.DEVNULL)
            return (folder / "calls").read_text(encoding="utf-8")

        demo = calls_of("demo")
        self.assertRegex(demo, r"(?s)librocksdb-dev.*-DSHOAL_REGISTRY=OFF.*shoal demo")
        self.assertNotRegex(demo, r"libprotobuf|libprotoc|registry|plugins/all")
        self.assertRegex(calls_of("build"), r"(?s)libprotoc-dev.*-DSHOAL_REGISTRY=ON.*plugins/all")


if __name__ == "__main__":
    unittest.main()
