"""Goal: a journal stays usable if a broker's crash has undone a part of a deletion. Method: while the broker
is down, the test moves the stored start offset back to a message in which no checkpoint begins."""

import unittest

import requirements
import topics
from confluent_kafka import OFFSET_BEGINNING
from test_journal import FILL_BYTES, OnBroker

REGISTER = {"durability": "state", "shards": 1}
FILLS = 8
EARLIER_START = 3


class UndoneDeletion(OnBroker, unittest.TestCase):
    def test_the_log_is_exported_recovered_and_truncated_again(self):
        topic = self.prefix + "register"

        def start():
            return topics.read(self.broker.bootstrap, topic, {0: OFFSET_BEGINNING})[0].offset

        host = self.make_host({"register": REGISTER}, checkpoint_size="2MiB").start_ready()
        for number in range(FILLS):
            self.assertEqual(200, host.ask("register", "a", "fill", {"bytes": FILL_BYTES + number})[0])
        host.wait(lambda: start() > EARLIER_START, "records are deleted", every=0.2)
        host.kill()
        self.broker.kill()
        stored = self.broker.folder / "data" / "log-start-offset-checkpoint"
        stored.write_text(f"0\n1\n{topic} 0 {EARLIER_START}\n", encoding="ascii")
        self.broker.start()
        self.assertEqual(EARLIER_START, start())

        code, output = host.run_with_configuration("journal", "export", "--to", str(host.folder / "export"))
        self.assertEqual(0, code, output)
        code, reply = host.start_ready().ask("register", "a", "look")
        self.assertEqual((200, FILLS), (code, reply["changes"]))
        host.wait(lambda: start() > EARLIER_START, "records are deleted again", every=0.2)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
