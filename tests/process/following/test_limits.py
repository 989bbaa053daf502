"""Goal: followers need a token, leave room for other calls and do not delay a shutdown, and only the
configured web pages may call the ingress. Method: one host, mostly with eight connections."""

import json
import unittest

from streams import TABLES, Stream, act, poll_path, states_path

# isort: split
from ingress_host import Credentials, Ingress
from shoal_host import Host

PAGE = "https://fleet.example.com"
ASK = ("POST", "/v1/entities/stated/x/ask", {"message": "act", "body": {"verb": "add", "amount": 1}})
ALLOW = "Access-Control-Allow-Origin"


class Limits(unittest.TestCase):
    def setUp(self):
        self.credentials = self.enterContext(Credentials())
        self.reader = self.credentials.add_token("reader", "read:stated")

    def start(self, **settings):
        self.ingress = Ingress(self.credentials, drain_period="0s", connections_max=8, **settings)
        tables = TABLES | {"ingress": self.ingress.table}
        self.host = self.enterContext(Host(tables, shutdown_grace="10m")).start_ready()
        self.admin = self.enterContext(self.ingress.client(self.credentials.admin))

    def follow(self, token, kind="stated"):
        return self.enterContext(Stream(self.ingress.client().connection, kind, "x", token))

    def begin_poll(self):
        client = self.enterContext(self.ingress.client(self.reader))
        client.send("GET", poll_path("stated", "idle", "none", timeout_ms=600_000))
        return client

    def wait_followers(self, count):
        self.host.wait_equal(count, lambda: self.host.status()["ingress"]["followers"], "the followers")

    def test_a_full_port_serves_calls_and_stops(self):
        self.start()
        leaving = self.begin_poll()
        waiting = self.begin_poll()
        streams = [self.follow(self.reader) for _ in range(4)]
        self.wait_followers(6)
        code, text = self.ingress.request("GET", states_path("stated", "x"), token=self.reader)
        self.assertEqual(503, code)
        self.assertIn("ingress.connections_max", text)
        self.host.wait(lambda: "followers_full" in self.host.get("/v1/why")[1], "the host reports it")
        self.assertEqual(200, self.admin.request(*ASK)[0])
        for stream in streams:
            stream.reach(1)

        leaving.close()
        streams.pop().response.close()
        self.wait_followers(4)
        streams.append(self.follow(self.reader))
        streams[-1].reach(1)

        self.admin.close()
        self.host.process.terminate()
        self.assertEqual(204, waiting.receive()[0])
        waiting.close()
        self.assertEqual([None] * 4, [stream.event() for stream in streams])
        self.assertEqual(0, self.host.process.wait(60))

    def test_rights_and_revocation(self):
        self.start()
        self.assertEqual([401, 403], [self.follow(None).status, self.follow(self.reader, "plain").status])
        stream, waiting = self.follow(self.reader), self.begin_poll()
        stream.reach(None)
        self.wait_followers(2)
        self.credentials.token_command("remove", "reader")
        self.host.wait(lambda: self.follow(self.reader, "plain").status == 401, "the token is revoked")
        act(self.host, "stated", "x")
        act(self.host, "stated", "idle")
        self.assertIsNone(stream.event())
        self.assertIn(waiting.receive()[0], (204, 503))

    def test_large_states_are_bounded(self):
        host = self.enterContext(Host(TABLES, memory_limit="256MiB")).start_ready()
        act(host, "stated", "x", "grow")
        streams = []

        def is_refused():
            streams.append(self.enterContext(Stream.at(host, "stated", "x")))
            return streams[-1].status == 503

        self.assertTrue(any(is_refused() for _ in range(200)))  # none of them reads its state
        self.assertIn("too many large bodies", streams[-1].response.read().decode())
        self.assertEqual(200, act(host, "stated", "y"))

    def test_a_stream_ends_with_its_type(self):
        host = self.enterContext(Host(TABLES)).start_ready()
        stream = self.enterContext(Stream.at(host, "plain", "x"))
        stream.reach(None)
        host.apply({"modules": []}, "--allow", "remove=watched")
        name, problem = stream.event()
        self.assertEqual(("error", 404), (name, problem["status"]))
        self.assertIsNone(stream.event())

    def check_refused(self, origin):
        for method, path, body in (("OPTIONS", ASK[1], None), ASK):
            code, text = self.admin.request(method, path, body, {"Origin": origin})
            self.assertEqual((403, "origin_refused"), (code, json.loads(text)["code"]), origin)
            self.assertNotIn(ALLOW, self.admin.headers)
        self.admin.request("GET", poll_path("stated", "x"), headers={"Origin": origin})
        self.assertNotIn(ALLOW, self.admin.headers)

    def test_only_the_named_pages_are_admitted(self):
        self.start(allowed_origins=[PAGE])
        origin = {"Origin": PAGE}
        with self.ingress.client() as stranger:
            self.assertEqual((204, ""), stranger.request("OPTIONS", ASK[1], headers=origin))
            self.assertEqual(PAGE, stranger.headers[ALLOW])
            self.assertIn("Authorization", stranger.headers["Access-Control-Allow-Headers"])
            self.assertNotIn("Access-Control-Allow-Credentials", stranger.headers)
            self.assertEqual(401, stranger.request(*ASK, origin)[0])
            self.assertEqual(PAGE, stranger.headers[ALLOW])
        self.assertEqual(200, self.admin.request(*ASK, origin)[0])
        self.assertEqual(PAGE, self.admin.headers[ALLOW])
        for other in ("null", "http://fleet.example.com", PAGE + ":8443", PAGE + ".example.org"):
            self.check_refused(other)
        self.assertEqual(403, self.host.request(*ASK, origin)[0])  # the management port

    def test_no_page_is_admitted_by_default(self):
        self.start()
        self.check_refused(PAGE)

    def test_invalid_origins(self):
        cases = [({"allowed_origins": [PAGE]}, "requires tokens")]
        for origin in ("*", "https://*.example.com", PAGE + "/", PAGE + ":443", "null", "https://A.example"):
            cases.append(({"allowed_origins": [origin]}, "must be an origin"))
        for settings, expected in cases:
            with Host({"ingress": {"bind": "127.0.0.1:0", "tls": False, **settings}}) as host:
                code, text = host.run_with_configuration("check-config")
                self.assertNotEqual(0, code)
                self.assertIn(expected, text)


if __name__ == "__main__":
    unittest.main()
