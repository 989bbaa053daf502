"""The rows of `shoal journal export` and `import`, on the file log of a host with many rows."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import time

import shoal_host
from rows import row

RATES = ("export_rate", "import_rate")
ROWS = (*RATES, "reshard_import")
COMMAND = "./dev bench dashboard"
VALUE_BYTES = 20_000
ROWS_OF_TURN = 20


def tables(build, shards=16):
    types = {"types.row": {"durability": "state", "shards": shards}, "types.loader": {"durability": "state"}}
    return {"modules": [{"path": str(build / "modules" / "table_bench.so")}], **types}


def fill(host, count, of_turn=ROWS_OF_TURN, value_bytes=VALUE_BYTES):
    host.start_ready()
    for first in range(0, count, of_turn):
        load = {"first": first, "count": of_turn, "bytes": value_bytes}
        assert host.ask("loader", "l", "load", load)[0] == 204, host.log()
    host.wait(lambda: sum(lane["tells"] for lane in host.status()["lanes"]) == 0, "all rows are stored", 600)
    assert host.stop() == 0, host.log()


def evicted_files(directory):
    """The files below the directory, which are now only on the disk."""
    files = [path for path in directory.rglob("*") if path.is_file() and path.suffix != ".spare"]
    for path in files:
        with open(path, "rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    return files


def read_rate(directory):
    files, buffer, total = evicted_files(directory), bytearray(1024 * 1024), 0
    began = time.monotonic()
    for path in files:
        with open(path, "rb", buffering=0) as file:
            while size := file.readinto(buffer):
                total += size
    return total / 1e6 / (time.monotonic() - began), total


def seconds_of(host, *words):
    began = time.monotonic()
    command = [host.program, "journal", *words, "--config", host.folder / "shoal.toml"]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    return time.monotonic() - began


def one_run(source, target, export):
    """The runs of both rows, each as (figure, floor) in MB/s."""
    journal = source.folder / "data" / "journal"
    floor, journal_bytes = read_rate(journal)
    evicted_files(journal)
    exported = journal_bytes / 1e6 / seconds_of(source, "export", "--to", export)
    export_bytes = sum(path.stat().st_size for path in evicted_files(export))
    imported = export_bytes / 1e6 / seconds_of(target, "import", "--from", export)
    shutil.rmtree(export)
    shutil.rmtree(target.folder / "data")
    return (exported, floor), (imported, floor)


def reshard_row(build, runs):
    with (
        shoal_host.Host(tables(build, 8), lanes=2) as source,
        shoal_host.Host(tables(build, 8)) as target,
        tempfile.TemporaryDirectory(prefix="shoal-export-") as export,
    ):
        source.program = target.program = str(build / "shoal")
        fill(source, 1_000_000, 1_000, 100)
        seconds_of(source, "export", "--to", export)

        def import_ms(*options):
            seconds = seconds_of(target, "import", "--from", export, *options)
            shutil.rmtree(target.folder / "data")
            return 1000 * seconds

        found = [(import_ms("--set", "types.row.shards=12"), import_ms()) for _ in range(runs or 5)]
    return row("reshard_import", "ms", [found], COMMAND, more_is_better=False)


def measure(build, long, names, runs):
    rows = rate_rows(build, long, runs) if set(names) & set(RATES) else []
    if "reshard_import" in names:
        rows.append(reshard_row(build, runs))
    return [one for one in rows if one["id"] in names]


def rate_rows(build, long, runs):
    with (
        shoal_host.Host(tables(build), lanes=2) as source,
        shoal_host.Host(tables(build)) as target,
        tempfile.TemporaryDirectory(prefix="shoal-export-") as folder,
    ):
        source.program = target.program = str(build / "shoal")
        fill(source, 40_000 if long else 10_000)
        export = pathlib.Path(folder) / "export"
        found = zip(*[one_run(source, target, export) for _ in range(runs or (9 if long else 5))])
    return [row(name, "MB/s", [of_row], COMMAND) for name, of_row in zip(RATES, found)]
