"""The rows of the package: its size, and the time from the .deb to flights on the dashboard."""

import json
import pathlib
import re
import shutil
import sys
import tempfile
import time
import urllib.request

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path += [str(TESTS / "package"), str(TESTS / "process/demo")]

import bare_debian  # noqa: E402
import requirements  # noqa: E402
from rows import row  # noqa: E402
from terminal import Terminal  # noqa: E402
from waiting import wait_until  # noqa: E402

ROWS = ("package_mb", "first_look_s")
FIRST_LOOK = "apt-get update && apt-get install -y ./shoal_*.deb && exec shoal demo"


def fetch(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as reply:
        return reply.read()


def first_look_s(deb):
    with bare_debian.BareDebian() as system:
        shutil.copy(deb, system.home)
        began = time.monotonic()
        terminal = Terminal([*system.launcher(), "sh", "-c", FIRST_LOOK])
        try:
            host = terminal.expect(r"dashboard: (http://\S+)/ui/")[1]
            fetch(f"{host}/ui/")
            overview = f"{host}/v1/overview"
            wait_until(lambda: json.loads(fetch(overview))["totals"]["records_done"], "flights are shown")
            seconds = time.monotonic() - began
            terminal.type("q")
            terminal.process.wait()
        finally:
            terminal.close()
        return seconds


def measure(build, long, names, runs):
    rows = []

    def add(name, unit, values):
        command = f"./dev bench dashboard --row {name}"
        rows.append(row(name, unit, [[(value, None) for value in values]], command, more_is_better=False))

    with tempfile.TemporaryDirectory() as folder:
        archive, deb = bare_debian.pack(build, pathlib.Path(folder))
        if "package_mb" in names:
            add("package_mb", "MB", [archive.stat().st_size / 1e6])
        if "first_look_s" in names:
            try:
                bare_debian.pristine()
            except requirements.Missing as missing:
                print(f"first_look_s is skipped: {missing}", file=sys.stderr)
            else:
                add("first_look_s", "s", [first_look_s(deb) for _ in range(runs or (5 if long else 3))])
    return rows
