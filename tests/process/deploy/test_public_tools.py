"""Goal: Kubernetes and Prometheus accept the files in deploy/, and each alert fires when it should. Method:
kubernetes-validate from PyPI, and promtool. Only a long run installs and runs them."""

import pathlib
import shutil
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

from requirements import Missing, fetched, main_guard  # noqa: E402

VALIDATOR = "kubernetes-validate==1.37.0"


def validator():
    """The program, in a virtual environment below build/. Raises Missing."""
    script = '"$0" -m venv "$1" && "$1/bin/pip" install --quiet "$2"'
    name = VALIDATOR.replace("==", "-")
    folder = fetched(name, lambda folder: ["sh", "-c", script, sys.executable, folder, VALIDATOR])
    return folder / "bin" / "kubernetes-validate"


class PublicTools(unittest.TestCase):
    def run_in(self, folder, *command):
        done = subprocess.run(command, cwd=ROOT / "deploy" / folder, capture_output=True, text=True)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_the_manifests_are_valid(self):
        folder = ROOT / "deploy" / "kubernetes"
        files = set(folder.glob("*.yaml")) - {folder / "kustomization.yaml"}
        output = self.run_in("kubernetes", validator(), "--strict", *files)
        objects = sum(path.read_text().count("\nkind:") for path in files)
        self.assertEqual(objects, output.count(" passed "), output)

    def test_the_alerts_pass_their_tests(self):
        self.run_in("prometheus", "promtool", "test", "rules", "alerts-test.yaml")

    def test_the_scrape_configuration_is_valid(self):
        """Debian builds Prometheus without the service discovery that kubernetes.yaml needs."""
        self.run_in("prometheus", "promtool", "check", "config", "--syntax-only", "prometheus.yaml")


def needs():
    if shutil.which("promtool") is None:
        raise Missing("there is no promtool here (./dev test --long installs it)")
    validator()


if __name__ == "__main__":
    main_guard(unittest.main, needs)
