"""What the tests of pods share: a real broker at kafka:9092, a name server, and the StatefulSet."""

import json
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from namespaces import Namespace  # noqa: E402
from network import PROBE, SERVICES_IP, open_services  # noqa: E402
import requirements  # noqa: E402; namespaces has put the next three on the path
import topics  # noqa: E402
from year_case import PARTITIONS, YearCase  # noqa: E402
from name_server import NameServer  # noqa: E402
from stateful_set import StatefulSet  # noqa: E402

# A user namespace with only root in it cannot run a container under another user.
NODE = Namespace("network", "--net", ("ip", "nft", "setpriv"), PROBE + " && setpriv --reuid 65532 true")


class PodCase(YearCase):
    broker_ip = SERVICES_IP
    broker_port = 9092
    name_server = None  # one for the whole program

    @classmethod
    def setUpClass(cls):
        open_services()
        super().setUpClass()
        if PodCase.name_server is None:
            PodCase.name_server = NameServer(SERVICES_IP)
        partitions = {"flights": PARTITIONS, "flights.dead-letters": 1, "flights.alerts": 2}
        topics.create(cls.broker.bootstrap, partitions)

    def setUp(self):
        self.set = StatefulSet(self.name_server)
        self.addCleanup(self.set.close)

    def get(self, pod, path):
        """The JSON document, or None."""
        code, text = pod.request("GET", path, token=self.set.token("prometheus"))
        return json.loads(text) if code == 200 else None

    def summary(self, pod, tailnum):
        body = {"message": "summary", "body": {}, "timeout_ms": 30_000}
        return pod.request("POST", f"/v1/entities/aircraft/{tailnum}/ask", body, self.set.token("app"))

    def wait_one_cluster(self):
        """All pods are ready and healthy, and each has exactly these pods as its members."""

        def is_member(pod):
            members = (self.get(pod, "/v1/cluster") or {}).get("members", [])
            pods = self.set.pods.values()
            wanted = [(each.name, f"{each.ip}:{each.ports['cluster']}", "Up") for each in pods]
            found = [(each["name"], each["address"], each["status"]) for each in members]
            return sorted(found) == sorted(wanted) and (self.get(pod, "/v1/status") or {}).get("healthy")

        self.set.wait_ready()
        self.set.wait(lambda: all(map(is_member, self.set.pods.values())), "the pods are one cluster")


def main():
    NODE.main_guard(lambda: requirements.main_guard(unittest.main))
