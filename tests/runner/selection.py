"""Finds the tests of a configured tree that match a pattern, and the targets that they need."""

import dataclasses
import json
import os
import pathlib
import re
import subprocess
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
PRODUCT = ("host/all", "plugins/all")
CASE = re.compile(r"^(?:TYPED_)?TEST(?:_[FP])?\(\s*(\w+),\s*(\w+)\)", re.M)


@dataclasses.dataclass
class Test:
    """An entry of ctest."""

    number: int
    name: str
    labels: set
    source: str  # the file of its GoogleTest cases; empty for a script
    command: list
    needs: set  # the paths that it needs built
    needs_broker: bool
    timeout_s: float

    def cases(self):
        return CASE.findall((ROOT / self.source).read_text(encoding="utf-8")) if self.source else []


def output(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def paths(words):
    return {os.path.realpath(word) for word in words if word.startswith("/")}


def named_by(words):
    """A test that names a module may also load the other modules of its folder."""
    return paths(words) | {os.path.dirname(file) for file in paths(words) if file.endswith(".so")}


def tests_of(tree):
    # In the tree itself, ctest would overwrite the log of a run.
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "CTestTestfile.cmake").write_text(f'subdirs("{tree}")', encoding="utf-8")
        listing = output("ctest", "--test-dir", folder, "--show-only=json-v1")
    found = []
    for entry in json.loads(listing)["tests"]:
        has = {one["name"]: one["value"] for one in entry["properties"]}
        environment = dict(one.split("=", 1) for one in has.get("ENVIRONMENT", ()))
        command = entry.get("command", [])
        needs = paths(has.get("REQUIRED_FILES", ())) or named_by([*command, *environment.values()])
        source = environment.get("SHOAL_TEST_SOURCE", "")
        labels = set(has.get("LABELS", ()))
        cost = {"needs_broker": "RESOURCE_GROUPS" in has, "timeout_s": has.get("TIMEOUT", 0)}
        found.append(Test(len(found) + 1, entry["name"], labels, source, command, needs, **cost))
    return found


def matching(tests, pattern):
    """The tests whose name or file matches, or that have a matching case, and a GTEST_FILTER for them."""
    chosen, cases, is_narrowed = [], [], False
    for test in tests:
        if pattern.search(test.name) or (test.source and pattern.search(test.source)):
            chosen.append(test)
            cases += [(suite, "*") for suite, _ in test.cases()]
        elif some := [case for case in test.cases() if pattern.search(".".join(case))]:
            chosen.append(test)
            cases += some
            is_narrowed = True
    # GoogleTest's names of plain, parameterized and typed cases.
    forms = ("{}.{}", "{}.{}/*", "*/{}.{}/*", "{}/*.{}", "*/{}/*.{}")
    narrow = ":".join(form.format(*case) for case in dict.fromkeys(cases) for form in forms)
    # Linux limits an environment variable to 128 KiB.
    return chosen, narrow if is_narrowed and len(narrow) < 100_000 else "*"


def targets_of(tree, tests):
    """A folder stands for all of its modules, and the tree for the whole product."""
    named = {path for test in tests for path in test.needs}
    tree = tree.resolve()
    targets = list(PRODUCT) if str(tree) in named else []
    for line in output("ninja", "-C", tree, "-t", "targets", "all").splitlines():
        target, _, rule = line.rpartition(": ")
        file = os.path.join(tree, target)
        is_module = target.endswith(".so") and "/" in target
        if rule != "phony" and (file in named or (is_module and os.path.dirname(file) in named)):
            targets.append(target)
    return targets
