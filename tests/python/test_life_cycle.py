"""Goal: a module's hooks run, its metrics are exported, and any library survives a release, if necessary by a
rolling restart. Method: variants of one scripted module in real hosts."""

import os
import pathlib
import shutil
import unittest

from scripted_case import DURABLE, SOURCE, ScriptedCase, bundle, make_host

import environment
from shoal_host import Host

environment.activate("prometheus_client==0.27.0")

HOOKS = """
import atexit, threading
stop = threading.Event()
threading.Thread(target=stop.wait, name="refresh-{0}").start()
shoal.on_unload(stop.set)
atexit.register(print, "exit {0}")
@shoal.on_load
def start():
    global NUMBER
    NUMBER = {0}
"""
METRICS = """
import prometheus_client as prometheus
SEEN = prometheus.Counter("seen", "Orders.", ["shop"])
WAIT = prometheus.Histogram("wait_seconds", "Waits.", buckets=[1])
LEVEL = prometheus.Gauge("level", "Stock.")
"""
WORKER = """
class Job(shoal.Entity):
    starts: int = 0
    runs: int = 0
    @shoal.on_start
    def start(self, ctx):
        self.starts += 1
        ctx.remind(self.tick, every=timedelta(milliseconds=50))
    @shoal.on_reminder
    def tick(self, ctx):
        self.runs += 1
        print(f"start {self.starts}, ran {min(self.runs, 3)} times")
"""
# Like a library with a global registry.
REGISTRY = """
if hasattr(sys, "registered"):
    raise ValueError("duplicate name")
sys.registered = NUMBER = {0}
"""


class LifeCycle(ScriptedCase):
    def test_hooks_stop_the_threads_of_replaced_versions(self):
        self.start(bundle(SOURCE + HOOKS.format(1)))
        for number in (2, 3, 4):
            self.shoal("module", "load", bundle(SOURCE + HOOKS.format(number)))
        self.assertEqual(4, self.value("NUMBER"))
        names = "sorted(one.name for one in threading.enumerate() if 'refresh' in one.name)"
        self.host.wait_equal(["refresh-3", "refresh-4"], lambda: self.value(names), "the threads")
        self.assertEqual(0, self.host.stop())
        self.host.says("exit 4")
        self.assertNotIn("stays in memory", self.host.log(1000))

    def test_a_hook_that_fails_does_not_affect_the_running_version(self):
        hanging = (
            "\nimport threading\nshoal.on_unload(threading.Event().wait)\nshoal.on_unload(lambda: 1 / 0)"
        )
        self.start(bundle(SOURCE + hanging), turn_timeout="1s")
        self.value("self.count = 1\n")
        raising = bundle(SOURCE + "\nshoal.on_load(lambda: 1 / 0)")
        self.assertIn("ZeroDivisionError", self.shoal("module", "load", raising, code=1))
        self.assertEqual(1, self.value("self.count"))
        self.assertEqual(0, self.host.stop())
        self.host.says("an on_unload function has failed: ZeroDivisionError")
        self.host.says("an on_unload function has not returned")

    def test_a_start_that_hangs_is_refused(self):
        with make_host(bundle()) as self.host:
            config = self.host.folder / "shoal.toml"
            config.write_text(config.read_text().replace("[node]", '[node]\nmodule_load_timeout = "3s"'))
            self.host.start_ready()
            hanging = bundle(SOURCE + "\nimport threading\nshoal.on_load(threading.Event().wait)")
            self.assertIn("module_load_timeout", self.shoal("module", "load", hanging, code=1))
            self.assertEqual(0, self.value("self.count"))

    def test_metrics_are_exported_through_a_release(self):
        def shows(*lines):
            page = lambda: self.host.get("/metrics")[1]  # noqa: E731
            self.host.wait(lambda: all(f"\nshoal_module_{line}\n" in page() for line in lines), page)

        self.start(bundle(SOURCE + METRICS))
        self.value("SEEN.labels('a').inc(2), WAIT.observe(0.5), LEVEL.set(-1.5)")
        first = 'module="scripted",generation="1"'
        shows(f'seen_total{{{first},shop="a"}} 2', f'wait_seconds_bucket{{{first},le="1.0"}} 1')
        shows(f"level{{{first}}} -1.5", f"wait_seconds_sum{{{first}}} 0.5")
        self.shoal("module", "load", bundle(SOURCE + METRICS + "\n"))
        self.value("SEEN.labels('b').inc()")
        shows('seen_total{module="scripted",generation="2",shop="b"} 1')
        self.assertEqual(1, self.value("prometheus.REGISTRY.get_sample_value('seen_total', {'shop': 'b'})"))

    def test_a_worker_starts_by_itself(self):
        self.start(bundle(SOURCE + WORKER), {"types.job": {"durability": "state", "workers": 1}})
        self.host.says("start 1, ran 3 times")
        self.assertEqual(0, self.host.stop())
        self.host.start_ready().says("start 2, ran")

    def test_a_worker_without_a_record_needs_a_key(self):
        """There is no sink, so an emit that has a key fails for that reason."""
        classes = "\nclass Numbered(_Scripted):\n    pass\nclass Job(_Scripted):\n    pass\n"
        workers = {"durability": "state", "workers": 2}
        types = {"types.job": workers, "types.numbered": {**DURABLE, "partitioner": "number"}}
        self.start(bundle(SOURCE + classes), types)
        refusal = self.failure("ctx.emit('out', 1)", "1", "job")
        self.assertIn("no default key: pass key=", refusal)
        self.assertIn("there is no sink", self.failure("ctx.emit('out', 1, key='alice')", "0", "job"))
        for kind in ("script", "numbered", "waiter"):
            self.assertIn("there is no sink", self.failure("ctx.emit('out', 1)", "0", kind))

    def test_a_release_with_global_state_goes_in_by_a_restart(self):
        first, second = (bundle(SOURCE + REGISTRY.format(number)) for number in (1, 2))
        self.start(first)
        self.assertIn("by a rolling restart", self.shoal("module", "load", second, code=1))
        self.assertEqual(1, self.value("NUMBER"))
        # The page's first way: a module that is named by its path.
        tables = {"modules": [{"path": first}], "types.script": DURABLE}
        tables["types.waiter"] = {"durability": "none"}
        self.host = self.enterContext(Host(tables, 1)).start_ready()
        self.value("self.count = 7\n")
        self.assertEqual(0, self.host.stop())
        shutil.copy(second, first)
        self.host.start_ready()
        self.assertEqual([2, 7], self.value("NUMBER, self.count"))

    def test_an_uploaded_module_gets_its_code_from_the_environment(self):
        site = pathlib.Path(bundle()).with_name("site")
        site.mkdir()
        self.addCleanup(os.environ.__setitem__, "PYTHONPATH", os.environ["PYTHONPATH"])
        os.environ["PYTHONPATH"] += f":{site}"
        (site / "installed.py").write_text(SOURCE + REGISTRY.format(1))
        self.start(bundle("from installed import Script"))
        self.value("self.count = 7\n")
        self.assertEqual(0, self.host.stop())
        (site / "installed.py").write_text(SOURCE + REGISTRY.format(22))
        self.host.start_ready()
        self.assertEqual([22, 7], self.value("NUMBER, self.count"))


if __name__ == "__main__":
    unittest.main()
