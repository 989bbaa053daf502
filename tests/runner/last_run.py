"""Finds the failed tests of a suite, and the durations of all, in the log of ctest's last run."""

import pathlib
import re
import shlex

LINES = 30  # of each test's output
PASSED_CASE = re.compile(r"^\[ RUN +\] (.*)\n(?:.*\n)*?\[ +OK \] \1 .*\n", re.M)
FOLDER = pathlib.Path("Testing", "Temporary")


def failed_names(text):
    """Each line of ctest's list of failures is NUMBER:NAME."""
    return [line.partition(":")[2] for line in text.splitlines() if ":" in line]


def results(tree):
    """(output, seconds) of each test, by its name."""
    found = {}
    text = (tree / FOLDER / "LastTest.log").read_text(encoding="utf-8", errors="replace")
    for block in re.split(r"^ *\d+/\d+ Testing: ", text, flags=re.MULTILINE)[1:]:
        name, _, rest = block.partition("\n")
        rest = rest.partition("\nOutput:\n")[2].partition("\n")[2]  # below a line of dashes
        output, _, rest = rest.partition("<end of output>")
        seconds = re.search(r"Test time = +([\d.]+) sec", rest)
        found[name] = (output.rstrip(), float(seconds[1]) if seconds else 0.0)
    return found


def slowest(tree, count):
    times = sorted(((seconds, name) for name, seconds in durations(tree).items()), reverse=True)
    return ", ".join(f"{name} {seconds:.0f} s" for seconds, name in times[:count])


def durations(tree):
    """The seconds of each test, by its name. Empty if ctest has not run any."""
    try:
        return {name: seconds for name, (_, seconds) in results(tree).items()}
    except FileNotFoundError:
        return {}


def forget(tree):
    for log in ("LastTest.log", "LastTestsFailed.log"):
        (tree / FOLDER / log).unlink(missing_ok=True)


def failures(tree, command):
    """(last lines, verdict) for each failed test. `command` runs the suite."""
    try:
        names = failed_names((tree / FOLDER / "LastTestsFailed.log").read_text(encoding="utf-8"))
        printed = {name: output for name, (output, _) in results(tree).items()}
    except FileNotFoundError:
        return [("", f"dev: ctest failed; rerun: {command}")]
    found = []
    for name in names:
        lines = PASSED_CASE.sub("", printed.get(name, "")).splitlines()[-LINES:]
        verdict = f"dev: {name} failed; rerun: {command} {shlex.quote(f'^{name}$')}"
        found.append(("\n  ".join([f"{name}:", *lines]), verdict))
    return found
