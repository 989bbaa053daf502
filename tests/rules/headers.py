"""Each header compiles alone: through ccache, several at a time.

Headers share a unit where each one includes the one before it, directly or not. So no header sees more than
it includes itself, and what they have in common is read once. A unit that fails is tried header by header.

By clang, which reads them in two thirds of the time; its warnings are not asked for. A header that a source
or a unit test includes before all others compiles alone with it wherever somebody builds preset debug,
which takes the sources one by one: it is left out, but for SHOAL_TEST_LONG=1.
"""

import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess

from layers import includes
from tree import Violation

FOLDERS = ("sdk/", "cluster/", "journal/", "host/", "plugins/")
# What an #include of the project is relative to.
INCLUDED_FROM = ("", "sdk/base/", "sdk/include/", "sdk/testkit/")
FLAGS = ["-w", "-O0", "-g0"]


def include_flags(build):
    """Every include folder that the build uses, once, in its order."""
    commands = json.loads((pathlib.Path(build) / "compile_commands.json").read_text(encoding="utf-8"))
    found = []
    for command in commands:
        words = shlex.split(command["command"])
        for index, word in enumerate(words):
            flag = None
            if word == "-isystem":
                flag = ("-isystem", words[index + 1])
            elif word.startswith("-I") and len(word) > 2:
                flag = (word,)
            if flag and flag not in found:
                found.append(flag)
    return [word for flag in found for word in flag]


def languages(path):
    """A header of the ABI is C11 and C++20; every other one is C++20."""
    is_abi = path.startswith("sdk/include/shoal/abi/")
    return (
        (("c", "clang", "-std=c11"), ("cpp", "clang++", "-std=c++20"))
        if is_abi
        else (("cpp", "clang++", "-std=c++20"),)
    )


def first_included(tree):
    """Headers that some source includes before all others."""
    found = set()
    for path, text in tree.ending(".cpp").items():
        first = re.search(r'^#include ["<](.*)[">]', text, re.MULTILINE)
        if first and path.startswith((*FOLDERS, "tests/unit/")) and not path.startswith("sdk/template/"):
            found.update(folder + first.group(1) for folder in INCLUDED_FROM)
    return found


def read_with(texts, path):
    """The header, and those of the project that it includes, directly or not."""
    found, waiting = {path}, [path]
    while waiting:
        names = [target for _, target, quoted in includes(texts[waiting.pop()]) if quoted]
        new = ({folder + name for name in names for folder in INCLUDED_FROM} & texts.keys()) - found
        found |= new
        waiting += new
    return found


def chains(tree, paths):
    """The headers in lists, in which each one includes those before it and has their languages."""
    texts = tree.ending(".hpp", ".h")
    read = {path: read_with(texts, path) for path in paths}
    found = []
    for path in sorted(paths, key=lambda one: -len(read[one])):
        fitting = [one for one in found if read[path] < read[one[0]] and languages(path) == languages(one[0])]
        if fitting:
            min(fitting, key=lambda one: len(read[one[0]])).insert(0, path)
        else:
            found.append([path])
    return found


def compile_chain(root, chain, scratch, flags):
    found = []
    path = chain[-1]
    for ending, compiler, standard in languages(path):
        source = scratch / (path.replace("/", "__") + "." + ending)
        text = "".join(f'#include "{root / one}"\n' for one in chain)
        if not source.exists() or source.read_text(encoding="utf-8") != text:
            source.write_text(text, encoding="utf-8")
        launcher = ["ccache"] if shutil.which("ccache") else []
        command = [*launcher, compiler, standard, *FLAGS, *flags, "-c", str(source), "-o", str(source) + ".o"]
        done = subprocess.run(command, capture_output=True, text=True, cwd=scratch)
        if done.returncode != 0:
            found.append(Violation("header-alone", path, 1, done.stderr.strip()[:2000]))
    if found and len(chain) > 1:
        return [violation for one in chain for violation in compile_chain(root, [one], scratch, flags)]
    return found


def check(tree, root, build, scratch):
    root, scratch = pathlib.Path(root).resolve(), pathlib.Path(scratch).resolve()
    scratch.mkdir(parents=True, exist_ok=True)
    flags = [f"-I{root}", *include_flags(build)]
    proved = set() if os.environ.get("SHOAL_TEST_LONG") else first_included(tree)
    paths = [p for p in sorted(tree.ending(".hpp", ".h")) if p.startswith(FOLDERS) and p not in proved]
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = pool.map(lambda chain: compile_chain(root, chain, scratch, flags), chains(tree, paths))
        return [violation for result in results for violation in result]
