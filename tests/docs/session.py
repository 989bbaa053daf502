"""Runs steps in one `bash -e`, as a new user with an empty home directory would type them."""

import contextlib
import os
import socket
import subprocess

from pages import missing

END_OF_STEP = "----- end of a step -----"
SECONDS_MAX = 900  # ends a session in which a loop waits for something that never happens
PORT = 8558  # the pages use the default management port


def environment(home):
    """The environment of a new user, but with this machine's compiler cache and librdkafka."""
    cache = os.environ.get("CCACHE_DIR") or os.path.expanduser("~/.cache/ccache")
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("SHOAL_", "CI"))}
    library = {name: value for name, value in os.environ.items() if name == "SHOAL_LIBRDKAFKA"}
    return {**inherited, **library, "HOME": str(home), "CCACHE_DIR": cache}


def require_free_port():
    """Otherwise the pages' commands would reach another host, which has its own Kafka and application."""
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", PORT))
        except OSError as error:
            raise AssertionError(f"port {PORT} is not free; `ss -ltnp` shows who listens on it") from error


def watchdog(group):
    """A process that kills a process group once its input closes, so also if the test itself is killed."""
    return subprocess.Popen(
        ["bash", "-c", f"read -r; kill -KILL -- -{group} 2>/dev/null"],
        stdin=subprocess.PIPE,
        start_new_session=True,
    )


def run(steps, checkout, home, launcher):
    """The output of each step that has succeeded. Prints the transcript, and kills what is left running."""
    if not launcher:  # a launcher gives the shell its own network
        require_free_port()
    script = "set -e\n" + "".join(f"{step.commands}\necho '{END_OF_STEP}'\n" for step in steps)
    transcript = home / "transcript"
    with open(transcript, "wb") as output:
        shell = subprocess.Popen(
            [*launcher, "bash", "-c", script],
            cwd=checkout,
            env=environment(home),
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
    with shell, watchdog(shell.pid), contextlib.suppress(subprocess.TimeoutExpired):
        shell.wait(SECONDS_MAX)
    text = transcript.read_text(encoding="utf-8", errors="replace")
    print(text)
    return text.split(END_OF_STEP)[:-1]


def check(steps, folder, home, launcher=()):
    """Runs the steps, and asserts that each succeeds and prints what its page shows.

    `launcher` is a command that runs the shell elsewhere, such as in a chroot.
    """
    outputs = run(steps, folder, home, launcher)
    for step, output in zip(steps, outputs):
        line = missing(output, step.prints)
        assert line is None, f"{line!r} is not printed by:\n{step.commands}{output}"
    assert len(outputs) == len(steps), f"{logs(home)}\nfailed or timed out:\n{steps[len(outputs)].commands}"


def logs(home):
    """The last lines of each log file that the session has written."""
    return "".join(
        f"\n==> {log.name} <==\n" + "\n".join(log.read_text(errors="replace").splitlines()[-15:])
        for log in sorted(home.glob("*/*.log"), key=lambda log: log.stat().st_mtime)
    )
