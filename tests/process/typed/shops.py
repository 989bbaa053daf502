"""The applications of these tests: the variants of typed_module.cpp, and shops in Python."""

import os
import pathlib
import subprocess
import sys

sys.path[:0] = [
    str(pathlib.Path(__file__).resolve().parents[up] / name) for up, name in ((2, "kafka"), (1, "cluster"))
]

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
    subprocess.run(
        [os.environ["SHOAL_BINARY"], "pack", "shops.py"], cwd=folder, check=True, capture_output=True
    )
    return str(folder / "shops.shoal")


def application(buyer=None, shop=None):
    tables = {"modules": [{"path": path} for path in (buyer, shop) if path]}
    return tables | ({"types.buyer": {"durability": "state", "shards": 2}} if buyer else {})
