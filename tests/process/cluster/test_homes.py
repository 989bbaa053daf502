"""Goal: only a member with the role and the module of a type is a home of its shards.
A host that stops gives its shards away or closes them. Method: real hosts on loopback with one journal
directory and a few shards; the list of shards and the sums of durable accounts say what has happened."""

import json
import os
import pathlib
import resource
import signal
import tempfile
import unittest

from cluster_hosts import PATIENT, Member
from broker import free_ports
from shoal_host import DURABLE_MODULE

TROUBLE_MODULE = os.environ["SHOAL_TROUBLE_MODULE"]
ACCOUNTS = [f"account-{number}" for number in range(12)]


class Homes(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="shoal-journal-")
        self.addCleanup(folder.cleanup)
        self.journal = pathlib.Path(folder.name)
        self.ports = free_ports(3)

    def member(self, name, roles=(), tables=None, members_min=1, downing="auto", **node):
        """Host a is the seed. `tables` replace those of a host with the durable type account; None
        removes one."""
        whole = {
            "modules": [{"path": DURABLE_MODULE}],
            "journal": {"directory": str(self.journal), "lease": "100ms", "state_store": "memory"},
            "sharding": {"quiet_period": "0s"},
            "types.account": {"durability": "events", "shards": 6},
            "types.register": {"shards": 6},
            **(tables or {}),
        }
        whole = {header: table for header, table in whole.items() if table is not None}
        cluster = {**PATIENT, "roles": list(roles), "members_min": members_min, "downing": downing}
        seeds = [f"127.0.0.1:{self.ports[0]}"]
        node = {"shutdown_grace": "2m", **node}
        host = Member(name, self.ports["abc".index(name)], seeds, cluster, whole, **node)
        self.addCleanup(host.close)
        host.enter = lambda: signal.signal(signal.SIGXFSZ, signal.SIG_IGN)  # a write fails instead
        return host.start()

    def three(self):
        hosts = [self.member(name) for name in "abc"]
        hosts[0].wait_shards("account", dict.fromkeys("abc", 2))
        return hosts

    def add(self, host, total):
        """Adds 1 to each account, which then has that sum."""
        for account in ACCOUNTS:
            code, reply = host.ask("account", account, "add", {"by": 1})
            self.assertEqual(200, code, reply)
            self.assertEqual(total, host.ask("account", account, "look")[1]["sum"], account)

    def wait_unhealthy(self, host, words, readyz=503, livez=200):
        host.wait(lambda: words in host.get("/healthz?verbose")[1], f"/healthz says {words}")
        host.wait_equal((readyz, livez), lambda: (host.get("/readyz")[0], host.get("/livez")[0]), "probes")
        self.assertEqual(10, host.shoal("status")[0])

    def assert_has_left(self, host):
        self.assertEqual(0, host.wait_end(), host.log())
        self.assertNotIn("did not confirm the leave in time", host.log(1000))

    def test_the_first_placement_has_all_who_have_waited_for_it(self):
        no_moves = {"sharding": {"quiet_period": "10m"}}
        waiting = [self.member(name, tables=no_moves, members_min=3) for name in "ab"]
        for host in waiting:
            host.wait(lambda host=host: len(host.members()) == 2, "two have joined")
        self.member("c", tables=no_moves, members_min=3)
        a = waiting[0]
        a.wait(lambda: sum(a.open_shards("account").values()) == 6, "all shards are open")
        self.assertEqual({"a", "b", "c"}, set(a.open_shards("account")))

    def test_a_role_limits_the_homes_and_the_others_need_no_journal(self):
        account = {"types.account": {"durability": "events", "shards": 6, "role": "bank"}}
        unused = self.journal / "unused"
        a = self.member("a", ["web"], {**account, "journal": {"directory": str(unused)}})
        b = self.member("b", ["bank"], account)
        a.wait_shards("account", {"b": 6})
        a.wait_shards("register", {"a": 3, "b": 3})
        a.wait(lambda: a.get("/healthz")[0] == 200, "a has learnt the messages of the type that it lacks")
        self.add(a, 1)
        self.assertFalse(unused.exists())
        b.wait(lambda: [one["load"] and one["load"]["shards"] for one in b.cluster()["members"]
                        if one["name"] == "b"] == [9], "b counts the shards that it has")

    def test_a_type_whose_role_nobody_has_is_named(self):
        a = self.member("a", tables={"types.register": {"shards": 6, "role": "bank"}})
        self.wait_unhealthy(a, "load a module that provides it on a member with role bank", readyz=200)
        code, problem = a.ask("register", "x", "look")
        self.assertEqual(503, code, problem)
        self.assertIn("on a member with role bank", problem["detail"])
        a.wait_shards("account", {"a": 6})

    @staticmethod
    def statuses(host, kinds=("register", "account")):
        return {host.ask(kind, "x", "look")[0] for kind in kinds}

    def check_outage_of_role(self, a, tables):
        b = self.member("b", ["bank"], tables)
        a.wait_equal({200}, lambda: self.statuses(a), "b runs the types")
        self.assertFalse(json.loads(a.get("/v1/entities/account")[1]).get("unanswered"))
        self.assertEqual(0, b.stop())
        a.wait(lambda: "b" not in a.members(), "b has left")
        a.wait(lambda: "no member can run" in a.get("/v1/shards/account")[1], "the shards have no homes")
        self.assertEqual({503}, self.statuses(a))
        for path in ("/v1/entities/account/x", "/v1/entities/account", "/v1/parked/account"):
            self.assertEqual(503, a.get(path)[0], path)
        self.assertEqual({404}, self.statuses(a, ["nothing"]))

    def test_a_type_is_unavailable_while_the_hosts_of_its_role_are_down(self):
        role = {"shards": 6, "role": "bank"}
        tables = {"types.register": role, "types.account": {**role, "durability": "events"}}
        self.check_outage_of_role(self.member("a", ["web"], tables), tables)

    def test_a_type_is_unavailable_while_the_hosts_of_its_modules_role_are_down(self):
        tables = {"modules": [{"path": DURABLE_MODULE, "role": "bank"}]}
        a = self.member("a", ["web"], tables)
        a.wait_equal({404}, lambda: self.statuses(a, ["nothing"]), "a knows which types exist")
        self.assertEqual({503}, {*self.statuses(a), a.get("/v1/entities/account")[0]})
        self.check_outage_of_role(a, tables)

    def test_the_others_stay_ready_while_shards_without_a_log_wait_for_a_dead_host(self):
        a, b, c = self.three()
        a.wait_shards("register", dict.fromkeys("abc", 2))

        def wait_ready():
            for host in (a, b):
                host.wait(lambda host=host: host.get("/readyz")[0] == 200, f"{host.name} is ready")

        wait_ready()
        c.kill()
        for host in (a, b):
            host.wait(lambda host=host: "home_unreachable" in host.get("/v1/shards")[1], "they are named")
            self.wait_unhealthy(host, "c is unreachable", readyz=200)
        wait_ready()
        self.assertEqual(0, a.shoal("cluster", "down", c.address)[0])
        a.wait(lambda: "c" not in a.members(), "c is removed")
        wait_ready()

    def test_a_host_stays_ready_while_a_shard_is_on_its_way_to_it(self):
        tables = {
            "modules": [{"path": TROUBLE_MODULE}],
            "types.trouble": {"shards": 1},
            "sharding": {"handover_timeout": "10m"},
        }
        a = self.member("a", tables=tables)
        a.wait_shards("trouble", {"a": 1})
        b = self.member("b", tables=tables)
        b.wait(lambda: b.get("/readyz")[0] == 200, "b is ready")
        os.mkfifo(a.folder / "fifo")
        self.assertEqual(0, a.shoal("ask", "trouble", "x", "block_at_stop", f'"{a.folder / "fifo"}"')[0])
        a.process.terminate()
        b.wait(lambda: "a is leaving" in b.get("/v1/shards/trouble")[1], "the shard is given to b")
        b.wait(lambda: b.get("/readyz")[0] == 200, "b is still ready")
        self.assertEqual({}, b.open_shards("trouble"))
        a.kill()

    def test_a_host_without_an_application_is_a_home_once_it_may_load_the_module(self):
        a = self.member("a")
        a.wait_shards("register", {"a": 6})
        self.add(a, 1)
        bare = dict.fromkeys(("modules", "types.account", "types.register"))
        b = self.member("b", tables=bare)
        b.wait(lambda: "node.module_directories" in b.shoal("why")[1], "b names the key that it lacks")
        self.assertEqual({"a": 6}, a.open_shards("account"))
        self.assertEqual(0, b.stop())
        b = self.member("b", tables=bare, module_directories=[os.path.dirname(DURABLE_MODULE)])
        for name in ("account", "register"):
            a.wait_shards(name, {"a": 3, "b": 3})
        self.add(b, 2)

    def test_a_host_that_is_refused_opens_no_type_in_the_journal(self):
        a = self.member("a", tables={"types.register": {"durability": "state", "shards": 6}})
        a.wait_shards("register", {"a": 6})
        other = {"types.register": {"durability": "state", "shards": 4}}
        b = self.member("b", tables=other, downing="down-all")
        self.assertEqual(78, b.wait_end())
        self.assertIn("cluster.downing is 'down-all' on the joining node", b.log())
        self.assertNotIn("shards in the journal", b.log())

    def test_a_host_that_knows_no_durable_type_is_refused(self):
        self.member("a")
        b = self.member("b", tables={"modules": [], "types.account": {}})
        self.assertEqual(78, b.wait_end())
        self.assertIn("whether the cluster has a journal is 'no' on the joining node", b.log())

    def test_a_type_that_the_journal_refuses_after_the_join_is_named(self):
        a = self.member("a")
        a.wait_shards("account", {"a": 6})
        self.assertEqual(0, a.stop())
        a = self.member("a", tables={"types.account": {"durability": "events", "shards": 4}})
        self.wait_unhealthy(a, "type account has 6 shards in the journal")

    def test_the_shards_of_a_host_that_cannot_write_its_journal_go_to_the_others(self):
        a, b, c = self.three()
        self.add(b, 1)

        def break_disk(host, homes):
            def have_moved():
                for account in ACCOUNTS:  # an answer needs a lease, and so a write
                    b.ask("account", account, "look")
                return b.open_shards("account") == homes

            resource.prlimit(host.process.pid, resource.RLIMIT_FSIZE, (0, 0))
            b.wait(have_moved, f"the shards have left {host.name}")
            self.assertIn(f"{host.name} cannot write its journal", b.shoal("shard", "list", "account")[1])

        break_disk(c, {"a": 3, "b": 3})
        self.wait_unhealthy(c, "this host cannot write its journal", livez=503)
        self.add(c, 2)
        break_disk(a, {"b": 6})  # the coordinator
        self.add(a, 3)
        b.wait_shards("register", dict.fromkeys("abc", 2))

    def test_hosts_leave_one_after_the_other_and_all_together(self):
        a, b, c = self.three()
        self.add(c, 1)
        a.process.send_signal(signal.SIGTERM)  # the coordinator
        self.assert_has_left(a)
        c.wait_shards("account", {"b": 3, "c": 3})
        self.add(c, 2)
        self.assertEqual(0, c.shoal("cluster", "leave", "b")[0])
        self.assert_has_left(b)
        c.wait_shards("register", {"c": 6})
        self.add(c, 3)
        c.process.send_signal(signal.SIGTERM)
        self.assert_has_left(c)

        hosts = self.three()
        self.add(hosts[1], 4)
        for host in hosts:
            host.process.send_signal(signal.SIGTERM)
        for host in hosts:
            self.assert_has_left(host)

    def test_shards_close_where_they_are_when_the_coordinator_does_not_answer(self):
        tables = {"modules": [{"path": TROUBLE_MODULE}], "types.trouble": {"shards": 2}}
        a = self.member("a", tables=tables)
        a.wait_shards("trouble", {"a": 2})
        b = self.member("b", tables=tables, shutdown_grace="6s")
        b.wait_shards("trouble", {"a": 1, "b": 1})
        a.pause()
        self.assertEqual(0, b.stop(), b.log())
        self.assertRegex(b.log(), r"opening 0 shards on this host, closing \d+")

    def test_a_host_whose_shard_does_not_close_ends_by_force_and_has_not_left(self):
        tables = {"modules": [{"path": TROUBLE_MODULE}], "types.trouble": {"shards": 1}}
        a = self.member("a", tables=tables, shutdown_grace="1s")
        a.wait_shards("trouble", {"a": 1})
        os.mkfifo(a.folder / "fifo")
        self.assertEqual(0, a.shoal("ask", "trouble", "x", "block_at_stop", f'"{a.folder / "fifo"}"')[0])
        self.assertEqual(1, a.stop())
        self.assertRegex(a.log(), "forced shutdown .* shards")
        self.assertNotIn("is exiting", a.log())


if __name__ == "__main__":
    unittest.main(verbosity=2)
