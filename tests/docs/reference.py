"""Goal: the pages in docs/reference match the declarations that they are generated from. Method: generate
each page with the built program, and compare it with the file. --write updates the files."""

import argparse
import difflib
import pathlib
import subprocess
import sys

import http_reference

FOLDER = pathlib.Path(__file__).resolve().parents[2] / "docs" / "reference"
PAGES = ("commands", "configuration", "http-api", "metrics")


def generate(shoal, page):
    if page == "http-api":
        return http_reference.render(http_reference.served_document(shoal))
    return subprocess.check_output([shoal, "dev", "reference", page], encoding="utf-8")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("shoal", help="the built program")
    parser.add_argument("--write", action="store_true")
    options = parser.parse_args()
    stale = []
    for page in PAGES:
        path = FOLDER / f"{page}.md"
        generated = generate(options.shoal, page)
        if options.write:
            path.write_text(generated, encoding="utf-8")
        saved = path.read_text(encoding="utf-8")
        if saved != generated:
            stale.append(path.name)
            print("\n".join(difflib.unified_diff(saved.splitlines(), generated.splitlines(), lineterm="")))
    if stale:
        sys.exit(f"stale in docs/reference: {', '.join(stale)}; run ./dev docs")


if __name__ == "__main__":
    main()
