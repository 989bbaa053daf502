"""Goal: a command at any member applies to all, members that were away catch up, and a member's own file
changes the application only by the rules of precedence. Method: three real hosts with one journal."""

import pathlib
import shutil
import signal
import sys
import unittest

from tally_case import TEST_MODULES, TallyCase

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, SECONDS, Cluster  # noqa: E402


class ClusterCase(TallyCase):
    def make_cluster(self, version, **node):
        """The module refuses to start in the version that its host's value `refuse` names."""
        tables = self.application(version)
        tables["application"] = {"version": 1 if version else 0}
        tables["values"] = {"refuse": "nothing"}
        tables["journal"] = {"lease": "100ms", "directory": str(self.files / "journal")}
        tables["sharding"] = {"quiet_period": "0s", "cooldown": "0s", "plan_interval": "100ms"}
        self.cluster = Cluster("abc", cluster=PATIENT, tables=tables, **(node or {"accept_modules": True}))
        self.addCleanup(self.cluster.close)
        return self.cluster.hosts

    def application(self, version):
        modules = [{"path": self.file(version), "config.refuse.host": "refuse"}] if version else []
        return {"modules": modules, "types.tally": {"durability": "state", "shards": 6}}

    def start_cluster(self, version, **node):
        hosts = self.make_cluster(version, **node)
        self.cluster.start()
        self.wait_settled()
        return hosts

    def wait_settled(self):
        self.cluster.wait_up()
        self.cluster.hosts[0].wait_shards("tally", dict.fromkeys("abc", 2))

    def rejoin(self, host):
        host.start()
        self.wait_settled()

    def restart_without_disks(self, lost_version):
        """Only the journal and the hosts' own files are left."""
        for host in self.cluster.hosts:
            host.kill()
        for host in self.cluster.hosts:
            shutil.rmtree(host.folder / "data")
        pathlib.Path(self.file(lost_version)).unlink()
        self.cluster.start()


class Members(ClusterCase):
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
        a, b, c = self.start_cluster("1")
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
        self.edit_configuration(c, self.file("1"), self.file("3"))
        self.rejoin(c)  # with the file that runs
        self.assert_all(b, 4, "3")

        self.assertEqual(0, c.stop())
        self.edit_configuration(c, "accept_modules = true", "accept_modules = false")
        self.assertEqual(78, c.start().wait_end())
        c.says("node.accept_modules is 'false' on the joining node")

    def test_an_uploaded_module_outlives_all_data_directories(self):
        a, b, c = self.start_cluster("1")
        self.load(a, "2")
        self.assert_all(a, 1, "2")
        self.restart_without_disks("2")
        self.wait_settled()
        self.assert_all(c, 2, "2")

    def test_asks_can_be_retried_while_no_member_has_a_file_that_is_named_by_path(self):
        a, b, c = self.start_cluster("1", module_directories=[str(self.files)])
        a.apply(self.application("2"))
        self.assert_all(a, 1, "2")
        self.restart_without_disks("2")
        self.wait_runs(a, "missing", "2")
        a.wait(lambda: "no member can run type tally" in a.get("/healthz")[1], "the shards have no homes")
        self.assertIn(a.ask("tally", "a", "look")[0], (503, 504))
        b.apply(self.application("3"))
        self.wait_settled()
        self.assert_all(c, 2, "3")

    def test_a_new_image_may_have_another_file_at_the_same_path(self):
        a, b, c = hosts = self.make_cluster("1", accept_modules=False)
        for host in hosts:
            self.edit_configuration(host, self.file("1"), "tally.so")
            shutil.copy(self.file("1"), host.folder / "tally.so")
        self.cluster.start()
        self.wait_settled()
        self.assertEqual(0, c.stop())
        shutil.copy(self.file("2"), c.folder / "tally.so")
        self.rejoin(c)
        self.assert_all(a, 1, "1", "2")
        self.assertIn("files differ", self.show(a)["note"])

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
        code, text = b.load_module(second, share=50)
        self.assertEqual((422, True), (code, "does not support a canary" in text), text)
        self.assert_runs(self.command(b, "load", second), "steady", "2.0.0")
        a.wait(lambda: a.open_shards("tally") in ({"b": 6}, {"c": 6}), "the new version has moved the shards")
        self.assert_all(a, 3, "2")


class HostFiles(ClusterCase):
    def issues(self, host):
        return [one["code"] for one in host.status()["issues"]]

    def revisions(self, host):
        return host.call("GET", "/v1/application/history")["revisions"]

    def change_file(self, host):
        self.assertEqual(0, host.stop())
        self.edit_configuration(host, self.file("1"), self.file("2"))

    def roll(self, host):
        """One step of a rolling update."""
        self.change_file(host)
        self.edit_configuration(host, "version = 1", "version = 2")
        self.rejoin(host)

    def test_a_higher_version_rolls_in_and_stays_rolled_back(self):
        a, b, c = self.start_cluster("1")
        self.roll(c)
        self.wait_runs(a, "steady", "2")
        self.assert_all(a, 1, "2")
        stale = "has application.version 1, but the cluster has accepted version 2"
        a.wait(lambda: stale in a.shoal("why")[1], "`shoal why` reports the stale file")
        self.assertEqual(0, b.stop())
        self.rejoin(b)  # with the stale file
        self.assert_all(b, 2, "2")
        b.wait(lambda: "stale_file" in self.issues(b), "b reports its file")
        self.assertNotIn("stale_file", self.issues(c))

        code, out, err = a.shoal("app", "rollback", "--yes", seconds=SECONDS)
        self.assertEqual(0, code, out + err)
        revisions = self.revisions(a)
        self.roll(b)
        self.assert_all(b, 3, "1")
        self.assertEqual(revisions, self.revisions(b))
        self.assertNotIn("stale_file", self.issues(b))

    def test_a_changed_file_is_refused_with_its_difference_until_its_version_is_raised(self):
        a, _, c = self.start_cluster("1")
        revisions = self.revisions(a)
        self.change_file(c)
        self.edit_configuration(c, "shards = 6", "shards = 6\nstandbys = 1")
        self.assertEqual(78, c.start().wait_end(), c.log())
        c.says("raise application.version")
        c.says("~ module tally", "-> 2 (")
        c.says("~ type tally", "standbys", "-> 1")
        a.wait_members({"a": "Up", "b": "Up"})
        self.assertEqual(revisions, self.revisions(a))
        self.assert_all(a, 1, "1")

        self.edit_configuration(c, "version = 1", "version = 2")
        self.rejoin(c)
        self.wait_runs(a, "steady", "2")
        self.assert_all(a, 2, "2")

    def test_a_host_that_cannot_load_the_module_plans_like_the_others(self):
        a, b, c = self.make_cluster(None)
        self.cluster.start([a, b]).wait_up([a, b])
        a.apply(self.application("1"))
        self.assert_all(a, 1, "1")
        self.edit_configuration(c, 'refuse = "nothing"', 'refuse = "1"')
        c.start().wait(lambda: "told to refuse" in c.log(100_000), "c fails to load the module")
        for host in a, c:
            host.wait_members(dict.fromkeys("abc", "Up"))

        resharded = {"durability": "state", "shards": 3}
        for table, text in (resharded, "set shards = 6"), ({"durability": "none"}, "would be abandoned"):
            self.assertIn(text, c.apply(self.application("2") | {"types.tally": table}, code=1))
        self.assertIn("needs --allow dead-letters", c.apply(self.application("2 no-add"), code=1))
        plan = c.apply(self.application("2 spare"))
        self.assertRegex(plan, r"\+ type +spare")
        self.assertNotRegex(plan, r"\+ type +tally")
        self.assert_all(c, 2, "2 spare")

    def test_a_joining_host_names_the_value_that_it_lacks(self):
        a, b, c = self.make_cluster(None)
        self.cluster.start([a, b]).wait_up([a, b])
        a.apply(self.application("1"))
        self.edit_configuration(c, 'refuse = "nothing"', "")
        c.start().wait(lambda: "application_unresolved" in self.issues(c), "c is not ready")
        self.assertRegex(c.shoal("why")[1], r"refuse.*\[values\]|\[values\].*refuse")
        self.assertEqual(503, c.get("/readyz")[0])
        a.wait_shards("tally", {"a": 3, "b": 3})
        self.assert_all(a, 1, "1")

        self.edit_configuration(c, "[values]", '[values]\nrefuse = "nothing"')
        c.process.send_signal(signal.SIGHUP)
        self.wait_settled()
        self.assert_all(c, 2, "1")


if __name__ == "__main__":
    unittest.main()
