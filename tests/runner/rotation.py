"""Chooses the tests with the label `full` that the gate runs: one part, and those with changed scripts."""

import os
import subprocess

import selection

PARTS = 16


def git(root, *arguments):
    """The output, or "" if `root` is no Git checkout, Git is missing, or the command fails."""
    if not (root / ".git").exists():  # an unpacked archive may lie within another repository
        return ""
    try:
        done = subprocess.run(["git", "-C", root, *arguments], capture_output=True, text=True)
    except FileNotFoundError:
        return ""
    return done.stdout.strip() if done.returncode == 0 else ""


def changed_files(root):
    """What has changed since the checkout left `main`. Without that branch, only uncommitted changes."""
    main = git(root, "rev-parse", "--verify", "main") or git(root, "rev-parse", "--verify", "origin/main")
    # A shallow clone may lack the common ancestor.
    base = git(root, "merge-base", "HEAD", main) or main or "HEAD"
    names = git(root, "diff", "-z", "--name-only", base, "--").split("\0")
    names += git(root, "ls-files", "-z", "--others", "--exclude-standard").split("\0")
    return {os.path.realpath(root / name) for name in names if name}


def part_of(commit):
    return int(commit or "0", 16) % PARTS


def part(tests, index):
    """Tests are dealt back and forth, so that all parts get similar shares of the brokers and timeouts."""
    ordered = sorted(tests, key=lambda test: (not test.needs_broker, -test.timeout_s, test.name))
    places = (index, 2 * PARTS - 1 - index)
    return [test for place, test in enumerate(ordered) if place % (2 * PARTS) in places]


def choose(root, tests):
    """Returns the chosen tests, and a description of the choice."""
    full = [test for test in tests if "full" in test.labels]
    commit, files = git(root, "rev-parse", "--verify", "HEAD"), changed_files(root)
    dealt = part(full, part_of(commit))
    changed = [test for test in full if files & selection.paths([*test.command, str(root / test.source)])]
    reason = f"for commit {commit[:12]}" if commit else "because Git names no commit here"
    text = f"dev: part {part_of(commit) + 1} of {PARTS} of the label full, {reason}: {names_of(dealt)}\n"
    text += f"dev: its tests whose script has changed: {names_of(changed)}"
    return [test for test in full if test in dealt or test in changed], text


def names_of(tests):
    return " ".join(test.name for test in tests) or "none"
