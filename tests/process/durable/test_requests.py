"""Goal: a tell that has succeeded is committed, a request with an idempotency key runs once, and each misuse
of a key has its own status. Method: HTTP requests and commands against a real host."""

import json
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import DURABLE_MODULE, SCRIPT_MODULE, Host  # noqa: E402


class Requests(unittest.TestCase):
    def setUp(self):
        tables = {
            "modules": [{"path": DURABLE_MODULE}, {"path": SCRIPT_MODULE}],
            "journal": {"lease": "100ms"},
            "types.account": {"durability": "events", "shards": 2},
            "types.register": {"durability": "state", "shards": 2, "request_window": "200ms"},
        }
        self.host = self.enterContext(Host(tables, lanes=2)).start_ready()

    def script(self, text, key=None):
        """(HTTP status, the reply or the problem's code)"""
        code, answer = self.host.ask("script", "s", "do", text, key)
        return code, answer["code"] if code >= 400 else answer

    def test_a_tell_to_a_durable_type_is_answered_after_its_commit(self):
        def tell(body, **options):
            request = {"message": "add", "body": body, **options}
            return self.host.request("POST", "/v1/entities/account/a/tell", request)[0]

        failing = {"by": 7, "then": "fail"}
        self.assertEqual(500, tell(failing))
        self.assertEqual(422, tell({"by": 0, "then": "refuse"}, receipt="none"))
        self.assertEqual(200, tell(failing, receipt="accepted"))
        code, _, err = self.host.shoal("tell", "account", "b", "add", json.dumps(failing))
        self.assertNotEqual(0, code)
        self.assertIn("told to fail", err)
        self.assertEqual([202] * 20, [tell({"by": 1}) for _ in range(20)])
        self.host.kill()
        self.host.start_ready()
        self.assertEqual(20, self.host.ask("account", "a", "look")[1]["sum"])

    def test_a_key_survives_a_crash_and_belongs_to_one_entity(self):
        for _ in range(2):
            for entity in "ab":
                code, out, err = self.host.shoal("ask", "account", entity, "add", '{"by":2}', "--key", "k")
                self.assertEqual((0, '{"sum":2,"changes":1}\n'), (code, out), err)
            code, out, err = self.host.shoal("tell", "account", "c", "add", '{"by":2}', "--key", "k")
            self.assertEqual((0, "accepted\n"), (code, out), err)
            self.host.kill()
            self.host.start_ready()
        for entity in "abc":
            self.assertEqual((200, {"sum": 2, "changes": 1}), self.host.ask("account", entity, "look"))

    def test_a_key_outlasts_the_request_window_and_an_erasure(self):
        def add(key, **body):
            code, answer = self.host.ask("register", "a", "add", {"by": 1, **body}, key)
            return code, answer["code"] if code >= 400 else answer["sum"]

        erased = (410, "reply_not_kept")
        self.assertEqual((200, 1), add("first"))
        self.assertEqual((200, 2), add("last", then="erase"))
        self.assertEqual(erased, add("first"))
        self.assertEqual((200, 1), add("successor"))
        self.host.wait_equal(erased, lambda: add("last", then="erase"), "the window has passed")
        self.host.kill()
        self.host.start_ready()
        self.assertEqual([erased, (200, 1)], [add("first"), add("successor")])
        self.assertEqual(1, self.host.ask("register", "a", "look")[1]["sum"])

    def test_an_invalid_or_reused_key_is_refused(self):
        def add(message, body, key):
            code, answer = self.host.ask("account", "a", message, body, key)
            return code, answer.get("code")

        for key in ("", "k" * 256):
            self.assertEqual((400, "invalid_argument"), add("add", {"by": 1}, key))
        key = "k" * 255
        self.assertEqual((200, None), add("add", {"by": 1}, key))
        self.assertEqual((422, "key_reused"), add("add", {"by": 2}, key))
        self.assertEqual((422, "key_reused"), add("look", {"by": 1}, key))
        self.assertEqual((200, {"sum": 1, "changes": 1}), self.host.ask("account", "a", "look"))

    def test_a_repeat_of_a_running_request_is_a_conflict(self):
        first = self.host.begin_ask("script", "s", "do", "note x;token", {"Idempotency-Key": "k"})
        self.addCleanup(first.close)
        self.host.wait_equal((200, "x"), lambda: self.script("read"), "the first request has had its turn")
        self.assertEqual((409, "in_progress"), self.script("note x;token", "k"))
        self.assertEqual((204, None), self.script("answer late"))
        self.assertEqual("late", json.loads(first.getresponse().read()))
        self.assertEqual((200, "late"), self.script("note x;token", "k"))

    def test_a_repeat_says_that_the_reply_was_too_large_for_the_log(self):
        add = {"by": 1, "then": "long reply"}
        self.assertEqual(200, self.host.ask("account", "a", "add", add, "k")[0])
        code, problem = self.host.ask("account", "a", "add", add, "k")
        self.assertEqual((410, "reply_not_kept"), (code, problem["code"]))
        self.assertEqual((200, {"sum": 1, "changes": 1}), self.host.ask("account", "a", "look"))

    def test_a_forward_to_a_type_without_a_log_is_not_repeated(self):
        add = {"by": 1, "then": "to script"}
        self.assertEqual(204, self.host.ask("account", "a", "add", add, "k")[0])
        self.host.kill()
        self.host.start_ready()
        code, problem = self.host.ask("account", "a", "add", add, "k")
        self.assertEqual((504, "in_doubt"), (code, problem["code"]))
        self.assertEqual((200, ""), self.script("read"))

    def test_a_turn_without_a_reply_runs_once_too(self):
        self.assertEqual([(204, None)] * 2, [self.script("note a", "k") for _ in range(2)])
        self.assertEqual((200, "a"), self.script("read"))


if __name__ == "__main__":
    unittest.main()
