"""Goal and method: those of tests/process/stored_data/ways_in.py, in Python."""

import pathlib
import sys
import unittest

from scripted_case import DURABLE, ScriptedCase, bundle
from shoal_host import Host

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "process" / "stored_data"))

import ways_in  # noqa: E402


class WaysIn(ways_in.WaysIn, unittest.TestCase):
    changes = ways_in.CHANGES

    @classmethod
    def setUpClass(cls):
        source = (HERE / "changes_module.py").read_text(encoding="utf-8")
        sources = {number: source.replace("RELEASE = 1", f"RELEASE = {number}") for number in (1, 2, 3)}
        cls.files = {number: bundle(text, name="changes") for number, text in sources.items()}


ACCOUNT = """import enum, msgspec, shoal, typing
{1}
class {0}(shoal.Entity):
    value: Value | None = None
    @shoal.handler
    def add(self, ctx, _): pass
"""
# The former and the new definition of `Value`, and what the refusal says.
SUBTLE_CHANGES = (
    ("Value = enum.Enum('V', 'open paid')", "Value = enum.Enum('V', 'open void paid')", "number for 'paid'"),
    ("Value = enum.Enum('V', dict(a=1, b=2, c=3))", "Value = enum.Enum('V', dict(a=1, c=3))", "lacks 'b'"),
    ("Value = enum.IntEnum('V', 'a')", "Value = str", "from integer to string"),
    ("Value = typing.NamedTuple('V', a=int, b=int)", "Value = typing.NamedTuple('V', b=int, a=int)", "'a'"),
    ("Value = msgspec.defstruct('A', [], tag=True)", "Value = msgspec.defstruct('B', [], tag=True)", "'A'"),
    ("Value = int", "Value = int | str", None),
)


class Python(ScriptedCase):
    def start_account(self, source, more=None):
        tables = {"modules": [{"path": bundle(source)}], "types.account": DURABLE, "journal": {"mode": "on"}}
        self.host = self.enterContext(Host(tables | (more or {}), accept_modules=True)).start_ready()

    def test_subtle_changes(self):
        for former, new, refusal in SUBTLE_CHANGES:
            with self.subTest(new):
                self.start_account(ACCOUNT.format("Account", former))
                words = "module", "check", bundle(ACCOUNT.format("Account", new)), "--against", "cluster"
                self.assertIn(refusal or " compatible", self.shoal(*words, code=1 if refusal else 0))

    def test_a_hot_loaded_type_that_takes_over_another_log(self):
        self.start_account(ACCOUNT.format("Account", "Value = int"), {"types.wallet": {"durability": "none"}})
        renamed = bundle(ACCOUNT.format("Wallet", "Value = str"))
        self.shoal("module", "load", renamed, "--allow", "drop-type")
        self.assertEqual(0, self.host.stop())
        file = self.host.folder / "shoal.toml"
        table = '[types.wallet]\nrenamed_from = "account"'
        text = file.read_text(encoding="utf-8").replace('[types.wallet]\ndurability = "none"\n', "")
        file.write_text(text.replace("[types.account]", table), encoding="utf-8")
        self.host.start().says("type wallet would misread its states")


if __name__ == "__main__":
    unittest.main()
