"""Lets the build tree's `shoal` run Python modules, as the wheel's command does for its own program.

SHOAL_PYTHON_BRIDGE names the tree's bridge. SHOAL_TEST_PYTHON selects another interpreter than the system's.
"""

import hashlib
import json
import os
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
SDK = ROOT / "sdk" / "python"
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

import requirements  # noqa: E402

PACKAGES = ("msgspec==0.23.0", "packaging==26.4", "pytest==9.2.0")


def activate(*packages):
    """Sets this process's variables. Returns the Python of an environment below build/ with the packages."""
    words = [os.environ.get("SHOAL_TEST_PYTHON", "/usr/bin/python3"), *PACKAGES, *packages]
    name = "python-" + hashlib.sha256(" ".join(words).encode()).hexdigest()[:8]
    script = '"$1" -m venv "$0" && shift && "$0/bin/pip" install --quiet "$@"'
    python = requirements.fetched(name, lambda folder: ["sh", "-c", script, folder, *words]) / "bin/python"
    package = pathlib.Path(os.environ["SHOAL_PYTHON_BRIDGE"]).absolute().parent
    code = "import json, sys, shoal_launcher as launcher\n"
    code += "print(json.dumps(launcher.variables(sys.argv[1]) | launcher.conda_variables(sys.argv[2])))"
    program = os.environ.get("SHOAL_BINARY", "true")
    variables = subprocess.check_output([python, "-B", "-c", code, package, program], cwd=SDK)
    os.environ.update(json.loads(variables), PYTHONPATH=str(package.parent))
    return python


def pack(source, output):
    """Returns the path of the bundle. Requires: `activate` has been called."""
    words = [os.environ["PYSHOAL_PROGRAM"], "-P", "-m", "shoal._pack", source, "--output", output]
    return pathlib.Path(subprocess.check_output(words, text=True).strip())
