"""The configuration and the commands for the types of purse_module.cpp."""

import json
import os
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

MODULES = {version: os.environ[f"SHOAL_PURSE_{version}_MODULE"] for version in (1, 2)}
TYPES = {
    "plain": {"reads": ["copied"]},
    "pooled": {},
    "gate": {},
    "stated": {"durability": "state"},
    "evented": {"durability": "events"},
    "copied": {"durability": "state", "replicated": True},
    "book": {"durability": "state"},
    "diary": {"durability": "events"},
}
SHARDS = 3


def tables(**journal):
    return {
        "modules": [{"path": MODULES[1]}],
        "journal": {"lease": "200ms", "checkpoint_size": "1MiB", **journal},
        **{f"types.{name}": {"shards": SHARDS, **own} for name, own in TYPES.items()},
    }


def begin_import(host, *words):
    command = [os.environ["SHOAL_BINARY"], "entity", "import", *words, "--format", "json"]
    command += ["--management", f"127.0.0.1:{host.port}"]
    return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def text_of(lines):
    return "".join((line if isinstance(line, str) else json.dumps(line)) + "\n" for line in lines)


def end_import(process, lines=()):
    """Returns the exit code, the totals that are not zero, and the status of each reported line."""
    *reports, totals = map(json.loads, process.communicate(text_of(lines), 500)[0].splitlines())
    totals = {name: count for name, count in totals.items() if count and name != "dry_run"}
    return process.returncode, totals, {one["line"]: one["status"] for one in reports}


def run_import(host, lines, *words):
    return end_import(begin_import(host, *words), lines)


def listing(host, kind):
    code, out, err = host.shoal("entity", "list", kind, "--states", seconds=500)
    assert code == 0, err
    return sorted(map(json.loads, out.splitlines()), key=lambda line: line["id"])


def seeds(count):
    return [{"id": f"s{number}", "state": {"balance": number}} for number in range(count)]
