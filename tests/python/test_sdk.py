"""Goal: the SDK works without a host. Method: runs the tests in unit/ with pytest."""

import os
import sys

import environment

python = environment.activate(
    "attrs==26.2.0",
    "httpx==0.29.0",
    "hypothesis==6.179.0",
    "numpy==2.6.0; python_version >= '3.12'",
    "numpy==2.4.6; python_version < '3.12'",
    "pandas==3.1.2",
    "prometheus_client==0.27.0",
    "pydantic==2.14.4",
    "tzdata==2026.6",
    has_host=False,
)
folder = environment.ROOT / "tests/python/unit"
os.execv(python, [python, "-B", "-m", "pytest", "--quiet", "-p", "no:cacheprovider", folder, *sys.argv[1:]])
