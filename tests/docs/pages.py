"""Reads the examples of a Markdown page as steps of a shell session. README.md describes the conventions."""

import dataclasses
import re

FENCE = re.compile(r"^```(\w*)\n(.*?)^```$", re.M | re.S)
FILE_NAME = re.compile(r"`([\w.-]+\.\w+)`:\s*\Z")
FILE_LINK = re.compile(r"\]\(([^)#]+)\):\s*\Z")
FILE_LANGUAGES = ("c", "cpp", "cmake", "html", "proto", "python", "toml", "gdb")
TAB = re.compile(r"^<details(?: open)?><summary>(C\+\+|Python)</summary>\n(.*?)^</details>\n", re.M | re.S)
END_OF_FILE = "SHOAL_DOCS_END_OF_FILE"


@dataclasses.dataclass
class Step:
    commands: str
    prints: list


def without_fences(text):
    """The text with the content of its code blocks blanked. Offsets and line numbers stay the same."""
    return FENCE.sub(lambda fence: re.sub(r"[^\n]", " ", fence.group()), text)


def in_language(text, language):
    """The text as its reader sees it after selecting the tab "C++" or "Python"."""
    return TAB.sub(lambda tab: tab[2] if tab[1] == language else "", text)


def section(text, heading):
    """The text below a heading, up to the next heading of the same or a higher level."""
    prose = without_fences(text)
    found = re.search(rf"^(#+) {re.escape(heading)}$", prose, re.M)
    if found is None:
        raise ValueError(f"no heading '{heading}'")
    level = len(found.group(1))
    end = re.search(rf"^#{{1,{level}}} ", prose[found.end() :], re.M)
    return text[found.end() : found.end() + end.start() if end else len(text)]


def patched(source, diff):
    """Applies a diff without line numbers. Each hunk must match exactly one place."""
    for hunk in re.split(r"(?m)^@@.*\n", diff):
        lines = [line or " " for line in hunk.splitlines()]
        old = "".join(line[1:] + "\n" for line in lines if line[0] != "+")
        new = "".join(line[1:] + "\n" for line in lines if line[0] != "-")
        if source.count(old) != 1:
            raise ValueError(f"this hunk matches {source.count(old)} places:\n{hunk}")
        source = source.replace(old, new)
    return source


def steps(text):
    """The steps of a page, in order. Saving or editing a file is a step, too."""
    found, files = [], {}
    for fence in FENCE.finditer(text):
        language, body = fence.groups()
        named = FILE_NAME.search(text, 0, fence.start())
        if language == "sh":
            found.append(Step(body, []))
        elif language == "text" and found:
            found[-1].prints += body.splitlines()
        elif named and language in (*FILE_LANGUAGES, "diff"):
            name = named.group(1)
            files[name] = patched(files[name], body) if language == "diff" else body
            found.append(Step(f"cat > {name} <<'{END_OF_FILE}'\n{files[name]}{END_OF_FILE}\n", []))
    return found


def excerpts(text):
    """(relative path, lines) of each code block that quotes a linked file."""
    found = []
    for fence in FENCE.finditer(text):
        linked = FILE_LINK.search(text, 0, fence.start())
        if linked and fence.group(1) in FILE_LANGUAGES and not linked.group(1).endswith(".md"):
            found.append((linked.group(1), fence.group(2).splitlines()))
    return found


def missing(output, lines):
    """The first of `lines` that `output` does not contain in this order, or None.

    An ellipsis matches anything within a line, and a run of spaces matches any such run.
    """
    rest = re.sub(" +", " ", output)
    for line in filter(str.strip, lines):
        pattern = ".*".join(re.escape(" ".join(part.split())) for part in line.split("…"))
        match = re.search(pattern, rest)
        if match is None:
            return line
        rest = rest[match.end() :]
    return None
