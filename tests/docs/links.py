"""Finds relative links and anchors in Markdown files that lead nowhere. Run it to list those of the tree."""

import collections
import os
import pathlib
import re
import sys
import urllib.parse

from pages import without_fences

LINK = re.compile(r"\]\(([^)\s]+)(?: \"[^\"]*\")?\)|^\[[^\]]+\]: +(\S+)$", re.M)


def markdown_files(root):
    for folder, subfolders, names in os.walk(root):
        subfolders[:] = sorted(name for name in subfolders if name not in ("build", ".git"))
        yield from (pathlib.Path(folder, name) for name in sorted(names) if name.endswith(".md"))


def anchors(text):
    """The anchors that GitHub generates for the headings of a page."""
    found, seen = set(), collections.Counter()
    for heading in re.findall(r"(?m)^#+ +(.*?) *$", without_fences(text)):
        title = re.sub(r"\]\([^)]*\)", "", heading)
        slug = re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")
        found.add(f"{slug}-{seen[slug]}" if seen[slug] else slug)
        seen[slug] += 1
    return found


def links(text):
    """(line number, target) of each relative link outside of code."""
    prose = re.sub(r"`[^`\n]*`", "code", without_fences(text))
    for link in LINK.finditer(prose):
        target = link.group(1) or link.group(2)
        if not urllib.parse.urlsplit(target).scheme:
            yield prose.count("\n", 0, link.start()) + 1, target


def resolves(root, page, target):
    path, _, anchor = urllib.parse.unquote(target).partition("#")
    file = (page.parent / path).resolve() if path else page
    if not file.exists() or not file.is_relative_to(root):
        return False
    return not anchor or (file.suffix == ".md" and anchor in anchors(file.read_text(encoding="utf-8")))


def broken(root):
    """A line `PAGE:LINE: TARGET` for each broken link below `root`."""
    root = root.resolve()
    return [
        f"{page.relative_to(root)}:{line}: {target}"
        for page in markdown_files(root)
        for line, target in links(page.read_text(encoding="utf-8"))
        if not resolves(root, page, target)
    ]


if __name__ == "__main__":
    sys.exit("\n".join(broken(pathlib.Path(__file__).resolve().parents[2])) or 0)
