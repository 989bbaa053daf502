"""Goal: a bad file or command is refused with its reason and changes nothing, and a loss happens only when it
is allowed. Method: a real host is given each; its entities are asked afterwards."""

import itertools
import os
import pathlib
import shutil
import socket
import subprocess
import unittest

from tally_case import LONG, ROUTE, TEST_MODULES, Host, TallyCase


class Refusals(TallyCase):
    def test_each_loss_has_to_be_allowed_by_its_name(self):
        host = self.start(tables={**self.tables("1 spare", "none"), "types.spare": {"durability": "none"}})
        self.assert_all(host, 1, "1 spare")
        losses = {
            "one-way": "2 cents one-way spare",
            "dead-letters": "2 no-add spare",
            "reset": "2 no-save spare",
            "drop-type": "2",
        }
        for loss, version in losses.items():
            self.post_load(host, 422, version, f"--allow {loss}", allow=sorted(set(losses) - {loss}))
            self.assert_runs(self.show(host), "steady", "1 spare")
        self.post_load(host, 422, "2 note spare", "annotate", "--allow dead-letters", share=99)
        code, _, err = host.shoal("module", "load", self.file("2"))
        self.assertEqual(1, code)
        self.assertIn("--allow drop-type", err)
        self.assert_all(host, 2, "1 spare")

        self.load(host, "2", "--allow", "drop-type")
        self.load(host, "3 cents one-way", "--allow", "one-way")
        self.assert_all(host, 3, "3 cents one-way")
        self.load(host, "4 cents no-add", "--allow", "dead-letters")
        self.assertEqual(404, host.ask("tally", "a", "add", {"by": 1})[0])
        self.load(host, "5 no-save", "--allow", "reset", "--allow", "dead-letters")
        self.assert_all(host, 1, "5 no-save")

    def test_a_version_without_a_handler_has_to_be_allowed(self):
        handlers = ("timer", "reminder", "reply", "timeout")
        host = self.start("1 " + " ".join(handlers))
        for dropped in handlers:
            version = "2 " + " ".join(one for one in handlers if one != dropped)
            self.post_load(host, 422, version, f"{dropped} in the new file", "--allow dead-letters")
        self.load(host, "2", "--allow", "dead-letters")
        self.assert_all(host, 1, "2")

    def test_what_a_running_host_cannot_change(self):
        host = self.start("1 singleton", "none", settings={"refuse": "2"})
        self.assert_all(host, 1, "1 singleton")
        self.post_load(host, 422, "2 blocking", "block", "restart")
        self.post_load(host, 422, "2 msgpack", "codec", "Restarting")
        self.post_load(host, 422, "2", "member test", "told to refuse")
        self.post_load(host, 422, "2 abort-init", "member test", "a trial process")
        self.post_load(host, 422, "2 exit-init", "member test", "a trial process")
        self.post_load(host, 422, "2 singleton", "in a process twice")
        (self.files / "text.so").write_text("no library", encoding="utf-8")
        self.post_load(host, 422, "text")
        self.assert_runs(self.show(host), "steady", "1 singleton")
        self.assert_all(host, 2, "1 singleton")
        self.assertEqual(0, host.stop())

    def test_an_init_that_fails_only_after_its_trial_is_rolled_back(self):
        host = self.start(settings={"refuse": "2 pass-trial"})
        self.assert_all(host, 1, "1")
        self.post_load(host, 422, "2 pass-trial", "member test", "told to refuse")
        self.wait_runs(host, "steady", "1")
        self.assert_all(host, 2, "1")
        self.load(host, "3")
        self.assert_all(host, 3, "3")

    def test_a_durable_type_cannot_become_blocking(self):
        host = self.start()
        self.post_load(host, 422, "2 blocking", "durability", "may block")
        self.edit_configuration(host, self.file("1"), self.file("2 blocking"))
        self.edit_configuration(host, '"state"', '"none"')
        self.assertEqual(0, host.stop())
        code, output = host.run_with_configuration("journal", "delete", "tally", "--yes")
        self.assertEqual(0, code, output)
        host.start_ready()
        self.assert_all(host, 1, "2 blocking")

    def test_conflicts_name_the_next_step(self):
        host = self.start()
        self.post(host, 409, f"{ROUTE}/rollback", {}, "no previous version")
        self.post(host, 409, f"{ROUTE}/share", {"share": 5}, "shoal module load")
        for route in ("rollback", "unload"):
            self.post(host, 404, f"/v1/modules/nothing/{route}", {})
        self.assertEqual(1, host.shoal("module", "show", "nothing")[0])
        self.load(host, "2", "--share", "50")
        self.post_load(host, 409, "3", "shoal module rollback tally")
        self.post(host, 409, f"{ROUTE}/unload", {}, "two generations")
        self.assert_all(host, 1, "1", "2")

    def make_stuck(self, durability):
        """Entity 13 works on in the old generation, until `reset` ends that."""
        host = self.start("1", durability)
        self.assert_all(host, 1, "1")
        self.ask(host, "13", "add", {"by": 13})
        stuck = self.load(host, "2 cents picky", code=1)
        self.assert_runs(stuck, "stuck", "1", "2 cents picky")
        self.assertEqual((1, "13"), (stuck["stuck_count"], stuck["stuck"][0]["id"]))
        self.assertIn("13 is unlucky", stuck["stuck"][0]["reason"])
        self.assertEqual("1", self.ask(host, "13")["version"])
        self.assert_runs(self.command(host, "share", "tally", "100", code=1), "stuck", "1", "2 cents picky")
        ended = self.command(host, "share", "tally", "100", "--allow", "reset")
        self.assert_runs(ended, "steady", "2 cents picky")
        self.assert_all(host, 2, "2 cents picky")
        return host

    def test_reset_starts_a_stuck_entity_without_a_log_empty(self):
        self.assertEqual(0, self.ask(self.make_stuck("none"), "13")["changes"])

    def test_reset_keeps_a_stuck_durable_entity_until_a_generation_can_read_it(self):
        host = self.make_stuck("state")
        self.assertNotEqual(200, host.ask("tally", "13", "look")[0])
        self.assertIn('"13"', host.get("/v1/parked/tally")[1])
        self.load(host, "3 cents")
        host.wait(lambda: host.ask("tally", "13", "look")[0] == 200, "the entity can be read")
        self.assertEqual(13, self.ask(host, "13")["changes"])

    def test_a_shard_that_cannot_write_a_checkpoint_keeps_both_generations(self):
        first, second, third = (shutil.copy(TEST_MODULES / f"wallet_{n}.so", self.files) for n in "123")
        types = {"types.wallet": {"durability": "events", "shards": 1}, "types.purse": {"shards": 1}}
        host = self.start(tables={"modules": [{"path": first}], "journal": {"lease": "100ms"}, **types})
        self.ask(host, "a", "change", {"what": "spend", "by": 5}, "wallet")
        host.kill()
        self.edit_configuration(host, first, third)  # which cannot apply that event
        host.start().give_consents()
        host.wait(lambda: '"a"' in host.get("/v1/parked/wallet")[1], "the wallet is unreadable")
        rebuilt = self.files / "rebuilt.so"
        rebuilt.write_bytes(pathlib.Path(third).read_bytes() + b"\0")
        self.assert_runs(self.command(host, "load", str(rebuilt), code=1), "stuck", "3.0.0", "3.0.0")
        ended = self.command(host, "share", "wallet", "100", "--allow", "reset")
        self.assert_runs(ended, "steady", "3.0.0")
        self.assert_runs(self.command(host, "load", second, "--allow", "stored-data"), "steady", "2.0.0")
        self.assertEqual(-5, self.ask(host, "a", kind="wallet")["sum"])

    def test_an_init_that_hangs_blocks_no_load(self):
        host = self.start(module_load_timeout="2s")
        self.post_load(host, 422, "2 hang-init", "did not finish within 2 s")

        def load(version):  # on a busy machine, any load may exceed the limit
            return host.shoal("module", "load", self.file(version))

        host.wait(lambda: "has not loaded it within 2 s" in load("2 hang-init pass-trial")[2], "it hangs")
        self.assert_all(host, 1, "1")
        host.wait(lambda: load("3")[0] == 0, "the next version is loaded")
        self.assert_all(host, 2, "3")

    def test_a_trial_process_ends_if_its_host_died_while_starting_it(self):
        of_host, of_child = socket.socketpair()
        of_host.close()
        with of_child:
            words = ["sh", "-c", 'exec "$0" try-module copy source , 3<&0', os.environ["SHOAL_BINARY"]]
            self.assertEqual(1, subprocess.run(words, stdin=of_child, timeout=60, check=False).returncode)

    def test_an_init_that_hangs_at_the_start_is_replaced(self):
        tables = self.tables("1 hang-init pass-trial")
        host = self.enterContext(Host(tables, accept_modules=True, module_load_timeout="2s")).start()
        host.wait(lambda: "has not loaded within 2 s" in host.get("/readyz")[1], "the init is reported")
        host.wait(lambda: host.shoal("module", "load", self.file("2"))[0] == 0, "the next version is loaded")
        host.wait(lambda: host.get("/readyz")[0] == 200, "the host is ready")
        self.assert_all(host, 1, "2")

    if LONG:

        def test_a_higher_limit_admits_a_slow_init(self):
            host = self.start(module_load_timeout="5m")
            code, _, err = host.shoal("module", "load", self.file("2 slow-init"), seconds=400)
            self.assertEqual(0, code, err)
            self.assert_all(host, 1, "2 slow-init")

        def test_inits_that_hang_leave_a_thread_for_the_rollback(self):
            host = self.start(module_load_timeout="2s", module_trial="0s")
            hanging = (self.file(f"{number} hang-init pass-trial") for number in itertools.count(3))

            def is_refused():
                return "kept for a rollback" in host.shoal("module", "load", next(hanging))[2]

            # On a busy machine, any load may exceed the limit.
            host.wait(lambda: host.shoal("module", "load", self.file("2"))[0] == 0, "version 2 is loaded")
            host.wait(is_refused, "a load is refused", 300)
            host.wait(lambda: "restart_advised" in host.shoal("why")[1], "a restart is advised")
            host.wait(lambda: host.shoal("module", "rollback", "tally")[0] == 0, "it is rolled back")
            self.assert_all(host, 1, "1")


if __name__ == "__main__":
    unittest.main()
