"""Goal: Python modules are loaded, replaced and freed safely, and a host outlives a runaway turn.
Method: variants of one scripted module in a real host."""

import contextlib
import os
import select
import subprocess
import unittest
from unittest import mock

from scripted_case import SOURCE, ScriptedCase, bundle, make_host
from shoal_host import SHOAL

IDS = [f"id{number}" for number in range(30)]
TYPE = "\nclass T{0}(shoal.Entity):\n @shoal.handler\n def run(self, ctx, _): return [{0}]"


def edition(number, more=""):
    """Its module `rules.lazy` is first imported in a turn."""
    source = f"{SOURCE}\nfrom rules import eager\nNUMBER = {number}\n{more}"
    lazy = f"from . import eager\nNUMBERS = [{number}, eager.NUMBER]"
    return bundle(source, files={"rules/eager.py": f"NUMBER = {number}", "rules/lazy.py": lazy})


class Generations(ScriptedCase):
    def test_each_generation_imports_its_own_modules(self):
        def seen():
            return {tuple(self.value("import rules.lazy\n[NUMBER, *rules.lazy.NUMBERS]", one)) for one in IDS}

        self.start(edition(1))
        self.shoal("module", "load", edition(2), "--share", "50")
        self.assertEqual({(1, 1, 1), (2, 2, 2)}, seen())
        self.shoal("module", "rollback", "scripted")
        self.assertEqual({(1, 1, 1)}, seen())
        self.host.wait_equal(1, lambda: self.value("sys.modules['rules.eager'].NUMBER"), "the natural name")

    def test_a_replaced_generation_is_freed(self):
        more = """import atexit, typing, weakref
MODEL = Item(); Item.model = Item(); typing.Optional[Item]; atexit.register(lambda: 0)
sys.models = [weakref.ref(MODEL), weakref.ref(Item.model)]"""
        self.start(edition(1, more))
        alive = "[one() is not None for one in sys.models]"
        self.assertEqual([True, True], self.value(alive))
        self.shoal("module", "load", edition(2))
        self.shoal("module", "load", edition(3))
        self.host.wait_equal([False, False], lambda: self.value(alive), "the first models")
        self.assertNotIn("stays in memory", self.host.log(1000))

    def test_a_registered_callback_outlives_its_generation(self):
        self.start(edition(1, "sys.callback = lambda: NUMBER"))
        self.shoal("module", "load", edition(2))
        self.shoal("module", "load", edition(3))
        self.host.says("a replaced version stays in memory")
        self.assertEqual(1, self.value("sys.callback()"))

    def test_a_forked_child_ends_on_request_and_with_the_host(self):
        fork = "import os, signal\nread, write = os.pipe()\n"
        fork += "if not (child := os.fork()): os.write(write, b'x'); signal.pause()\nos.read(read, 1)\n"
        self.start(bundle())
        self.assertEqual(15, self.value(fork + "os.kill(child, 15)\nos.waitpid(child, 0)[1]"))
        child = os.pidfd_open(self.value(fork + "child"))
        self.addCleanup(os.close, child)
        self.host.kill()
        self.assertTrue(select.select([child], [], [], 60)[0], "it would hold the data directory's lock")

    def test_an_older_version_preserves_new_fields(self):
        newer = bundle(SOURCE.replace(": int = 0", ": int = 0\n    added: int = 0"))
        self.start(bundle())
        self.shoal("module", "load", newer)
        self.value("self.added = 1; self.items['a', 1] = Item(added=2)\n")
        self.shoal("module", "rollback", "scripted")
        self.assertFalse(self.value("self.count = self.items['a', 1].weight = 3\nhasattr(self, 'added')"))
        self.host.kill()
        self.host.start_ready()
        self.shoal("module", "load", newer)
        wanted = [1, 3, {"weight": 3, "added": 2}]
        self.assertEqual(wanted, self.value("self.added, self.count, self.items['a', 1]"))

    def test_states_and_rows_are_migrated_and_reverted(self):
        versions = """
@dataclass
class Former:
    count: int
    notes: list[str]
STATE = shoal.Version(1, Former, migrate=lambda old: Script(old.count * 100),
                      revert=lambda new: Former(new.count // 100, []))
ROW = shoal.Version(1, int, migrate=lambda old: Item(old * 100), revert=lambda new: new.weight // 100)
class Script(_Scripted, older=[STATE]):"""
        source = SOURCE.replace("class Script(_Scripted):", versions)
        newer = bundle(source.replace("Deque(int)", "Deque(Item, older=[ROW])"))
        one_way = bundle(source.replace("revert=lambda new: Former(new.count // 100, [])", ""))
        self.start(bundle())
        self.value("self.count = 1; self.queue.extend([2, 3])\n")
        self.assertIn("one-way", self.shoal("module", "load", one_way, code=1))
        self.shoal("module", "load", newer)
        self.value("self.count += 400; self.queue[0].weight += 400\n")
        self.host.kill()
        self.host.start_ready()
        self.assertEqual([500, {"weight": 600}, {"weight": 300}], self.value("[self.count, *self.queue]"))
        self.shoal("module", "rollback", "scripted")
        self.assertEqual([5, 6, 3], self.value("[self.count, *self.queue]"))

    def test_a_bad_module_is_refused(self):
        self.start(bundle(SOURCE + "".join(map(TYPE.format, range(62)))))
        self.assertEqual([0, 61], [self.value("", kind=kind) for kind in ("t0", "t61")])
        self.start(bundle())
        self.value("self.count = 1\n")
        needs = {"pyproject.toml": '[project]\ndependencies = ["pytest<2"]'}
        refusals = {
            bundle("\nimport absent"): "No module named 'absent'; scripted.py:2",
            bundle("\nreturn"): "(scripted.py, line 2)",
            bundle(SOURCE + "sys.exit()"): "SystemExit",
            bundle(files=needs): "needs pytest<2, but this host has 9",
            bundle(SOURCE.replace("def run", "async def run")): "is async",
            bundle(SOURCE + "".join(map(TYPE.format, range(63)))): "can have 64 entity types",
            bundle(SOURCE.replace("Deque(int)", "Deque(str)")): "changes from integer to string",
        }
        for file, text in refusals.items():
            self.assertIn(text, self.shoal("module", "load", file, code=1))
        self.assertEqual(1, self.value("self.count"))

    def test_a_host_without_python(self):
        def check():
            done = subprocess.run([SHOAL, "module", "check", file], capture_output=True, text=True)
            self.assertEqual(1, done.returncode)
            return done.stdout + done.stderr

        file = bundle()
        with mock.patch.dict(os.environ, PYSHOAL_LIBRARY="/absent"):
            self.assertRegex(check(), "install the package libpython3.*another Python")
            del os.environ["PYSHOAL_LIBRARY"]
            self.assertIn("start the host with that environment's `shoal` command", check())

    def test_two_modules_start_the_interpreter_at_once(self):
        folders = []
        for number in range(4):
            file = bundle("import shoal" + TYPE.format(number))
            folders.append(os.path.dirname(file))
            subprocess.run(["tar", "-xf", file], cwd=folders[-1], check=True)
        names = subprocess.check_output([os.environ["SHOAL_PARALLEL_INIT"], *folders], text=True, timeout=120)
        self.assertEqual(["t0", "t1", "t2", "t3"], sorted(names.split()))

    def test_a_renamed_continuation_is_reported(self):
        waiting = "\nclass Gate(shoal.Entity, blocking=True):"
        waiting += "\n @shoal.handler\n def wait(self, ctx): sys.gate.wait()"
        self.start(bundle())
        self.shoal("module", "load", bundle("import shoal, sys" + waiting, name="gate"))
        self.value(
            "import threading; sys.gate = threading.Event()\n"
            "ctx.ask('gate.wait', 'g', then=self.replied, data='', timeout=timedelta(1))\n"
            "ctx.remind(self.reminded, every=timedelta(seconds=0.2), data='')"
        )
        load = "module", "load", bundle(SOURCE.replace("def re", "def renamed_re")), "--allow", "failures"
        refusal = self.shoal(*load, "--allow", "stored-data", code=1)
        self.assertIn('type script lacks @shoal.on_reply(name="replied")', refusal)
        load += "--allow", "dead-letters"
        self.assertIn("lacks the on_reminder method", self.shoal(*load, code=1))
        self.shoal(*load, "--allow", "stored-data")
        self.value("sys.gate.set()", "other")
        self.host.says("the reminder 'reminded' is for a @shoal.on_reminder method that Script no longer has")
        text = "a reply is for a @shoal.on_reply method that Script no longer has"
        self.host.wait(lambda: text in self.shoal("dead-letters", "list"), "the dead letter")

    def test_a_renamed_reminder_keeps_its_stored_name(self):
        self.start(bundle())
        self.value("ctx.remind(self.reminded, every=timedelta(seconds=0.2), data='due')")
        renamed = SOURCE.replace("def reminded", "def woken").replace("append(label)", "append('woken')")
        refusal = self.shoal("module", "load", bundle(renamed), code=1)
        self.assertIn("if it was renamed, declare it with @shoal.on_reminder(name=", refusal)
        self.shoal("module", "load", bundle(renamed.replace("on_reminder", "on_reminder(name='reminded')")))
        self.host.wait(lambda: "woken" in self.value("self.notes"), "the reminder fires")

    def test_an_endless_loop_fails_only_its_turn(self):
        self.start(bundle(), turn_timeout="1s")
        self.value("import threading; sys.gate = threading.Event()\n")
        waiting = self.host.begin_ask("waiter", "w", "run", {"text": "sys.gate.wait()"})
        with contextlib.closing(waiting):
            text = self.failure("self.count = 1\nwhile True: pass\n")
            self.assertRegex(text, r"TurnTimeout: .*config.turn_timeout; scripted.py:\d+ in run")
            swallowed = "self.count = 1\ntry:\n while True: sys.gate.wait(0.1)\nexcept: pass\n"
            self.assertIn("TurnTimeout", self.failure(swallowed))
            self.shoal("tell", "waiter", "busy", "run", '{"text": "while True: pass\\n"}')
            self.host.says("type waiter", "TurnTimeout")
            self.assertEqual(0, self.value("sys.gate.set()\nself.count"))
            self.assertEqual(200, waiting.getresponse().status, "a blocking type may wait for longer")
        self.assertEqual(0, self.host.stop())

    def test_the_host_ends_a_turn_that_python_cannot_interrupt(self):
        file = bundle()
        for code in ("import ctypes\nctypes.string_at(0)", "import threading\nthreading.Event().wait()"):
            with self.subTest(code), make_host(file, turn_timeout="1s") as host:
                config = host.folder / "shoal.toml"
                config.write_text(config.read_text().replace('"10m"', '"2s"'))
                with contextlib.closing(
                    host.start_ready().begin_ask("script", "guilty", "run", {"text": code})
                ):
                    self.assertNotEqual(0, host.process.wait(120))
                host.says("script", "guilty")


if __name__ == "__main__":
    unittest.main()
