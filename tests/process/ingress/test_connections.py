"""Goal: both ports serve many clients, and strangers can neither keep callers out nor exhaust the host.
Method: a real host, and hundreds of keep-alive, silent, slow and malformed connections."""

import json
import os
import resource
import socket
import time
import unittest

from ingress_host import Client, Credentials, Ingress
from shoal_host import DURABLE_MODULE, SCRIPT_MODULE, Host

IS_LONG = "SHOAL_TEST_LONG" in os.environ
FILES_MAX = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
ASK = "/v1/entities/script/s/ask"


def script(text):
    return {"message": "do", "body": text, "timeout_ms": 60_000}


def is_closed(connection):
    try:
        return connection.recv(4096) == b""
    except ConnectionResetError:
        return True


class Connections(unittest.TestCase):
    def setUp(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (FILES_MAX, FILES_MAX))
        self.credentials = self.enterContext(Credentials())
        self.token = self.credentials.add_token("shop", "call:script", "call:account", "monitor")

    def start(self, files_max=None, **settings):
        self.ingress = Ingress(self.credentials, **settings)
        tables = {
            "ingress": self.ingress.table,
            "modules": [{"path": SCRIPT_MODULE}, {"path": DURABLE_MODULE}],
            "types.account": {"durability": "events", "shards": 8},
        }
        self.host = self.enterContext(Host(tables))
        if files_max is not None:
            self.host.enter = lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
        self.host.start_ready()

    def caller(self):
        return self.enterContext(self.ingress.client(self.token))

    def local_client(self):
        return self.enterContext(Client(self.host.connect(), None))

    def test_300_keep_alive_clients_get_every_answer_on_both_ports(self):
        self.start(threads=2)
        for make_client in (self.caller, self.local_client):
            clients = [make_client() for _ in range(300)]
            for _ in range(3):
                for client in clients:
                    client.send("POST", ASK, script("note x;read"))
                self.assertEqual({200}, {client.receive()[0] for client in clients})
        status = self.host.status()["ingress"]
        self.assertEqual((300, 0), (status["connections"], status["evictions_total"]))
        self.assertEqual([{"type": "script", "token": "shop", "status": 200, "total": 900}], status["calls"])

    def test_256_slow_connections_delay_no_probe_on_either_port(self):
        self.start()
        for port, begin, client in (
            (self.ingress.port, b"\x16\x03\x01", self.ingress.client()),
            (self.host.port, b"GET /livez HTTP/1.1\r\nX: ", self.local_client()),
        ):
            for _ in range(256):
                last = self.enterContext(socket.create_connection(("127.0.0.1", port)))
                last.sendall(begin)
            with client:
                self.assertEqual(200, client.get("/livez")[0])
            last.setblocking(False)
            self.assertRaises(BlockingIOError, last.recv, 1)  # the probe has not waited for their timeout

    def test_strangers_take_neither_a_callers_place_nor_the_journals_descriptors(self):
        self.start(files_max=256)
        self.host.says("the ingress accepts only 128 connections", "ulimit -Hn")
        caller = self.caller()
        self.assertEqual(200, caller.get("/metrics")[0])
        for _ in range(300):
            self.enterContext(self.ingress.connect())
        for _ in range(64):
            self.enterContext(socket.create_connection(("127.0.0.1", self.host.port)))
        self.assertEqual(200, self.ingress.request("GET", "/livez")[0])
        kept = caller.connection.sock
        for entity in range(32):
            add = {"message": "add", "body": {"by": 1}, "timeout_ms": 60_000}
            self.assertEqual(200, caller.request("POST", f"/v1/entities/account/{entity}/ask", add)[0])
        self.assertIs(kept, caller.connection.sock)
        status = json.loads(caller.get("/v1/status")[1])
        self.assertTrue(status["healthy"], status["reasons"])
        self.assertLess(status["process"]["open_fds"], 256)

    def test_plain_http_on_the_tls_port_is_closed_and_counted(self):
        self.start()
        self.ingress.connect().close()  # a TCP health check is not counted
        with self.ingress.connect() as connection:
            connection.sendall(b"GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n")
            self.assertTrue(is_closed(connection))
        self.host.wait(lambda: self.host.status()["ingress"]["connections"] == 0, "both are closed")
        self.assertEqual(1, self.host.status()["ingress"]["handshake_failures_total"])

    def test_a_stranger_is_answered_before_its_body_is_read(self):
        self.start()
        for method, path, expected in (("POST", ASK, 401), ("GET", "/livez", 413)):
            with self.ingress.client() as client:
                client.send(method, path, headers={"Content-Length": "1000000"})
                self.assertEqual(expected, client.receive()[0])
                self.assertEqual("close", client.headers["Connection"])

    def test_large_bodies_cross_tls_in_both_directions(self):
        self.start()
        caller = self.caller()
        text = "x" * 1_000_000
        for entity in "ab":
            path = ASK.replace("/s/", f"/{entity}/")
            code, reply = caller.request("POST", path, script(f"note {text};read"))
            self.assertEqual((200, True), (code, json.loads(reply) == text))

    def test_paths_cannot_add_metric_labels(self):
        self.start()
        for token in (self.token, "wrong"):
            with self.ingress.client(token) as client:
                for number in range(5):
                    client.request("POST", f"/v1/entities/type{number}/e/ask", script("read"))
                client.request("POST", ASK, script("note x;read"))
        metrics = self.caller().get("/metrics")[1]
        self.assertEqual(
            [
                'shoal_ingress_calls_total{type="script",token="shop",status="200"} 1',
                'shoal_ingress_calls_total{type="",token="",status="401"} 5',
                'shoal_ingress_calls_total{type="script",token="",status="401"} 1',
                'shoal_ingress_calls_total{type="",token="shop",status="403"} 5',
            ],
            [line for line in metrics.splitlines() if line.startswith("shoal_ingress_calls_total")],
        )

    @unittest.skipUnless(IS_LONG, "it waits for the real timeout")
    def test_silent_and_slow_strangers_are_closed(self):
        self.start()
        silent, slow = self.enterContext(self.ingress.connect()), self.enterContext(self.ingress.connect())
        slow.sendall(b"\x16\x03\x01")
        began = time.monotonic()
        self.assertTrue(is_closed(silent) and is_closed(slow))
        self.assertLess(time.monotonic() - began, 30)

    @unittest.skipUnless(IS_LONG and FILES_MAX >= 20_000, "it needs a minute and 20,000 descriptors")
    def test_10000_connections_each_have_a_call_pending(self):
        self.start()
        clients = [self.caller() for _ in range(10_000)]
        for number, client in enumerate(clients):
            client.send("POST", ASK.replace("/s/", f"/{number}/"), {**script("token"), "timeout_ms": 600_000})
        self.host.wait(lambda: self.host.status()["entities"] == 10_000, "all calls have had their turn")
        self.assertEqual([], self.host.status()["ingress"]["calls"])
        for number, client in enumerate(clients):
            self.host.ask("script", str(number), "do", "answer late")
            self.assertEqual((200, '"late"'), client.receive())


if __name__ == "__main__":
    unittest.main()
