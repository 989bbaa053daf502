"""The configuration of the module `distributed-data`, and calls to it, for tests with real hosts."""

import os
import pathlib
import unittest

MODULE = pathlib.Path(os.environ["SHOAL_DISTRIBUTED_DATA_MODULE"])
KEY_TYPE = "distributed-data-key"
SHARDS = 6
TABLES = {
    "modules": [{"path": str(MODULE)}],
    "sharding": {"quiet_period": "100ms"},
    "types.distributed-data": {"local": True, "workers": 1, "reads": [KEY_TYPE], "change_message": "changed"},
    f"types.{KEY_TYPE}": {"durability": "state", "replicated": True, "shards": SHARDS},
}


class DataCase(unittest.TestCase):
    def ask(self, host, message, body):
        code, reply = host.ask("distributed-data", "0", message, body)
        self.assertEqual(200, code, f"{reply}\n{host.log()}")
        return reply

    def update(self, host, key, operation, **fields):
        return self.ask(host, "update", {"key": key, "operation": operation, **fields})

    def wait_serving(self, *hosts):
        for host in hosts:
            host.wait(lambda: host.ask("distributed-data", "0", "get", {"key": "k"})[0] == 200, "it serves")

    def wait_agreed(self, hosts, key, value):
        for host in hosts:

            def read():
                reply = self.ask(host, "get", {"key": key})
                return reply["value"], reply["synchronized"]

            host.wait_equal((value, True), read, f"{key} on {host.name}")
