"""What the survivor and the journal use, and whether that levels off."""

import contextlib
import os
import pathlib
import re
import statistics

from deployment import JOURNAL_PREFIX

MIB = 1 << 20
# By how much the median of a run's last quarter may exceed the upper quartile of its second quarter.
GROWTH_MAX = {"heap MiB": 10, "files": 12, "threads": 8, "data MiB": 2, "journal MiB": 8}
# Caches and logs are still filling in the second quarter of a shorter run, so it may grow more.
SETTLED_MINUTES = 30
SHORT_RUN_FACTOR = 6
KEY_BYTES = 400  # an idempotency key with its reply, which is kept for longer than a run lasts


def size_mib(files):
    total = 0
    for file in files:
        with contextlib.suppress(FileNotFoundError):
            total += file.stat().st_size
    return total / MIB


def measure(deployment):
    process = pathlib.Path(f"/proc/{deployment.survivor.process.pid}")
    status = dict(re.findall(r"(\w+):\s+(\d+)", (process / "status").read_text(encoding="ascii")))
    segments = deployment.broker.folder.glob(f"data/{JOURNAL_PREFIX}*/*.log")
    data = deployment.survivor.folder / "data"
    copies = files_in(data / "modules")
    return {
        "heap MiB": int(status["RssAnon"]) / 1024,
        "resident MiB": int(status["VmRSS"]) / 1024,
        "files": len(list((process / "fd").iterdir())),
        "threads": int(status["Threads"]),
        "data MiB": size_mib(files_in(data) - copies),
        "modules MiB": size_mib(copies),
        "journal MiB": size_mib([*segments, *files_in(deployment.folder / "journal")]),
    }


def files_in(folder):
    return {pathlib.Path(parent, name) for parent, _, names in os.walk(folder) for name in names}


def describe(sample):
    return ", ".join(f"{value:.0f} {name}" for name, value in sample.items())


def quarters(samples):
    """The medians of each quarter."""
    parts = [samples[len(samples) * part // 4 : len(samples) * (part + 1) // 4] for part in range(4)]
    return [{name: statistics.median(one[name] for one in part) for name in samples[0]} for part in parts]


def growing(samples, minutes, state_mib, keys):
    """A log grows by twice its state between checkpoints, and the store as much between compactions."""
    second, last = samples[len(samples) // 4 : len(samples) // 2], quarters(samples)[-1]
    level = {name: statistics.quantiles(one[name] for one in second)[-1] for name in GROWTH_MAX}
    factor = 1 if minutes >= SETTLED_MINUTES else SHORT_RUN_FACTOR
    keys_mib = keys * KEY_BYTES / MIB
    level["heap MiB"] += keys_mib
    for name in ("data MiB", "journal MiB"):
        level[name] += 2 * (state_mib + keys_mib)
    return [name for name, allowed in GROWTH_MAX.items() if last[name] > level[name] + factor * allowed]
