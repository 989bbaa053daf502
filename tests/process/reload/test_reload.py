"""Goal: SIGHUP changes in a running host what can change, names all else, and a bad file changes nothing.

Method: the real host without Kafka; its file is written anew, then SIGHUP. What came of it is read from the
status, the log and what the host does from then on.
"""

import json
import os
import pathlib
import shutil
import signal
import sys
import time
import tomllib
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import AIRCRAFT_MODULE, Host, toml  # noqa: E402

BLOCKING_MODULE = os.environ["SHOAL_BLOCKING_MODULE"]


class Reload(unittest.TestCase):
    def setUp(self):
        self.host = Host({"log": {"level": "info"}})
        self.addCleanup(self.host.close)
        self.file = self.host.folder / "shoal.toml"
        self.node = tomllib.loads(self.file.read_text(encoding="utf-8"))["node"]
        self.host.start_ready()

    def hang_up(self, text):
        """Writes the file, sends SIGHUP, gives what the status then says of it."""
        before = self.host.status()["config"]["last_reload"]
        if before:  # two reloads may differ in nothing but their millisecond
            self.host.wait(lambda: time.time() * 1000 > before["time_ms"] + 1, "the clock has gone on")
        self.file.write_text(text, encoding="utf-8")
        self.host.process.send_signal(signal.SIGHUP)

        def came():
            last = self.host.status()["config"]["last_reload"]
            return last if last != before else None

        return self.host.wait(came, "reloaded the configuration")

    def write(self, node=None, **tables):
        return self.hang_up(toml({"node": {**self.node, **(node or {})}, **self.host.completed(tables)}))

    def log(self):
        return self.host.log(1000)

    def test_what_can_change_counts_at_once(self):
        self.assertIsNone(self.host.status()["config"]["last_reload"])
        last = self.write(
            {"shutdown_grace": "30s", "lane_spin": "10us", "module_directories": [str(self.host.folder)]},
            log={"level": "info", "format": "json"},
        )
        self.assertEqual((last["result"], last["reason"]), ("applied", None))
        self.assertEqual(
            last["changed"],
            ["log.format", "node.lane_spin", "node.module_directories", "node.shutdown_grace"],
        )
        self.assertEqual(last["needs_restart"], [])
        self.host.says("node.shutdown_grace has changed")
        line = json.loads(self.log().splitlines()[-1])
        self.assertEqual(line["message"], "node.shutdown_grace has changed")
        shutil.copy(AIRCRAFT_MODULE, self.host.folder / "a.so")
        self.host.apply({"modules": [{"path": str(self.host.folder / "a.so")}]})
        self.assertEqual(self.host.stop(), 0)
        self.host.says("at most 30000 ms")

    def test_the_level_changes_without_a_word_too_many(self):
        last = self.write(log={"level": "error"})
        self.assertEqual(last["changed"], ["log.level"])
        self.assertNotIn("log.level has changed", self.log())
        self.write(log={"level": "info"})
        self.host.says("log.level has changed")

    def test_what_takes_a_restart_is_named_every_time(self):
        for _ in range(2):
            last = self.write({"lanes": 2, "name": "other"})
            self.assertEqual(last["result"], "applied")
            self.assertEqual(["node.lanes", "node.name"], last["needs_restart"])
        named = "changing node.lanes requires a restart"
        self.host.wait(lambda: self.log().count(named) == 2, "the log names it twice")
        self.assertEqual(self.host.status()["node"], "test")

    def test_a_bad_file_changes_nothing(self):
        last = self.hang_up(self.file.read_text(encoding="utf-8") + "[log]\nlevel = 'loud'\n")
        self.assertEqual((last["result"], last["changed"]), ("refused", []))
        self.assertIn("shoal.toml", last["reason"])
        last = self.hang_up(toml({"node": {**self.node, "shutdown_grace": "5ms", "lane": 1}}))
        self.assertEqual(last["result"], "refused")
        self.assertIn("did you mean 'node.lanes'?", last["reason"])
        self.host.says("the configuration was not reloaded")
        self.assertTrue(self.host.status()["ready"])
        self.assertEqual(self.host.stop(), 0)
        self.host.says("at most 20000 ms")

    def test_a_file_that_is_gone_changes_nothing(self):
        before = self.host.status()["config"]["last_reload"]
        self.file.unlink()
        self.host.process.send_signal(signal.SIGHUP)
        self.host.wait(lambda: self.host.status()["config"]["last_reload"] != before, "the reload is refused")
        self.assertIn("cannot be read", self.host.status()["config"]["last_reload"]["reason"])
        self.assertTrue(self.host.status()["ready"])

    def modules(self):
        return [module["id"] for module in json.loads(self.host.get("/v1/modules")[1])["modules"]]

    def test_a_new_module_is_loaded_and_removed_only_with_consent(self):
        for _ in range(2):
            last = self.write(modules=[{"path": AIRCRAFT_MODULE}])
            self.assertEqual(("applied", [], []), (last["result"], last["changed"], last["needs_restart"]))
            self.host.wait_equal(["aircraft"], self.modules, "the modules")
        self.assertEqual("applied", self.write()["result"], "a file without an application changes none")
        last = self.write(application={"version": 1})
        self.assertEqual("refused", last["result"])
        self.assertIn("remove=aircraft", last["reason"])
        self.assertEqual(["aircraft"], self.modules())
        self.write(application={"version": 1, "allow": ["remove=aircraft"]})
        self.host.wait_equal([], self.modules, "the modules")

    def test_a_new_module_that_is_not_there_is_refused_until_it_is(self):
        module = self.host.folder / "late.so"
        last = self.write(modules=[{"path": str(module)}])
        self.assertEqual("refused", last["result"])
        self.assertIn("late.so", last["reason"])
        self.assertEqual(200, self.host.get("/readyz")[0])
        shutil.copy(AIRCRAFT_MODULE, module)
        self.assertEqual("applied", self.write(modules=[{"path": str(module)}])["result"])
        self.host.wait(lambda: self.host.ask("aircraft", "a", "summary")[0] == 200, "its type runs")

    def test_of_a_module_that_is_refused_nothing_stays(self):
        self.host.kill()
        policy = {"types.aircraft": {"stop_message": "no_such_message"}}
        policy |= {f"types.{name}": {"durability": "none"} for name in ("script", "blocking")}
        node = {**self.node, "accept_modules": True}
        self.file.write_text(toml({"node": node, **policy}), encoding="utf-8")
        self.host.start_ready()
        module = self.host.folder / "module.so"

        def load(source):
            return self.host.load_module(shutil.copy(source, module))

        for _ in range(2):
            code, text = load(AIRCRAFT_MODULE)
            self.assertEqual(422, code)
            self.assertIn("the type has no such message", text)
            self.assertEqual([], self.modules())
            self.assertEqual(404, self.host.ask("aircraft", "a", "summary")[0])
        self.assertEqual(201, load(BLOCKING_MODULE)[0], "the file is another one now")

    def test_the_limit_of_a_type_counts_for_the_entities_that_are_active(self):
        module = [{"path": AIRCRAFT_MODULE}]
        self.host.kill()
        tables = self.host.completed({"modules": module, "types.aircraft": {"shards": 4}})
        self.file.write_text(toml({"node": self.node, **tables}), encoding="utf-8")
        self.host.start_ready()
        self.assertIsNone(self.host.status()["types"][0]["active_entities_max"])

        def fill():
            for number in range(100):
                self.assertEqual(200, self.host.ask("aircraft", f"n{number}", "summary")[0])

        def entities(count):
            self.host.wait(lambda: self.host.status()["entities"] == count, f"{count} entities are active")

        fill()
        entities(100)
        last = self.write(modules=module, **{"types.aircraft": {"shards": 4, "active_entities_max": 20}})
        self.assertEqual("applied", last["result"])
        entities(20)
        self.assertEqual(20, self.host.status()["types"][0]["active_entities_max"])

        last = self.write(modules=module, **{"types.aircraft": {"shards": 4}})
        self.assertEqual("applied", last["result"])
        self.host.wait_equal(None, lambda: self.host.status()["types"][0]["active_entities_max"], "the limit")

        def all_stay():
            fill()
            return self.host.status()["entities"] == 100

        self.host.wait(all_stay, "there is no limit any more")

    def test_the_environment_of_the_start_still_counts(self):
        self.host.kill()
        os.environ["SHOAL_LOG__LEVEL"] = "warning"
        self.addCleanup(os.environ.pop, "SHOAL_LOG__LEVEL")
        self.host.start_ready()
        last = self.write({"shutdown_grace": "7ms"}, log={"level": "info"})
        self.assertEqual(last["changed"], ["node.shutdown_grace"], "the environment wins over the file")


if __name__ == "__main__":
    unittest.main(verbosity=2)
