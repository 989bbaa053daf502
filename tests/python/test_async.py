"""Goal: async handlers share clients on one loop, which survives their failures and ends with its version.
Method: a scripted blocking type in real hosts, whose code calls an HTTP server on loopback with httpx."""

import http.server
import json
import threading
import unittest

from scripted_case import SOURCE, ScriptedCase, bundle

# isort: split
import environment

environment.activate("httpx==0.29.0")

ASYNC = """
import ast, asyncio, threading, httpx
CLIENT, TASKS = httpx.AsyncClient(trust_env=False), []
shoal.on_unload(CLIENT.aclose)

async def linger():
    try:
        await asyncio.Event().wait()
    finally:
        print(f"cancelled {NUMBER}, closed: {CLIENT.is_closed}")

@shoal.on_load
async def start():
    global LOOP
    LOOP = asyncio.get_running_loop()
    TASKS.append(asyncio.create_task(linger()))

async def call(function):
    return function()

class Caller(shoal.Entity, blocking=True):
    count: int = 0

    @shoal.handler
    async def run(self, ctx, code: Code):
        assert asyncio.get_running_loop() is LOOP
        self.count += 1
        compiled = compile(code.text, "<code>", "eval", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)
        value = eval(compiled, globals() | {"self": self, "ctx": ctx})
        return [await value if asyncio.iscoroutine(value) else value]
"""
TYPES = {"types.caller": {"durability": "none"}}


def version(number):
    return bundle(f"{SOURCE}\nNUMBER = {number}{ASYNC}")


class Service(http.server.BaseHTTPRequestHandler):
    """Replies with the client's port. A request for /held waits until the test releases it."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.path == "/held":
            self.server.held.append(self)
            self.server.released.wait(120)
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n%5d" % self.client_address[1])


class Async(ScriptedCase):
    def setUp(self):
        self.server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Service))
        self.server.held, self.server.released = [], threading.Event()
        threading.Thread(target=self.server.serve_forever, args=[0.05]).start()
        self.addCleanup(self.server.shutdown)
        self.addCleanup(self.server.released.set)

    def get(self, path):
        return f"(await CLIENT.get('http://127.0.0.1:{self.server.server_port}/{path}', timeout=120)).text"

    def begin_held(self, entity):
        count = len(self.server.held)
        code = {"text": f"{self.get('held')} and NUMBER"}
        connection = self.host.begin_ask("caller", entity, "run", code)
        self.addCleanup(connection.close)
        self.host.wait(lambda: len(self.server.held) > count, "the request arrives")
        return lambda: json.load(connection.getresponse())

    def test_failures_affect_only_their_turns(self):
        self.start(version(1), TYPES, turn_timeout="1s")
        self.assertEqual(*(self.value(self.get(""), id, "caller") for id in "ab"), "the connection is shared")
        self.assertEqual(
            ["a", 2], self.value("await asyncio.gather(call(lambda: ctx.id)) + [self.count]", "a", "caller")
        )
        self.value("TASKS.append(ctx)", "a", "caller")
        held = self.begin_held("waiting")
        failures = {
            "TASKS[-1].id": "ctx is valid only during its turn",
            "await asyncio.to_thread(lambda: ctx.id)": "on that turn's thread",
            "await asyncio.wait_for(asyncio.Event().wait(), 0.01)": "TimeoutError; scripted.py:",
            "asyncio.current_task().cancel() and await asyncio.sleep(60)": "CancelledError",
            "sys.exit()": "SystemExit",
            "await asyncio.gather(call(sys.exit))": "SystemExit",
            "await asyncio.gather(call(lambda: all(True for _ in iter(int, 1))))": "config.turn_timeout",
        }
        for number, (code, text) in enumerate(failures.items()):
            self.assertIn(text, self.failure(code, str(number), "caller"))
        self.server.released.set()
        self.assertEqual([1], held(), "waiting does not count against turn_timeout")
        self.value("TASKS.clear()", "a", "caller")
        self.assertEqual(0, self.host.stop())
        self.assertNotIn("stays in memory", self.host.log(1000))

    def test_each_version_has_its_own_loop_until_it_ends(self):
        self.start(version(1), TYPES)
        held = self.begin_held("a")
        loading = threading.Thread(target=self.host.shoal, args=["module", "load", version(2)])
        loading.start()
        self.host.wait_equal(2, lambda: self.value("NUMBER", "b", "caller"), "the new version runs")
        self.server.released.set()
        self.assertEqual([1], held())
        loading.join()
        self.shoal("module", "load", version(3))
        loops = "sum(one.name == 'shoal-asyncio' for one in threading.enumerate())"
        self.host.wait_equal(2, lambda: self.value(loops, "a", "caller"), "only a rollback's loop is kept")

        self.server.released.clear()
        held = self.begin_held("a")
        self.host.process.terminate()
        self.host.wait(lambda: self.host.get("/healthz")[0] == 503, "the host drains")
        self.server.released.set()
        self.assertEqual([3], held())
        self.assertEqual(0, self.host.process.wait(60))
        self.host.says("cancelled 3, closed: True")
        self.assertNotIn("stays in memory", self.host.log(1000))

    def test_a_task_that_ignores_its_cancellation_is_abandoned(self):
        stubborn = ASYNC.replace("    finally:\n", "    finally:\n        await asyncio.Event().wait()\n")
        self.start(bundle(SOURCE + stubborn), TYPES, turn_timeout="1s")
        self.assertEqual(0, self.host.stop())
        self.host.says("a cancelled asyncio task has not ended")


if __name__ == "__main__":
    unittest.main()
