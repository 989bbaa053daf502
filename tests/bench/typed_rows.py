"""The rows that compare a typed tell with one by name: its time, and that of compiling it."""

import pathlib
import subprocess
import tempfile

from edit_rows import timed
from rows import row

ROWS = ("typed_tell_ns", "typed_compile")
SOURCE = pathlib.Path(__file__).resolve().with_name("typed_module.cpp")
COMPILER = ["c++", "-std=c++20", "-O2", "-I", SOURCE.parents[2] / "sdk" / "include", SOURCE]
FORMS = ("-DTYPED", "-DBY_NAME")


def tell_ns(folder, runs):
    for form in FORMS:
        subprocess.run([*COMPILER, form, "-DMEASURE", "-o", folder / form], check=True)
    return [tuple(float(subprocess.check_output([folder / form])) for form in FORMS) for _ in range(3 * runs)]


def compile_ms(folder, runs):
    command = [*COMPILER, "-DSHOAL_COMPILED_CODEC_JSON", "-c", "-o", folder / "module.o"]
    return [tuple(1000 * timed([*command, form])[0] for form in FORMS) for _ in range(runs)]


def measure(build, long, names=None, runs=None):
    rows = []
    with tempfile.TemporaryDirectory(prefix="shoal-typed-") as folder:
        for name, unit, run in zip(ROWS, ("ns", "ms"), (tell_ns, compile_ms), strict=True):
            if not names or name in names:
                figures = run(pathlib.Path(folder), runs or 3)
                rows.append(
                    row(name, unit, [figures], f"./dev bench typed --row {name}", more_is_better=False)
                )
    return rows
