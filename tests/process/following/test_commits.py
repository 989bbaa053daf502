"""Goal: a follower sees neither a turn nor an erasure before its commit.
Method: the journal is in a real broker, which stands still while the change waits for its commit."""

import contextlib
import json
import unittest

from streams import TABLES, act, poll_path

# isort: split
import requirements
from broker import Broker
from shoal_host import Host


class Commits(unittest.TestCase):
    def test_a_change_waits_for_the_broker(self):
        broker = self.enterContext(Broker())
        tables = TABLES | {"kafka": {"bootstrap_servers": broker.bootstrap}, "journal": {"log": "kafka"}}
        host = self.enterContext(Host(tables)).start_ready()
        host.wait(lambda: act(host, "stated", "x") == 200, "the shard is open")
        ask = json.dumps({"message": "act", "body": {"verb": "add", "amount": 1}})
        changes = (
            (("POST", "/v1/entities/stated/x/ask", ask), {"total": 2, "padding": ""}),
            (("DELETE", "/v1/entities/stated/x", None), None),
        )
        for request, expected in changes:
            etag = json.loads(host.get(poll_path("stated", "x"))[1])["etag"]

            def is_held_back(etag=etag):
                code, text = host.get(poll_path("stated", "x", etag, timeout_ms=500))
                self.assertIn(code, (204, 503), text)
                return code == 503

            broker.pause()
            changer = self.enterContext(contextlib.closing(host.connect()))
            changer.request(*request, {"Content-Type": "application/json"})
            host.wait(is_held_back, "the read waits for the change's commit")
            broker.resume()
            self.assertLess(changer.getresponse().status, 300)
            self.assertEqual(expected, json.loads(host.get(poll_path("stated", "x", etag))[1])["state"])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
