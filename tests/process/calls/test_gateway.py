"""Goal: calls through a gateway need neither keys nor retries while their entities' hosts restart or die, and
the gateway knows the messages of every new version. Method: two real hosts with a shared journal and a
gateway; the versions are copies of the module tally."""

import pathlib
import shutil
import sys
import unittest

import calls
from gateway_cluster import CLUSTER, GatewayCluster, Member, free_ports

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "hot_loading"))

from tally_case import IDS, TallyCase  # noqa: E402


def deposit(connection, entity, amount, _):
    calls.send(connection, ("tally", entity, "add"), {"by": amount})
    return calls.receive(connection)


class Gateway(TallyCase):
    def start_cluster(self, **node):
        """Each home has its own copy of the module, as it has in an image."""
        tables = self.tables("1")
        tables["journal"] = {"directory": str(self.files / "journal")}
        tables["modules"][0]["path"] = "tally.so"
        self.shards = GatewayCluster("ab", tables, 6, **node)
        for host in self.shards.homes:
            shutil.copy(self.file("1"), host.folder / "tally.so")
        self.addCleanup(self.shards.cluster.close)
        self.gateway = self.shards.start().gateway

    def call(self, message, entity="a"):
        return calls.call(self.gateway.connect(), ("tally", entity, message))

    def wait_annotate(self, status):
        self.gateway.wait_equal(status, lambda: self.call("annotate").status, "the status of the new message")

    def test_a_rolling_restart_to_a_new_version_and_a_crash_fail_no_call(self):
        self.start_cluster()
        shards = self.shards
        self.wait_annotate(404)
        with calls.Depositors(4, self.gateway.connect, deposit, IDS, shards.seed) as clients:
            for host in shards.homes:
                clients.run_on(shards)
                shutil.copy(self.file("2 note"), host.folder / "tally.so")
                shards.restart(host)
            clients.run_on(shards)
            shards.kill(shards.chance.choice(shards.homes))
            clients.run_on(shards)
        for entity, total in clients.sums().items():
            self.assertEqual(total, self.call("look", entity).body["changes"], f"{entity}; {shards}")
        self.wait_annotate(200)

    def test_a_tell_is_answered_after_its_home_has_committed_it(self):
        def tell(entity, amount):
            request = {"message": "add", "body": {"by": amount}, "timeout_ms": 60_000}
            return self.gateway.request("POST", f"/v1/entities/tally/{entity}/tell", request)[0]

        self.start_cluster()
        self.wait_annotate(404)
        self.assertEqual(500, tell("failing", -1))
        self.assertEqual({202}, {tell(entity, 1) for entity in IDS})
        self.shards.kill(self.shards.homes[0])
        self.assertEqual({1}, {self.call("look", entity).body["changes"] for entity in IDS})

    def test_a_home_can_join_a_gateway_that_has_started_without_the_module(self):
        tables = self.tables("1", "none")
        tables["modules"][0] |= {"path": "tally.so", "role": "home"}
        ports = free_ports(2)
        seeds = [f"127.0.0.1:{ports[0]}"]

        def member(name, port):
            settings = {**CLUSTER, "members_min": 1, "roles": [name]}
            return self.enterContext(Member(name, port, seeds, settings, tables, accept_modules=True))

        self.gateway, home = map(member, ("gateway", "home"), ports)
        self.gateway.start().wait(lambda: "revision 1 " in self.gateway.log(), "the file is applied")
        shutil.copy(self.file("1"), home.folder / "tally.so")
        home.start().wait_equal(200, lambda: self.call("look").status, "the status of a call")

    def test_a_hot_load_changes_the_messages_and_an_outage_can_be_retried(self):
        self.start_cluster(accept_modules=True)
        self.wait_annotate(404)
        self.load(self.shards.homes[0], "2 note")
        self.wait_annotate(200)
        self.assertEqual("annotated", self.call("look").body["note"])
        self.assertEqual([], self.gateway.status()["types"])

        for host in self.shards.homes:
            self.assertEqual(0, host.stop())

        def outcome():
            response = calls.call(self.gateway.connect(), ("tally", "a", "look"), timeout_ms=500)
            return response.status, "no member can run type tally" in response.body["detail"]

        self.gateway.wait_equal((503, True), outcome, "the gateway reports the outage")


if __name__ == "__main__":
    unittest.main()
