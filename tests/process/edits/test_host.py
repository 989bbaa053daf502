"""Goal: `shoal entity set` and `import` change exactly what they are asked to, in each kind of type. Method:
the commands against a real host, which is killed to show what has been committed."""

import json
import os
import pathlib
import subprocess
import unittest

from purses import MODULES, listing, run_import, seeds, tables
from shoal_host import Host  # purses has put it on the path

DURABLE = ["stated", "evented", "copied"]
KINDS = ["plain", "pooled", *DURABLE]
PATCH = ("--patch", "--yes")


class Edits(unittest.TestCase):
    def setUp(self):
        self.host = self.enterContext(Host(tables(), 2, accept_modules=True)).start_ready()

    def restart(self):
        self.host.kill()
        self.host.start_ready()

    def shoal(self, *words, code=0):
        found, out, err = self.host.shoal(*words, "--timeout", "60s")
        self.assertEqual(code, found, f"{words}: {out}{err}{self.host.log()}")
        return out + err if code else out

    def set(self, kind, value, *options, name="a", code=0):
        return self.shoal("entity", "set", kind, name, json.dumps(value), *options, code=code)

    def add(self, kind, amount=0, then="", name="a"):
        return self.host.ask(kind, name, "add", {"amount": amount, "then": then})[1]

    def state(self, kind, name="a"):
        code, text = self.host.get(f"/v1/entities/{kind}/{name}")
        return json.loads(text)["state"] if code == 200 else code

    def test_a_patch_keeps_all_other_fields(self):
        wanted = {"balance": 8, "serial": 2**64 // 3, "ratio": "-Infinity", "notes": {"-1": "a", "5": "c"}}
        wanted["bytes"] = "\uefff\uef80\uefee\uefbe\uef80"
        patch = {"balance": 7, "notes": {"2": None, "5": "c"}}
        for kind in KINDS:
            self.add(kind, -5, "fill")
            preview = self.set(kind, patch, "--patch", code=1)
            self.assertIn('balance: -5 -> 7\n  notes.2: "b" -> (none)\n  notes.5: (none) -> "c"\n', preview)
            advice = preview.split(": add ")[1].split()[:3]
            self.set(kind, patch, "--patch", *advice)
            self.assertIn("HTTP 412", self.set(kind, patch, "--patch", *advice, code=1))
            self.assertEqual(8, self.add(kind, 1, "verify"))
            self.assertIn("HTTP 412", self.set(kind, patch, "--patch", *advice, code=1))
            self.assertEqual(wanted, self.state(kind))
        self.restart()
        self.assertEqual([wanted] * len(DURABLE), [self.state(kind) for kind in DURABLE])

    def test_a_patch_may_start_with_a_byte_order_mark(self):
        self.set("plain", {"balance": 1, "serial": 4}, "--yes")
        self.shoal("entity", "set", "plain", "a", '\ufeff{"balance": 5}', *PATCH)
        self.assertEqual([5, 4], [self.state("plain")[field] for field in ("balance", "serial")])

    def test_bad_input_changes_nothing(self):
        for kind in ("plain", "pooled", "evented"):
            self.add(kind, 5)
            for patch in ({"balanse": 1}, {"nots": None}, {"serial": -1}, {"balance": None}, {"balance": -1}):
                self.assertRegex(self.set(kind, patch, *PATCH, code=1), f"'{min(patch)}'.*HTTP 422")
            self.assertIn("'balance'", self.set(kind, {}, code=1))
            self.assertEqual(5, self.add(kind))
            self.assertIn("does not exist", self.set(kind, {"balance": 1}, *PATCH, name="b", code=1))
            self.assertIn("would be created", self.set(kind, {"balance": 1}, name="b", code=1))
            self.assertEqual(404, self.state(kind, "b"))
            self.assertIn("no rows", self.set(kind, 1, "--map", "m", "--key", "k", code=1))
        for header in ("If-Match", "Idempotency-Key"):
            code, text = self.host.request("POST", "/v1/entities/plain/a/set", {"balance": 1}, {header: "0"})
            self.assertEqual((400, True), (code, "if_match=" in text))
        self.assertIn("SHOAL_FIELDS", self.set("gate", {}, code=1))
        self.assertIn("HTTP 404", self.set("nothing", {}, code=1))
        self.assertNotIn("balanse", self.host.log(10_000))

    def test_new_and_parked_entities_and_replicas(self):
        for kind in KINDS:
            self.assertIn("created", self.set(kind, {"balance": 1, "serial": 4}, "--yes"))
            self.shoal("entity", "park", kind, "a")
            self.set(kind, {"balance": 2}, "--yes")
            self.shoal("entity", "unpark", kind, "a")
            self.assertEqual((2, 0), (self.add(kind), self.state(kind)["serial"]))
        self.set("copied", {"balance": 9, "ratio": "NaN"}, *PATCH)
        self.host.wait_equal(9, lambda: self.add("plain", then="read"), "the replica follows")
        self.add("evented", 1)
        history = json.loads(self.host.get("/v1/entities/evented/a/history")[1])["records"]
        found = [(record["kind"], record["revision"]) for record in history]
        self.assertEqual([("state", 1), ("state", 2), ("turn", 3)], found)

    def test_timers_reminders_and_open_asks_survive(self):
        self.add("stated", then="wait")
        self.set("stated", {"balance": 3}, "--yes")
        self.host.wait_equal(1, lambda: self.add("gate", name="g"), "the ask is answered")
        notes = {"1": "timer", "2": "reminder", "3": "reply"}
        self.host.wait_equal(notes, lambda: self.state("stated")["notes"], "all three have run")

    def test_a_trial_and_a_rollback_keep_the_fields_of_the_newer_module(self):
        row = ("--map", "purses", "--key", '["eur",-7]', "--yes")
        self.shoal("module", "load", MODULES[2], "--allow", "reset")
        for kind in KINDS:
            self.set(kind, {"balance": 1, "tier": "gold"}, "--yes")
        self.set("book", {"balance": 1, "tier": "gold"}, *row)
        self.shoal("module", "rollback", "purse", "--allow", "reset")
        for kind in KINDS:
            self.set(kind, {"balance": 2}, "--yes")
        self.set("book", {"balance": 2}, *row)
        self.shoal("module", "load", MODULES[2], "--allow", "reset")
        for state in [*map(self.state, KINDS), listing(self.host, "book")[-1]["value"]]:
            self.assertEqual((2, "gold"), (state["balance"], state["tier"]))

    def test_rows(self):
        row = ("--map", "purses", "--key", '["eur",-7]')
        queue = [{"id": "a", "map": "queue", "key": key, "value": 1} for key in (0, 1, 2, 4)]
        for kind in ("book", "diary"):
            self.set(kind, {"balance": 1}, *row, "--yes")
            self.set(kind, {"balance": 2}, *row, *PATCH)
            self.assertIn("balance: 2 -> 3", self.set(kind, {"balance": 3}, *row, code=1))
            self.assertIn("HTTP 412", self.set(kind, {"balance": 3}, *row, *PATCH, "--if-match", "0", code=1))
            self.assertIn("'balanse'", self.set(kind, {"balanse": 3}, *row, *PATCH, code=1))
            self.assertIn("purses, tags", self.set(kind, 1, "--map", "tag", "--key", "x", code=1))
            for tag in ("x", "\uefff"):
                self.set(kind, None, "--map", "tags", "--key", tag, "--yes")
            delete = ("entity", "set", kind, "a", "--delete", "--yes", "--map")
            self.assertIn("deleted", self.shoal(*delete, "tags", "--key", "x"))
            self.assertEqual({4: "invalid"}, run_import(self.host, queue, kind, "--yes")[2])
            self.assertIn("consecutive", self.shoal(*delete, "queue", "--key", "1", code=1))
        self.restart()
        for kind in ("book", "diary"):
            self.assertEqual(2, self.add(kind))
            lines = listing(self.host, kind)
            self.assertEqual([["eur", -7], 0, 1, 2, "\uefff"], [line["key"] for line in lines[1:]])
            self.shoal("entity", "erase", kind, "a")
            self.assertEqual(0, run_import(self.host, lines, kind, "--yes", "--create")[0])
            self.assertEqual(lines, listing(self.host, kind))
            self.assertEqual({"changed": 1}, run_import(self.host, [{**lines[2], "value": 5}], kind)[1])

    def test_an_import_names_bad_lines_and_can_be_repeated(self):
        bad = ["{", {"id": "x", "stat": {}}, {"id": "x", "state": {"balance": "1"}}, "1" * 2_000_000]
        lines = [*bad, {"id": "x", "state": {"balance": 1}, "state_version": 9}, "", *seeds(30)]
        lines.insert(0, {"id": "x", "error": "unreadable"})
        invalid = dict.fromkeys(range(1, 7), "invalid")
        for kind in KINDS:
            totals = {"created": 30, "invalid": 6}
            self.assertEqual((1, totals), run_import(self.host, lines, kind)[:2])
            self.assertEqual((1, totals, invalid), run_import(self.host, lines, kind, "--yes"))
            self.assertEqual(101, self.add(kind, 100, name="s1"))
            again = (self.host, lines, kind, "--yes", "--from-line", "7")
            self.assertEqual((1, {"unchanged": 29, "conflict": 1}, {9: "conflict"}), run_import(*again))
            self.assertEqual((0, {"unchanged": 29, "changed": 1}, {}), run_import(*again, "--overwrite"))

    def test_a_bulk_repair_of_stored_entities_spares_what_has_changed(self):
        count = 2_500
        run_import(self.host, seeds(count), "stated", "--yes")
        self.add("stated", then="fill")
        self.restart()
        lines = listing(self.host, "stated")
        lines[0]["state"]["serial"] = int(float(lines[0]["state"]["serial"]))
        for line in lines[2:]:
            line["state"]["balance"] += 10
        self.add("stated", 100, name="s0")
        self.add("stated", 100, name="s1")
        self.shoal("entity", "erase", "stated", "s10")
        _, totals, reports = run_import(self.host, lines, "stated", "--yes")
        self.assertEqual({1: "invalid", 3: "conflict", 4: "conflict"}, reports)
        self.assertEqual(count - 3, totals["changed"])
        self.assertEqual(2, sum(one["entities"] for one in self.host.status()["types"]))
        self.restart()
        wanted = {f"s{n}": n + (100 if n < 2 else 10) for n in range(count) if n != 10}
        found = {line["id"]: line["state"]["balance"] for line in listing(self.host, "stated")[1:]}
        self.assertEqual(wanted, found)

    def test_the_bulk_repair_in_the_manual(self):
        page = pathlib.Path(__file__).resolve().parents[3] / "docs/operations/repairing.md"
        commands = [line[2:] for line in page.read_text(encoding="utf-8").splitlines() if ".jsonl" in line]
        shoal = f'shoal() {{ {os.environ["SHOAL_BINARY"]} "$@" --management 127.0.0.1:{self.host.port}; }}'
        self.add("stated", -5, "fill")
        self.add("stated", 5, name="b")
        wanted = {**self.state("stated"), "balance": 0}
        script = "\n".join([shoal, *(command.replace("account", "stated") for command in commands)])
        subprocess.run(["sh", "-c", script], cwd=self.host.folder, check=True)
        self.assertEqual((wanted, 5), (self.state("stated"), self.add("stated", name="b")))


if __name__ == "__main__":
    unittest.main()
