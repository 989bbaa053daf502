"""MkDocs hooks: the site has the manual and all that it links to, at the same paths as in the repository."""

import os
import pathlib
import re
import sys

from markdown import Extension
from markdown.treeprocessors import Treeprocessor
from mkdocs.structure.files import File, Files, InclusionLevel
from mkdocs.utils import get_relative_url
from pygments.lexers import find_lexer_class_for_filename

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "docs"))

from dialect import to_python_markdown  # noqa: E402
from links import links  # noqa: E402

DOCS = pathlib.Path(os.environ["SHOAL_DOCS"])
ROOT = DOCS.parent
INDEX = "README.md"
IMAGES = (".png", ".svg", ".jpg", ".gif")
MERMAID = "assets/mermaid.min.js"


def uri_of(path):
    """The name under which MkDocs knows a file or a folder."""
    if path.is_dir():
        path /= INDEX
    return path.relative_to(ROOT).as_posix() + ("" if path.suffix in (".md", *IMAGES) else ".md")


def resolve(folder, link):
    """The file or folder that a link leads to. None for a broken link, which MkDocs reports."""
    name = link.partition("#")[0]
    path = (folder / name).resolve()
    if not name or not path.exists() or not path.is_relative_to(ROOT):
        return None
    return path / INDEX if (path / INDEX).exists() else path


def linked(folder, text):
    return [path for _, link in links(text) if (path := resolve(folder, link))]


def markdown_of(path):
    """A source file is shown as a code block, and a folder without a README as a list."""
    title = f"# `{path.relative_to(ROOT)}`\n\n"
    if path.is_dir():
        names = sorted(one.name for one in path.iterdir() if not one.name.startswith((".", "__pycache__")))
        return title + "".join(f"- [`{name}`]({name})\n" for name in names)
    text = path.read_text(encoding="utf-8", errors="replace")
    if path.suffix == ".md":
        return text
    lexer = find_lexer_class_for_filename(path.name)
    return f"{title}``````{lexer.aliases[0] if lexer else 'text'}\n{text}\n``````\n"


def reachable_files(config):
    found, pending = {}, [ROOT / INDEX, *DOCS.rglob("*.md")]
    while pending:
        path = pending.pop()
        if path in found:
            continue
        content = path.read_bytes() if path.suffix in IMAGES else markdown_of(path)
        found[path] = File.generated(config, uri_of(path), content=content, inclusion=InclusionLevel.INCLUDED)
        if path.is_dir() or path.suffix == ".md":
            pending += linked(path if path.is_dir() else path.parent, content)
    return [found[path] for path in sorted(found)]


def navigation():
    """A tab for each section of docs/README.md, with the pages that it links to. Any other page of the manual
    follows the first page of its own folder that links to it. A folder with a README becomes a group."""
    _, *parts = re.split(r"(?m)^## (.*)\n", markdown_of(DOCS / INDEX))
    sections = {title: linked(DOCS, text) for title, text in zip(parts[::2], parts[1::2])}
    listed = {page for pages in sections.values() for page in pages}
    placed = {ROOT / INDEX, DOCS / INDEX}

    def entries(pages, own_section):
        for page in pages:
            if page in placed or page.suffix != ".md" or (page in listed and page not in own_section):
                continue
            placed.add(page)
            text = markdown_of(page)
            siblings = [one for one in linked(page.parent, text) if one.parent == page.parent]
            if page.name == INDEX and page.parent != ROOT and (group := list(entries(siblings, own_section))):
                yield {re.search(r"(?m)^# (.*)", text)[1]: [{"Overview": uri_of(page)}, *group]}
            else:
                yield uri_of(page)
                yield from entries([one for one in siblings if one.is_relative_to(DOCS)], ())

    home = {"Home": [INDEX, uri_of(DOCS)]}
    return [home, *({title: list(entries(pages, pages))} for title, pages in sections.items())]


class RepositoryLinks(Extension, Treeprocessor):
    """Redirects links to source files and folders to their pages, before MkDocs validates them."""

    folder = ROOT  # of the page that is being rendered

    def extendMarkdown(self, md):
        md.treeprocessors.register(self, "repository_links", priority=10)

    def run(self, root):
        for link in root.iter("a"):
            name, *anchor = link.get("href").partition("#")
            if path := resolve(self.folder, name):
                link.set("href", os.path.relpath(ROOT / uri_of(path), self.folder) + "".join(anchor))


def on_config(config):
    config.nav = navigation()
    config.markdown_extensions.append(RepositoryLinks())


def on_files(files, config):
    theme = [file for file in files if file.src_dir != config.docs_dir]
    mermaid = File.generated(config, MERMAID, abs_src_path=os.environ["SHOAL_MERMAID"])
    style = File.generated(config, "site.css", abs_src_path=pathlib.Path(__file__).with_name("site.css"))
    return Files([*theme, mermaid, style, *reachable_files(config)])


def on_page_markdown(markdown, page, **_):
    RepositoryLinks.folder = (ROOT / page.file.src_uri).parent
    if page.parent is None and not RepositoryLinks.folder.is_relative_to(DOCS):
        page.meta.update(search={"exclude": True}, hide=["navigation"])
    return to_python_markdown(markdown)


def on_page_content(html, page, **_):
    """Without this script, the theme would load Mermaid from a CDN."""
    if '<pre class="mermaid">' in html:
        html += f'<script src="{get_relative_url(MERMAID, page.url)}"></script>'
    return html
