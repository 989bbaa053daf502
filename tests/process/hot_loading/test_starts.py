"""Goal: a restart never undoes a command, and applies what has changed in the host's file. Method: a real
host is restarted with other files and settings."""

import hashlib
import pathlib
import unittest

from tally_case import TallyCase


class Starts(TallyCase):
    def test_an_old_image_does_not_bring_old_code_back(self):
        host = self.start()
        self.load(host, "2", "--share", "50")
        versions = self.add_to_all(host, 1)
        host.kill()
        host.start_ready()
        self.assertEqual(versions, self.add_to_all(host, 2))
        self.command(host, "share", "tally", "100")
        pathlib.Path(self.file("2")).unlink()
        self.restart(host)
        self.assert_all(host, 3, "2")
        self.assertIn("drift from the hosts' file", host.shoal("app", "show")[1])
        self.assertEqual(0, host.shoal("app", "rollback", "1", "--yes")[0])
        self.assert_all(host, 4, "1")
        self.assertNotIn("drift", host.shoal("app", "show")[1])

    def test_an_unknown_file_runs(self):
        host = self.start()
        self.load(host, "2")
        self.assert_all(host, 1, "2")
        self.edit_configuration(host, self.file("1"), self.file("3"))
        self.restart(host)
        self.assert_all(host, 2, "3")
        self.load(host, "4")
        self.assert_all(host, 3, "4")

    def test_a_host_that_forbids_loading_runs_its_own_file(self):
        host = self.start()
        self.load(host, "2")
        self.edit_configuration(host, "accept_modules = true", "accept_modules = false")
        self.restart(host)
        self.assert_all(host, 1, "1")
        self.post_load(host, 422, "2", "node.accept_modules")

    def test_a_host_without_a_configured_file_follows(self):
        host = self.start(None)
        self.load(host, "1")
        self.assert_all(host, 1, "1")
        self.restart(host)
        self.assert_all(host, 2, "1")

    def lose_the_copies(self, host):
        """Stops the host, deletes version 2 and its copies, and returns its hash."""
        self.assert_all(host, 1, "2")
        self.assertEqual(0, host.stop())
        file = pathlib.Path(self.file("2"))
        sha256 = hashlib.sha256(file.read_bytes()).hexdigest()
        for copy in [file, *(host.folder / "data").rglob(f"*{sha256}*")]:
            copy.unlink()
        return sha256

    def test_a_lost_copy_is_restored_from_the_journal(self):
        host = self.start()
        self.load(host, "2")
        self.lose_the_copies(host)
        self.assert_all(host.start_ready(), 2, "2")

    def lose_the_deployed_file(self):
        tables = {"modules": [{"path": self.file("1")}], "types.tally": {"durability": "none"}}
        host = self.start(tables=tables)  # without a journal
        self.load(host, "2")
        sha256 = self.lose_the_copies(host)
        self.assertIn(sha256, self.wait_runs(host.start(), "missing", "2")["members"][0]["error"])
        code, text = host.get("/healthz?verbose")
        self.assertEqual(503, code)
        self.assertIn("cannot run the types", text)
        self.assertEqual(503, host.ask("tally", "a", "look")[0])
        self.assertEqual(404, host.ask("nothing", "a", "look")[0])
        return host

    def test_an_ask_can_be_retried_while_the_configured_file_loads(self):
        host = self.start()
        host.kill()
        self.edit_configuration(host, self.file("1"), self.file("2 hang-init"))
        host.start().wait(lambda: "is being loaded" in host.get("/healthz")[1], "the host loads the file")
        self.assertEqual(503, host.ask("tally", "a", "look")[0])

    def test_load_ends_the_phase_missing(self):
        host = self.lose_the_deployed_file()
        self.assert_runs(self.load(host, "3"), "steady", "3")
        self.assert_all(host, 1, "3")

    def test_a_rollback_ends_the_phase_missing(self):
        host = self.lose_the_deployed_file()
        self.command(host, "rollback", "tally")
        host.wait(lambda: host.get("/healthz")[0] == 200, "the host is ready")
        self.assert_all(host, 1, "1")


if __name__ == "__main__":
    unittest.main()
