"""A test case with a host that runs variants of scripted.py. Not thread safe."""

import pathlib
import resource
import tempfile
import unittest

import environment
from shoal_host import Host

environment.activate()
SOURCE = pathlib.Path(__file__).with_name("scripted.py").read_text(encoding="utf-8")
DURABLE = {"durability": "state", "shards": 2}


def bundle(source=SOURCE, *, name="scripted", files=None):
    folder = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="shoal-python-")))
    for path, text in ({f"{name}.py": source} | (files or {})).items():
        (folder / path).parent.mkdir(exist_ok=True)
        (folder / path).write_text(text, encoding="utf-8")
    return str(environment.pack(folder / f"{name}.py", folder))


def make_host(path, tables=None, *, turn_timeout="5m", lanes=1):
    own = {"modules": [{"path": path, "config": {"turn_timeout": turn_timeout}}], "types.script": DURABLE}
    own["types.waiter"] = {"durability": "none"}  # it has state, and blocks
    own["journal"] = {"lease": "100ms", "log": "file"}
    host = Host(own | (tables or {}), lanes, accept_modules=True)
    host.enter = lambda: resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    return host


class ScriptedCase(unittest.TestCase):
    def start(self, *arguments, **options):
        self.host = self.enterContext(make_host(*arguments, **options)).start_ready()

    def answer(self, text, entity=None, kind="script"):
        """Repeats the ask while the entity is unavailable. By default, each test has its own entity."""
        ask = kind, entity or self._testMethodName, "run", {"text": text}
        return self.host.wait(lambda: (answer := self.host.ask(*ask))[0] != 503 and answer, "an answer")

    def value(self, *arguments, **options):
        status, body = self.answer(*arguments, **options)
        self.assertEqual(200, status, body)
        return body[0]

    def failure(self, *arguments, **options):
        status, body = self.answer(*arguments, **options)
        self.assertNotEqual(200, status, body)
        return body["detail"]

    def shoal(self, *words, code=0):
        exited, out, err = self.host.shoal(*words, seconds=240)
        self.assertEqual(code, exited, f"{words}: {out}{err}\n{self.host.log()}")
        return out + err
