"""Goal: a type with state or a source is durable without a key, or is refused with the line to add. Method:
hosts run small modules from files that set no durability, through failed turns, kills and replacements."""

import json
import pathlib
import sys
import tempfile
import unittest

import environment
import requirements
import shoal_host
import topics
from broker import free_ports
from host_case import HostCase
from scripted_case import bundle
from shoal_host import Host

sys.path.insert(0, str(environment.ROOT / "tests" / "process" / "cluster"))

from cluster_hosts import Cluster, Member

ACCOUNT = """
import shoal

class Account(shoal.Entity):
    balance: int = 0

    @shoal.handler
    def pay(self, ctx, cents: int) -> int:
        if cents == 13:
            raise ValueError("a bug")
        self.balance += cents
        return self.balance
"""
ROUTE = """
class Route(shoal.Entity):
    @shoal.handler
    def sale(self, ctx, cents: int):
        ctx.tell(Account.pay, "ada", cents)
"""
STATELESS = """
import shoal

class Account(shoal.Entity):
    @shoal.handler
    def pay(self, ctx, cents: int) -> int:
        return 0
"""
NONE = {"durability": "none"}


def application(source, **tables):
    return {"modules": [{"path": bundle(source, name="bank")}], **tables}


def pay(host, cents, customer="ada"):
    """Returns the balance, or None if the turn has failed."""
    body = {"message": "pay", "body": cents, "timeout_ms": 10_000}

    def answer():
        code, text = host.request("POST", f"/v1/entities/account/{customer}/ask", body)
        return code not in (503, 504) and (code, text)

    code, text = host.wait(answer, "an answer")
    return json.loads(text) if code == 200 else None


class DefaultDurability(HostCase):
    def host(self, tables):
        tables = {"kafka": {"bootstrap_servers": self.bootstrap}, **tables}
        return self.enterContext(Host(tables, takes_defaults=True, accept_modules=True))

    def test_a_plan_that_seems_to_rename_a_type_says_how_to_keep_its_states(self):
        host = self.host(application(ACCOUNT)).start_ready()
        plan = host.apply(application(ACCOUNT.replace("Account", "Wallet")), code=1)
        self.assertIn('set types.wallet.renamed_from = "account"', plan)

    def test_a_state_survives_a_failed_turn_and_a_kill(self):
        host = self.host(application(ACCOUNT)).start_ready()
        self.assertEqual([500, None, 501], [pay(host, cents) for cents in (500, 13, 1)])
        host.kill()
        self.assertEqual(502, pay(host.start_ready(), 1))
        self.assertIn('[types.account]\ndurability = "state"', host.shoal("app", "show", "--document")[1])
        self.assertEqual(1, json.loads(host.get("/v1/application")[1])["newest_revision"])

    def test_without_a_journal_a_start_is_refused_until_the_file_says_none(self):
        host = self.host(application(ACCOUNT, journal={"mode": "off"}))
        advice = 'add durability = "none" to [types.account]'
        self.assertIn(advice, host.run_with_configuration("check-config")[1])
        self.assertNotEqual(0, host.start().process.wait(60))
        host.says("the hosts have no journal", advice)
        with open(host.folder / "shoal.toml", "a", encoding="utf-8") as file:
            file.write(shoal_host.toml({"types.account": NONE}))
        self.assertEqual(5, pay(host.start_ready(), 5))

    def test_a_plan_refuses_a_state_that_cannot_be_durable(self):
        host = self.host({}).start_ready()
        local = application(ACCOUNT, **{"types.account": {"local": True}})
        self.assertRegex(
            host.apply(local, code=1), r'it is local\..*add durability = "none" to \[types.account'
        )
        local["types.account"] |= NONE
        self.assertIn("its state is not stored", host.apply(local))

    def test_a_flow_that_becomes_durable_continues_at_its_groups_offsets(self):
        topics.create(self.bootstrap, {"sales": 1})
        source = {"name": "sales", "topics": ["sales"], "type": "route", "message": "sale"}
        flow = {"workers": "partitions"}
        tables = application(ACCOUNT + ROUTE, sources=[source])
        host = self.host({}).start_ready()
        self.assertIn("tells and emits can repeat", host.apply(tables | {"types.route": flow | NONE}))
        self.produce("sales", [(b"", b"1")] * 10)
        host.wait_equal({0: 10}, lambda: topics.committed(self.bootstrap, "route", "sales"), "the offsets")
        self.assertIn("durability none -> state", host.apply(tables | {"types.route": flow}))
        self.produce("sales", [(b"", b"1")] * 10)
        host.wait_equal(20, lambda: pay(host, 0), "the balance")
        host.kill()
        self.produce("sales", [(b"", b"100")])
        host.start_ready().wait_equal(120, lambda: pay(host, 0), "the balance")

    def test_the_hosts_agree_on_the_first_state_of_a_type(self):
        journal = {"directory": self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))}
        cluster = Cluster(
            "ab", seeds=2, tables={"journal": journal}, takes_defaults=True, accept_modules=True
        )
        self.addCleanup(cluster.close)
        a, b = cluster.start().wait_up().hosts
        self.assertIn("not durable, and without state", a.apply(application(STATELESS)))
        stateful = bundle(ACCOUNT, name="bank")
        code, *text = b.shoal("module", "load", stateful, "--share", "50", seconds=240)
        self.assertTrue(code != 0 and "leave out --share" in "".join(text), text)
        code, *text = b.shoal("module", "load", stateful, seconds=240)
        self.assertEqual(0, code, text)
        b.apply({"modules": [{"path": stateful}]})  # waits until the type has reopened
        customers = [str(number) for number in range(8)]
        self.assertEqual({7}, {pay(a, 7, customer) for customer in customers})
        self.assertEqual(0, b.stop())
        self.assertEqual({8}, {pay(a, 1, customer) for customer in customers})

    def test_a_gateway_gets_no_shard_of_a_type_without_a_role(self):
        ports = free_ports(2)
        options = {"seeds": [f"127.0.0.1:{ports[0]}"], "takes_defaults": True, "accept_modules": True}
        cluster = Cluster("")
        self.addCleanup(cluster.close)
        for name, port, mode in zip(("home", "gateway"), ports, ("on", "gateway"), strict=True):
            journal = {"mode": mode, "directory": "journal"} if mode == "on" else {"mode": mode}
            cluster.hosts.append(Member(name, port, tables={"journal": journal}, **options))
        home, gateway = cluster.start().wait_up().hosts
        gateway.apply(application(ACCOUNT, **{"types.account": {"shards": 4}}))
        home.wait_shards("account", {"home": 4})
        self.assertEqual(5, pay(gateway, 5))

    def test_a_first_state_in_a_replaced_file_is_not_run_without_a_log(self):
        tables = application(STATELESS)
        host = self.enterContext(Host(tables, takes_defaults=True)).start_ready()
        self.assertEqual(0, host.stop())
        pathlib.Path(bundle(ACCOUNT, name="bank")).replace(tables["modules"][0]["path"])
        host.start().says('add durability = "state" or "none" to [types.account]')
        host.kill()
        with open(host.folder / "shoal.toml", "a", encoding="utf-8") as file:
            file.write(shoal_host.toml({"types.account": {"durability": "state"}}))
        self.assertEqual(5, pay(host.start_ready(), 5))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
