"""Goal: an index, a scan and a model agree after every way of changing a state. Method: seeded changes and
queries on a real host, between kills, restarts, lost stores, changes of the indexes and migrations."""

import pathlib
import shutil
import tempfile
import unittest

from devices import CPP, INDEXES, Devices, python_modules, tables
from requirements import main_guard  # devices has put these on the path
from shoal_host import Host

JOURNAL = {"lease": "100ms", "checkpoint_size": "1MiB"}


class Model(unittest.TestCase):
    def run_with(self, modules, kinds):
        application = {"module": modules[0], "kinds": kinds, "active_entities_max": 50}
        host = self.enterContext(Host({"journal": JOURNAL}, 2, accept_modules=True)).start_ready()
        host.apply(tables(**application))
        devices = Devices(lambda: host, kinds)
        devices.load(200)

        def kill():
            host.kill_blamelessly()
            host.start_ready()

        def restart():
            self.assertEqual(0, host.stop())
            host.start_ready()

        def lose_store():
            host.kill_blamelessly()
            shutil.rmtree(host.folder / "data/state-store")
            host.start_ready()

        def change_without_index():
            host.apply(tables(**application, indexes=devices.chance.choice([[], INDEXES[::2]])))
            devices.load()
            devices.check()
            host.apply(tables(**application))

        def migrate():
            """The second call reverts the states."""
            application["module"] = modules[1 - modules.index(application["module"])]
            host.apply(tables(**application), *(("--allow", "reset") if modules is CPP else ()))  # for `bare`
            devices.migrated()

        events = [kill, kill, restart, restart, lose_store, change_without_index, migrate, migrate]
        devices.chance.shuffle(events)
        for event in [*events, lambda: None]:
            devices.check_indexed()
            for _ in range(4):
                devices.change()
                devices.check()
            event()
        self.assertLessEqual({(kind, kind != "plain") for kind in kinds}, devices.served)
        self.assertNotIn(("plain", True), devices.served)

    def test_cpp(self):
        self.run_with(CPP, ["stated", "evented", "plain"])

    def test_python(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.run_with(python_modules(folder), ["stated", "plain"])


if __name__ == "__main__":
    main_guard(unittest.main)
