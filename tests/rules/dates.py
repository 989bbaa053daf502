"""Pages describe the present: they have no dated entries, and no lists of decisions."""

import re

from tree import Tree, Violation, lines_matching

# A list item, table row or heading that begins with a date. With a time of day, it is an example's timestamp.
DATED_ENTRY = r"^[\s>]*([-*+]|\d+[.)]|\||#+)\s*[*_(\[]*\d{4}-\d\d-\d\d(?![T ]\d\d:)"
DECISIONS_HEADING = r"(?i)^#+ (decisions\b|.*\bdesign decisions\b)"
CODE_BLOCK = re.compile(r"^ *(`{3,}).*?^ *\1", re.M | re.S)
ADVICE = "state a reason that still holds in the text or beside the code, and leave the history to commits"


def check(tree: Tree) -> list[Violation]:
    found = []
    for path, text in tree.ending(".md").items():
        if path.rpartition("/")[2].lower() == "decisions.md":
            found.append(Violation("dated", path, 1, ADVICE))
        prose = CODE_BLOCK.sub(lambda block: "\n" * block.group().count("\n"), text)
        for pattern in (DECISIONS_HEADING, DATED_ENTRY):
            found += [Violation("dated", path, line, ADVICE) for line, _ in lines_matching(prose, pattern)]
    return found
