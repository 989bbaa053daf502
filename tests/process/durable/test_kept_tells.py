"""Goal: a durable entity's tells to a blocking type survive a kill, are reported while their receiver hangs,
and can be replayed if they fail. Method: a real host without Kafka, whose blocking entities wait at a FIFO
and tell a durable entity what they have run."""

import json
import os
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import Host


def tables_with(blocking):
    return {
        "modules": [{"path": os.environ["SHOAL_NOTICES_MODULE"]}],
        "journal": {"lease": "100ms"},
        "types.report": {"durability": "state", "shards": 2},
        "types.mailer": {"durability": "none", **blocking},
    }


class KeptTells(unittest.TestCase):
    def start(self, **blocking):
        self.host = self.enterContext(Host(tables_with(blocking), lanes=2, progress_warning="500ms"))
        self.host.start_ready()
        self.file = self.host.folder / "gate"

    def send(self, notes):
        """Each note waits until the file has been read to its end."""
        order = {"file": str(self.file), "notes": notes}
        self.assertEqual(200, self.host.ask("report", "daily", "send", order)[0])

    def audited(self):
        return self.host.ask("report", "audit", "send", {"file": "", "notes": []})[1]

    def letters(self):
        code, out, err = self.host.shoal("dead-letters", "list", "--type", "mailer", "--format", "json")
        self.assertIn("causes", out, f"{code} {err}")
        return sum(cause["count"] for cause in json.loads(out)["causes"])

    def check_a_kill(self):
        notes = [f"n{number}" for number in range(60)]
        os.mkfifo(self.file)
        self.send(notes)
        self.host.wait(lambda: "has not acknowledged 60 tells" in self.host.shoal("why")[1], "it is reported")
        self.host.kill()
        self.file.unlink()
        self.file.touch()
        self.host.start_ready()
        self.host.wait_equal(notes, self.audited, "the notes have run once, in order")
        self.assertEqual(0, self.host.stop())
        self.host.start_ready()
        self.send(["last"])
        self.host.wait_equal([*notes, "last"], self.audited, "a restart repeats nothing")

    def test_tells_survive_a_kill(self):
        self.start(shards=2)
        self.check_a_kill()

    def test_tells_to_a_local_type_survive_a_kill(self):
        self.start(local=True)
        self.check_a_kill()

    def test_failed_tells_are_replayed_from_their_senders_log(self):
        self.start(shards=2)
        self.send(["a", "b"])
        self.host.wait_equal(2, self.letters, "both are dead letters")
        self.assertNotIn("cannot be replayed", self.host.shoal("dead-letters")[1])
        self.host.kill()
        self.file.touch()
        self.host.start_ready()
        code, out, err = self.host.shoal("dead-letters", "replay", "--type", "mailer", "--yes")
        self.assertEqual((0, "2 replayed\n"), (code, out), err)
        self.assertEqual(["a", "b"], self.audited())
        self.host.kill()
        self.host.start_ready()
        self.assertEqual(0, self.letters())


if __name__ == "__main__":
    unittest.main()
