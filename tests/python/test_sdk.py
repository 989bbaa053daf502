"""Goal: the SDK works without a host. Method: runs the tests in unit/ with pytest."""

import os
import sys

import environment

python = environment.activate("attrs==26.2.0")
folder = environment.ROOT / "tests/python/unit"
os.execv(python, [python, "-B", "-m", "pytest", "--quiet", "-p", "no:cacheprovider", folder, *sys.argv[1:]])
