"""Lets the build tree's `shoal` run Python modules, as the wheel's command does for its own program.

SHOAL_PYTHON_BRIDGE names the tree's bridge. SHOAL_TEST_PYTHON selects another interpreter than `python3`.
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
NEWEST = "3.15"
PROBE = """
import os, platform, sys, shoal_launcher
assert sys.version_info >= (3, 11)
print(os.path.realpath(sys.executable))
print(platform.python_version())
print(shoal_launcher.variables("")["PYSHOAL_LIBRARY"])
"""
# About half of the packages' code is their own tests and Pygments' lexers, which need no bytecode. Like pip,
# this ignores a file that does not compile.
INSTALL = """
"$1" -m venv "$0" && shift && "$0/bin/pip" install --quiet --no-compile "$@" || exit
"$0/bin/python" -m compileall -qq -x '/site-packages/.*/(tests|lexers)/' "$0/lib" || true
"""
# The SDK gets bytecode, as from pip. With PYTHONDONTWRITEBYTECODE, every process would compile it again.
PREPARE = """
import compileall, json, sys, shoal_launcher as launcher
compileall.compile_dir(sys.argv[1], quiet=2)
print(json.dumps(launcher.variables(sys.argv[1]) | launcher.conda_variables(sys.argv[2])))
"""


def interpreter(has_host):
    """The real path and the version of the Python to test. Its command may be a version manager's script.

    A host needs Python's shared library. Tests without a host prefer NEWEST, which may lack that.
    """
    if chosen := os.environ.get("SHOAL_TEST_PYTHON"):
        return subprocess.check_output([chosen, "-B", "-c", PROBE], cwd=SDK, text=True).splitlines()[:2]
    candidates = [] if has_host else [(f"python{NEWEST}", {"PYENV_VERSION": NEWEST})]
    for command, variables in [*candidates, ("python3", {}), (sys.executable, {})]:
        words = ["env", command, "-B", "-c", PROBE]
        done = subprocess.run(words, cwd=SDK, env=os.environ | variables, capture_output=True, text=True)
        if done.returncode == 0:
            path, version, library = done.stdout.splitlines()
            if not has_host or os.path.exists(library):
                return path, version
    raise requirements.Missing("no Python here has its shared library (./dev test installs Debian's)")


def activate(*packages, has_host=True):
    """Sets this process's variables. Returns the Python of an environment below build/ with the packages."""
    path, version = interpreter(has_host)
    print(f"testing with Python {version}", file=sys.stderr, flush=True)
    words = [path, *PACKAGES, *packages]
    name = f"python-{version}-" + hashlib.sha256(" ".join(words).encode()).hexdigest()[:8]
    python = requirements.fetched(name, lambda folder: ["sh", "-c", INSTALL, folder, *words]) / "bin/python"
    package = pathlib.Path(os.environ["SHOAL_PYTHON_BRIDGE"]).absolute().parent
    program = os.environ.get("SHOAL_BINARY", "true")
    variables = subprocess.check_output([python, "-B", "-c", PREPARE, package, program], cwd=SDK)
    os.environ.update(json.loads(variables), PYTHONPATH=str(package.parent))
    return python


def pack(source, output):
    """Returns the path of the bundle. Requires: `activate` has been called."""
    words = [os.environ["PYSHOAL_PROGRAM"], "-P", "-m", "shoal._pack", source, "--output", output]
    return pathlib.Path(subprocess.check_output(words, text=True).strip())
