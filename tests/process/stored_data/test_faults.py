"""Goal: a host refuses a mistake that would lose stored data, but only where the type's durability makes it
one. Method: a real host runs faults_module.cpp, and is asked to make its faulty types durable."""

import os
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

import shoal_host


def application(**changed):
    types = {"forgetful": "none", "staged": "none", "sourced": "events", "stated": "state"} | changed
    tables = {f"types.{name}": {"durability": one, "shards": 1} for name, one in types.items()}
    return {"modules": [{"path": os.environ["SHOAL_FAULTS_MODULE"]}], **tables}


class Faults(unittest.TestCase):
    def test_only_a_durable_type_is_refused(self):
        host = self.enterContext(shoal_host.Host(application())).start_ready()
        for name, line in (("forgetful", "SHOAL_TRANSIENT(Forgetful, "), ("staged", "SHOAL_ENUM(Stage, ")):
            refusal = host.apply(application(**{name: "state"}), code=1)
            self.assertIn(f"type {name} is durable, but", refusal)
            self.assertIn(line, refusal)
            self.assertEqual((200, 1), host.ask(name, "a", "add"))

    def test_only_an_event_sourced_state_must_change_in_apply(self):
        host = self.enterContext(shoal_host.Host(application())).start_ready()
        self.assertEqual((200, 1), host.ask("stated", "a", "add"))
        status, reason = host.ask("sourced", "a", "add")
        self.assertEqual(500, status)
        self.assertIn("outside `apply`", str(reason))


if __name__ == "__main__":
    unittest.main()
