"""The applications of these tests: the variants of typed_module.cpp, and shops in Python."""

import os
import pathlib
import sys

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TESTS / folder) for folder in ("kafka", "python", "process/cluster")]

import environment  # noqa: E402
import shoal_host  # noqa: E402

SHOP = """
from dataclasses import dataclass

import shoal

@dataclass
class Quote:
    item: str

@dataclass
class Price:
    cents: int

class Shop(shoal.Entity):
    @shoal.handler(name="quote")
    def quote(self, ctx: shoal.Context, quote: Quote) -> Price:
        return Price(300)
"""


def module(variant):
    return os.environ[f"SHOAL_{variant}_MODULE"]


def python_shop(folder, old="", new=""):
    """Packs the module `shops`, with one change of its source."""
    assert old in SHOP
    (folder / "shops.py").write_text(SHOP.replace(old, new), encoding="utf-8")
    return str(environment.pack(folder / "shops.py", folder / "shops.shoal"))


def restart(host, tables):
    """Stops the host if it runs, and starts it with another application in its file."""
    assert host.process.poll() is not None or host.stop() == 0
    file = host.folder / "shoal.toml"
    own = file.read_text(encoding="utf-8").partition("[[modules]]")[0]
    file.write_text(own + shoal_host.toml(host.completed(tables)), encoding="utf-8")
    return host.start()


def application(buyer=None, shop=None):
    tables = {"modules": [{"path": path} for path in (buyer, shop) if path]}
    return tables | ({"types.buyer": {"durability": "state", "shards": 2}} if buyer else {})
