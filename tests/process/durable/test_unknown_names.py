"""Goal: a turn or call with an unknown name fails, and points to the known ones. Method: a real host."""

import json
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import DURABLE_MODULE, SCRIPT_MODULE, Host  # noqa: E402


class UnknownNames(unittest.TestCase):
    def test_the_error_lists_what_exists(self):
        tables = {"modules": [{"path": DURABLE_MODULE}, {"path": SCRIPT_MODULE}]}
        host = self.enterContext(Host({**tables, "types.account": {"durability": "events"}})).start_ready()
        _, problem = host.ask("register", "a", "add", {"by": 1, "then": "alert"})
        self.assertIn("no such sink; it has: none", json.dumps(problem))
        _, problem = host.ask("script", "a", "do", "tell register/a x")
        self.assertIn("type 'register' has no message 'do'; it has: add, fill, look", json.dumps(problem))
        _, problem = host.ask("register", "a", "ad")
        self.assertIn("type register has no message 'ad'; it has: add, fill, look", json.dumps(problem))
        _, problem = host.ask("registr", "a", "add")
        self.assertIn("`shoal status` lists the types", json.dumps(problem))


if __name__ == "__main__":
    unittest.main()
