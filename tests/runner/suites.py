"""The suites of `./dev test`, and the tiers that consist of them."""

import dataclasses

UNIT = frozenset({"unit", "kafka-mock"})
# The unit tests of cluster/ and journal/. A sanitized build of host/ takes too long for the gate.
CORE = frozenset({"core"})
# An excerpt is a single case of another test. Only the quick tier needs it.
EXCERPT = frozenset({"excerpt"})
# The replays of the fuzzers' corpora. They run only in the unoptimized tree, where they compile fastest.
CORPUS = frozenset({"corpus"})
# Tests try only a sample of their similar cases: see tests/sampling.hpp.
SAMPLE = (("SHOAL_TEST_SAMPLE", "1"),)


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
        Suite("quick", "dev", UNIT | {"quick"}, without=frozenset({"full"}), environment=SAMPLE),
        Suite("dev", "dev", environment=SAMPLE),
        Suite("release", "release", without=EXCERPT | CORPUS),
        Suite("corpus", "dev", CORPUS),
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


QUICK = [SUITES["quick"]]
GATE = [
    dataclasses.replace(without("release", *UNIT, "full"), rotates=True),
    dataclasses.replace(without("asan", "full"), labels=CORE),
    SUITES["corpus"],
]
# The fuzzers replay their corpora themselves.
FULL = [without("release", *UNIT), SUITES["asan"], without("kafka3", "full")]
FULL += [SUITES[name] for name in ("gcc", "tsan", "fuzz")]
LONG = [SUITES["release"]]
# A pattern finds the tests of all tiers.
BY_PATTERN = [SUITES["dev"]]
