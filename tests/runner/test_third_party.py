"""Goal: CMake needs no network if the archives are there, and stops with advice if a source cannot be
downloaded, has another checksum, does not take its patch, or is too old.
Method: a project with a copy of deploy/third_party is configured with an npm that fails."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(sample NONE)
include(third_party/archives.cmake)
include(third_party/librdkafka.cmake)
"""


class ThirdParty(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "deploy/third_party", self.folder / "third_party")
        (self.folder / "CMakeLists.txt").write_text(PROJECT, encoding="utf-8")
        (self.folder / "npm").symlink_to(shutil.which("false"))

    def configure(self, status, *options):
        command = ["cmake", "-S", self.folder, "-B", self.folder / "build", *options]
        variables = {"PATH": f"{self.folder}:{os.environ['PATH']}", "PKG_CONFIG_PATH": self.folder}
        done = subprocess.run(command, env={**os.environ, **variables}, capture_output=True, text=True)
        self.assertEqual(status, done.returncode, done.stdout + done.stderr)
        return " ".join(done.stderr.split())

    def supply_archive(self):
        """Follows the advice."""
        advice = self.configure(1)
        self.assertRegex(advice, r"The download of .* failed .* npm pack @confluentinc/kafka-javascript@\d")
        archive = pathlib.Path(advice.partition("copy the result to ")[2].split()[0])
        original = pathlib.Path(os.environ["SHOAL_DOWNLOAD_DIR"], archive.name)
        if not original.exists():
            self.skipTest("this build uses the system's librdkafka")
        return pathlib.Path(shutil.copy(original, archive))

    def test_a_supplied_archive_is_patched(self):
        self.supply_archive()
        self.configure(0)
        (source,) = self.folder.glob("build/librdkafka/*/source/src/rdkafka_metadata.c")
        self.assertRegex(source.read_text("utf-8"), r"broker_cnt > 0\)\s+rd_kafka_metadata_decommission")

    def test_the_patches_do_not_become_a_fork(self):
        patches = (ROOT / "deploy/third_party/librdkafka").glob("*.patch")
        texts = [patch.read_text("utf-8") for patch in patches]
        self.assertLess(sum(text.count("\n") for text in texts), 150)
        lists = "".join(file.read_text("utf-8") for file in ROOT.glob("tests/kafka*/**/CMakeLists.txt"))
        tests = {f"kafka.{name}" for name in re.findall(r"shoal_kafka_test\((\w+)", lists)}
        tests.update(re.findall(r"shoal_test\((\w+)", lists))
        for text in texts:
            self.assertTrue(tests.intersection(re.findall(r"Test: ([\w.]*\w)", text)), text)

    def test_a_wrong_checksum(self):
        self.supply_archive().write_bytes(b"something else")
        self.assertRegex(self.configure(1), r"The SHA-256 of .* is \w{64}, not \w{64}.* copy the result to")

    def test_a_patch_that_no_longer_applies(self):
        self.supply_archive()
        self.configure(0)
        patch = self.folder / "third_party/librdkafka/empty_metadata.patch"
        patch.write_text(patch.read_text("utf-8").replace("(rk, md, rkb)", "(rk, md)"), encoding="utf-8")
        for _ in range(2):
            self.assertRegex(self.configure(1), r"empty_metadata\.patch does not apply .* Update the patch")

    def test_the_systems_library_is_refused_if_old_and_otherwise_warned_of(self):
        for version, status, said in (("2.8.0", 1, r"2\.10 or later.*SCRAM"), ("2.10.0", 0, "lack the fix")):
            text = f"Name: librdkafka\nDescription: the system's\nVersion: {version}\n"
            (self.folder / "rdkafka.pc").write_text(text, encoding="utf-8")
            self.assertRegex(self.configure(status, "-DSHOAL_SYSTEM_RDKAFKA=ON"), said)


if __name__ == "__main__":
    unittest.main()
