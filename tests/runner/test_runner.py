"""Goal: `./dev test` builds and runs the chosen tests, names the failed ones, and omits none from all tiers.
Method: the runner is given small trees for the real Ninja and ctest."""

import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

import last_run
import rotation
import selection
import suites

SAMPLE = os.environ["SHOAL_RUNNER_SAMPLE"]
SAMPLE_SOURCE = "tests/runner/sample_test.cpp"


def git(folder, *arguments):
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    return selection.output("git", "-C", folder, *identity, *arguments).strip()


def commit_all(folder):
    git(folder, "-c", "init.defaultBranch=main", "init", "--quiet")
    git(folder, "add", "--all")
    git(folder, "commit", "--quiet", "--message=Change")
    return git(folder, "rev-parse", "HEAD")


class Runner(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for tree in ("dev", "release", "asan"):
            (self.root / "build" / tree).mkdir(parents=True)
            product = "".join(f"build {target}: phony\n" for target in selection.PRODUCT)
            self.append(tree, "build.ninja", "rule run\n command = $how $out\n" + product)
            self.append(tree, "CTestTestfile.cmake", "")

    def append(self, tree, file, text):
        with open(self.root / "build" / tree / file, "a", encoding="utf-8") as stream:
            stream.write(text)

    def add(self, name, labels, script="true", tree="release", how="touch", source=""):
        """A test that needs the built file NAME.built."""
        self.append(tree, "build.ninja", f"build {name}.built: run\n how = {how}\n")
        environment = f"FILE={self.root}/build/{tree}/{name}.built;SHOAL_TEST_SOURCE={source}"
        text = f'add_test({name} sh -c "{script}")\n'
        text += f'set_tests_properties({name} PROPERTIES LABELS "{labels}" ENVIRONMENT "{environment}")\n'
        self.append(tree, "CTestTestfile.cmake", text)

    def run_tests(self, status, *arguments):
        command = [sys.executable, "-B", pathlib.Path(__file__).with_name("run.py"), *arguments]
        done = subprocess.run(command, cwd=self.root, capture_output=True, text=True)
        self.assertEqual(status, done.returncode, done.stdout + done.stderr)
        return done.stdout.splitlines()

    def built(self):
        return sorted(f"{file.parent.name} {file.stem}" for file in self.root.glob("build/*/*.built"))

    def test_the_gate_runs_all_unit_tests_and_sanitizes_those_of_the_core(self):
        for tree in ("release", "asan"):
            self.add("unit", "unit;core", tree=tree)
            self.add("host", "unit", tree=tree)
            self.add("sim", "sim", tree=tree)
        self.add("case", "quick;excerpt", "false")
        self.run_tests(0, "--gate")
        self.assertEqual(["asan unit", "release host", "release sim", "release unit"], self.built())

    def test_the_gate_samples_the_unit_tests_but_not_the_simulators(self):
        self.add("unit", "unit", "printenv SHOAL_TEST_SAMPLE")
        self.add("mock", "kafka-mock", "printenv SHOAL_TEST_SAMPLE")
        self.add("sim", "sim;quick", "! printenv SHOAL_TEST_SAMPLE")
        self.assertEqual(["release sim", "unit unit", "unit mock"], self.run_tests(0, "--gate", "--list"))
        self.run_tests(0, "--gate")

    def test_after_the_quick_tier_the_gate_omits_only_what_would_do_the_same_work(self):
        for label in ("rules", "sim", "download"):
            self.add(label, f"{label};quick")
        self.add("other", "process")
        rest = ["release sim", "release download", "release other"]
        self.assertEqual(rest, self.run_tests(0, "--gate", "--after-quick", "--list"))
        self.assertEqual(["release rules", *rest], self.run_tests(0, "--gate", "--list"))

    def test_the_gate_runs_a_part_of_the_full_tests_and_prints_a_command_that_repeats_it(self):
        for number in range(32):
            self.add(f"slow{number:02}", "kafka;full")
        self.add("sim", "sim")
        commit = commit_all(self.root)
        lines = self.run_tests(0, "--gate")
        index = int(commit, 16) % 16
        part = [f"release slow{index:02}", f"release slow{31 - index}"]
        self.assertEqual(["release sim", *part], self.built())
        self.assertIn(f"part {index + 1} of 16 of the label full, for commit {commit[:12]}", lines[0])
        repeat = shlex.split(lines[2].partition("./dev test")[2])
        self.assertEqual(part, self.run_tests(0, *repeat, "--list"))

    def test_only_the_gate_replays_the_corpora_and_fails_if_they_do_not_compile(self):
        self.add("rule", "quick", tree="dev")
        self.add("sim", "sim")
        for tree in ("dev", "release"):
            self.add("csv", "corpus", tree=tree, how="false")
        self.run_tests(0)
        (verdict,) = (line for line in self.run_tests(1, "--gate") if "rerun" in line)
        self.assertIn("the build of corpus failed", verdict)

    def test_the_quick_tier_has_only_the_marked_tests_with_sampled_counts(self):
        for name, labels in (("rule", "rules;quick"), ("sim", "sim;quick"), ("case", "quick;excerpt")):
            self.add(name, labels, "printenv SHOAL_TEST_SAMPLE", "dev")
        self.add("unit", "unit", "false", "dev")
        self.add("other", "kafka", "false", "dev")
        self.assertRegex("\n".join(self.run_tests(0)), r"the slowest tests: (\w+ \d+ s(, |\n)){3}")
        self.assertEqual(["dev case", "dev rule", "dev sim"], self.built())

    def test_the_quick_tier_can_use_the_release_tree(self):
        for tree in ("dev", "release"):
            self.add("sim", "sim;quick", "printenv SHOAL_TEST_SAMPLE", tree)
        self.run_tests(0, "--release-is-built")
        self.assertEqual(["release sim"], self.built())

    def test_a_download_runs_during_the_build(self):
        fetched = self.root / "fetched"
        self.add("jars", "quick;download", f"touch {fetched}", "dev")
        wait = f"timeout 60 sh -c 'until test -e {fetched}; do sleep 0.1; done' && touch"
        self.add("sim", "quick", tree="dev", how=wait)
        self.run_tests(0)

    def test_a_pattern_builds_and_runs_only_its_tests(self):
        self.add("other", "kafka", "false", "dev")
        self.add("slow", "kafka;full", tree="dev")
        self.run_tests(0, "slo")
        self.run_tests(1, "nothing")
        self.run_tests(2, "(")
        self.assertEqual(["dev slow"], self.built())

    def test_a_pattern_selects_a_case(self):
        self.add("unit", "unit", f"{SAMPLE} >{self.root}/said", "dev", source=SAMPLE_SOURCE)
        self.run_tests(0, "Sample.Passes")
        self.assertIn("Running 1 test ", (self.root / "said").read_text(encoding="utf-8"))

    def test_a_failed_run_ends_with_last_lines_and_commands_that_work(self):
        self.add("fine", "process")
        self.add("bad", "process", "seq 100; exit 1")
        self.add("broken", "unit;core", tree="asan", how="false")
        *lines, _, bad, broken = self.run_tests(1, "--gate")
        last_lines = ["bad:", *(f"  {number}" for number in range(101 - last_run.LINES, 101))]
        self.assertEqual(last_lines, lines[-len(last_lines) :])
        self.assertIn("the build of asan failed", broken)
        rerun = self.run_tests(1, *shlex.split(bad.partition("rerun: ./dev test")[2]))
        self.assertIn("0% tests passed, 1 tests failed out of 1", rerun)

    def test_each_run_appends_the_durations_of_its_builds_and_tests(self):
        self.add("sim", "quick", tree="dev", how="timeout 0.2 tail -f /dev/null; touch")
        self.add("bad", "process", "timeout 0.2 tail -f /dev/null")
        self.run_tests(0)
        self.run_tests(1, "--gate")
        lines = (self.root / "build/durations.tsv").read_text(encoding="utf-8").splitlines()
        seconds = {(suite, name): float(value) for _, suite, name, value in map(str.split, lines)}
        rows = [("quick", "(build)"), ("quick", "sim"), ("release", "(build)"), ("release", "bad")]
        self.assertEqual(rows, list(seconds))
        self.assertGreaterEqual(min(seconds["quick", "(build)"], seconds["release", "bad"]), 0.2)

    def test_a_source_passes_only_if_its_cases_run_and_pass(self):
        for source, status in ((SAMPLE_SOURCE, 77), ("failing_test.cpp", 1), ("unknown_test.cpp", 1)):
            done = subprocess.run([SAMPLE], env={"SHOAL_TEST_SOURCE": source}, capture_output=True)
            self.assertEqual(status, done.returncode, done.stdout)

    def test_the_gate_sanitizes_the_cluster_and_the_journal(self):
        (sanitized,) = (suite for suite in suites.GATE if suite.tree == "asan")
        tests = filter(sanitized.has, selection.tests_of(pathlib.Path(SAMPLE).parent))
        self.assertEqual({"cluster", "journal"}, {test.source.split("/")[2] for test in tests})

    def test_the_gate_has_every_test_of_this_tree_but_the_full_ones_and_the_excerpts(self):
        plain = [suite for suite in suites.GATE if suite.tree == "release"]
        for test in selection.tests_of(pathlib.Path(SAMPLE).parent):
            expected = 0 if test.labels & {"full", "excerpt"} else 1
            self.assertEqual(expected, sum(suite.has(test) for suite in plain), test.name)

    def test_each_corpus_is_replayed(self):
        tests = selection.tests_of(pathlib.Path(SAMPLE).parent)
        replayed = {test.name for test in tests if suites.SUITES["corpus"].has(test)}
        if not replayed:
            self.skipTest("only clang builds the fuzz targets")
        corpora = (selection.ROOT / "tests/fuzz/corpus").iterdir()
        self.assertEqual({f"corpus.{folder.name}" for folder in corpora}, replayed)

    def test_the_full_tier_has_every_test_of_this_tree_without_a_sanitizer(self):
        tests = selection.tests_of(pathlib.Path(SAMPLE).parent)
        tests = [test for test in tests if not test.labels & suites.EXCERPT]
        plain = [suite for suite in suites.FULL if suite.name in ("release", "gcc")]
        plain.append(suites.SUITES["corpus"])  # for the suite fuzz, which has a tree of its own
        self.assertEqual([], [test.name for test in tests if not any(suite.has(test) for suite in plain)])
        folders = (selection.ROOT / "tests" / name for name in ("unit", "sim", "kafka-mock"))
        sources = {file for folder in folders for file in folder.rglob("*_test.cpp")}
        self.assertEqual(set(), sources - {selection.ROOT / test.source for test in tests})


class Rotation(unittest.TestCase):
    NAMES = ("same", "on_main", "on_branch", "edited", "new")

    def setUp(self):
        """A checkout of a branch, on which `main` has moved on."""
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.origin = self.folder / "origin"
        self.origin.mkdir()
        self.write(self.origin, "first", *self.NAMES[:-1])
        first = commit_all(self.origin)
        self.write(self.origin, "second", "on_main")
        commit_all(self.origin)
        git(self.origin, "checkout", "--quiet", "-b", "branch", first)
        self.write(self.origin, "second", "on_branch")
        commit_all(self.origin)

    def write(self, root, text, *names):
        for name in names:
            (root / name).write_text(text, encoding="utf-8")

    def changed(self, root):
        """The tests that are chosen for their scripts, after two scripts have been written."""
        self.write(root, "third", "edited", "new")
        tests = [selection.Test(0, name, {"full"}, "", [f"{root}/{name}"], set(), False, 0)
                 for name in self.NAMES]
        chosen, text = rotation.choose(root, tests)
        names = text.rpartition(": ")[2].split()
        self.assertLessEqual(set(names) - {"none"}, {test.name for test in chosen})
        return names

    def clone(self, name, *options):
        git(self.folder, "clone", "--quiet", *options, self.origin.as_uri(), name)
        return self.folder / name

    def test_scripts_count_if_they_have_changed_since_the_branch_left_main(self):
        detached = self.clone("detached")
        git(detached, "checkout", "--quiet", "--detach")
        for root in (self.origin, detached):
            self.assertEqual(["on_branch", "edited", "new"], self.changed(root))

    def test_a_shallow_clone_is_compared_with_the_tip_of_main(self):
        root = self.clone("shallow", "--depth=1", "--no-single-branch")
        self.assertEqual(["on_main", "on_branch", "edited", "new"], self.changed(root))

    def test_on_main_or_without_it_only_uncommitted_scripts_count(self):
        for root in (self.clone("main", "--branch=main"), self.clone("alone", "--depth=1")):
            self.assertEqual(["edited", "new"], self.changed(root))

    def test_an_archive_gets_the_first_part_even_within_a_repository(self):
        root = shutil.copytree(self.origin, self.origin / "archive", ignore=shutil.ignore_patterns(".git"))
        self.assertEqual(["none"], self.changed(root))
        self.assertIn("part 1 of 16 of the label full, because Git", rotation.choose(root, [])[1])

    def test_sixteen_hashes_cover_the_label_full_in_even_parts(self):
        full = [test for test in selection.tests_of(pathlib.Path(SAMPLE).parent) if "full" in test.labels]
        parts = [rotation.part(full, rotation.part_of(f"{'c0ffee' * 6}123{last:x}")) for last in range(16)]
        self.assertCountEqual(full, [test for part in parts for test in part])
        brokers = [sum(test.needs_broker for test in part) for part in parts]
        self.assertGreater(min(brokers), 0)
        self.assertLessEqual(max(brokers) - min(brokers), 1)


if __name__ == "__main__":
    unittest.main()
