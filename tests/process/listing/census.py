"""Fills the types of census_module.cpp, and lists them."""

import json
import os
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

MODULES = {version: os.environ[f"SHOAL_CENSUS_{version}_MODULE"] for version in (1, 2)}
SHARDS = 3
TYPES = {
    "stated": {"durability": "state", "active_entities_max": 30},
    "evented": {"durability": "events", "active_entities_max": 30},
    "copied": {"durability": "state", "replicated": True},
    "plain": {},
    "blocking": {},
    "seeder": {"durability": "state"},
    "opaque": {},
}


def tables(journal=None, **of_types):
    return {
        "modules": [{"path": MODULES[1]}],
        "journal": {"lease": "100ms", **(journal or {})},
        **{f"types.{name}": {"shards": SHARDS, **TYPES[name], **of_types.get(name, {})} for name in TYPES},
    }


def seed(host, kind, count):
    """Creates the entities from 1 to `count`, each with its id as its number."""
    for first in range(1, count + 1, 500):
        body = {"type": kind, "first": first, "count": min(500, count + 1 - first)}
        host.wait(lambda body=body: host.ask("seeder", "0", "seed", body)[0] == 204, "the seeder has run")
    host.wait(lambda: len(listing(host, kind)[0]) >= count, f"{kind} has {count} entities", 300, every=0.1)


def listing(host, kind, *options, code=0):
    """The lines of `entity list --states`, and the cursor that it has printed, if any."""
    exit_code, out, err = host.shoal("entity", "list", kind, "--states", *options, seconds=300)
    assert exit_code == code, f"{exit_code}: {err}{host.log()}"
    return [json.loads(line) for line in out.splitlines()], cursor_in(err)


def cursor_in(text):
    return next(iter(re.findall(r"--cursor (\S+)", text)), None)


def numbers(lines):
    return sorted(line["state"]["number"] for line in lines)
