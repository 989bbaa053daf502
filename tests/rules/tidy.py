"""Runs clang-tidy over the sources of a configured build, several at a time; exit 1 on any finding.

Tests are left out: they prove themselves by running, and reading their headers takes as long as all the
rest. The sources of a group are looked at as one file, so that the libraries' headers are gone through once.
A clean group is checked again only when its sources or flags, a header of the project, the checks or
clang-tidy have changed. Checkouts share these results, as they share their objects through ccache.
"""

import argparse
import concurrent.futures
import hashlib
import json
import os
import pathlib
import shlex
import subprocess
import sys
import time

from tree import Tree

ROOT = pathlib.Path(__file__).resolve().parents[2]
TOOL = ROOT / "build/style/bin/clang-tidy"
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "shoal-lint")
# Warnings do not stop a user's build, and the compiler reports none in precompiled headers.
WARNINGS = ("-Wall", "-Wextra", "-Wpedantic", "-Wshadow", "-Wconversion", "-Wno-sign-conversion")
# This clang rejects the compile-time format checks in spdlog's headers. The compilers make those checks.
# It also reports that std::stable_sort of libstdc++ 12 calls a deprecated function.
OPTIONS = (*WARNINGS, "-DFMT_CONSTEVAL=", "-Wno-deprecated-declarations")
FOLDERS = ("sdk", "cluster", "journal", "host", "plugins")
# A source is in the first group with whose paths it begins. A module is a group by itself.
GROUPS = {
    "core": ("cluster/", "journal/", "host/kafka/", "host/engine/", "host/modules/"),
    "front": ("host/api/", "host/command/", "host/http/"),
    "host": ("host/",),
    "connect": ("plugins/registry/connect.cpp",),
}


def group_of(source):
    path = source.relative_to(ROOT)
    named = (name for name, begins in GROUPS.items() if str(path).startswith(begins))
    return next(named, path.parent.name)


def groups(build, only):
    """By name: the sources, and the flags of all their commands that clang-tidy needs."""
    found = {}
    for command in json.loads((build / "compile_commands.json").read_text(encoding="utf-8")):
        source = pathlib.Path(command["file"]).resolve()
        if is_own(source) and (not only or any(part in str(source) for part in only)):
            sources, flags = found.setdefault(group_of(source), ([], {}))
            sources.append(source)
            words = shlex.split(command["command"].replace("-isystem ", "-isystem"))
            flags.update((word, None) for word in words if word.startswith(("-D", "-I", "-isystem", "-std")))
    return found


def is_own(path):
    if path.suffix != ".cpp" or not path.is_relative_to(ROOT):
        return False
    return path.relative_to(ROOT).parts[0] in FOLDERS


def shared_digest():
    """Of everything that can change what clang-tidy says of any source."""
    digest = hashlib.sha256((ROOT / ".clang-tidy").read_bytes())
    digest.update(subprocess.check_output([TOOL, "--version"]))
    for path, text in sorted(Tree.read(ROOT).ending(".hpp", ".h").items()):
        if path.startswith(FOLDERS):
            digest.update(path.encode() + text.encode())
    return digest.hexdigest()


def look_at(path, sources, flags, shared):
    """(path, seconds, findings); no findings is an empty text."""
    inputs = " ".join([shared, *OPTIONS, *flags, *map(str, sources)])
    digest = hashlib.sha256(inputs.replace(str(ROOT), "").encode())
    for source in sources:
        digest.update(source.read_bytes())
    stamp = CACHE / digest.hexdigest()
    if stamp.exists():
        return path, 0.0, ""
    start = time.monotonic()
    path.write_text("".join(f'#include "{source}"\n' for source in sources), encoding="utf-8")
    done = subprocess.run([TOOL, "--quiet", path, "--", *OPTIONS, *flags], capture_output=True, text=True)
    seconds = time.monotonic() - start
    if done.returncode == 0:
        stamp.touch()
        return path, seconds, ""
    return path, seconds, done.stdout + done.stderr


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--times", action="store_true", help="print how long each group took")
    parser.add_argument("only", nargs="*", help="parts of paths to look at; all where none is given")
    arguments = parser.parse_args()
    build = arguments.build.resolve()
    folder = build / "tidy"
    folder.mkdir(exist_ok=True)
    CACHE.mkdir(parents=True, exist_ok=True)
    wanted = groups(build, arguments.only)
    shared = shared_digest()
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        looks = pool.map(lambda name: look_at(folder / f"{name}.cpp", *wanted[name], shared), wanted)
        for path, seconds, findings in looks:
            if findings:
                failed += 1
                print(findings.strip())
            if arguments.times and seconds:
                print(f"{seconds:6.1f} s  {path.relative_to(build.parent)}", flush=True)
    count = sum(len(sources) for sources, _ in wanted.values())
    print(f"clang-tidy: {count} sources in {len(wanted)} files, {failed} of them with findings")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
