"""Goal: the C++ modules in the previous release's manual, template and examples compile with this SDK.
Method: they are taken from the Git history, each version of a page's files as its reader would save it."""

import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from previous_release import COMMIT, ROOT, requirements

sys.path.insert(0, str(ROOT / "tests" / "docs"))

import pages

SAVED = re.compile(rf"cat > (\S+\.[ch]pp) <<'{pages.END_OF_FILE}'\n(.*){pages.END_OF_FILE}\n", re.S)
COMPILER = [os.environ.get("CXX", "c++"), "-std=c++20", "-I", ROOT / "sdk" / "include"]
COMPILER += ["-DSHOAL_COMPILED_CODEC_JSON", "-DSHOAL_COMPILED_CODEC_MSGPACK"]
NEEDS_LIBRARY = re.compile(r'#include ("(?!shoal/)|<\S+\.h>)')


def require_history():
    if subprocess.run(["git", "-C", ROOT, "cat-file", "-e", COMMIT], check=False).returncode != 0:
        raise requirements.Missing("the previous release's commit: run `git fetch --unshallow`")


def modules_in(release):
    """Yields the name and the text of each source that needs only the SDK."""
    for page in sorted(release.glob("docs/**/*.md")):
        for step in pages.steps(pages.in_language(page.read_text(encoding="utf-8"), "C++")):
            if saved := SAVED.fullmatch(step.commands):
                yield f"{page.relative_to(release)}: {saved[1]}", saved[2]
    for source in sorted([*release.glob("sdk/template/*.cpp"), *release.glob("plugins/*/*.cpp")]):
        yield str(source.relative_to(release)), source.read_text(encoding="utf-8")


class PreviousManual(unittest.TestCase):
    def test_its_modules_compile(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-manual-")))
        archive = subprocess.check_output(
            ["git", "-C", ROOT, "archive", COMMIT, "docs", "plugins", "sdk/template"]
        )
        subprocess.run(["tar", "-xC", folder], input=archive, check=True)
        modules = [
            one for one in modules_in(folder) if "SHOAL_MODULE" in one[1] and not NEEDS_LIBRARY.search(one[1])
        ]
        self.assertGreater(len(modules), 30)
        # Nearly all of them include this header first or second.
        header = folder / "sdk.hpp"
        header.write_text('#include "shoal/shoal.hpp"\n', encoding="utf-8")
        subprocess.run([*COMPILER, "-x", "c++-header", header, "-o", f"{header}.gch"], check=True)

        def errors_of(module):
            command = [*COMPILER, "-include", header, "-fsyntax-only", "-x", "c++", "-"]
            done = subprocess.run(command, input=module[1], text=True, capture_output=True, check=False)
            return f"{module[0]}:\n{done.stderr}" if done.returncode != 0 else ""

        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            self.assertEqual("", "".join(pool.map(errors_of, modules)))


if __name__ == "__main__":
    requirements.main_guard(unittest.main, require_history)
