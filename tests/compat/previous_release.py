"""Builds the previous release from the Git history, unoptimized, with test modules that use its SDKs."""

import fcntl
import os
import pathlib
import re
import shlex
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

import requirements  # noqa: E402

NAME = "0.3.0"
COMMIT = "68ad729968b75bf2b5625c534b8243dd88f2f95b"
VERSION = 3  # its highest cluster version
SOURCE = ROOT / "build" / f"shoal-{COMMIT[:8]}"
TREE = SOURCE / "build" / "release"
PROGRAM = TREE / "shoal"
MODULES = [TREE / "test-modules/durable.so", TREE / "test-modules/bank.so", TREE / "modules/compat_meter.so"]
SHELF = TREE / "modules/compat_shelf.so"
ROUNDS = TREE / "modules/rounds.so"
BRIDGE = TREE / "python/shoal/_bridge.abi3.so"
LAUNCHER = TREE / "launcher"  # runs the program with the release's Python package
OPTIONS = ["-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_CXX_FLAGS_DEBUG=-O0", "-DSHOAL_TESTS=ON"]


def share_librdkafka():
    """An environment in which the release finds the librdkafka of the current build."""
    libraries = subprocess.check_output(["ldd", os.environ["SHOAL_BINARY"]], text=True)
    library = pathlib.Path(re.search(r"librdkafka\S* => (.*) \(", libraries)[1])
    (SOURCE / "librdkafka.so.1").write_bytes(library.read_bytes())
    (SOURCE / "librdkafka.so").write_bytes(library.read_bytes())
    package = f"libdir={SOURCE}\nName: rdkafka\nDescription:\nVersion: 2.10\nLibs: -L{SOURCE} -lrdkafka\n"
    (SOURCE / "rdkafka.pc").write_text(package, encoding="utf-8")
    headers = library.parents[1] / "include"
    return {**os.environ, "PKG_CONFIG_PATH": str(SOURCE), "CPLUS_INCLUDE_PATH": str(headers)}


def build():
    """Continues an interrupted build, and keeps a finished one. Raises Missing."""
    script = 'mkdir "$2" && git -C "$0" archive "$1" | tar -xC "$2"'
    try:
        requirements.fetched(SOURCE.name, lambda to: ["sh", "-c", script, ROOT, COMMIT, to])
    except requirements.Missing as missing:
        raise requirements.Missing(f"{missing}\nUse a full clone, or run `git fetch --unshallow`.") from None
    with open(SOURCE / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if LAUNCHER.exists():
            return
        environment = share_librdkafka()
        targets = [file.relative_to(TREE) for file in (PROGRAM, BRIDGE, SHELF, ROUNDS, *MODULES)]
        ninja = ["ninja", "-C", TREE, f"-j{len(os.sched_getaffinity(0))}", *targets]
        for command in (["cmake", "--preset", "release", *OPTIONS], ninja):
            subprocess.run(command, cwd=SOURCE, env=environment, check=True)
        variables = shlex.join([f"PYSHOAL_BRIDGE={BRIDGE}", f"PYTHONPATH={BRIDGE.parents[1]}"])
        LAUNCHER.touch(0o755)
        LAUNCHER.write_text(f'#!/bin/sh\nexec env {variables} {shlex.quote(str(PROGRAM))} "$@"\n', "utf-8")


if __name__ == "__main__":
    requirements.main_guard(lambda: print(PROGRAM), needs=build)
