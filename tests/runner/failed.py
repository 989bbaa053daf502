"""Summarizes the failed tests of a suite from the log of ctest's last run."""

import pathlib
import re
import shlex

LINES = 30  # of each test's output
PASSED_CASE = re.compile(r"^\[ RUN +\] (.*)\n(?:.*\n)*?\[ +OK \] \1 .*\n", re.M)
FOLDER = pathlib.Path("Testing", "Temporary")


def failed_names(text):
    """Each line of ctest's list of failures is NUMBER:NAME."""
    return [line.partition(":")[2] for line in text.splitlines() if ":" in line]


def outputs(text):
    """What each test printed, by its name, out of ctest's log of a run."""
    found = {}
    for block in re.split(r"^ *\d+/\d+ Testing: ", text, flags=re.MULTILINE)[1:]:
        name, _, rest = block.partition("\n")
        rest = rest.partition("\nOutput:\n")[2].partition("\n")[2]  # below a line of dashes
        found[name] = rest.partition("<end of output>")[0].rstrip()
    return found


def forget(tree):
    (tree / FOLDER / "LastTestsFailed.log").unlink(missing_ok=True)


def summary(tree, command):
    """(last lines, verdict) for each failed test. `command` runs the suite."""
    try:
        names = failed_names((tree / FOLDER / "LastTestsFailed.log").read_text(encoding="utf-8"))
        printed = outputs((tree / FOLDER / "LastTest.log").read_text(encoding="utf-8", errors="replace"))
    except FileNotFoundError:
        return [("", f"dev: ctest failed; rerun: {command}")]
    failures = []
    for name in names:
        lines = PASSED_CASE.sub("", printed.get(name, "")).splitlines()[-LINES:]
        verdict = f"dev: {name} failed; rerun: {command} {shlex.quote(f'^{name}$')}"
        failures.append(("\n  ".join([f"{name}:", *lines]), verdict))
    return failures
