"""Goal: behind a load balancer, each idempotency key takes effect once whatever fails, and a rolling restart
fails no call. Method: HAProxy with the guide's configuration, in front of three real hosts and a gateway. It
runs only in the long run."""

import collections
import http.client
import pathlib
import re
import shutil
import sys
import tempfile
import unittest

import calls
from gateway_cluster import GatewayCluster

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "ingress"))

import child  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import SECONDS  # noqa: E402
from ingress_host import Credentials, Ingress  # noqa: E402
from shoal_host import DURABLE_MODULE, toml  # noqa: E402
from waiting import wait_until  # noqa: E402

CLIENTS = 32
SHARDS = 12
ACCOUNTS = [f"id{number}" for number in range(50)]
# The proxy replaces some responses to calls with keys by 502, and never retries.
FRONTEND = """
  retries 0
  http-request set-var(txn.has_key) bool(true) if {{ req.hdr(Idempotency-Key) -m found }}
  http-response deny if {{ var(txn.has_key) -m bool }} {{ rand(100) lt 5 }}

frontend clients
  bind 127.0.0.1:{port}
  monitor-uri /all-up
  monitor fail if {{ nbsrv(shoal) lt 4 }}
  default_backend shoal
"""


class Balancer(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-balancer-")))
        account = {"durability": "events", "shards": SHARDS, "role": "home", "request_window": "1h"}
        tables = {
            "modules": [{"path": DURABLE_MODULE}],
            "journal": {"directory": str(self.folder / "journal")},
            "types.account": account,
            "types.register": {"durability": "state", "shards": 3, "role": "home"},
        }
        self.shards = GatewayCluster("abc", tables, SHARDS + 3)
        self.addCleanup(self.shards.cluster.close)
        credentials = self.enterContext(Credentials())
        self.token = credentials.add_token("shop", "call:account")
        shutil.copy(credentials.certificate_file, self.folder / "ca.pem")
        ingresses = [Ingress(credentials) for _ in self.shards.cluster.hosts]
        for host, ingress in zip(self.shards.cluster.hosts, ingresses):
            with open(host.folder / "shoal.toml", "a", encoding="utf-8") as file:
                file.write(toml({"ingress": ingress.table}))
        self.shards.start()
        self.start_proxy([ingress.port for ingress in ingresses])

    def start_proxy(self, backend_ports):
        self.port = free_ports(1)[0]
        servers = "".join(f"  server s{port} 127.0.0.1:{port}\n" for port in backend_ports)
        text = re.sub(r"(?m)(^  server .*\n)+", servers, calls.guide_file("haproxy.cfg"))
        (self.folder / "haproxy.cfg").write_text(text + FRONTEND.format(port=self.port), encoding="utf-8")
        program = shutil.which("haproxy") or "/usr/sbin/haproxy"
        self.proxy_log = self.folder / "haproxy.log"
        proxy = child.start([program, "-db", "-f", "haproxy.cfg"], self.proxy_log, cwd=self.folder)
        self.addCleanup(proxy.wait)
        self.addCleanup(proxy.kill)
        self.wait_all_up()

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=SECONDS)

    def wait_all_up(self):
        def are_up():
            connection = self.connect()
            try:
                connection.request("GET", "/all-up")
                return connection.getresponse().status == 200
            except calls.LOST:
                return False
            finally:
                connection.close()

        wait_until(are_up, lambda: f"HAProxy uses all hosts\n{child.log_tail(self.proxy_log)}", SECONDS, 0.1)

    def clients(self, deposit):
        return calls.Depositors(CLIENTS, self.connect, deposit, ACCOUNTS, self.shards.seed)

    def assert_balances(self, clients):
        sums = clients.sums()
        for account in ACCOUNTS:
            response = calls.call(self.connect(), ("account", account, "look"), token=self.token)
            self.assertEqual(sums[account], response.body.get("sum"), f"{response}; {self.shards}")

    def test_each_balance_is_the_sum_of_its_keys(self):
        outcomes = collections.Counter()

        def deposit(connection, account, amount, chance):
            path, key = ("account", account, "add"), f"{chance.getrandbits(128):x}"

            def attempt():
                try:
                    calls.send(connection, path, {"by": amount}, key, self.token, timeout_ms=2_000)
                    if chance.random() < 0.05:
                        raise ConnectionAbortedError("the client hangs up")
                    response = calls.receive(connection)
                except calls.LOST as error:
                    outcomes[type(error).__name__] += 1
                    return connection.close()
                outcomes[response.status] += 1
                return None if response.status in (409, 502, 503, 504) else response

            return wait_until(attempt, "a deposit gets a final response", SECONDS)

        shards = self.shards
        with self.clients(deposit) as clients:
            faults = [shards.kill, lambda host: shards.pause(host, lambda _: clients.run_on(shards))]
            steps = [(fault, host) for fault in faults for host in shards.cluster.hosts]
            for fault, host in shards.chance.sample(steps, len(steps)):
                clients.run_on(shards)
                fault(host)
                self.wait_all_up()
            clients.run_on(shards)
        self.assert_balances(clients)
        print(f"the attempts ended with {dict(outcomes)}")
        self.assertLessEqual({502, 504, "ConnectionAbortedError", "TimeoutError"}, set(outcomes))

    def test_a_rolling_restart_fails_no_call_without_keys_or_retries(self):
        def deposit(connection, account, amount, _):
            calls.send(connection, ("account", account, "add"), {"by": amount}, token=self.token)
            return calls.receive(connection)

        with self.clients(deposit) as clients:
            for host in self.shards.cluster.hosts:
                clients.run_on(self.shards)
                self.shards.restart(host)
                self.wait_all_up()
            clients.run_on(self.shards)
        self.assert_balances(clients)


if __name__ == "__main__":
    unittest.main()
