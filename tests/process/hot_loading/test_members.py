"""Goal: a command at any member applies to all, and members that were away catch up. Method: three real hosts
with one journal; only the member that takes a command ever reads the operator's file."""

import pathlib
import shutil
import sys
import unittest

from tally_case import TEST_MODULES, TallyCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, Cluster  # noqa: E402


class Members(TallyCase):
    def make_cluster(self, version):
        tables = self.tables(version, settings={"refuse": "nothing"})
        tables["journal"]["directory"] = str(self.files / "journal")
        tables["sharding"] = {"quiet_ms": 0, "cooldown_ms": 0, "plan_interval_ms": 100}
        options = {"cluster": PATIENT, "tables": tables, "module_directories": [str(self.files)]}
        self.cluster = Cluster("abc", **options)
        self.addCleanup(self.cluster.close)
        return self.cluster.hosts

    def wait_settled(self):
        self.cluster.wait_up()
        self.cluster.hosts[0].wait_shards("tally", dict.fromkeys("abc", 2))

    def rejoin(self, host):
        host.start()
        self.wait_settled()

    def test_commands_at_any_member_and_a_member_that_refuses(self):
        a, b, c = self.make_cluster("1")
        self.edit_configuration(c, '"nothing"', '"3 cents"')
        self.cluster.start()
        self.wait_settled()
        self.assert_all(a, 1, "1")
        canary = self.load(b, "2 cents", "--share", "50")
        self.assertEqual([2, 2, 2], [len(one["sha256"]) for one in canary["members"]])
        self.assert_all(c, 2, "1", "2 cents")
        self.assert_runs(self.command(c, "share", "tally", "100"), "steady", "2 cents")
        self.post_load(a, 422, "3 cents", "member c", "told to refuse")
        self.assert_runs(self.show(b), "steady", "2 cents")
        self.assert_all(a, 3, "2 cents")
        self.assert_runs(self.command(a, "rollback", "tally"), "steady", "1")
        self.assert_all(b, 4, "1")

    def test_members_that_come_back(self):
        a, b, c = self.make_cluster("1")
        self.cluster.start()
        self.wait_settled()
        self.load(a, "2")
        self.assert_all(a, 1, "2")
        self.assertEqual(0, c.stop())
        self.load(b, "3")
        self.rejoin(c)  # with an older deployment
        self.assert_all(c, 2, "3")

        self.assertEqual(0, c.stop())
        shutil.rmtree(c.folder / "data")
        self.rejoin(c)  # with the old image and an empty disk
        self.assert_all(c, 3, "3")

        self.assertEqual(0, c.stop())
        self.edit_configuration(c, self.file("1"), self.file("4"))
        self.rejoin(c)  # with a new image
        self.assert_all(a, 4, "3", "4")
        self.assertIn("configured files differ", self.show(a)["note"])
        self.post_load(a, 409, "5", "rolling restart")

        self.assertEqual(0, c.stop())
        self.edit_configuration(c, self.file("4"), self.file("3"))
        self.edit_configuration(c, f'["{self.files}"]', "[]")
        self.rejoin(c)  # with the file that runs, and loading forbidden
        self.post_load(a, 422, "5", "hot-loading is disabled on member c")
        self.assert_all(b, 5, "3")

    def test_asks_can_be_retried_while_no_member_has_the_file(self):
        a, b, c = self.make_cluster("1")
        self.cluster.start()
        self.wait_settled()
        self.load(a, "2")
        self.assert_all(a, 1, "2")
        for host in (a, b, c):
            host.kill()
        for host in (a, b, c):
            shutil.rmtree(host.folder / "data")
        self.cluster.start()
        self.wait_runs(a, "missing", "2")
        a.wait(lambda: "no member can run type tally" in a.get("/healthz")[1], "the shards have no homes")
        self.assertIn(a.ask("tally", "a", "look")[0], (503, 504))
        self.load(b, "3")
        self.wait_settled()
        self.assert_all(c, 2, "3")

    def test_new_modules_go_to_all(self):
        a, b, c = self.make_cluster(None)
        self.cluster.start().wait_up()
        self.post_load(b, 201, "1")
        self.wait_settled()
        self.assert_all(c, 1, "1")
        self.command(a, "unload", "tally")
        self.assertNotEqual(200, b.ask("tally", "a", "look")[0])
        self.load(c, "2")
        self.wait_settled()
        self.assert_all(a, 2, "2")

        # Version 1 of the strategy puts all shards on the oldest member, version 2 on another one.
        first, second = (shutil.copy(TEST_MODULES / f"corner_{n}.so", self.files) for n in "12")
        self.assertEqual([1, 1, 1], [len(one["sha256"]) for one in self.command(c, "load", first)["members"]])
        a.wait(lambda: a.shoal("strategy", "use", "tally", "corner")[0] == 0, "the strategy is used")
        a.wait_shards("tally", {"a": 6})
        self.post(b, 422, "/v1/modules", {"path": second, "share": 50}, "does not support a canary")
        self.assert_runs(self.command(b, "load", second), "steady", "2.0.0")
        a.wait(lambda: a.open_shards("tally") in ({"b": 6}, {"c": 6}), "the new version has moved the shards")
        self.assert_all(a, 3, "2")


if __name__ == "__main__":
    unittest.main()
