"""Goal: a host that is told to stop fails no call. Method: SIGTERM while calls are in flight; a rolling
restart of a cluster whose clients follow /readyz as a load balancer does, and never repeat a call."""

import collections
import concurrent.futures
import json
import pathlib
import signal
import sys
import threading
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import Member  # noqa: E402
from ingress_host import Credentials, Ingress, free_ports  # noqa: E402
from shoal_host import DURABLE_MODULE, SCRIPT_MODULE, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

ASK = "/v1/entities/script/s/ask"


def script(text):
    return {"message": "do", "body": text, "timeout_ms": 60_000}


class Drain(unittest.TestCase):
    def setUp(self):
        self.credentials = self.enterContext(Credentials())

    def start(self, drain_period, tables=None):
        self.ingress = Ingress(self.credentials, drain_period=drain_period)
        tables = {"ingress": self.ingress.table, "modules": [{"path": SCRIPT_MODULE}], **(tables or {})}
        self.host = self.enterContext(Host(tables, shutdown_grace="3m")).start_ready()
        return self.enterContext(self.ingress.client(self.credentials.admin))

    def test_a_draining_ingress_is_unready_but_serves(self):
        client = self.start(drain_period="10m")
        self.assertEqual((200, "ok"), client.get("/readyz"))
        self.host.process.send_signal(signal.SIGTERM)
        self.host.says("the ingress keeps serving for 600000 ms")
        for _ in range(2):  # on the connection from before the signal, then on a new one
            self.assertEqual(200, client.request("POST", ASK, script("note x;read"))[0])
            self.assertEqual("close", client.headers["Connection"])
        for path in ("/readyz", "/readyz?verbose"):
            code, text = self.ingress.request("GET", path)
            self.assertEqual(503, code)
            self.assertNotIn("shutting down", text)
            self.assertIn("shutting down", self.host.get(path)[1])
        self.assertEqual(200, self.ingress.request("GET", "/livez")[0])
        self.assertEqual(1, self.host.stop(), "a second signal forces the exit")

    def test_a_bad_module_after_sighup_is_refused_and_leaves_the_ingress_ready(self):
        client = self.start(drain_period="0s")
        with open(self.host.folder / "shoal.toml", "a", encoding="utf-8") as config:
            config.write(f'[[modules]]\npath = "{self.credentials.token_file}"\n')
        self.host.process.send_signal(signal.SIGHUP)
        self.host.says("the application in the host's file was not applied", str(self.credentials.token_file))
        self.assertEqual((200, 200), (client.get("/readyz")[0], client.get("/healthz")[0]))

    def test_a_value_that_is_missing_after_sighup_leaves_the_ingress_ready(self):
        client = self.start(drain_period="0s", tables={"values": {"region": "north"}})
        module = {"path": SCRIPT_MODULE, "config.region.host": "region"}
        self.host.apply({"modules": [module]}, "--allow", "reset")
        config = self.host.folder / "shoal.toml"
        config.write_text(config.read_text(encoding="utf-8").replace("region", "zone"), encoding="utf-8")
        self.host.process.send_signal(signal.SIGHUP)
        self.host.wait(lambda: self.host.get("/readyz")[0] == 503, "the management port reports the value")
        self.assertEqual((200, 503), (client.get("/readyz")[0], client.get("/healthz")[0]))

    def test_a_call_in_flight_is_answered_after_the_listener_has_closed(self):
        client = self.start(drain_period="0s")
        client.send("POST", ASK, script("note x;token"))
        self.host.wait_equal((200, "x"), lambda: self.host.ask("script", "s", "do", "read"), "it has run")
        self.host.process.send_signal(signal.SIGTERM)

        def is_refused():
            try:
                self.ingress.connect().close()
            except ConnectionError:
                return True
            return False

        wait_until(is_refused, "the listener is closed")
        self.host.ask("script", "s", "do", "answer late")
        self.assertEqual((200, '"late"'), client.receive())
        self.assertEqual(0, self.host.process.wait(60), self.host.log())

    def test_a_rolling_restart_fails_no_call(self):
        ports = free_ports(2)
        seeds = [f"127.0.0.1:{port}" for port in ports]
        shared = {
            "modules": [{"path": DURABLE_MODULE}],
            "journal": {"directory": str(self.credentials.folder / "journal")},
            "types.account": {"durability": "events", "shards": 8},
            "sharding": {"quiet_period": "100ms"},
        }
        hosts = {}
        for name, port in zip("ab", ports):
            ingress = Ingress(self.credentials, drain_period="1s")
            tables = {**shared, "ingress": ingress.table}
            cluster = {"downing_stable_after": "10m"}
            hosts[ingress] = self.enterContext(
                Member(name, port, seeds, cluster, tables, shutdown_grace="2m")
            ).start()
        in_service = set()
        sums, is_over = collections.Counter(), threading.Event()
        passes = [0] * 4

        def put_in_service(ingress):
            hosts[ingress].wait(lambda: ingress.request("GET", "/readyz")[0] == 200, "it is ready", 120)
            in_service.add(ingress)

        def call(number):
            clients = {ingress: ingress.client(self.credentials.admin) for ingress in hosts}
            while not is_over.is_set():
                for ingress, client in clients.items():
                    if ingress not in in_service:
                        client.close()
                        continue
                    entity = f"{number}-{passes[number] % 8}"
                    add = {"message": "add", "body": {"by": 1}, "timeout_ms": 60_000}
                    code, text = client.request("POST", f"/v1/entities/account/{entity}/ask", add)
                    sums[entity] += 1
                    self.assertEqual((200, sums[entity]), (code, json.loads(text).get("sum")), text)
                passes[number] += 1
            for client in clients.values():
                client.close()

        def wait_for_calls():
            before = list(passes)
            wait_until(
                lambda: all(one.done() or now > then + 1 for one, now, then in zip(callers, passes, before)),
                "every client has made further calls",
            )

        for ingress in hosts:
            put_in_service(ingress)
        with concurrent.futures.ThreadPoolExecutor(len(passes)) as pool:
            callers = [pool.submit(call, number) for number in range(len(passes))]
            try:
                for ingress, host in hosts.items():
                    wait_for_calls()
                    host.process.send_signal(signal.SIGTERM)
                    in_service.remove(ingress)
                    self.assertEqual(0, host.wait_end(), host.log())
                    wait_for_calls()
                    host.start()
                    put_in_service(ingress)
                wait_for_calls()
            finally:
                is_over.set()
            for caller in callers:
                caller.result()


if __name__ == "__main__":
    unittest.main()
