"""Goal: a Python turn has its effects, and a mistake fails only that turn. Method: scripts in a real host."""

import os
import unittest

from scripted_case import DURABLE, SOURCE, ScriptedCase, bundle, make_host

os.environ["LC_ALL"] = "C"
BUNDLE = bundle()
LINE = SOURCE[: SOURCE.index("exec(")].count("\n") + 1
PLACE = f"scripted.py:{LINE} in run"


class Turns(ScriptedCase):
    @classmethod
    def setUpClass(cls):
        tables = {"types.script": DURABLE | {"config": {"limit": 7}}}
        cls.host = cls.enterClassContext(make_host(BUNDLE, tables, lanes=2)).start_ready()

    def test_a_messagepack_message_gets_long_numbers_exactly(self):
        number = 10**20 + 1
        self.assertEqual((200, [number, 1e20]), self.host.ask("script", "n", "packed", [number, number]))

    def test_a_mistake_fails_only_its_turn(self):
        self.value("sys.former = ctx\n")
        mistakes = {
            "1 / 0": f"ZeroDivisionError: division by zero; {PLACE}",
            "sys.exit(3)": f"SystemExit: 3; {PLACE}",
            "raise KeyboardInterrupt": f"KeyboardInterrupt; {PLACE}",
            "raise ValueError('é\\udc80' * 9000)": PLACE,
            "class Odd(Exception): __str__ = None\nraise Odd": "Odd",
            "def f(): f()\nf()": "RecursionError",
            "self.cuont = 1": "no attribute 'cuont'",
            "self.count += 0.5": "could not be loaded again: Expected `int`, got `float` - at `$.count`",
            "self.queue.append('')": "row [1] of 'queue' cannot be stored",
            "sys.former.id": "RuntimeError: ctx is valid only during its turn",
            "import concurrent.futures as f; f.ThreadPoolExecutor().submit(ctx.erase).result()": "thread",
            "ctx.emit('alert', 1)": "there is no sink 'alert'",
            "ctx.tell('absent.run', 'a')": "cannot send absent.run: there is no such type",
            "ctx.tell(Script.run, '')": "the id must have 1 to 1,024 bytes",
            "ctx.tell(Script.run, 'a', {'text': ''})": "`$` has the class dict, but would come back as Code",
            "ctx.tell('script.run', 'a', [()])": "`$[0]` has the class tuple, but would come back as list",
            "ctx.ask(Script.run, 'a', then=self.run)": "a method of this entity with @shoal.on_reply",
            "ctx.remind(self.reminded, after=timedelta(1), data=1)": "`data` does not match Script.reminded",
        }
        for number, (code, text) in enumerate(mistakes.items()):
            with self.subTest(code):
                entity = f"e{number}"
                self.value("self.count = 1\n", entity)
                self.assertIn(text, self.failure(f"self.count = 2; self.queue.append(1)\n{code}\n", entity))
                self.assertEqual([1, 0], self.value("self.count, len(self.queue)", entity))
        self.host.says("several lanes run Python entities", "node.lanes = 1")

    def test_a_body_of_the_wrong_shape(self):
        status, problem = self.answer(5)
        self.assertEqual(400, status)
        self.assertIn("Expected `str`, got `int` - at `$.text`", problem["detail"])

    def test_effects(self):
        self.value(
            "ctx.ask(Waiter.run, 7, Code('ctx.id'), then=self.replied, data='a')\n"
            "ctx.ask('waiter.run', 8, Code('1 / 0'), then=self.replied, data='b')\n"
            "has_id = Code('bool(ctx.request_id)')\n"
            "ctx.ask(Waiter.run, 9, has_id, then=self.replied, data='c', retry_for=timedelta(1))\n"
            "ctx.tell(Script.run, ctx.id, Code('self.notes.append(\"d\")'))\n"
            "ctx.remind(self.reminded, after=timedelta(0), data='cancelled', name='other')\n"
            "ctx.remind(self.reminded, after=timedelta(milliseconds=1), data='e')\n"
            "ctx.cancel('other')"
        )
        wanted = ["a ['7']", "b failed", "c [True]", "d", "e"]
        self.host.wait_equal(wanted, lambda: self.value("sorted(self.notes)"), "the notes")
        self.value("ctx.erase()")
        self.assertEqual([[], {"limit": 7}, None], self.value("self.notes, ctx.settings, ctx.record"))

    def test_retry(self):
        code = "self.count += 1\nif not hasattr(sys, 'tried'): sys.tried = 1; raise shoal.Retry\nself.count"
        self.assertEqual(1, self.value(code))

    def test_the_interpreter(self):
        self.value("import logging, threading\nsys.local = threading.local(); sys.local.kept = 1\n")
        self.assertEqual(1, self.value("sys.local.kept"), "a lane keeps its thread state")
        self.assertLess(self.value("sys.getswitchinterval()"), 1e-4)
        self.value("import logging\nprint('printed é'), logging.getLogger('a').warning('logged %s', 'é')")
        self.host.says("printed é")
        self.host.says("warn", "scripted", "logged é")

    def test_the_bridge_reads_the_rows_between_two_keys(self):
        def between(after, before):
            keys = f"Script.queue._row_key({after}), Script.queue._row_key({before})"
            return f"ctx._rows_between({keys})"

        self.value("self.queue.extend([5, 6, 7, 8])\n")
        for bounds, wanted in (((0, 3), [6, 7]), ((-1, 9), [5, 6, 7, 8]), ((1, 2), []), ((3, 9), [])):
            self.assertEqual(wanted, self.value(f"[value[0] for _, value in {between(*bounds)}]"))
        status = self.value(f"shoal._errors.Status({between(0, 3)}).name", kind="waiter")
        self.assertEqual("UNSUPPORTED", status)

    def test_an_operator_repairs_states_and_rows(self):
        self.value("self.items['a', 1] = Item(2); self.queue.extend([1, 2, 3])\n", "r")
        edit = "entity", "set", "script", "r", "--yes"
        item = *edit, "--map", "items", "--key", '["a",1]'
        self.shoal(*edit, "--patch", '{"count": 4}')
        self.shoal(*item, "--patch", '{"weight": 5}')
        self.shoal(*edit, "--map", "queue", "--key", "0", "--delete")
        self.assertIn("cuont", self.shoal(*edit, "--patch", '{"cuont": 4}', code=1))
        self.assertIn("`$.weight`", self.shoal(*item, "--patch", '{"weight": ""}', code=1))
        self.assertIn("consecutive", self.shoal(*edit, "--map", "queue", "--key", "9", "1", code=1))
        self.shoal(*edit, "--map", "tags", "--key", '"new"', "null")
        self.assertEqual([4, [2, 3], ["new"]], self.value("self.count, [*self.queue], [*self.tags]", "r"))
        shown = self.shoal("entity", "show", "script", "r", "--rows")
        self.assertIn('{"map":"items","key":["a",1],"value":{"weight":5}}', shown)
        self.assertIn('{"map":"tags","key":"new","value":null}', shown)


if __name__ == "__main__":
    unittest.main()
