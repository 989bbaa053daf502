"""The build backend (PEP 517) with which pip builds the wheel of `./dev package` from the sources."""

import os
import pathlib
import shutil
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
SDK_ONLY = "To install only the Python SDK and its testkit, append #subdirectory=sdk/python to the URL."


def build_wheel(
    wheel_directory: str, config_settings: object = None, metadata_directory: object = None
) -> str:
    """Build the wheel, and return its name. No system package is installed."""
    if shutil.which("dpkg-query") is None:
        raise SystemExit(f"shoal: pip can build the host only on Debian or Ubuntu.\n{SDK_ONLY}")
    environment = os.environ | {"SHOAL_INSTALL_PACKAGES": "no"}
    environment.pop("PYTHONPATH", None)  # it isolates pip's interpreter, and the build runs the system's
    if subprocess.run([ROOT / "dev", "package", "--wheel"], env=environment).returncode != 0:
        raise SystemExit(f"shoal: the host was not built, for the reason above.\n{SDK_ONLY}")
    (wheel,) = (ROOT / "build/package").glob("shoal-*.whl")
    shutil.copy(wheel, wheel_directory)
    return wheel.name
