"""The suites of `./dev test`, and the tiers that consist of them."""

import dataclasses

UNIT = frozenset({"unit", "kafka-mock"})
# The unit tests of cluster/ and journal/. A sanitized build of host/ takes too long for the gate.
CORE = frozenset({"core"})
# An excerpt is a single case of another test. Only the quick tier needs it.
EXCERPT = frozenset({"excerpt"})
# The replays of the fuzzers' corpora.
CORPUS = frozenset({"corpus"})
# Tests try only a sample of their similar cases: see tests/sampling.hpp.
SAMPLE = (("SHOAL_TEST_SAMPLE", "1"),)
# The gate needs these even after the quick tier: simulators try more seeds, and other tests need a download.
REPEATED = frozenset({"sim", "download"})


@dataclasses.dataclass(frozen=True)
class Suite:
    """The tests of a build tree that have one of `labels` (None: any label), and none of `without`."""

    name: str
    tree: str
    labels: frozenset = None
    without: frozenset = EXCERPT
    environment: tuple = ()
    rotates: bool = False  # it also has the tests that rotation.py chooses

    def has(self, test):
        return (self.labels is None or bool(self.labels & test.labels)) and not self.without & test.labels


SUITES = {
    suite.name: suite
    for suite in (
        Suite("quick", "dev", frozenset({"quick"}), without=frozenset({"full"}), environment=SAMPLE),
        Suite("dev", "dev", environment=SAMPLE),
        Suite("release", "release", without=EXCERPT | CORPUS),
        Suite("unit", "release", UNIT, environment=SAMPLE),
        Suite("corpus", "release", CORPUS),
        Suite("asan", "asan", environment=SAMPLE),
        Suite("kafka3", "release", frozenset({"kafka"}), environment=(("SHOAL_TEST_KAFKA", "3.9.1"),)),
        Suite("gcc", "gcc", UNIT),
        Suite("tsan", "tsan", environment=SAMPLE),
        Suite("fuzz", "fuzz"),
        Suite("debug", "debug"),
    )
}


def without(name, *labels):
    return dataclasses.replace(SUITES[name], without=SUITES[name].without.union(labels))


def in_release_tree(suite):
    """The quick tier uses the release tree while that is up to date. No other suite changes its tree."""
    return dataclasses.replace(suite, tree="release") if suite.name == "quick" else suite


def is_covered_by_quick_tier(test):
    return SUITES["quick"].has(test) and not test.labels & REPEATED


QUICK = [SUITES["quick"]]
GATE = [
    dataclasses.replace(without("release", *UNIT, "full"), rotates=True),
    without("unit", "full"),
    SUITES["corpus"],
    dataclasses.replace(without("asan", "full"), labels=CORE),
]
# The fuzzers replay their corpora themselves.
FULL = [without("release", *UNIT), SUITES["asan"], without("kafka3", "full")]
FULL += [SUITES[name] for name in ("gcc", "tsan", "fuzz")]
LONG = [SUITES["release"]]
# A pattern finds the tests of all tiers.
BY_PATTERN = [SUITES["dev"]]
