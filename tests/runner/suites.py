"""The suites of `./dev test`, and the tiers that consist of them."""

import dataclasses

UNIT = frozenset({"unit", "kafka-mock"})


@dataclasses.dataclass(frozen=True)
class Suite:
    """The tests of a build tree that have one of `labels` (None: any label), and none of `without`."""

    name: str
    tree: str
    labels: frozenset = None
    without: frozenset = frozenset()
    environment: tuple = ()

    def has(self, test):
        return (self.labels is None or bool(self.labels & test.labels)) and not self.without & test.labels


SUITES = {
    suite.name: suite
    for suite in (
        Suite("release", "release"),
        Suite("asan", "asan"),
        Suite("kafka3", "release", frozenset({"kafka"}), environment=(("SHOAL_TEST_KAFKA", "3.9.1"),)),
        Suite("gcc", "gcc", UNIT),
        Suite("tsan", "tsan"),
        Suite("fuzz", "fuzz"),
        Suite("debug", "debug"),
    )
}


def without(name, *labels):
    return dataclasses.replace(SUITES[name], without=frozenset(labels))


GATE = [without("release", *UNIT, "full"), without("asan", "sim", "full")]
FULL = [without("release", *UNIT), SUITES["asan"], without("kafka3", "full")]
FULL += [SUITES[name] for name in ("gcc", "tsan", "fuzz")]
LONG = [SUITES["release"]]
# A pattern finds the tests of the full tier too, each in the tree in which the gate would build it.
BY_PATTERN = [without("asan", "sim"), without("release", *UNIT)]
