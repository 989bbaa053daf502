"""Identifiers use the field's standard terms. Words that the project has replaced must not come back."""

import re

from tree import Violation, blanked

# A word of an identifier, or several joined by "_", and what to write instead.
REPLACED = {
    "accuse[drs]?|accusers": "observer",
    "anew": "again",
    "farewells?": "leave flush",
    "fates?": "outcome",
    "goals?": "target",
    "hears?|heard": "on_…, received",
    "knowledge": "coordinator state",
    "(shard|topic|log|offset)_keepers?": "reconciler, monitor, retention, storage",
    "looks?(?!_(up|ahead))|looked": "poll, check",
    "mail": "outgoing messages",
    "mend|mended|mends": "fix, repair",
    "(log|shard|move|shed|read|segment)_orders?|order_kind": "command",
    "pace": "throttle",
    "parcels?": "message batch",
    "passing_on|passed_on": "forwarding",
    "patience|patient": "timeout",
    "post_office": "message router",
    "rest_ms|rests_until": "cooldown",
    "rooms?": "capacity",
    "roster": "member list",
    "steering": "admin requests",
    "surroundings": "shared state",
    "surveys?": "type snapshot",
    "troubles?|troubled": "health issue",
    "type_shape": "type spec",
    "unfit": "incompatible",
    "(is|on|log|wait)_counted": "committed",
    "kept_bytes": "retained bytes",
    "wish|wishes|wished": "desired move",
}
ANY_REPLACED = re.compile("|".join(f"(?P<w{i}>(?<=_)(?:{word})(?=_))" for i, word in enumerate(REPLACED)))
# The names of tests are sentences, in which these words may have their ordinary meaning.
TEST_NAME = re.compile(r"\b(TEST|TEST_F|TEST_P|TYPED_TEST)\(\w+,\s*\w+")


def replacement_for(identifier):
    """The standard term for the first replaced word in the identifier, or None."""
    words = re.findall(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+", identifier)
    match = ANY_REPLACED.search("_" + "_".join(words).lower() + "_")
    return match and list(REPLACED.values())[int(match.lastgroup[1:])]


def check(tree):
    found, terms = [], {}
    for path, text in tree.cpp().items():
        code = TEST_NAME.sub(lambda name: "\n" * name.group().count("\n"), blanked(text))
        for number, line in enumerate([path, *code.splitlines()]):
            for identifier in re.findall(r"[A-Za-z_]\w*", line):
                if identifier not in terms:
                    terms[identifier] = replacement_for(identifier)
                if terms[identifier]:
                    advice = f"{identifier}: use the standard term ({terms[identifier]})"
                    found.append(Violation("term", path, max(number, 1), advice))
    return found
