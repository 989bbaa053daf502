"""Goal: a follower sees neither a turn nor an erasure before its commit.
Method: the journal is in a real broker, which stands still while the change waits for its commit."""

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
        tell = {"message": "act", "body": {"verb": "add", "amount": 1}, "receipt": "processed"}
        eraser = host.connect()
        self.addCleanup(eraser.close)

        def turn():
            self.assertEqual(200, host.request("POST", "/v1/entities/stated/x/tell", tell)[0])

        def erasure():
            eraser.request("DELETE", "/v1/entities/stated/x")

        for change, expected in ((turn, {"total": 2, "padding": ""}), (erasure, None)):
            etag = json.loads(host.get(poll_path("stated", "x"))[1])["etag"]
            broker.pause()
            change()
            for _ in range(2):
                code, text = host.get(poll_path("stated", "x", etag, timeout_ms=500))
                self.assertIn(code, (204, 503), text)
            broker.resume()
            self.assertEqual(expected, json.loads(host.get(poll_path("stated", "x", etag))[1])["state"])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
