"""Goal: `shoal apply` changes settings with a generation and durability with a reopen, a revision that
crashes its host is undone, and bad input changes nothing. Method: a real standalone host, whose file has no
application."""

import hashlib
import json
import os
import pathlib
import shutil
import signal
import sys
import unittest

from tally_case import IDS, TEST_MODULES, TallyCase, toml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "durable"))

from clients import RetryingClient, tallies_of  # noqa: E402

ROUTE = "/v1/application"


class Apply(TallyCase):
    def application(self, version="1", settings=None, **of_type):
        module = {"path": self.file(version), "config": settings or {}}
        return {"modules": [module], "types.tally": {"durability": "state", "shards": 2, **of_type}}

    def start_empty(self, **node):
        return self.start(tables={"journal": {"lease": "100ms"}}, **node)

    def deploy(self, **node):
        """Returns a host that runs revision 1, and whose entities have the count 1."""
        host = self.start_empty(**node)
        host.apply(self.application())
        self.assert_all(host, 1, "1")
        return host

    def history(self, host):
        """The newest revision comes first."""
        return json.loads(host.get(f"{ROUTE}/history")[1])["revisions"]

    def document(self, host):
        return host.shoal("app", "show", "--document")[1]

    def assert_unchanged(self, host):
        self.assertEqual(1, len(self.history(host)))
        self.assertEqual(200, host.get("/healthz")[0])
        self.assert_all(host, 2, "1")

    def refuse(self, host, tables, *words, options=()):
        output = host.apply(tables, *options, code=1)
        for word in words:
            self.assertIn(word, output)

    def test_edits_are_saved_to_the_applications_file(self):
        host = self.start_empty()
        file, built = host.folder / "app.toml", host.folder / "out/tally.so"
        built.parent.mkdir()
        original = '# mine\nmodules = [{path = "out/tally.so"}]\ntypes.tally.durability = "state"\n'
        file.write_text(original)

        def shoal(*words, code=0):
            result = host.shoal(*map(str, words))
            self.assertEqual(code, result[0], result)
            return result[1] + result[2]

        def build(version):
            shutil.copy(self.file(version), built)

        self.assertIn("has no application", shoal("app", "save", file, code=1))
        build("1")
        shoal("apply", file, "--yes")
        build("2")
        self.assertIn("shoal app save", shoal("module", "load", built))
        self.assertIn("already has revision 2", shoal("app", "save", file))
        self.assertEqual(original, file.read_text())

        shoal("module", "rollback", "tally")
        self.assertIn("out/tally.so is pinned", shoal("app", "save", file))
        self.assertTrue(file.read_text().startswith('# mine\nmodules = [{path = "out/tally.so", sha256 = '))
        self.assertIn("pinned to other code", shoal("apply", file))  # exits with 0 only if nothing differs
        build("1")
        self.assertNotIn("pinned", shoal("apply", file))
        build("2")

        shoal("module", "load", built)
        self.assertNotIn("pinned", shoal("app", "save", file))
        self.assertEqual(original, file.read_text())
        shoal("apply", file)
        build("1")
        self.assertIn("~ module tally", shoal("apply", file, code=3))

        file.write_text("node.lanes = 1\n")
        shoal("app", "save", file, code=78)
        self.assertEqual("node.lanes = 1\n", file.read_text())

    def test_settings_change_with_a_generation_of_the_same_file(self):
        host = self.start_empty()
        host.apply(self.application(durability="none"))  # a reopen would reset the counts
        names = [f"tally/{entity}" for entity in IDS]
        tallies = tallies_of(names)
        client = RetryingClient(host.port, names, tallies)
        self.addCleanup(client.ended.set)
        client.start()
        host.wait(client.has_asked_all, "all entities have answered")

        def change(label, note, *options):
            tables = self.application(settings={"label": label}, durability="none", config={"note": note})
            self.assertNotIn("reopens", host.apply(tables, *options))
            return {(one["label"], one["note"]) for one in (self.ask(host, entity) for entity in IDS)}

        self.assertEqual({("first", "")}, change("first", ""))
        self.assertEqual({("first", "second")}, change("first", "second"))
        self.assertEqual({("first", "second"), ("first", "third")}, change("first", "third", "--share", "50"))
        self.assert_runs(self.show(host), "canary", "1", "1")
        self.assertEqual({("first", "second")}, change("first", "second"))
        client.ended.set()
        client.join()
        self.assertEqual([], client.wrong[:3])
        for entity in IDS:
            self.assertEqual(tallies[f"tally/{entity}"]["sent"], self.ask(host, entity)["changes"])
        self.assertNotIn("reopening", host.log(100_000))

    @unittest.skipIf(os.environ["SHOAL_SANITIZER"], "a sanitizer handles the crash itself")
    def test_settings_that_crash_the_host_undo_their_whole_revision(self):
        host = self.deploy()
        before = self.document(host)
        host.apply(self.application(settings={"label": "fatal"}, passivate_after="1h"))
        host.shoal("tell", "tally", "victim", "add", '{"by": 1}')
        self.assertEqual(-signal.SIGABRT, host.process.wait(60), host.log())
        host.disconnect()
        host.start_ready().wait_equal(before, lambda: self.document(host), "the application")
        undone, _, _ = self.history(host)
        self.assertEqual("shoal", undone["author"])
        self.assertIn("crashed member test", undone["note"])
        self.wait_runs(host, "steady", "1")
        host.wait(lambda: "the module has been rolled back" in host.log(), "the crash is void")
        self.assert_all(host, 2, "1")

    def test_a_type_changes_between_states_and_events(self):
        host = self.start_empty()

        def change(durability):
            account = {"durability": durability, "shards": 2}
            host.apply({"modules": [{"path": str(TEST_MODULES / "durable.so")}], "types.account": account})

        def counts(message, body=None):
            return {self.ask(host, entity, message, body, "account")["changes"] for entity in IDS}

        change("events")
        for count in (1, 2):
            self.assertEqual({count}, counts("add", {"by": 1}))
            for durability in ("state", "events"):
                change(durability)
                if count == 2:
                    host.kill()
                    host.start_ready()
                self.assertEqual({count}, counts("look"))
                is_refused = host.ask("account", "other", "add", {"by": 1})[0] == 500  # it persists an event
                self.assertEqual(durability == "state", is_refused)

    def test_a_bad_document_is_refused_with_its_key(self):
        host = self.deploy()
        self.post(host, 422, ROUTE, {"document": toml({"node": {"lanes": 1}})}, "node", "host")
        secret = toml(self.application(config={"password": "hunter2"}))
        self.post(host, 422, ROUTE, {"document": secret}, "password", "holds a secret")
        self.assertNotIn("hunter2", host.last_answer + host.log(100_000))
        self.post(host, 422, ROUTE, {"document": "#" * (256 * 1024 + 1)}, "the limit is 262144")
        self.refuse(host, self.application(settings={"refuse": "1"}), "member test", "told to refuse", "422")
        self.refuse(host, self.application(stop_message="farewell"), "member test", "stop_message", "422")
        lacking = {**self.application(), "types.tally.config": {"note": {"host": "absent"}}}
        self.refuse(host, lacking, "member test", "types.tally.config.note", "absent", "422")
        self.refuse(host, self.application(durability="none"), "types.tally.durability", "abandoned", "422")
        self.refuse(host, self.application(shards=3), "set shards = 2", "422")
        self.assert_unchanged(host)

    def test_a_removed_module_stays_if_its_revision_is_refused_after_the_commit(self):
        host = self.start_empty()
        tables = self.application()
        tables["modules"].append({"path": str(TEST_MODULES / "fragile.so")})
        host.apply(tables)

        def generations():
            listed = json.loads(host.get("/v1/modules")[1])["modules"]
            return [one["generation"] for one in listed if one["id"] == "fragile"]

        before, consent = generations(), ("--allow", "remove=fragile")
        refused = self.application("2 pass-trial", {"refuse": "2 pass-trial"})
        self.refuse(host, refused, "told to refuse", options=consent)
        host.wait(lambda: "this host runs revision 3" in host.log(100_000), "the revision is undone")
        self.assertEqual(before, generations())
        self.assertNotIn("reopening", host.log(100_000))
        host.apply(self.application("2"), *consent)
        self.assertEqual([], generations())

    def test_a_misspelt_type_is_refused(self):
        tables = self.application()
        tables["types.taly"] = tables.pop("types.tally")
        self.refuse(self.start_empty(), tables, "[types.taly]", "did you mean tally?")

    def test_a_durable_type_leaves_only_with_its_code(self):
        host = self.deploy()
        spare = {"types.spare": {"durability": "state", "shards": 1}}
        host.apply({**self.application("2 spare"), **spare})
        self.ask(host, "a", "add", {"by": 1}, "spare")
        consent = ("--allow", "remove=spare")
        volatile = {**self.application("3 spare"), "types.spare": {"durability": "none", "shards": 1}}
        self.refuse(host, volatile, "its log would be abandoned", options=consent)
        code, out, err = host.shoal("app", "rollback", "--yes", *consent)
        self.assertEqual(0, code, out + err)
        self.assertEqual(404, host.ask("spare", "a", "look")[0])
        self.assert_all(host, 2, "1")
        host.apply({**self.application("2 spare"), **spare})
        self.assertEqual(1, self.ask(host, "a", kind="spare")["changes"])

    def test_the_same_document_and_a_stale_number_make_no_revision(self):
        host = self.deploy()
        self.assertRegex(host.apply(self.application()), "revision 1: nothing differs\n.*build or pack it")
        stale = ("--if-revision", "0")
        self.refuse(host, self.application("2"), "revision is 1, not 0", "409", options=stale)
        self.assertEqual(3, host.shoal("apply", host.write_application(self.application("2")))[0])
        self.assert_unchanged(host)
        host.apply(self.application("2"), "--if-revision", "1")
        self.assert_all(host, 3, "2")

    def test_a_loss_needs_its_consent_and_an_empty_file_keeps_the_logs(self):
        host = self.deploy()
        self.refuse(host, self.application("2 no-add"), "needs --allow dead-letters")
        self.refuse(host, {}, "needs --allow remove=tally", options=("--allow", "remove=other"))
        self.post(host, 422, ROUTE, {"document": ""}, "--allow remove=tally")
        self.assert_unchanged(host)
        host.apply({}, "--allow", "remove=tally")
        self.assertEqual(404, host.ask("tally", IDS[0], "look")[0])
        host.apply(self.application())
        self.assert_all(host, 3, "1")

    def test_a_bad_upload_is_refused(self):
        host = self.deploy()
        wrong = hashlib.sha256(b"another file").hexdigest()
        content = pathlib.Path(self.file("2")).read_bytes()

        def put(size, offset):
            part = content[offset : offset + (1 << 20)]
            return host.request("PUT", f"{ROUTE}/files/{wrong}?size={size}&offset={offset}", part)

        last = [put(len(content), offset) for offset in range(0, len(content), 1 << 20)][-1]
        for (code, text), reason in ((last, f"not {wrong}"), (put((256 << 20) + 1, 0), "256 MiB")):
            self.assertEqual((422, True), (code, reason in text), text)
        tables = self.application()
        tables["modules"][0]["sha256"] = wrong
        self.refuse(host, tables, wrong, "upload it again")
        self.assert_unchanged(host)

    def test_without_uploads_only_the_module_directories_supply_code(self):
        host = self.deploy(accept_modules=False, module_directories=[str(self.files)])
        self.post_load(host, 422, "2", "node.accept_modules")
        tables = self.application()
        tables["modules"][0]["path"] = str(TEST_MODULES / "tally.so")
        self.refuse(host, tables, "outside of node.module_directories", "422")
        self.assert_unchanged(host)
        host.apply(self.application("2"))
        self.assert_all(host, 3, "2")

    def test_a_damaged_log_never_gives_an_empty_application(self):
        host = self.deploy()
        host.apply(self.application(settings={"label": "first label"}))
        host.apply(self.application("2"))
        self.assertEqual(0, host.stop())
        files = [file for file in (host.folder / "data" / "journal").rglob("*") if file.is_file()]
        segments = {file: file.read_bytes() for file in files if b"first label" in file.read_bytes()}
        for file, whole in segments.items():
            file.write_bytes(whole.replace(b"first label", b"other label"))
        self.assertEqual(78, host.start().process.wait(120), host.log())
        self.assertIn("_application", host.log())
        for file, whole in segments.items():
            file.write_bytes(whole)
        self.assert_all(host.start_ready(), 2, "2")


if __name__ == "__main__":
    unittest.main()
