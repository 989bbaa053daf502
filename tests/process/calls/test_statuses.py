"""Goal: each outcome of a call has the status that the guide promises, and only a call that has not run is
told to come back. Method: calls to a real host's ingress, whose entities behave as their messages say."""

import http.client
import json
import pathlib
import sys
import unittest

import calls

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "ingress"))

from ingress_host import Credentials, Ingress  # noqa: E402
from shoal_host import DURABLE_MODULE, SCRIPT_MODULE, Host  # noqa: E402

ADD = ("account", "a", "add")
SCRIPT = ("script", "s", "do")


class Statuses(unittest.TestCase):
    def setUp(self):
        self.credentials = self.enterContext(Credentials())
        self.token = self.credentials.admin
        self.shop_tokens = [self.credentials.add_token("shop", "call:account") for _ in range(2)]
        self.script_token = self.credentials.add_token("scripts", "call:script")
        self.ingress = Ingress(self.credentials, drain_period="0s")
        tables = {
            "ingress": self.ingress.table,
            "modules": [{"path": DURABLE_MODULE}, {"path": SCRIPT_MODULE}],
            "journal": {"lease": "100ms"},
            "types.account": {"durability": "events", "shards": 2},
            "types.register": {"durability": "state", "shards": 2},
            "types.script": {"request_window_memory": "1MiB", "request_window": "1h"},
        }
        self.host = self.enterContext(Host(tables, lanes=2)).start_ready()

    def call(self, *request, **options):
        """(HTTP status, the reply or the problem's code)"""
        connection = self.ingress.client().connection
        response = self.last = calls.call(connection, *request, **{"token": self.token, **options})
        self.assertEqual(response.status == 503, response.retry_after is not None, response)
        return response.status, response.body["code"] if response.status >= 400 else response.body

    def test_wrong_requests_and_failed_turns_change_nothing(self):
        self.assertEqual((200, {"sum": 2, "changes": 1}), self.call(ADD, {"by": 2, "then": ""}))
        self.assertEqual((400, "invalid_argument"), self.call(ADD, {"by": "two"}, "k"))
        self.assertIn("field 'by'", self.last.body["detail"])
        for body in (b'{"by": 1', b'{"by": 1} 2', b'{"by": 1, "then": "\xff"}', b"[" * 100_000):
            self.assertEqual((400, "invalid_argument"), self.call(ADD, body))
        self.assertEqual((404, "not_found"), self.call(("account", "a", "steal")))
        self.assertEqual((404, "not_found"), self.call(("nothing", "a", "add")))
        self.assertEqual((500, "failed"), self.call(ADD, {"by": 13}, "k"))
        self.assertEqual((200, {"sum": 3, "changes": 2}), self.call(ADD, {"by": 1}, "k"))

    def test_repeated_keys(self):
        for _ in range(2):
            self.assertEqual((200, {"sum": 1, "changes": 1}), self.call(ADD, {"by": 1}, "k"))
            self.assertEqual((204, ""), self.call(SCRIPT, "note a", "silent"))
            self.assertEqual((422, "refused"), self.call(SCRIPT, "note b;refuse no", "refused"))
        self.assertEqual((200, "a,b"), self.call(SCRIPT, "read"))
        self.assertEqual((422, "key_reused"), self.call(ADD, {"by": 2}, "k"))
        large = {"by": 1, "then": "long reply"}
        self.assertEqual(200, self.call(ADD, large, "large")[0])
        self.assertEqual((410, "reply_not_kept"), self.call(ADD, large, "large"))

    def test_a_key_belongs_to_the_name_of_its_token_across_a_crash(self):
        for shop in self.shop_tokens:
            self.assertEqual((200, {"sum": 1, "changes": 1}), self.call(ADD, {"by": 1}, "k"))
            self.assertEqual((200, {"sum": 3, "changes": 2}), self.call(ADD, {"by": 2}, "k", token=shop))
            self.host.kill()
            self.host.start_ready()

    def test_a_key_also_belongs_to_its_token_on_the_open_management_port(self):
        self.assertEqual((200, {"sum": 1, "changes": 1}), self.call(ADD, {"by": 1}, "k"))
        for token, total in ((self.token, 1), (self.shop_tokens[0], 2)):
            connection = http.client.HTTPConnection("127.0.0.1", self.host.port, timeout=60)
            self.assertEqual(total, calls.call(connection, ADD, {"by": 1}, "k", token).body["sum"])

    def test_a_call_that_times_out_has_its_reply_later(self):
        def attempt():
            return self.call(SCRIPT, "token", "k", timeout_ms=200)

        self.assertEqual((504, "deadline"), attempt())
        self.host.wait_equal((409, "in_progress"), attempt, "the call is running")
        self.assertEqual((204, ""), self.call(SCRIPT, "answer late"))
        self.assertEqual((200, "late"), self.call(SCRIPT, "token", "k"))

    def test_a_full_window_refuses_new_keys_and_forgets_none(self):
        large = "x" * 100_000
        statuses = [self.call(SCRIPT, f"note {n};reply {large}", f"k{n}")[0] for n in range(10)]
        self.assertEqual([200] * 8 + [503] * 2, statuses)
        self.assertIn("its share", self.last.body["detail"])
        self.assertEqual((200, "a"), self.call(SCRIPT, "reply a", "k9", token=self.script_token))
        named = "[request_window_full] type script: its request window on host test is "
        self.assertIn(named, self.host.shoal("why", "script")[1])
        self.assertEqual((200, large), self.call(SCRIPT, f"note 0;reply {large}", "k0"))
        self.assertEqual((200, ",".join(map(str, range(8)))), self.call(SCRIPT, "read"))

    def test_a_call_that_only_reads_stores_no_entity(self):
        for entity_type in ("account", "register"):
            for entity, key in (("read", None), ("read", "k"), ("written", None)):
                self.assertEqual(200, self.call((entity_type, entity, "look"), {}, key)[0])
            self.assertEqual(200, self.call((entity_type, "written", "add"), {"by": 1})[0])
        self.assertEqual(0, self.host.stop())
        self.host.start_ready()
        for entity_type in ("account", "register"):
            self.assertEqual(["written"], json.loads(self.host.get(f"/v1/entities/{entity_type}")[1])["ids"])

    def test_an_entity_that_is_not_in_memory_can_be_read(self):
        for entity_type in ("account", "register"):
            self.assertEqual(200, self.call((entity_type, "a", "add"), {"by": 7})[0])
        self.assertEqual(0, self.host.stop())
        self.host.start_ready()
        for entity_type in ("account", "register"):
            code, text = self.host.get(f"/v1/entities/{entity_type}/a")
            self.assertEqual((200, 7), (code, json.loads(text).get("state", {}).get("sum")), text)
            self.assertEqual(404, self.host.get(f"/v1/entities/{entity_type}/b")[0])


if __name__ == "__main__":
    unittest.main()
