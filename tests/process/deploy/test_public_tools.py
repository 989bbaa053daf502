"""Goal: Prometheus accepts the files in deploy/prometheus, and each alert fires when it should. Method:
promtool. Only a long run installs and runs it."""

import pathlib
import shutil
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

from requirements import Missing, main_guard  # noqa: E402


class PublicTools(unittest.TestCase):
    def promtool(self, *arguments):
        folder = ROOT / "deploy" / "prometheus"
        done = subprocess.run(["promtool", *arguments], cwd=folder, capture_output=True, text=True)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)

    def test_the_alerts_pass_their_tests(self):
        self.promtool("test", "rules", "alerts-test.yaml")

    def test_the_scrape_configuration_is_valid(self):
        """Debian's build cannot discover pods, so tests/kubernetes runs kubernetes.yaml with another."""
        self.promtool("check", "config", "--syntax-only", "prometheus.yaml")


def needs():
    if shutil.which("promtool") is None:
        raise Missing("there is no promtool here (./dev test --long installs it)")


if __name__ == "__main__":
    main_guard(unittest.main, needs)
