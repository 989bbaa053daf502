"""Goal: a new version takes over the entities of a running host, and gives them back, with their state.
Method: a real host, commanded through HTTP and `shoal module`; each reply says which version made it."""

import pathlib
import signal
import sys
import unittest

from tally_case import IDS, LONG, ROUTE, TallyCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "durable"))

from clients import RetryingClient, tallies_of  # noqa: E402


class Replacement(TallyCase):
    def test_a_canary_grows_ends_and_is_rolled_back(self):
        for durability in ("none", "state"):
            with self.subTest(durability):
                host = self.start("1", durability)
                self.assert_all(host, 1, "1")
                self.assert_runs(self.load(host, "2 cents", "--share", "30"), "canary", "1", "2 cents")
                few = {one for one, version in self.add_to_all(host, 2).items() if version != "1"}
                shown = self.command(host, "show", "tally")
                counts = [one["entities"] for one in shown["generations"]]
                self.assertEqual((30, [len(IDS) - len(few), len(few)]), (shown["share"], counts))
                self.command(host, "share", "tally", "70")
                more = {one for one, version in self.add_to_all(host, 3).items() if version != "1"}
                self.assertTrue(set() < few < more < set(IDS), (few, more))
                self.assert_runs(self.command(host, "rollback", "tally"), "steady", "1")
                self.assert_all(host, 4, "1")

                self.assert_runs(self.load(host, "2 cents"), "steady", "2 cents")
                self.assert_all(host, 5, "2 cents")
                self.assert_runs(self.command(host, "rollback", "tally"), "steady", "1")
                self.post(host, 409, f"{ROUTE}/rollback", {}, "no previous version")
                self.assert_all(host, 6, "1")
                self.assertEqual(0, host.stop())

    def test_a_version_whose_turn_hangs_is_rolled_back(self):
        host = self.start(turn_warning="100ms")
        self.assert_all(host, 1, "1")
        self.load(host, "2 hang-add")
        self.addCleanup(host.begin_ask("tally", "hangs", "add", {"by": 1}).close)
        host.wait(lambda: "entity hangs" in host.get("/readyz")[1], "the turn hangs")
        self.post(host, 202, f"{ROUTE}/rollback", {}, "switching")
        self.assertIn("module tally 2 hang-add or 1", host.get("/readyz")[1])
        host.kill()
        self.wait_runs(host.start_ready(), "steady", "1")
        self.assert_all(host, 2, "1")

    def test_the_statuses_of_the_routes(self):
        host = self.start(None)
        self.post_load(host, 201, "1")
        self.assert_all(host, 1, "1")
        self.post_load(host, 200, "1")
        self.post_load(host, 202, "2", share=50)
        self.post(host, 202, f"{ROUTE}/share", {"share": 100})
        self.wait_runs(host, "steady", "2")
        self.post(host, 202, f"{ROUTE}/rollback", {})
        self.wait_runs(host, "steady", "1")
        self.post(host, 202, f"{ROUTE}/unload", {})
        self.wait_runs(host, "steady")
        self.post(host, 404, f"{ROUTE}/unload", {})

    def test_a_new_message_needs_the_share_and_its_field_survives_a_rollback(self):
        host = self.start()
        self.assertEqual(404, host.ask("tally", IDS[0], "annotate")[0])
        self.load(host, "2 note", "--share", "50", "--allow", "dead-letters")
        versions = self.add_to_all(host, 1)
        for entity, version in versions.items():
            self.assertEqual(404 if version == "1" else 200, host.ask("tally", entity, "annotate")[0])
        self.command(host, "rollback", "tally")
        self.assert_all(host, 2, "1")
        self.restart(host)
        self.load(host, "2 note")
        for entity, version in versions.items():
            self.assertEqual("" if version == "1" else "annotated", self.ask(host, entity)["note"])

    def test_a_reload_changes_the_settings_and_keeps_the_loaded_file(self):
        host = self.start(settings={"label": "first"})
        self.load(host, "2")
        self.assertEqual("first", self.ask(host, "a")["label"])
        self.edit_configuration(host, '"first"', '"second"')
        host.process.send_signal(signal.SIGHUP)
        host.wait(lambda: self.ask(host, "a")["label"] == "second", "the settings are in effect")
        self.wait_runs(host, "steady", "2")
        self.load(host, "3", "--share", "50")
        seen = {(one["version"], one["label"]) for one in (self.ask(host, entity) for entity in IDS)}
        self.assertEqual({("2", "second"), ("3", "second")}, seen)

    def test_types_come_and_go_and_keep_their_logs(self):
        host = self.start(tables={**self.tables("1"), "types.spare": {"durability": "state", "shards": 2}})
        self.assert_all(host, 1, "1")
        self.load(host, "2 spare")
        self.assertEqual(1, self.ask(host, "a", "add", {"by": 1}, "spare")["changes"])
        self.command(host, "rollback", "tally")
        self.assertEqual(404, host.ask("spare", "a", "look")[0])
        self.load(host, "3 spare")
        self.assertEqual(2, self.ask(host, "a", "add", {"by": 1}, "spare")["changes"])
        self.load(host, "4", "--allow", "drop-type")
        self.assertEqual(404, host.ask("spare", "a", "look")[0])
        self.assert_runs(self.command(host, "unload", "tally"), "steady")
        self.assertEqual(404, host.ask("tally", "a", "look")[0])
        self.load(host, "5 cents spare")
        self.assert_all(host, 2, "5 cents spare")
        self.assertEqual(2, self.ask(host, "a", kind="spare")["changes"])
        self.assertEqual(0, host.stop())

    def test_no_ask_fails_or_counts_twice_while_versions_take_turns(self):
        names = [f"tally/{entity}" for entity in IDS]
        for durability, trait in (("none", ""), ("state", ""), ("none", " blocking")):
            with self.subTest(durability + trait):
                host = self.start(f"1{trait}", durability)
                tallies = tallies_of(names)
                client = RetryingClient(host.port, names, tallies)
                client.start()
                host.wait(client.has_asked_all, "all entities have answered")
                for _ in range(100 if LONG else 3):
                    self.load(host, f"2 cents{trait}")
                    self.command(host, "rollback", "tally")
                client.ended.set()
                client.join()
                self.assertEqual([], client.wrong[:3])
                for entity in IDS:
                    self.assertEqual(tallies[f"tally/{entity}"]["sent"], self.ask(host, entity)["changes"])
                self.assertEqual(0, host.stop(), host.log())


if __name__ == "__main__":
    unittest.main()
