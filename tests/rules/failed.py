"""The end of what each failed test of a build printed, out of the log that ctest left of its last run.

A run prints thousands of lines, of which who looks at its end sees the last hundred: what failed is there.
"""

import argparse
import pathlib
import re

LINES = 30  # of each test's output
TESTS = 4  # whose output is printed; the others are named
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


def summary(build):
    """The last lines of a build's failed tests, and one line for each that names it."""
    try:
        names = failed_names((build / FOLDER / "LastTestsFailed.log").read_text(encoding="utf-8"))
        printed = outputs((build / FOLDER / "LastTest.log").read_text(encoding="utf-8", errors="replace"))
    except FileNotFoundError:
        return [], [f"dev: {build.name} was not built"]
    lines = []
    for name in names[:TESTS]:
        lines.append(f"{name} in {build.name}:")
        lines += [f"  {line}" for line in printed.get(name, "").splitlines()[-LINES:]]
    return lines, [f"dev: failed in {build.name}: {name}" for name in names]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", nargs="+", type=pathlib.Path, help="folders named after their presets")
    summaries = [summary(build) for build in parser.parse_args().builds]
    # The names of all presets come last, so that they survive when only the end of a log is kept.
    for part in zip(*summaries):
        for lines in part:
            for line in lines:
                print(line)


if __name__ == "__main__":
    main()
