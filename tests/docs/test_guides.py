"""test_guides.py cpp|python FOLDER|PAGE...: the examples succeed, and print what their pages show.

One shell session follows the setup page, and then each page that links to it. This tree's program, SDK and
Python package take the place of the setup's first section. A page without tabs counts as C++, unless it packs
a Python module.
"""

import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile

import session
from pages import TAB, in_language, section, steps

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETUP = ROOT / "docs/guide/setup.md"
LANGUAGES = {"cpp": "C++", "python": "Python"}
sys.path.append(str(ROOT / "tests/python"))

import environment  # noqa: E402
import recipes  # noqa: E402
from postgres import Postgres  # noqa: E402


def examples(language, paths):
    """The steps of each page that has an example in this language."""
    for page in (page for path in paths for page in (sorted(path.glob("*.md")) or [path])):
        text = page.read_text(encoding="utf-8")
        languages = {tab[1] for tab in TAB.finditer(text)} or {"Python" if "shoal pack" in text else "C++"}
        if "setup.md)" in text and language in languages:
            yield steps(in_language(text, language))


def main(language, *paths):
    programs = [pathlib.Path(os.environ["SHOAL_BINARY"])]
    followed = [step for of_page in examples(language, map(pathlib.Path, paths)) for step in of_page]
    assert followed, "no page has an example"
    has_database = any("import asyncpg" in step.commands for step in followed)
    if language == "Python":
        packages = recipes.PACKAGES if has_database else ("prometheus_client==0.27.0",)
        programs.insert(0, environment.activate(*packages))
    os.environ["PATH"] = os.pathsep.join([*(str(one.parent) for one in programs), os.environ["PATH"]])
    setup = in_language(SETUP.read_text(encoding="utf-8"), language)
    database = Postgres() if has_database else contextlib.nullcontext()
    with database, tempfile.TemporaryDirectory(prefix="shoal-docs-") as home:
        sdk = os.environ["CMAKE_PREFIX_PATH"] = f"{home}/sdk"
        install = ["cmake", "--install", programs[-1].parent, "--component", "sdk", "--prefix", sdk]
        subprocess.run(install, stdout=subprocess.DEVNULL, check=True)
        prepared = steps(setup.replace(section(setup, "Get Shoal"), "\n"))
        session.check(prepared + followed, ROOT, pathlib.Path(home))


if __name__ == "__main__":
    main(LANGUAGES[sys.argv[1]], *sys.argv[2:])
