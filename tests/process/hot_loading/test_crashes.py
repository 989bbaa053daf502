"""Goal: a version that crashes its host is rolled back, unless its trial is over, and one crash ends one
member. Method: versions that abort in a turn, in `init` (on two threads at once) and in a switch, on real
hosts; others call `exit`, loop or wait forever."""

import pathlib
import signal
import sys
import unittest

from tally_case import IDS, TallyCase, without_core_dumps

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, Cluster  # noqa: E402
from waiting import wait_until  # noqa: E402

TIMEOUT_MS = 1_000


class CrashCase(TallyCase):
    def apply_label(self, host, label, *words):
        tables = self.tables("1", settings={"label": label})
        del tables["journal"]
        host.apply(tables, *words)


class Crashes(CrashCase):
    def start_with_state(self, **node):
        host = self.start(**node)
        self.assert_all(host, 1, "1")
        return host

    def restart_after_crash(self, host):
        self.assertEqual(-signal.SIGABRT, host.process.wait(60), host.log())
        host.disconnect()
        host.start_ready()

    def crash(self, host, version):
        entity = next(one for one in IDS if self.ask(host, one)["version"] == version)
        host.shoal("tell", "tally", entity, "crash", "{}")
        self.restart_after_crash(host)

    def assert_rolled_back(self, host):
        self.assertIn("crashed member test", self.wait_runs(host, "steady", "1")["note"])
        self.assert_all(host, 2, "1")

    def test_in_a_turn_of_the_canary(self):
        host = self.start_with_state()
        self.load(host, "2 cents", "--share", "50")
        self.crash(host, "2 cents")
        self.assert_rolled_back(host)

    def test_in_a_turn_of_the_old_generation(self):
        host = self.start_with_state()
        self.load(host, "2", "--share", "50")
        self.crash(host, "1")
        self.wait_runs(host, "canary", "1", "2")

    def test_in_the_old_generation_of_a_canary_with_the_same_file(self):
        host = self.start_with_state()
        self.apply_label(host, "new", "--share", "50")
        entity = next(one for one in IDS if self.ask(host, one)["label"] == "")
        host.shoal("tell", "tally", entity, "crash", "{}")
        self.restart_after_crash(host)
        host.wait(lambda: "the message is not run again" in host.log(100_000), "the crash is counted")
        self.wait_runs(host, "canary", "1", "1")

    def test_an_exit(self):
        host = self.start_with_state()
        for label in ("exit", "quick_exit", "_exit", "errx", "thread"):
            self.apply_label(host, label)
            host.shoal("tell", "tally", label, "add", '{"by": 1}')
            host.process.wait(60)
            place = "outside of any turn" if label == "thread" else f"in a turn of type tally, entity {label}"
            self.assertIn(f"exit ends this process {place}", host.log())
            self.restart_after_crash(host)
            self.wait_runs(host, "steady", "1")
            self.assertEqual("", self.ask(host, label)["label"])
        for words in ("by calling exit", "outside of any turn"):
            self.assertIn(words, host.shoal("why")[1])
        self.apply_label(host, "fork")
        self.assert_all(host, 2, "1")

    def test_a_loop_in_a_switch(self):
        host = self.start_with_state(turn_timeout=f"{TIMEOUT_MS}ms")
        self.assertEqual(1, host.shoal("module", "load", self.file("2 cents loop-migrate"))[0])
        self.restart_after_crash(host)
        self.assert_rolled_back(host)
        self.assertIn("by exceeding node.turn_timeout", host.shoal("why")[1])

    def test_a_hung_lane_blocks_no_load(self):
        host = self.start("1 hang-add", turn_warning="100ms")
        self.addCleanup(host.begin_ask("tally", "hangs", "add", {"by": 1}).close)
        host.wait(lambda: "entity hangs" in host.get("/readyz")[1], "the turn hangs")
        self.post_load(host, 202, "2", "switching")
        host.kill()
        self.wait_runs(host.start_ready(), "steady", "2")

    def test_during_the_trial(self):
        host = self.start_with_state()
        self.load(host, "2 cents")
        self.crash(host, "2 cents")
        self.assert_rolled_back(host)

    def test_after_the_trial(self):
        host = self.start_with_state(module_trial="0s")
        self.load(host, "2")
        self.crash(host, "2")
        self.assert_runs(self.show(host), "steady", "2")
        self.assert_all(host, 2, "2")

    def test_in_init_and_in_a_switch(self):
        for version in ("2 abort-init pass-trial", "2 cents abort-migrate"):
            with self.subTest(version):
                host = self.start_with_state()
                self.assertEqual(1, host.shoal("module", "load", self.file(version))[0])
                self.restart_after_crash(host)
                self.assert_rolled_back(host)

    def suspend(self, host, entities):
        for entity in entities:
            host.wait(lambda: host.ask("tally", "bystander", "look")[0] == 200, "the type runs")
            host.shoal("tell", "tally", entity, "crash", "{}")
            self.assertEqual(-signal.SIGABRT, host.process.wait(60), host.log())
            host.disconnect()
            host.start()
        host.wait(lambda: "type resume tally" in str(host.ask("tally", "a", "look")), "it is suspended")
        code, out, _ = host.shoal("status")
        self.assertEqual((10, True), (code, "type tally is suspended" in out), out)

    def test_a_suspension_ends_by_command_or_with_a_new_version(self):
        host = self.start()
        self.suspend(host, IDS[:5])
        self.assertIn("HTTP 503", host.shoal("tell", "tally", "a", "crash", "{}")[2])
        self.assertEqual(503, host.ask("tally", "a", "look")[0])
        host.shoal("type", "resume", "tally")
        host.wait(lambda: host.ask("tally", "a", "look")[0] == 200, "the type runs")
        host.shoal("tell", "tally", "a", "crash", "{}")
        self.restart_after_crash(host)
        self.suspend(host, IDS[5:9])
        self.load(host, "2")
        self.assert_all(host, 1, "2")


class ClusterCase(CrashCase):
    """Three members, without a supervisor."""

    def setUp(self):
        super().setUp()
        tables = self.tables("1")
        tables["journal"]["directory"] = str(self.files / "journal")
        tables["sharding"] = {"quiet_period": "0s", "cooldown": "0s", "plan_interval": "100ms"}
        node = {"accept_modules": True, "turn_timeout": f"{TIMEOUT_MS}ms"}
        cluster = Cluster("abc", cluster=PATIENT, tables=tables, **node)
        self.addCleanup(cluster.close)
        self.hosts = cluster.hosts
        for host in self.hosts:
            host.enter = without_core_dumps
        cluster.start().wait_up()
        self.hosts[0].wait_shards("tally", dict.fromkeys("abc", 2))
        self.assert_all(self.hosts[0], 1, "1")

    def living(self):
        return [host for host in self.hosts if host.process.poll() is None]

    def ask_until_answered(self, message, body):
        def answer():
            try:
                code, document = self.living()[0].ask("tally", IDS[0], message, body, key="once")
            except OSError:
                return None
            return code not in (409, 503, 504) and (code, document)

        return wait_until(answer, "the ask is answered", 120)

    def assert_runs_again(self):
        code, answer = self.ask_until_answered("add", {"by": 1})
        self.assertEqual((200, "1", 2), (code, answer.get("version"), answer.get("changes")), answer)
        self.assertEqual(2, len(self.living()))


class CrashesInACluster(ClusterCase):
    def test_the_message_does_not_run_again(self):
        self.assertIn("a host crashed while handling it", str(self.ask_until_answered("crash", {})))
        self.assertEqual(2, len(self.living()))

    def test_the_message_runs_again_after_the_rollback(self):
        self.load(self.hosts[0], "2 abort-add")
        self.assert_runs_again()

    def test_the_message_runs_again_after_the_rollback_of_settings(self):
        self.apply_label(self.hosts[0], "fatal")
        self.assert_runs_again()


if __name__ == "__main__":
    unittest.main()
