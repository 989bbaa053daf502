"""Goal: the commands that change a module send what the routes take, wait for the result, and exit with 0
only where it is as asked. Method: the built program, against a server that gives a list of answers."""

import http.server
import json
import os
import signal
import subprocess
import threading
import unittest

SHOAL = os.environ["SHOAL_BINARY"]
OLD = {"version": "1.0.0", "sha256": "a" * 64, "entities": 3, "turns": 9, "failed_turns": 0}
NEW = {"version": "2.0.0", "sha256": "b" * 64, "entities": 1, "turns": 2, "failed_turns": 1}
SHOW = ("GET", "/v1/modules/aircraft", None)


def module(phase, share, *generations, **more):
    rest = {"note": None, "stuck_count": 0, "stuck": [], "members": [], "unanswered": [], **more}
    return 200, {"id": "aircraft", "phase": phase, "share": share, "generations": generations, **rest}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.calls.append((self.command, self.path, json.loads(body or "null")))
        answers = self.server.answers
        status, document = answers.pop(0) if len(answers) > 1 else answers[0]
        text = b"" if document is None else json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class ModuleCommands(unittest.TestCase):
    def setUp(self):
        self.server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)

    def start(self, line, answers):
        self.server.answers, self.server.calls = list(answers), []
        command = [SHOAL, "module", *line.split(), "--management", f"127.0.0.1:{self.server.server_port}"]
        return subprocess.Popen(command, cwd="/", stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    def shoal(self, code, line, *answers):
        process = self.start(line, answers)
        output, errors = process.communicate(timeout=60)
        self.assertEqual(code, process.returncode, output + errors)
        return output, errors

    def test_load_waits_through_an_outage_until_the_new_file_runs(self):
        switching = module("switching", 100, OLD, NEW)
        answers = [switching, switching, (503, {"detail": "no table"}), module("steady", 100, NEW)]
        output, errors = self.shoal(0, "load --allow one-way --allow reset m/../a.so", *answers)
        body = {"path": "/a.so", "share": 100, "allow": ["one-way", "reset"]}
        self.assertEqual([("POST", "/v1/modules", body), SHOW, SHOW, SHOW], self.server.calls)
        self.assertEqual("shoal: aircraft: switching, share 100 %, 1 of 4 entities on 2.0.0\n", errors)
        self.assertRegex(output, r"^aircraft: steady\nVERSION .*\n2.0.0 +bbbbbbbbbbbb +1 +2 +1\n$")

    def test_a_canary_prints_the_last_document_as_json(self):
        canary = module("canary", 5, OLD, NEW)
        shown = self.shoal(0, "load a.so --share 5 --format json", module("switching", 5, OLD, NEW), canary)
        self.assertEqual((json.dumps(canary[1], separators=(",", ":")) + "\n", ""), shown)
        self.assertEqual(5, self.server.calls[0][2]["share"])
        self.shoal(0, "load a.so --share 5", module("steady", 100, NEW))
        self.shoal(1, "share aircraft 50", module("switching", 50, OLD, NEW), canary)

    def test_stuck_entities_are_listed_with_the_next_step(self):
        entity = {"type": "aircraft", "id": "N1", "reason": "field 'gate'"}
        stuck = module("stuck", 100, OLD, NEW, stuck_count=1, stuck=[entity])
        output, errors = self.shoal(1, "load a.so", stuck)
        self.assertRegex(output, "aircraft +N1 +field 'gate'")
        self.assertIn("`shoal module rollback aircraft`", errors)
        self.assertEqual(output, self.shoal(0, "show aircraft", stuck)[0])

    def test_a_load_that_is_rolled_back_meanwhile_fails(self):
        back = module("steady", 100, OLD, note="it crashed member b")
        _, errors = self.shoal(1, "load a.so", module("switching", 100, OLD, NEW), back)
        self.assertIn("did not reach the requested state: it crashed member b", errors)

    def test_share_0_and_rollbacks_end_with_the_former_file(self):
        old, new = module("steady", 100, OLD), module("steady", 100, NEW)
        self.shoal(0, "share aircraft 0", module("switching", 0, OLD, NEW), old)
        self.assertEqual(("POST", SHOW[1] + "/share", {"share": 0, "allow": []}), self.server.calls[0])
        for answer in (module("switching", 0, OLD, NEW), module("loading", 100, NEW, OLD)):
            self.shoal(1, "rollback aircraft", answer, new)
            self.shoal(0, "rollback aircraft --allow reset", answer, old)
        self.assertEqual(("POST", SHOW[1] + "/rollback", {"allow": ["reset"]}), self.server.calls[0])

    def test_unload_and_forget(self):
        output, _ = self.shoal(0, "unload aircraft", module("switching", 100, OLD), module("steady", 100))
        self.assertIn("no generation runs", output)
        self.assertEqual([("POST", SHOW[1] + "/unload", {}), SHOW], self.server.calls)
        self.shoal(0, "forget aircraft", (204, None))
        self.assertEqual([("POST", SHOW[1] + "/forget", {})], self.server.calls)

    def test_show_names_members_with_errors_and_without_answers(self):
        members = [{"name": "a", "sha256": [], "error": "no such file"}, {"name": "b", "error": None}]
        missing = module("missing", 100, OLD, members=members, unanswered=["c"])
        output, _ = self.shoal(0, "show aircraft", missing)
        self.assertTrue(output.endswith("\nmember a: no such file\nno answer from c\n"), output)

    def test_a_refusal_has_the_hosts_words(self):
        _, errors = self.shoal(1, "rollback aircraft", (409, {"detail": "no previous version"}))
        self.assertIn("no previous version (HTTP 409)", errors)

    def test_an_interrupt_sends_nothing(self):
        with self.start("load a.so", [module("switching", 100, OLD, NEW)]) as process:
            self.assertIn("switching", process.stderr.readline())
            process.send_signal(signal.SIGINT)
            self.assertIn("stopped waiting", process.stderr.read())
        self.assertEqual(1, process.returncode)
        self.assertEqual([], [call for call in self.server.calls[1:] if call != SHOW])


if __name__ == "__main__":
    unittest.main()
