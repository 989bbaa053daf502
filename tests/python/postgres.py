"""A PostgreSQL server in a temporary folder, which listens only on a Unix socket there. Not thread safe."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
from unittest import mock

import environment

# isort: split
import child
from waiting import wait_until


def programs():
    """The folder of Debian's newest server. Raises Missing."""
    found = pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb")
    if initdb := max(found, key=lambda path: float(path.parts[-3]), default=None):
        return initdb.parent
    raise environment.requirements.Missing("there is no postgresql here (./dev test --full installs it)")


class Postgres(contextlib.ExitStack):
    """While it is entered, this process's variables name its database, and no other."""

    def __enter__(self):
        self.programs = programs()
        # A socket's path is short, and the server's user must be able to reach it.
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-postgres-", dir="/tmp"))
        self.callback(shutil.rmtree, self.folder)
        self.options = {"cwd": self.folder}
        if os.geteuid() == 0:  # the server refuses to run as root
            self.options |= {"user": "nobody", "group": "nogroup", "extra_groups": []}
            shutil.chown(self.folder, "nobody", "nogroup")
        own = {"PGHOST": str(self.folder), "PGPORT": "5432", "PGUSER": "shoal", "PGDATABASE": "postgres"}
        self.enter_context(mock.patch.dict(os.environ))
        for name in [name for name in os.environ if name.startswith("PG")]:
            del os.environ[name]
        os.environ.update(own)
        words = ["--no-sync", "--auth=trust", "--username=shoal", "--encoding=UTF8", "--locale=C", "data"]
        try:
            subprocess.run(
                [self.programs / "initdb", *words], capture_output=True, check=True, **self.options
            )
            self.start()
        except BaseException:
            self.close()
            raise
        return self

    def start(self):
        log = self.folder / "postgres.log"
        words = [self.programs / "postgres", "-D", "data", "-k", self.folder, "-c", "listen_addresses="]
        self.process = child.start(words, log, **self.options)
        self.callback(self.crash)
        probe = [self.programs / "pg_isready", "--quiet"]
        wait_until(lambda: subprocess.call(probe) == 0, lambda: child.log_tail(log), every=0.1)

    def crash(self):
        """Ends the server without a checkpoint, and breaks its connections."""
        self.process.send_signal(signal.SIGQUIT)
        self.process.wait()

    def psql(self, script):
        """Returns the rows, as lists of text."""
        words = [self.programs / "psql", "--no-psqlrc", "-qAt", "--set=ON_ERROR_STOP=1"]
        done = subprocess.run(words, input=script, stdout=subprocess.PIPE, text=True, check=True)
        return [line.split("|") for line in done.stdout.splitlines()]
