"""Goal: an HTTPS call needs its token, and its idempotency key takes effect once, even if the host loses its
disk. Method: a real host with the Kafka log is killed, and the call is repeated."""

import json
import pathlib
import sys
import unittest

import requirements
from host_case import HostCase
from shoal_host import DURABLE_MODULE, Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "ingress"))

from ingress_host import Credentials, Ingress  # noqa: E402


class Calls(HostCase):
    def test_a_repeated_call_takes_effect_once(self):
        credentials = self.enterContext(Credentials())
        token, ingress = credentials.add_token("shop", "call:register"), Ingress(credentials)
        tables = {"kafka": {"bootstrap_servers": self.bootstrap}, "journal": {"log": "kafka"}}
        tables |= {"modules": [{"path": DURABLE_MODULE}], "ingress": ingress.table}
        tables["types.register"] = {"durability": "state", "shards": 2}

        def add(key, token=token):
            path = "/v1/call/register/a/add?timeout_ms=50000"
            status, text = ingress.request("POST", path, {"by": 1}, {"Idempotency-Key": key}, token)
            return status, json.loads(text).get("changes")

        with Host(tables) as host:
            host.start_ready()
            self.assertEqual([(401, None), (200, 1)], [add("stranger", token=None), add("first")])
        with Host(tables) as host:
            host.start_ready(120)
            self.assertEqual([(200, 1), (200, 2)], [add("first"), add("second")])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
