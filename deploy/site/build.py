"""Usage: build.py [ROOT]. Builds the manual of a checkout, by default this one, in its build/site."""

import hashlib
import os
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / "tests" / "kafka"))

from requirements import Missing, fetched  # noqa: E402

MERMAID = "mermaid@11.17.2"


def mkdocs():
    pins = HERE / "requirements.txt"
    name = "mkdocs-" + hashlib.sha256(pins.read_bytes()).hexdigest()[:8]
    script = '"$0" -m venv "$1" && "$1/bin/pip" install --quiet --requirement "$2"'
    folder = fetched(name, lambda to: ["sh", "-c", script, sys.executable, to, pins])
    return [folder / "bin/python", "-B", "-m", "mkdocs"]


def mermaid():
    file = "package/dist/mermaid.min.js"
    script = 'mkdir "$1" && cd "$1" && npm pack --loglevel=error "$0" && tar -xf *.tgz "$2" && rm *.tgz'
    return fetched(MERMAID.replace("@", "-"), lambda to: ["sh", "-c", script, MERMAID, to, file]) / file


def main(root=HERE.parents[1]):
    (HERE.parents[1] / "build").mkdir(exist_ok=True)
    root = pathlib.Path(root).resolve()
    try:
        command = [*mkdocs(), "build", "-f", HERE / "mkdocs.yml", "--site-dir", root / "build/site"]
        environment = {**os.environ, "SHOAL_DOCS": str(root / "docs"), "SHOAL_MERMAID": str(mermaid())}
    except Missing as missing:
        return str(missing)
    return subprocess.run(command, env=environment, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
