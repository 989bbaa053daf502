"""Goal: the SDK is fully typed and documented, and its types catch mistakes. Method: ruff and mypy."""

import pathlib
import subprocess
import tempfile
import unittest

import environment

PYTHON = environment.activate("mypy==2.5.0", "pydantic==2.14.4", "ruff==0.17.8")
# `--strict` reports an `ignore` that is not needed.
MISTAKES = """
import shoal
from cards import Card, CardHolder, Merchant, Rules

class Asker:
    def number(self, ctx: shoal.Context, reply: int | shoal.AskError) -> None: ...
    def text(self, ctx: shoal.Context, reply: str) -> None: ...
    def labelled(self, ctx: shoal.Context, reply: int, label: str) -> None: ...

def mistakes(card: Card, asker: Asker, ctx: shoal.Context[Rules]) -> None:
    ctx.tell(Merchant.paymnet, "m")  # type: ignore[attr-defined]
    ctx.settings.bursts  # type: ignore[attr-defined]
    card.recent.append(1)  # type: ignore[arg-type]
    card.merchants["m"]  # type: ignore[index]
    card.bursts.current.count += 0.5  # type: ignore[assignment]

    ctx.tell(CardHolder.set_limit, "c", 5)
    ctx.tell(CardHolder.set_limit, "c", "5")  # type: ignore
    ctx.tell(CardHolder.set_limit, "c")  # type: ignore
    ctx.tell(CardHolder.get, "c", 5)  # type: ignore
    ctx.ask(CardHolder.get, "c", then=asker.number, parallelism=2)
    ctx.ask(CardHolder.get, "c", then=asker.text)  # type: ignore
    ctx.ask(CardHolder.get, "c", then=asker.labelled, data="a")
    ctx.ask(CardHolder.get, "c", then=asker.labelled, data=1)  # type: ignore
    ctx.ask(CardHolder.get, "c", then=asker.labelled)  # type: ignore
    ctx.ask("other.get", "c", 1.5, then=asker.text)
    ctx.remind(asker.text, data=1)  # type: ignore

    shoal.Deque(Rules, older=[shoal.Version(1, int, migrate=Rules, revert=lambda new: new.burst)])
    shoal.Deque(Rules, older=[shoal.Version(1, int, migrate=lambda old: old)])  # type: ignore
"""


class Style(unittest.TestCase):
    def check(self, *words):
        self.assertEqual(0, subprocess.run([PYTHON, "-B", "-m", *words], cwd=environment.SDK).returncode)

    def test_ruff(self):
        self.check("ruff", "check", "--no-cache")
        self.check("ruff", "format", "--no-cache", "--diff")

    def test_mypy(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "mistakes.py").write_text(MISTAKES, encoding="utf-8")
        users = folder / "mistakes.py", environment.ROOT / "tests/python/unit/cards.py", "template"
        self.check("mypy", "--strict", "--cache-dir", folder, "shoal", "shoal_launcher.py", *users)


if __name__ == "__main__":
    unittest.main()
