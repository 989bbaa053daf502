"""Goal: `shoal apply` and `shoal app` send what the routes take, print plans and revisions, and tell by their
exit code what happened. Method: the built program, against a server that gives a list of answers."""

import json
import tomllib
import unittest

from listed_answers import AUTHOR, HASH, MODULE, ListedAnswers

APPLICATION = '[[modules]]\npath = "../a.so"\n\n[types.order]\nshards = 8\n'
APPLY = "apply 'my app/app.toml'"
UNAVAILABLE = 503, {"detail": "no coordinator"}


def change(action, kind, name, *keys, **more):
    keys = [dict(zip(("key", "from", "to"), key)) for key in keys]
    return {"action": action, "kind": kind, "name": name, "keys": keys, **more}


ORDERS = change("change", "module", "orders", ("version", '"1.4"', '"1.5"'), ("config.fee", "2", "3"))
CHANGES = [
    change("add", "sink", "audit", ("topic", None, '"audit"')),
    change("add", "source", "refunds", effect="8 partitions"),
    {**ORDERS, "effect": "no pause"},
    change("change", "type", "order", ("role", None, '"a b"'), effect="reopens 8 shards"),
]
PLAN_TEXT = """revision 7 -> 8
+ sink   audit
+ source refunds  8 partitions
~ module orders   1.4 -> 1.5, config.fee 2 -> 3  no pause
~ type   order    role (not set) -> "a b"        reopens 8 shards
"""


def plan(**more):
    return 200, {"from_revision": 7, "to_revision": 8, "changes": CHANGES, **more}


def revision(number, author="ann", **more):
    return {"number": number, "unix_ms": 1_384_000_000_000, "author": author, **more}


def shown(number, phase="converged", **more):
    document = {"phase": phase, "newest_revision": number, "revision": revision(number)}
    return 200, {**document, "accepts_modules": True, **more}


class ApplicationCommands(ListedAnswers):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "my app/app.toml"
        self.file.parent.mkdir()
        self.file.write_text(APPLICATION)

    def posted(self):
        return [body for method, _, body in self.server.calls if method == "POST"]

    def sent_modules(self):
        return tomllib.loads(self.posted()[-1]["document"])["modules"]

    def test_a_dry_run_uploads_what_is_missing_and_tells_whether_anything_differs(self):
        self.server.hosts = [{HASH: bytearray(MODULE[:1000])}]
        output, _ = self.shoal(3, APPLY, shown(7), plan())
        self.assertEqual(PLAN_TEXT + "nothing was changed: add --yes\n", output)
        self.assertEqual(([{HASH: MODULE}], len(MODULE) - 1000), (self.server.hosts, self.server.uploaded))
        self.assertEqual([{"path": "a.so", "sha256": HASH}], self.sent_modules())
        self.assertTrue(self.posted()[0]["dry_run"])
        same = plan(to_revision=7, changes=[])
        output, _ = self.shoal(0, APPLY + " --format json", shown(7), same)
        self.assertEqual((same[1], 0), (json.loads(output), self.server.uploaded))

    def test_a_module_needs_no_local_file_if_it_has_a_hash_or_hosts_load_it_by_path(self):
        (self.folder / "a.so").unlink()
        self.assertIn("a.so: cannot be read", self.shoal(1, APPLY, shown(7))[1])
        self.shoal(3, APPLY, shown(7, accepts_modules=False), plan())
        self.assertEqual([{"path": "../a.so"}], self.sent_modules())
        self.file.write_text(f'[[modules]]\npath = "a.so"\nsha256 = "{HASH}"\n')
        self.shoal(3, APPLY, shown(7), plan())
        self.assertEqual([{"path": "a.so", "sha256": HASH}], self.sent_modules())

    def test_a_module_that_any_user_could_have_written_is_not_uploaded(self):
        (self.folder / "a.so").chmod(0o666)
        self.assertIn("world-writable", self.shoal(1, APPLY, shown(7))[1])
        self.assertEqual([{}], self.server.hosts)

    def test_a_bad_file_reaches_no_host(self):
        self.file.write_text("[types.order]\nshrads = 8\n")
        self.assertIn("app.toml:2:1", self.shoal(78, APPLY, shown(7))[1])
        self.shoal(78, "apply absent.toml", shown(7))
        self.shoal(78, "apply .", shown(7))
        self.assertEqual([], self.server.calls)

    def test_the_upload_and_the_apply_share_a_connection_behind_a_load_balancer(self):
        self.server.hosts = [{}, {}]
        self.shoal(3, APPLY, shown(7), plan())
        self.assertEqual((1, [{}, {HASH: MODULE}]), (self.server.connections, self.server.hosts))
        self.server.hosts, self.server.closes = [{}, {}], True
        self.assertIn("keep reaching different hosts", self.shoal(1, APPLY, shown(7), plan())[1])

    def test_yes_retries_and_waits_through_an_outage_and_a_lagging_host(self):
        answers = [UNAVAILABLE, shown(7), UNAVAILABLE, plan(committed=True), shown(7), None, UNAVAILABLE]
        answers += [shown(8, "converging"), shown(8, "canary")]
        output, _ = self.shoal(0, APPLY + " --yes --share 5 --if-revision 7 --allow pause", *answers)
        self.assertEqual(PLAN_TEXT + "revision 8: canary\n", output)
        first, second = self.posted()
        options = {"share": 5, "allow": ["pause"], "if_revision": 7, "dry_run": False, "author": AUTHOR}
        options |= {"steps": [], "hold_ms": 120_000}
        self.assertEqual([{"document": first["document"], **options}] * 2, [first, second])

    def test_a_revision_that_is_rolled_back_replaced_or_late_fails(self):
        back = shown(9, revision=revision(9, "shoal", note="it crashed b"))
        _, errors = self.shoal(1, APPLY + " --yes", shown(7), plan(), back)
        self.assertIn("revision 8 was rolled back by revision 9: it crashed b", errors)
        _, errors = self.shoal(1, APPLY + " --yes", shown(7), plan(), shown(9))
        self.assertIn("replaced by revision 9 from ann", errors)
        late = shown(8, "converging", members=[{"name": "b", "waits_for": "topic t"}])
        _, errors = self.shoal(1, APPLY + " --yes --wait 1ms", shown(7), plan(), late)
        self.assertIn("member b: topic t", errors)

    def test_missing_consents_come_with_their_losses_and_the_command_to_repeat(self):
        gone = change("remove", "sink", "audit", consents=["remove=audit"], losses=["its emits are lost"])
        needs = plan(changes=[gone], missing_consents=["remove=audit"])
        refusal = 422, {"detail": "a consent is missing"}
        output, _ = self.shoal(3, APPLY, shown(7), needs)
        self.assertIn("- sink   audit\nneeds --allow remove=audit\n  its emits are lost\n", output)
        self.assertEqual(output, self.shoal(1, APPLY + " --yes", shown(7), refusal, needs)[0])
        self.shoal(0, output.splitlines()[-1].removeprefix("  shoal "), shown(7), plan(), shown(8))
        self.assertEqual((["remove=audit"], False), (self.posted()[0]["allow"], self.posted()[0]["dry_run"]))
        self.assertIn("is missing (HTTP 422)", self.shoal(1, APPLY + " --yes", shown(7), refusal, plan())[1])

    def test_the_consent_to_misread_data_comes_after_the_safe_fix_and_its_risk(self):
        loss = "its states lack 'n': list it in SHOAL_DEFAULTED (in the hosts' own files, ...)"
        misreads = change("change", "module", "orders", consents=["stored-data"], losses=[loss])
        output, _ = self.shoal(3, APPLY, shown(7), plan(changes=[misreads], missing_consents=["stored-data"]))
        self.assertIn("list it in SHOAL_DEFAULTED\n  (in the hosts' own files", output)
        self.assertRegex(output, r"readable, fix .*\n.* missed or misread.*\nto consent, run\n  shoal apply")

    def test_an_unknown_or_missing_subcommand_lists_the_valid_ones(self):
        for words, problem in (
            ("app list", r"`shoal app` has no subcommand 'list'; it has: .*rollback"),
            ("aply", r"`shoal` has no subcommand 'aply'; it has: .*apply"),
            ("app", r"`shoal app` needs a subcommand: .*rollback"),
        ):
            self.assertRegex(self.shoal(2, words)[1], problem)

    def test_a_retried_rollback_names_its_target(self):
        history = 200, {"revisions": [revision(7, changes=[ORDERS]), revision(6)]}
        _, advice = self.shoal(0, "app rollback --yes", history, UNAVAILABLE, plan(), shown(8))
        self.assertIn("applying your file again would undo this change", advice)
        self.assertEqual([6, 6], [body["revision"] for body in self.posted()])
        self.shoal(3, "app rollback 2", plan())
        self.assertEqual(2, self.posted()[0]["revision"])
        self.shoal(1, "app rollback --yes", (200, {"revisions": [revision(1)]}))
        self.assertEqual([], self.posted())

    def test_a_rollback_undoes_a_whole_canary_and_no_automatic_rollback(self):
        share = {"action": "change", "kind": "module", "name": "orders", "keys": [{"key": "share"}]}
        revisions = [revision(7, changes=[share]), revision(6, changes=[ORDERS]), revision(5)]
        self.shoal(3, "app rollback", (200, {"revisions": revisions}), plan())
        self.assertEqual(5, self.posted()[0]["revision"])
        automatic = revision(8, "shoal", changes=[ORDERS])
        _, errors = self.shoal(1, "app rollback", (200, {"revisions": [automatic, *revisions]}))
        self.assertIn("has already rolled back", errors)

    def test_a_saved_file_keeps_following_its_modules_and_schemas(self):
        (self.folder / "my app/a.avsc").write_text("{}")
        sink = '[[sinks]]\nname = "a"\ntopic = "a"\nformat = "registry"\nschema_file = "a.avsc"\n'
        self.file.write_text(APPLICATION + sink)
        self.shoal(3, APPLY, shown(7), plan())
        document = self.posted()[0]["document"].replace("shards = 8", 'shards = 8\nstrategy = "other"')
        _, errors = self.shoal(0, "app save 'my app/app.toml'", shown(8, "canary", document=document))
        expected = tomllib.loads(APPLICATION + 'strategy = "other"\n' + sink)
        self.assertEqual(expected, tomllib.loads(self.file.read_text()))
        self.assertIn("completes the canary", errors)
        self.assertIn("app show --document", self.shoal(2, "app save -")[1])

    def test_show_and_history(self):
        seventh = revision(7, note="a\x1bb", consents=["reset"], changes=[ORDERS])
        text = "revision 7, 2013-11-09T12:26:40Z, by ann, allowing reset: a?b\n"
        text += "  ~ module orders  1.4 -> 1.5, config.fee 2 -> 3\n"
        self.assertEqual(text, self.shoal(0, "app history", (200, {"revisions": [seventh]}))[0])
        members = [{"name": "a", "revision": 7, "waits_for": "topic t"}, {"name": "b", "reachable": False}]
        document = 'a = "\x9b"\n'
        overview = shown(8, "converging", revision=seventh, members=members, drift=CHANGES, document=document)
        output, _ = self.shoal(0, "app show 7", overview)
        self.assertEqual([("GET", "/v1/application?revision=7", None)], self.server.calls)
        self.assertRegex(output, r"^revision 8: converging\n\nMEMBER .*\na +7 +topic t\nb +unreachable")
        self.assertIn(text + "\ndrift from the hosts' file:\n  + sink   audit\n", output)
        self.assertEqual('a = "\\u009b"\n', self.shoal(0, "app show --document", overview)[0])


if __name__ == "__main__":
    unittest.main()
