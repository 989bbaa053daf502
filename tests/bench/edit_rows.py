"""The rows of the edit loop: what a save of the template costs until its new code answers."""

import pathlib
import resource
import subprocess
import sys
import time

from rows import row

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "process" / "edit_loop"))

from edited_template import EditedTemplate  # noqa: E402  (needs the path above)
from waiting import wait_until  # noqa: E402

STANDARD_HEADERS = ("chrono", "functional", "map", "memory", "string", "vector")


def timed(command):
    """Processor seconds and elapsed seconds."""
    before, began = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic()
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, time.monotonic() - began


def save_reply(loop, number):
    """Saves code that replies with `number`, in place of the number before."""
    before = "ctx.reply(*this)" if number == 1 else f"ctx.reply(Counter{{{number - 1}}})"
    loop.edit((before, f"ctx.reply(Counter{{{number}}})"))


def start(loop):
    loop.start()
    for _ in ("counter", "evenly"):
        line = loop.line()
        assert ": loaded in " in line, line + loop.log.read_text(errors="replace")


def one_run(loop, number):
    """The runs of edit_compile and edit_loop, each as (figure, floor) in milliseconds."""
    start(loop)
    loop.ask()
    began = time.monotonic()
    save_reply(loop, 2 * number + 1)
    wait_until(lambda: loop.ask()["count"] == 2 * number + 1, "the new code answers", every=0.01)
    answered = time.monotonic() - began
    loop.line()
    loop.stop()

    save_reply(loop, 2 * number + 2)
    processor, elapsed = timed(["cmake", "--build", loop.project / "build" / "dev", "--target", "counter"])
    headers = loop.folder / "headers.cpp"
    headers.write_text("".join(f"#include <{name}>\n" for name in STANDARD_HEADERS), encoding="utf-8")
    floor, _ = timed(["c++", "-std=c++20", "-c", headers, "-o", loop.folder / "headers.o"])
    return (1000 * processor, 1000 * floor), (1000 * answered, 1000 * elapsed)


def measure(build, runs, command):
    loop = EditedTemplate(build / "shoal", build)
    try:
        compiles, loops = zip(*(one_run(loop, number) for number in range(runs)))
    finally:
        loop.close()
    return [
        row("edit_compile", "ms", [compiles], command, more_is_better=False),
        row("edit_loop", "ms", [loops], command, more_is_better=False),
    ]
