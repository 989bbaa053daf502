"""A test case with hosts that run versions of tally_module.cpp. SHOAL_TEST_MODULES is the folder of the
modules of tests. Not thread safe."""

import json
import os
import pathlib
import resource
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import Host, toml  # noqa: E402, F401

LONG = os.environ.get("SHOAL_TEST_LONG") == "1"
TEST_MODULES = pathlib.Path(os.environ["SHOAL_TEST_MODULES"])
PLACEHOLDER = b"the traits of this copy of the module tally".ljust(64, b".")
IDS = [f"id{number}" for number in range(20)]
ROUTE = "/v1/modules/tally"


def without_core_dumps():
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


class TallyCase(unittest.TestCase):
    def setUp(self):
        self.files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-tally-")))

    def file(self, version):
        """The path of the module with that version, whose words are its traits."""
        path = self.files / f"{version.replace(' ', '_')}.so"
        if not path.exists():
            built = (TEST_MODULES / "tally.so").read_bytes()
            self.assertIn(PLACEHOLDER, built)
            path.write_bytes(built.replace(PLACEHOLDER, version.encode().ljust(len(PLACEHOLDER), b"\0")))
        return str(path)

    def tables(self, version, durability="state", settings=None):
        """`version` None: no module is configured."""
        return {
            "modules": [{"path": self.file(version), "config": settings or {}}] if version else [],
            "journal": {"lease": "100ms"},
            "types.tally": {"durability": durability, "shards": 6},
        }

    def start(self, version="1", durability="state", settings=None, tables=None, **node):
        tables = tables or self.tables(version, durability, settings)
        host = self.enterContext(Host(tables, 2, **{"accept_modules": True, **node}))
        host.enter = without_core_dumps
        return host.start_ready()

    def edit_configuration(self, host, old, new):
        path = host.folder / "shoal.toml"
        text = path.read_text(encoding="utf-8")
        self.assertIn(old, text)
        path.write_text(text.replace(old, new), encoding="utf-8")

    def restart(self, host):
        self.assertEqual(0, host.stop(), host.log())
        host.start_ready()

    # Commands

    def command(self, host, *words, code=0):
        """The document that `shoal module` prints."""
        exited, out, err = host.shoal("module", *words, "--format", "json")
        self.assertEqual(code, exited, f"{words}: {out}{err}\n{host.log()}")
        return json.loads(out)

    def load(self, host, version, *words, code=0):
        return self.command(host, "load", self.file(version), *words, code=code)

    def post(self, host, status, path, body, *words):
        """The answer has that status, and all the words."""
        code, text = host.request("POST", path, body)
        self.assertEqual(status, code, f"{path} {body}: {text}\n{host.log()}")
        for word in words:
            self.assertIn(word, text)

    def post_load(self, host, status, version, *words, **body):
        code, text = host.load_module(self.file(version), **body)
        self.assertEqual(status, code, f"{version} {body}: {text}\n{host.log()}")
        for word in words:
            self.assertIn(word, text)

    def show(self, host):
        code, text = host.get(ROUTE)
        if code != 200:
            raise OSError(text)
        return json.loads(text)

    def assert_runs(self, document, phase, *versions):
        found = [one["version"] for one in document["generations"]]
        self.assertEqual((phase, list(versions)), (document["phase"], found), document)

    def wait_runs(self, host, phase, *versions):
        def runs():
            document = self.show(host)
            found = [one["version"] for one in document["generations"]]
            return (document["phase"], found) == (phase, list(versions)) and document

        return host.wait(runs, f"{versions} run in phase {phase}")

    # Entities

    def ask(self, host, entity, message="look", body=None, kind="tally"):
        code, answer = host.ask(kind, entity, message, body)
        self.assertEqual(200, code, f"{answer}\n{host.log()}")
        return answer

    def add_to_all(self, host, count):
        """Adds one to each entity, which then has that count. Returns the version that each one runs."""
        answers = {entity: self.ask(host, entity, "add", {"by": 1}) for entity in IDS}
        self.assertEqual({count}, {answer["changes"] for answer in answers.values()}, answers)
        return {entity: answer["version"] for entity, answer in answers.items()}

    def assert_all(self, host, count, *versions):
        self.assertEqual(set(versions), set(self.add_to_all(host, count).values()))
