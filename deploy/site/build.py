"""Usage: build.py [ROOT]. Builds the manual of a checkout, by default this one, in its build/site."""

import hashlib
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / "tests" / "kafka"))

import search_terms  # noqa: E402
from requirements import Missing, fetched  # noqa: E402

MERMAID = "mermaid@13.0.0"


def python():
    pins = HERE / "requirements.txt"
    name = "site-tools-" + hashlib.sha256(pins.read_bytes()).hexdigest()[:8]
    script = '"$0" -m venv "$1" && "$1/bin/pip" install --quiet --requirement "$2"'
    folder = fetched(name, lambda to: ["sh", "-c", script, sys.executable, to, pins])
    return [folder / "bin/python", "-B"]


def mermaid():
    file = "package/dist/mermaid.min.js"
    script = 'mkdir "$1" && cd "$1" && npm pack --loglevel=error "$0" && tar -xf *.tgz "$2" && rm *.tgz'
    return fetched(MERMAID.replace("@", "-"), lambda to: ["sh", "-c", script, MERMAID, to, file]) / file


def zensical(project):
    """Builds the project. If that fails, returns the messages, without their colours."""
    command = [*python(), "-m", "zensical", "build", "-f", project / "zensical.yml"]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode == 0:
        return None
    messages = re.sub(r"(?s)Traceback .*because --strict.*", "", re.sub(r"\x1b\[[\d;]*m", "", done.stdout))
    return f"{messages}Zensical has failed. Line numbers refer to the converted pages."


def main(root=HERE.parents[1]):
    (HERE.parents[1] / "build").mkdir(exist_ok=True)
    root = pathlib.Path(root).resolve()
    (root / "build").mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="shoal-site-") as folder:
        project = pathlib.Path(folder)
        try:
            stage = [*python(), HERE / "stage.py", root, project, mermaid()]
        except Missing as missing:
            return str(missing)
        if subprocess.run(stage, check=False).returncode != 0:
            return 1
        if problems := zensical(project):
            return problems
        search_terms.add_to(project / "site/search.json")
        shutil.rmtree(root / "build/site", ignore_errors=True)
        shutil.move(project / "site", root / "build/site")
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
