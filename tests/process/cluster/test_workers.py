"""Goal: workers run exactly once without being asked, local types run on every host, and ids select shards as
configured. Method: real hosts with the module "ticker", whose entities log their starts and stops."""

import itertools
import json
import os
import pathlib
import signal
import tempfile
import unittest

from cluster_hosts import PATIENT, SECONDS, Member
from broker import free_ports  # cluster_hosts has put them on the path
from shoal_host import Host

MODULE = os.environ["SHOAL_TICKER_MODULE"]
SINGLETONS = {
    "ticker": {"workers": 1},
    "ticker-state": {"workers": 1, "durability": "state", "strategy": "with:ticker"},
}
AGENT = {"ticker-local": {"workers": 1, "local": True}}
TYPES = ("ticker", "ticker-state", "ticker-events", "ticker-local", "ticker-blocking")


class TickerCase(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-workers-")))
        self.history_path = self.root / "history"
        self.history_path.touch()
        self.seeds = []

    def tables(self, types):
        tables = {"modules": [{"path": MODULE}], "journal": {"directory": str(self.root / "journal")}}
        for name in TYPES:
            own = types.get(name, {"shards": 1})
            config = {"interval_ms": 20, "emits": False, "ends_every": 0, "history": str(self.history_path)}
            tables[f"types.{name}"] = {**own, "config": {**config, **own.get("config", {})}}
        return tables

    def history(self):
        """(event, worker, pid) in the order in which they happened."""
        lines = [line.split() for line in self.history_path.read_text(encoding="ascii").splitlines()]
        return [(event, worker, int(pid)) for event, worker, pid in lines]

    def running(self, worker):
        """The pids of the hosts on which the worker has started and not stopped."""
        pids = []
        for event, _, pid in (line for line in self.history() if line[1] == worker):
            pids.append(pid) if event == "start" else pids.remove(pid)
        return sorted(pids)

    def state_of(self, host, name, entity="0"):
        def answer():
            code, seen = host.ask(name, entity, "get")
            return code == 200 and seen

        return host.wait(answer, f"{name}/{entity} answers", SECONDS)


class Alone(TickerCase):
    def start(self, types):
        return self.enterContext(Host(self.tables(types), lanes=2)).start_ready(SECONDS)

    def test_workers_start_by_themselves_and_local_ones_stop_last(self):
        # A tick of the blocking workers takes longer than their interval, so they are never idle.
        busy = {"workers": 3, "config": {"busy_ms": 50}}
        durable = {"workers": 2, "durability": "events"}
        host = self.start({**AGENT, "ticker-blocking": busy, "ticker-events": durable})
        host.wait_equal(6, lambda: len(self.history()), "the starts")
        host.wait(lambda: self.state_of(host, "ticker-blocking", "2")["count"] > 0, "a blocking worker ticks")
        seen = self.state_of(host, "ticker-blocking", "2")
        self.assertEqual((2, 3), (seen["shard"], seen["shards"]))
        host.wait(lambda: self.state_of(host, "ticker-events", "1")["count"] > 2, "a durable worker ticks")
        self.assertEqual(0, host.stop(), host.log())
        self.assertEqual(["start"] * 6 + ["stop"] * 6, [event for event, _, _ in self.history()])
        self.assertEqual("ticker-local/0", self.history()[-1][1])
        self.assertGreater(self.state_of(host.start_ready(SECONDS), "ticker-events", "1")["count"], 2)

    def test_the_status_names_a_failing_worker(self):
        failing = {"workers": 1, "backoff_min": "1ms", "config": {"failure": "no database"}}
        host = self.start({"ticker": failing, "ticker-blocking": failing})
        for name in ("ticker", "ticker-blocking"):
            words = (f"type {name}: worker 0 has failed", "times in a row (no database)")

            def is_named(words=words):
                lines = host.shoal("status")[1].splitlines()
                return any(all(word in line for word in words) for line in lines)

            host.wait(is_named, f"the status says {words}", SECONDS)

    def test_a_journal_is_not_opened_with_another_separator(self):
        durable = {"durability": "state", "shards": 4}
        first = self.start({"ticker-state": durable})
        self.state_of(first, "ticker-state", "a/1")
        self.assertEqual(0, first.stop())
        second = self.enterContext(Host(self.tables({"ticker-state": {**durable, "id_separator": "/"}})))
        second.start().says('but the type now has id_separator = "/"')
        second.close()
        self.state_of(self.start({"ticker-state": durable}), "ticker-state", "a/1")

    def test_ids_select_their_shards_or_are_refused(self):
        numbered = {"shards": 10, "partitioner": "number", "id_separator": "/"}
        hashed = {"id_separator": "/"}
        host = self.start({"ticker": {"workers": 4}, "ticker-state": numbered, "ticker-events": hashed})
        self.assertEqual(3, self.state_of(host, "ticker-state", "123/4")["shard"])
        related = ("acme", "acme/1", "acme/2/3")
        self.assertEqual(1, len({self.state_of(host, "ticker-events", one)["shard"] for one in related}))
        cases = [("ticker", "4", 404, "from 0 to 3"), ("ticker-state", "x/1", 400, "a decimal number")]
        for name, entity, status, advice in cases:
            code, problem = host.ask(name, entity, "get")
            self.assertEqual(status, code)
            self.assertIn(advice, problem["detail"])
            _, problem = host.ask("ticker-events", "a", "relay", {"type": name, "id": entity})
            self.assertIn(advice, problem["detail"])


class InACluster(TickerCase):
    def member(self, name, types=None, **cluster):
        """All members that were made before are its seeds."""
        port = free_ports(1)[0]
        self.seeds.append(f"127.0.0.1:{port}")
        tables = self.tables(types or {**SINGLETONS, **AGENT})
        tables["sharding"] = {"quiet_period": "0s", "handover_timeout": "2m"}
        node = {"shutdown_grace": "2m", "accept_modules": True}
        return self.enterContext(Member(name, port, list(self.seeds), {**PATIENT, **cluster}, tables, **node))

    def start(self, names):
        return [self.member(name).start_ready(SECONDS) for name in names]

    def command(self, host, *words):
        code, out, err = host.shoal("module", *words)
        self.assertEqual(0, code, f"{out}{err}{host.log()}")

    def check_running_on(self, hosts):
        """Each singleton runs on one of the hosts, and each host has its agent. The singleton without a log
        has never run twice. The durable one may have been fenced instead of stopped, on a busy machine."""

        def entities():
            types = [one for host in hosts for one in host.status()["types"]]
            return [sum(one["entities"] for one in types if one["name"] == name) for name in SINGLETONS]

        pids = sorted(host.process.pid for host in hosts)
        hosts[0].wait_equal(pids, lambda: self.running("ticker-local/0"), "the hosts with an agent")
        hosts[0].wait_equal([1, 1], entities, "the instances of the singletons")
        events = [event for event, worker, _ in self.history() if worker == "ticker/0"]
        self.assertEqual([("start", "stop")[at % 2] for at in range(len(events))], events, self.history())

    def test_the_home_of_a_singleton_and_its_successor_leave_at_once(self):
        """The report akka/akka-core#27487. Among equal hosts, the oldest gets a shard."""
        hosts = self.start("abc")
        self.check_running_on(hosts)
        homes = self.running("ticker/0")
        survivor = next(host for host in reversed(hosts) if host.process.pid not in homes)
        count = self.state_of(survivor, "ticker-state")["count"]
        leaving = [host for host in hosts if host is not survivor]
        for host in leaving:
            host.process.send_signal(signal.SIGTERM)
        self.assertEqual([0, 0], [host.wait_end() for host in leaving])
        self.check_running_on([survivor])
        self.assertGreaterEqual(self.state_of(survivor, "ticker-state")["count"], count)
        for host in leaving:
            own = [worker for _, worker, pid in self.history() if pid == host.process.pid]
            self.assertEqual("ticker-local/0", own[-1], "the agent stops last")

    def test_a_host_joins_during_a_rolling_restart(self):
        """The report akkadotnet/akka.net#7196."""
        hosts = self.start("ab")
        late = self.member("c")
        for host in hosts:
            host.process.send_signal(signal.SIGTERM)
            if late.process is None:
                late.start()
            self.assertEqual(0, host.wait_end(), host.log())
            host.seeds = [other.address for other in (*hosts, late) if other is not host]
            host.start_ready(SECONDS)
        self.check_running_on([*hosts, late])

    def test_a_local_worker_waits_until_its_host_is_up_and_gets_only_its_hosts_messages(self):
        a = self.member("a", members_min=2).start()
        a.wait_members({"a": "Joining"})
        self.assertEqual(503, a.ask("ticker-local", "0", "get")[0])
        self.assertEqual([], self.history())
        b = self.member("b", members_min=2).start_ready(SECONDS)
        self.check_running_on([a, b])
        for host in (a, b):
            host.wait(lambda host=host: host.get("/healthz")[0] == 200, "the host is ready", SECONDS)
            self.assertEqual(host.process.pid, self.state_of(host, "ticker-local")["pid"])
            self.assertIn("count", json.loads(host.get("/v1/entities/ticker-local/0")[1])["state"])
            _, relayed = host.ask("ticker", "0", "relay", {"type": "ticker-local", "id": "0"})
            self.assertIn(("start", "ticker/0", relayed["pid"]), self.history())

    def test_workers_go_on_through_a_replacement_and_return_after_an_unload(self):
        hosts = self.start("ab")
        self.check_running_on(hosts)
        copy = self.root / "ticker.so"
        copy.write_bytes(pathlib.Path(MODULE).read_bytes() + b"another build")
        self.command(hosts[0], "load", str(copy))
        for host, name in itertools.product(hosts, (*SINGLETONS, *AGENT)):
            count = self.state_of(host, name)["count"]
            host.wait(lambda: self.state_of(host, name)["count"] > count, f"{name} ticks")
        self.command(hosts[0], "unload", "ticker")
        hosts[0].wait_equal([0, 0], lambda: [host.status()["entities"] for host in hosts], "the entities")
        self.history_path.write_text("", encoding="ascii")
        self.command(hosts[0], "load", str(copy))
        self.check_running_on(hosts)

    def test_workers_and_ids_with_a_separator_can_follow_another_types_shards(self):
        follows = {"strategy": "with:ticker-events"}
        types = {
            "ticker": {"workers": 2, **follows},
            "ticker-state": {"shards": 2, "id_separator": "/", **follows},
            "ticker-events": {"shards": 2},
        }
        a, b = (self.member(name, types, members_min=2).start() for name in "ab")
        for name in types:
            a.wait_shards(name, {"a": 1, "b": 1})
        for customer in ("acme", "bolt", "cog"):
            seen = self.state_of(a, "ticker-events", customer)
            self.assertEqual(seen["pid"], self.state_of(b, "ticker-state", f"{customer}/7")["pid"])
            self.assertEqual(seen["pid"], self.state_of(b, "ticker", str(seen["shard"]))["pid"])


if __name__ == "__main__":
    unittest.main()
