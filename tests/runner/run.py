"""Builds and runs tests. Without arguments, it runs the quick tier."""

import argparse
import contextlib
import fcntl
import os
import pathlib
import re
import shlex
import subprocess
import sys
import threading
import time

import last_run
import rotation
import selection
import suites

HERE = pathlib.Path(__file__).resolve().parent
BUILD = pathlib.Path("build").resolve()
DURATIONS = BUILD / "durations.tsv"
STARTED = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
JOBS = len(os.sched_getaffinity(0))
# A sanitizer's first finding ends the program. Nothing of this project is suppressed. The thread sanitizer
# cannot see the atomics of other libraries, so every message that librdkafka frees would look like a race.
SANITIZERS = {
    "ASAN_OPTIONS": "halt_on_error=1:detect_leaks=1:detect_stack_use_after_return=1:strict_string_checks=1",
    "UBSAN_OPTIONS": "halt_on_error=1:print_stacktrace=1",
    "TSAN_OPTIONS": "halt_on_error=1:second_deadlock_stack=1:ignore_noninstrumented_modules=1",
}


def regular_expression(text):
    try:
        return re.compile(text)
    except re.error as problem:
        raise argparse.ArgumentTypeError(f"not a regular expression: {problem}") from None


def parse():
    parser = argparse.ArgumentParser("./dev test", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("pattern", nargs="?", type=regular_expression, help="matches a test's name, its file, or Suite.Case")
    add("--gate", action="store_true", help="runs what every change must pass, mostly optimized")
    add("--after-quick", action="store_true", help="omits the tests that ./dev test runs in the same way")
    add("--full", action="store_true", help="runs the gate, slower tests, TSan, fuzzers, g++, Kafka 3.9")
    add("--long", action="store_true", help="runs about ten times the seeds and rounds")
    add("--suite", action="append", choices=suites.SUITES, help="runs this suite instead of a tier")
    add("--repeat", type=int, default=1, metavar="N", help="runs each test N times, or until it fails")
    add("--list", action="store_true", help="prints the tests instead of building and running them")
    add("--plan", action="store_true", help=argparse.SUPPRESS)  # for ./dev: the suites, and their build trees
    add("--release-is-built", action="store_true", help=argparse.SUPPRESS)  # from ./dev
    return parser.parse_args()


def suites_of(arguments):
    if arguments.suite:
        return [suites.SUITES[name] for name in arguments.suite]
    if arguments.full or arguments.long:
        return suites.FULL if arguments.full else suites.LONG
    if arguments.gate:
        return suites.GATE
    return suites.BY_PATTERN if arguments.pattern else suites.QUICK


@contextlib.contextmanager
def timed(name):
    start = time.monotonic()
    yield
    print(f"dev: {name}: {time.monotonic() - start:.0f} s", flush=True)


class Run:
    """The chosen tests of one suite."""

    def __init__(self, suite, arguments):
        self.suite, self.arguments, self.tree = suite, arguments, BUILD / suite.tree
        self.command = f"./dev test {'--long ' if arguments.long else ''}--suite {suite.name}"
        self.environment = {**os.environ, **SANITIZERS, **dict(suite.environment)}
        tests = selection.tests_of(self.tree)
        self.rotated, self.choice = rotation.choose(pathlib.Path.cwd(), tests) if suite.rotates else ([], "")
        self.tests = [test for test in tests if suite.has(test) or test in self.rotated]
        if arguments.after_quick and suite.name == "release":
            self.tests = [test for test in self.tests if not suites.is_covered_by_quick_tier(test)]
        if arguments.pattern:
            self.tests, self.environment["GTEST_FILTER"] = selection.matching(self.tests, arguments.pattern)
        self.targets = selection.targets_of(self.tree, self.tests) if self.tests else []
        # g++ must compile the whole product without a warning. The linter reports clang's warnings.
        if not arguments.pattern and suite.tree == "gcc":
            self.targets += selection.PRODUCT

    def print_choice(self):
        if self.rotated and not self.arguments.pattern:
            pattern = f"^({'|'.join(re.escape(test.name) for test in self.rotated)})$"
            # With --full, ./dev installs the packages of these tests.
            command = f"./dev test --full --suite {self.suite.name} {shlex.quote(pattern)}"
            print(self.choice, f"dev: to repeat these: {command}", sep="\n", flush=True)

    def record(self, durations):
        with open(DURATIONS, "a", encoding="utf-8") as file:
            for name, seconds in durations.items():
                file.write(f"{STARTED}\t{self.suite.name}\t{name}\t{seconds:.2f}\n")

    def build(self, step="(build)", launcher=(), **options):
        # With mimalloc the compilers take 3 to 7 % less time.
        environment = {**os.environ, "LD_PRELOAD": "libmimalloc.so", "MIMALLOC_LARGE_OS_PAGES": "1"}
        environment["MIMALLOC_SHOW_ERRORS"] = "0"  # the linker would warn that it gets no 1 GiB pages
        command = [*launcher, "ninja", "-C", self.tree, f"-j{JOBS}", *self.targets]
        with open(f"{self.tree}.lock", "w", encoding="utf-8") as lock, contextlib.ExitStack() as downloads:
            fcntl.flock(lock, fcntl.LOCK_EX)
            # A download that fails here is repeated, and reported, when it runs as a test.
            for test in (test for test in self.tests if "download" in test.labels):
                quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
                downloads.enter_context(subprocess.Popen(test.command, env=self.environment, **quiet))
            start = time.monotonic()
            is_built = not self.targets or subprocess.run(command, env=environment, **options).returncode == 0
            self.record({step: time.monotonic() - start})
            return is_built

    def test(self):
        """Returns the failures, as last_run.failures does."""
        # Most tests wait more than they compute.
        command = ["ctest", "--test-dir", self.tree, f"-j{2 * JOBS}", "--output-on-failure"]
        command += ["--no-tests=error", "--resource-spec-file", HERE / "resources.json"]
        command += ["-I", "0,0,0," + ",".join(str(test.number) for test in self.tests)]
        command += ["--repeat", f"until-fail:{self.arguments.repeat}"]
        # The thread sanitizer needs its fixed addresses, which address space randomization may occupy.
        if self.suite.tree == "tsan" and subprocess.run(["setarch", "-R", "true"]).returncode == 0:
            command = ["setarch", "-R", *command]
        last_run.forget(self.tree)
        status = subprocess.run(command, env=self.environment).returncode
        self.record(last_run.durations(self.tree))
        if status != 0:
            return last_run.failures(self.tree, self.command)
        print(f"dev: the slowest tests: {last_run.slowest(self.tree, 5)}", flush=True)
        return []


def build_ahead(runs):
    """Uses the processor time that tests leave. A failed build is repeated, and shown, in its turn."""
    for run in runs:
        run.build("(build ahead)", ["nice", "-n", "19"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def execute(runs):
    failures = []
    for run in runs:
        run.print_choice()
        with timed(f"build {run.suite.name}"):
            is_built = run.build()
        if run is runs[0]:
            threading.Thread(target=build_ahead, args=(runs[1:],), daemon=True).start()
        if not is_built:
            failures.append(("", f"dev: the build of {run.suite.name} failed; rerun: {run.command}"))
            continue
        with timed(f"test {run.suite.name}"):
            failures += run.test()
    # The verdicts come last, so that they survive when only the end of a log is kept.
    for texts in zip(*failures):
        print(*texts, sep="\n")
    return 1 if failures else 0


def main():
    arguments = parse()
    chosen = suites_of(arguments)
    if arguments.release_is_built:
        chosen = [suites.in_release_tree(suite) for suite in chosen]
    if arguments.plan:
        print(*(suite.name for suite in chosen))
        return print(*dict.fromkeys(suite.tree for suite in chosen))
    runs = [run for run in (Run(suite, arguments) for suite in chosen) if run.tests]
    if not runs:
        return "dev: no test matches; ./dev test --full --list prints them all"
    if arguments.list:
        return print(*(f"{run.suite.name} {test.name}" for run in runs for test in run.tests), sep="\n")
    return execute(runs)


if __name__ == "__main__":
    sys.exit(main())
