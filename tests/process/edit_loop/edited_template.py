"""A copy of the SDK's template in a temporary folder, with `shoal dev module` running on it."""

import http.client
import json
import os
import pathlib
import queue
import shutil
import subprocess
import sys
import tempfile
import threading

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

from broker import free_ports  # noqa: E402

LINE_SECONDS = 240  # the first build, on a busy machine


class EditedProject:
    def __init__(self, shoal, source):
        """The caller creates the folder `project`, with the file `source`."""
        self.shoal = shoal
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-edit-"))
        self.project = self.folder / "counter"
        self.source = self.project / source
        self.log = self.folder / "log"
        (self.port,) = free_ports(1)
        self.process = None
        self._lines = queue.Queue()
        self.environment = {**os.environ, "SHOAL_NODE__MANAGEMENT_PORT": str(self.port)}

    def command(self, *options):
        return [self.shoal, "dev", "module", self.project, *options]

    def start(self, *options):
        with open(self.log, "ab") as log:
            streams = {"stdout": subprocess.PIPE, "stderr": log, "text": True}
            self.process = subprocess.Popen(self.command(*options), env=self.environment, **streams)
        self._lines = queue.Queue()
        threading.Thread(target=self._read, args=(self.process.stdout, self._lines), daemon=True).start()

    @staticmethod
    def _read(output, lines):
        with output:
            for line in output:
                lines.put(line.rstrip("\n"))
        lines.put("(the command has ended)")

    def line(self):
        """The next line that the command prints."""
        return self._lines.get(timeout=LINE_SECONDS)

    def edit(self, *changes):
        """Saves the source with each (old, new) replaced, by a rename as many editors do."""
        text = self.source.read_text(encoding="utf-8")
        for old, new in changes:
            assert old in text, old
            text = text.replace(old, new)
        temporary = self.project / ".source.tmp"
        temporary.write_text(text, encoding="utf-8")
        temporary.replace(self.source)

    def ask(self, message="get"):
        """The reply of the counter `lamp`."""
        return self._call("ask", {"message": message})

    def add(self, amount):
        self._call("tell", {"message": "add", "body": {"amount": amount}, "receipt": "persisted"})

    def _call(self, verb, body):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        try:
            path = f"/v1/entities/counter/lamp/{verb}"
            connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            text = answer.read()
        finally:
            connection.close()
        assert answer.status < 300, text
        return json.loads(text or "null")

    def stop(self):
        """The command's exit code."""
        self.process.terminate()
        return self.process.wait()

    def close(self):
        if self.process is not None:
            self.stop()
        shutil.rmtree(self.folder, ignore_errors=True)


class EditedTemplate(EditedProject):
    def __init__(self, shoal, build):
        """`build`: the build folder from which the SDK is installed."""
        super().__init__(shoal, "counter.cpp")
        shutil.copytree(ROOT / "sdk" / "template", self.project)
        install = ["cmake", "--install", build, "--component", "sdk", "--prefix", self.folder / "sdk"]
        subprocess.run(install, check=True, stdout=subprocess.DEVNULL)
        self.environment["SHOAL_SDK"] = str(self.folder / "sdk")
