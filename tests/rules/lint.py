"""Runs ruff, mypy, ShellCheck and Biome over the files that are not in unlinted.txt; exit 1 on any finding.

It runs in the virtual environment of requirements.txt, which `./dev lint` creates.
"""

import argparse
import os
import pathlib
import re
import subprocess
import sys

import biome
from tree import project_files

ROOT = pathlib.Path(__file__).resolve().parents[2]
TOOLS = pathlib.Path(sys.prefix)
UNLINTED = "tests/rules/unlinted.txt"
LANGUAGES = {".py": "python", ".pyi": "python", ".sh": "shell", ".js": "javascript", ".mjs": "javascript"}
INTERPRETERS = {"python3": "python", "sh": "shell", "bash": "shell"}
SDK = "sdk/python/"
# mypy checks these programs together with the SDK, which tests the SDK's types.
SDK_USERS = ("sdk/python/template", "tests/python/unit/cards.py", "tests/python/mistakes.py")


def language_of(file: pathlib.Path) -> str | None:
    if file.suffix:
        return LANGUAGES.get(file.suffix)
    with open(file, "rb") as stream:
        shebang = re.match(r"#!\S*/(?:env +)?(\w+)", stream.readline(100).decode(errors="replace"))
    return INTERPRETERS.get(shebang[1]) if shebang else None


def entries(text: str) -> set[str]:
    return {line for line in text.splitlines() if line and not line.startswith("#")}


class Linters:
    """The checks of the project in `root`. Each prints its findings, and returns whether there are none."""

    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.languages = {path: language_of(root / path) for path in project_files(root)}
        self.unlinted = entries((root / UNLINTED).read_text(encoding="utf-8"))

    def files(self, language: str) -> list[str]:
        return [path for path, its in self.languages.items() if its == language and path not in self.unlinted]

    def run(self, command: list[str | pathlib.Path], files: list[str], **variables: str) -> bool:
        environment = {**os.environ, **variables}
        return not files or subprocess.run([*command, *files], cwd=self.root, env=environment).returncode == 0

    def run_ruff(self, *words: str) -> bool:
        options = ["--quiet", "--no-cache", "--config=ruff.toml"]
        return self.run([TOOLS / "bin/ruff", *words, *options], self.files("python"))

    def unlinted_on_main(self) -> set[str] | None:
        """The list where this branch left `main`, or None if Git does not have it."""
        if not (self.root / ".git").exists():  # an unpacked archive may lie within another repository
            return None
        options = {"cwd": self.root, "capture_output": True, "text": True}
        for main in ("main", "origin/main"):
            if base := subprocess.run(["git", "merge-base", "HEAD", main], **options).stdout.strip():
                shown = subprocess.run(["git", "show", f"{base}:{UNLINTED}"], **options)
                return entries(shown.stdout) if shown.returncode == 0 else None
        return None

    def check_list(self) -> bool:
        stale = {path for path in self.unlinted if not self.languages.get(path)}
        on_main = self.unlinted_on_main()
        added = set() if on_main is None else self.unlinted - on_main
        for path in sorted(stale):
            print(f"{UNLINTED}: remove {path}: there is no such source file", flush=True)
        for path in sorted(added):
            print(f"{UNLINTED}: remove {path}: the list only shrinks", flush=True)
        return not stale and not added

    def check_ruff(self) -> bool:
        return all([self.run_ruff("check"), self.run_ruff("format", "--diff")])

    def check_mypy(self) -> bool:
        # Scripts of different folders may have the same name, so each folder has its own run.
        groups = {SDK: [path for path in SDK_USERS if (self.root / path).exists()]}
        for path in self.files("python"):
            if not path.startswith(("tests/", *SDK_USERS)):
                groups.setdefault(SDK if path.startswith(SDK) else os.path.dirname(path), []).append(path)
        command = [TOOLS / "bin/mypy", "--strict", "--no-error-summary", "--cache-dir=build/mypy"]
        command.append("--follow-imports=silent")  # an imported file may be in the list
        return all([self.run(command, files, MYPYPATH=SDK) for files in groups.values()])

    def check_shellcheck(self) -> bool:
        return self.run(["shellcheck", "--norc", "--external-sources"], self.files("shell"))

    def check_biome(self) -> bool:
        return self.run([biome.program(TOOLS), "lint", "--error-on-warnings"], self.files("javascript"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", type=pathlib.Path, default=ROOT)
    parser.add_argument("--format", action="store_true", help="formats the Python files instead")
    arguments = parser.parse_args()
    linters = Linters(arguments.root)
    if arguments.format:
        return 0 if linters.run_ruff("check", "--select=I", "--fix") and linters.run_ruff("format") else 1
    checks = {
        "unlinted.txt": linters.check_list,
        "ruff": linters.check_ruff,
        "mypy": linters.check_mypy,
        "ShellCheck": linters.check_shellcheck,
        "Biome": linters.check_biome,
    }
    failed = [name for name, check in checks.items() if not check()]
    print(f"lint: failed checks: {', '.join(failed) or 'none'}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
