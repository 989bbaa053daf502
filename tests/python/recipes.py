"""The files of a recipe's page in a folder, and a host that runs its application."""

import os
import pathlib
import re
import subprocess
import tomllib

import environment

# isort: split
from shoal_host import Host

PACKAGES = (
    "asyncpg==0.32.0",
    "scikit-learn==1.10.0; python_version >= '3.12'",
    "scikit-learn==1.9.1; python_version < '3.12'",
)
FILE = re.compile(r"`([\w.-]+\.\w+)`:\n\n```\w+\n(.*?)^```$", re.M | re.S)


def page(name):
    return (environment.ROOT / "docs/recipes" / f"{name}.md").read_text(encoding="utf-8")


def save(name, folder):
    folder = pathlib.Path(folder)
    for file, text in FILE.findall(page(name)):
        (folder / file).write_text(text, encoding="utf-8")
    return folder


def train(folder):
    subprocess.run([os.environ["PYSHOAL_PROGRAM"], "train.py"], cwd=folder, check=True)


def schema():
    """The statements that create the read model's table and view."""
    return re.search(r"psql --quiet <<'END'\n(.*?)END", page("read-model"), re.S)[1]


def host(main, bootstrap, suffix="", node=None, **more):
    """Packs the module. `suffix` is added to the names of the topics and groups."""
    tables = tomllib.loads(main.with_suffix(".toml").read_text(encoding="utf-8"))
    tables["modules"] = [{"path": str(environment.pack(main, main.parent))}]
    for source in tables["sources"]:
        source["topics"] = [topic + suffix for topic in source["topics"]]
        source["group"] = source["name"] + suffix
    for sink in tables.get("sinks", []):
        sink["topic"] += suffix
    return Host(
        {**tables, "kafka": {"bootstrap_servers": bootstrap}, **more}, takes_defaults=True, **(node or {})
    )
