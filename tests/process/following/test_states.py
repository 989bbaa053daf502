"""Goal: a follower gets the current state, and then the result of every way of changing it.
Method: one host. Each change must arrive before a periodic read could have found it."""

import json
import time
import unittest

from streams import TABLES, Stream, act, poll_path, states_path

# isort: split
from shoal_host import Host

REFRESH_SECONDS = 15


class States(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.host = cls.enterClassContext(Host(TABLES, lanes=2)).start_ready()

    def follow(self, kind, name):
        stream = self.enterContext(Stream.at(self.host, kind, name))
        self.assertEqual(200, stream.status)
        return stream

    def expect(self, stream, total):
        """Without its notification, a change would arrive only with the periodic read."""
        began = time.monotonic()
        stream.reach(total)
        self.assertLess(time.monotonic() - began, REFRESH_SECONDS - 2)

    def shoal(self, *words):
        code, out, err = self.host.shoal(*words)
        self.assertEqual(0, code, out + err)

    def test_turns_and_edits_of_each_kind_of_type(self):
        for kind in ("plain", "blocking", "stated", "evented"):
            with self.subTest(kind):
                stream = self.follow(kind, "a%2Fb%0A")
                self.assertEqual("text/event-stream", stream.response.headers["Content-Type"])
                missing = {"type": kind, "id": "a%2Fb%0A", "state": None, "etag": "none"}
                self.assertEqual(missing, stream.state())
                act(self.host, kind, "a/b\n")
                state = stream.state()
                shown = json.loads(self.host.get(f"/v1/entities/{kind}/a%2Fb%0A")[1])
                self.assertEqual({key: shown[key] for key in missing}, state)
                act(self.host, kind, "a/b\n", amount=0)
                act(self.host, kind, "bystander")
                self.shoal("entity", "set", kind, "a%2Fb%0A", '{"total": 7}', "--patch", "--yes")
                self.expect(stream, 7)
                self.assertEqual([None, 1, 7], stream.totals)

    def test_turns_without_a_message(self):
        for kind, verb in (("plain", "timer"), ("blocking", "timer"), ("stated", "remind"), ("plain", "ask")):
            with self.subTest(kind=kind, verb=verb):
                stream = self.follow(kind, verb)
                self.expect(stream, None)
                act(self.host, kind, verb, verb)
                self.expect(stream, 2)

    def test_a_passivated_entity_is_edited_and_erased(self):
        act(self.host, "stated", "asleep", "stop")
        stream = self.follow("stated", "asleep")
        self.expect(stream, 1)
        self.shoal("entity", "set", "stated", "asleep", '{"total": 7}', "--patch", "--yes")
        self.expect(stream, 7)
        self.assertEqual(204, self.host.request("DELETE", "/v1/entities/stated/asleep")[0])
        self.expect(stream, None)
        act(self.host, "stated", "asleep", amount=3)
        self.expect(stream, 3)
        self.assertEqual([1, 7, None, 3], stream.totals)

    def test_an_entity_without_a_log_ends(self):
        for kind in ("plain", "blocking"):
            act(self.host, kind, "ending")
            stream = self.follow(kind, "ending")
            self.expect(stream, 1)
            act(self.host, kind, "ending", "stop", amount=0)
            self.expect(stream, None)

    def test_a_failed_turn_is_never_shown(self):
        act(self.host, "stated", "failing")
        stream = self.follow("stated", "failing")
        self.expect(stream, 1)
        self.assertEqual(500, act(self.host, "stated", "failing", "fail", amount=100))
        self.host.wait(lambda: act(self.host, "stated", "failing") == 200, "the entity has restarted")
        self.expect(stream, 2)
        self.assertEqual([1, 2], stream.totals)

    def test_a_slow_client_skips(self):
        act(self.host, "stated", "large", "grow")
        slow, quick = self.follow("stated", "large"), self.follow("stated", "large")
        for total in range(2, 21):
            act(self.host, "stated", "large")
            quick.reach(total)
        slow.reach(20)
        self.assertEqual(sorted(set(slow.totals)), slow.totals)
        self.assertLess(len(slow.totals), 10)

    def test_a_long_poll(self):
        act(self.host, "stated", "polled")
        first = json.loads(self.host.get(poll_path("stated", "polled"))[1])
        self.assertEqual(1, first["state"]["total"])
        unchanged = poll_path("stated", "polled", first["etag"], timeout_ms=100)
        self.host.wait_equal((204, ""), lambda: self.host.get(unchanged), "the poll's timeout")
        connection = self.host.connect()
        self.addCleanup(connection.close)
        connection.request("GET", poll_path("stated", "polled", first["etag"]))
        act(self.host, "stated", "polled")
        self.assertEqual(2, json.load(connection.getresponse())["state"]["total"])
        connection.request("GET", unchanged.replace("=100", "=60000"))  # an old etag is answered at once
        self.assertEqual(2, json.load(connection.getresponse())["state"]["total"])

    def test_head_and_bad_input(self):
        self.assertEqual((200, ""), self.host.request("HEAD", states_path("stated", "x")))
        for path, status, word in (
            (states_path("unknown", "x"), 404, "unknown"),
            (poll_path("unknown", "x"), 404, "unknown"),
            (poll_path("stated", "x", timeout_ms=0), 400, "timeout_ms"),
            (states_path("stated", "x") + "?token=secret", 400, "no query parameters"),
        ):
            code, text = self.host.get(path)
            self.assertEqual(status, code, text)
            self.assertIn(word, json.loads(text)["detail"])


if __name__ == "__main__":
    unittest.main()
