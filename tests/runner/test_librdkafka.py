"""Goal: a build stops with advice if librdkafka cannot be downloaded, has another checksum, or is too old.
Method: a copy of `./dev` runs with an npm that misbehaves, and CMake is shown an old library."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Librdkafka(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def refusal(self, *command, **variables):
        done = subprocess.run(command, env={**os.environ, **variables}, capture_output=True, text=True)
        self.assertEqual(1, done.returncode, done.stdout + done.stderr)
        return " ".join(done.stderr.split())

    def build_without_npm(self):
        (self.folder / "npm").unlink(missing_ok=True)
        (self.folder / "npm").symlink_to(shutil.which("false"))
        dev = shutil.copy(ROOT / "dev", self.folder)
        return self.refusal(dev, "build", PATH=f"{self.folder}:{os.environ['PATH']}", SHOAL_LIBRDKAFKA="")

    def test_a_failed_download_and_then_a_wrong_file(self):
        said = self.build_without_npm()
        self.assertRegex(said, "the download of librdkafka .* failed .* SHOAL_LIBRDKAFKA")
        (self.folder / said.partition("copy the file to ")[2].split()[0]).write_bytes(b"something else")
        self.assertRegex(self.build_without_npm(), "the SHA-256 of .* is not .* SHOAL_LIBRDKAFKA")

    def test_cmake_refuses_an_old_version(self):
        text = "Name: librdkafka\nDescription: an old one\nVersion: 2.8.0\n"
        (self.folder / "rdkafka.pc").write_text(text, encoding="utf-8")
        said = self.refusal("cmake", "-S", ROOT, "-B", self.folder / "build", PKG_CONFIG_PATH=self.folder)
        self.assertRegex(said, r"needs librdkafka 2\.10 or later.*SCRAM")


if __name__ == "__main__":
    unittest.main()
