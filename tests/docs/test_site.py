"""The manual builds as a site, and a broken link fails the build. Small trees test the details."""

import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILES = {
    "README.md": "# Home\n",
    "docs/README.md": "# Manual\n## Start\n[one](one.md)\n",
    "docs/two.md": "# Second page\n",
    "sdk/README.md": "# SDK\n## The `a.b` key\n",
    "code/main.cpp": "int answer;\n",
}


def build(root):
    command = [sys.executable, "-B", ROOT / "deploy/site/build.py", root]
    return subprocess.run(command, capture_output=True, text=True, check=False)


class Site(unittest.TestCase):
    def tree_with(self, page):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in {**FILES, "docs/one.md": "# One\n" + page}.items():
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).write_text(text, encoding="utf-8")
        return root

    def site_of(self, root):
        done = build(root)
        self.assertEqual(0, done.returncode, done.stderr)
        return root / "build/site"

    def test_the_manual_is_in_the_navigation_and_all_linked_files_exist(self):
        site = self.site_of(ROOT)
        for page in site.rglob("*.html"):
            html = page.read_text(encoding="utf-8")
            for link in set(re.findall(r'(?:href|src)="(?!/)([^"#:]+)["#]', html)):
                self.assertTrue((page.parent / link).exists(), f"{page}: {link}")
            if page.is_relative_to(site / "docs"):
                self.assertTrue("md-nav__link--active" in html, f"link to {page.stem} from docs/README.md")

    def test_a_broken_link_or_anchor_fails_the_build(self):
        for link in ("absent.md", "two.md#absent", "#absent", "../sdk/README.md#absent", "../absent"):
            done = build(self.tree_with(f"[link]({link})"))
            self.assertEqual(1, done.returncode, link)
            self.assertRegex(done.stderr, f"WARNING.*docs/one.md.*'{link}'")

    def test_links_can_leave_the_manual(self):
        site = self.site_of(self.tree_with("[1](../sdk#the-ab-key) [2](../code) [3](../code/main.cpp)"))
        for link in ("sdk/index.html#the-ab-key", "code/index.html", "code/main.cpp.html"):
            self.assertIn(f'href="../{link}"', (site / "docs/one.html").read_text(encoding="utf-8"))
        self.assertIn("answer", (site / "code/main.cpp.html").read_text(encoding="utf-8"))

    def test_lists_and_tables_render_as_on_github(self):
        page = "Steps:\n1. first\n   - inner\n2. second\n\n```\ncode\n```\n| a |\n| --- |\n| `x\\|y` |\n"
        html = (self.site_of(self.tree_with(page)) / "docs/one.html").read_text(encoding="utf-8")
        html = re.sub(r"</?p>|\n", "", html)
        self.assertIn("<ol><li>first<ul><li>inner</li></ul></li><li>second</li></ol>", html)
        self.assertIn("<td><code>x|y</code></td>", html)


if __name__ == "__main__":
    unittest.main()
