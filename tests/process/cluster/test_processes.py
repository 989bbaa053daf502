"""Goal: `shoal run --processes` runs one cluster, restarts a host that dies, and stops all together.
Method: three real hosts with a durable type."""

import json
import os
import pathlib
import signal
import socket
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from broker import free_ports  # noqa: E402
from shoal_host import Host  # noqa: E402

IDS = [f"N{number}" for number in range(24)]
FLIGHT = {"origin": "JFK", "dest": "LAX", "distance": 1, "time_hour": "2013-01-01T10:00:00Z"}


class Processes(unittest.TestCase):
    def setUp(self):
        self.port = free_ports(6)[0]
        tables = {
            "modules": [{"path": os.environ["SHOAL_AIRCRAFT_MODULE"]}],
            "types.aircraft": {"durability": "state", "shards": 6},
            "journal": {"log": "file"},
        }
        self.host = self.enterContext(Host(tables, 1))
        self.alone = self.host.command()

    def start(self, count):
        sets = f"cluster.bind=127.0.0.1:{self.port + 3}", f"node.management_port={self.port}"
        words = [*self.alone, "--processes", str(count), "--set", sets[0], "--set", sets[1]]
        self.host.command, self.host.port = lambda: words, self.port
        return self.host.start()

    def children(self):
        pid = self.host.process.pid
        return list(map(int, pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()))

    def wait_for_homes(self, count):
        def homes():
            code, text = self.host.get("/v1/shards/aircraft")
            rows = json.loads(text)["shards"] if code == 200 else []
            is_open = rows and all(row["phase"] == "open" for row in rows)
            return is_open and len({row["home"]["name"] for row in rows})

        self.host.wait_equal(count, homes, "the hosts with shards")

    def ask(self, id, message, body=None, key=None):
        return self.host.wait(
            lambda: (got := self.host.ask("aircraft", id, message, body, key))[0] < 300 and got, id
        )[1]

    def fly(self, round):
        for id in IDS:
            self.ask(id, "flight", FLIGHT, key=f"{id}-{round}")
        self.assertEqual({round}, {self.ask(id, "summary")["flights"] for id in IDS})

    def test_nothing_is_lost_through_a_kill_and_other_counts(self):
        self.host.start_ready()
        self.fly(1)
        self.assertEqual(0, self.host.stop())
        self.start(3)
        self.wait_for_homes(3)
        self.fly(2)
        os.kill(self.children()[0], signal.SIGKILL)
        self.host.says("ended by SIGKILL; restarting it in 1 s")
        self.fly(3)
        self.wait_for_homes(3)
        children = self.children()
        self.assertEqual(0, self.host.stop(), self.host.log())
        self.assertEqual([], [pid for pid in children if os.path.exists(f"/proc/{pid}")])
        self.start(2)
        self.wait_for_homes(2)
        self.fly(4)

    def test_a_host_that_cannot_start_ends_all(self):
        with socket.create_server(("127.0.0.1", self.port + 1)):
            self.assertNotEqual(0, self.start(3).process.wait(60), self.host.log())
        self.assertIn(str(self.port + 1), self.host.log(200))


if __name__ == "__main__":
    unittest.main()
