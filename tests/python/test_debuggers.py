"""Goal: pdb and debugpy can stop a turn under `shoal dev module` for longer than its timeout, and debugpy
admits no other user. Method: a pseudo-terminal, and a client of the Debug Adapter Protocol."""

import concurrent.futures
import itertools
import json
import os
import pathlib
import pty
import select
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

import environment
from broker import free_ports
from shoal_host import SHOAL

sys.path.insert(0, str(environment.ROOT / "tests/process/security"))

from other_users import NOBODY, call_as, needs_root

environment.activate("debugpy==1.8.23")

SOURCE = """import os, shoal
class Counter(shoal.Entity):
    @shoal.handler
    def add(self, ctx, amount: int):
        if amount < 0: breakpoint()
        return amount
"""
# A thread of the debugged process lets several timeouts pass.
OUTLAST_TIMEOUT = "__import__('threading').Event().wait(1) or amount * 111111"


class Debuggers(unittest.TestCase):
    def start(self, *words):
        self.project = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-debug-")))
        self.port, self.screen = free_ports(1)[0], b""
        (self.project / "counter.py").write_text(SOURCE)
        (self.project / "pyproject.toml").write_text('[project]\nname = "counter"')
        modules = '[{path = "counter.shoal", config = {turn_timeout = "300ms"}}]'
        (self.project / "host.toml").write_text(f"node.management_port = {self.port}\nmodules = {modules}")
        environment.pack(self.project, self.project)
        self.terminal, other = pty.openpty()
        command = subprocess.Popen(
            [SHOAL, "dev", "module", *words], cwd=self.project, stdin=other, stdout=other, stderr=other
        )
        self.addCleanup(lambda: (command.terminate(), command.wait()))
        self.shows(b"counter: loaded")

    def shows(self, text):
        deadline = time.monotonic() + 120
        while text not in self.screen:
            self.assertLess(time.monotonic(), deadline, self.screen)
            if select.select([self.terminal], [], [], 1)[0]:
                self.screen += os.read(self.terminal, 4096)

    def begin_add(self, amount):
        url = f"http://127.0.0.1:{self.port}/v1/call/counter/a/add?timeout_ms=100000"
        request = urllib.request.Request(url, b"%d" % amount, {"Content-Type": "application/json"})
        return concurrent.futures.ThreadPoolExecutor().submit(
            lambda: json.load(urllib.request.urlopen(request))
        )

    def test_breakpoint(self):
        self.start()
        reply = self.begin_add(-7)
        self.shows(b"(Pdb)")
        self.assertIn(bytes(self.project / "counter.py"), self.screen)
        os.write(self.terminal, f"p {OUTLAST_TIMEOUT}\n".encode())
        self.shows(b"-777777")
        os.write(self.terminal, b"continue\n")
        self.assertEqual(-7, reply.result(120))

    def test_debugpy(self):
        port, numbers, messages = free_ports(1)[0], itertools.count(1), []
        self.start("--debugpy", str(port))
        link = self.enterContext(socket.create_connection(("127.0.0.1", port), 120)).makefile("rwb")

        def receive(**wanted):
            while not (found := [one for one in messages if wanted.items() <= one.items()]):
                size = int(link.readline().partition(b":")[2])
                messages.append(json.loads(link.read(size + 2)))
            return found[0].get("body")

        def send(command, **arguments):
            request = {"seq": next(numbers), "type": "request", "command": command, "arguments": arguments}
            link.write(b"Content-Length: %d\r\n\r\n%b" % (len(body := json.dumps(request).encode()), body))
            link.flush()
            return request["seq"]

        def call(command, **arguments):
            return receive(request_seq=send(command, **arguments), success=True)

        call("initialize", adapterID="python", pathFormat="path")
        send("attach", justMyCode=True)
        receive(event="initialized")
        call("setBreakpoints", source={"path": str(self.project / "counter.py")}, breakpoints=[{"line": 6}])
        call("configurationDone")
        reply = self.begin_add(7)
        thread = receive(event="stopped")["threadId"]
        frame = call("stackTrace", threadId=thread)["stackFrames"][0]["id"]
        self.assertEqual("777777", call("evaluate", expression=OUTLAST_TIMEOUT, frameId=frame)["result"])
        call("continue", threadId=thread)
        self.assertEqual(7, reply.result(120))

    @needs_root
    def test_debugpy_admits_no_other_user(self):
        port = free_ports(1)[0]
        self.start("--debugpy", str(port))
        self.assertEqual("closed", call_as(NOBODY, port, b""))
        self.assertEqual("answered", call_as(0, port, b""))  # the adapter speaks first


if __name__ == "__main__":
    unittest.main()
