"""Goal: the module `http` sends what it is asked to, to its endpoints only, and tells failures that are worth
repeating from the others. Method: a real host is asked over its HTTP API, and calls servers of the test."""

import json
import os
import pathlib
import sys
import tempfile
import threading
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

import certificates  # noqa: E402
from fake_service import DROP, HANG, Response, Service, tables_of  # noqa: E402
from shoal_host import Host  # noqa: E402

MIB = 1024 * 1024


class HttpModule(unittest.TestCase):
    response = Response(200)

    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        authority = certificates.authority(folder, "authority")
        cls.token = folder / "token"
        cls.token.write_text("first\n")
        cls.service = cls.enterClassContext(Service(lambda _: cls.response))
        cls.stranger = cls.enterClassContext(Service(lambda _: Response(200)))
        store = certificates.broker_store(folder, authority)
        tls = cls.enterClassContext(Service(lambda _: Response(200, b"secret"), store))
        endpoints = {
            "plain": {"url": f"{cls.service.url}/v1/"},
            "bearer": {"url": cls.service.url, "bearer_file": str(cls.token)},
            "hasty": {"url": cls.service.url, "timeout": "50ms"},
            "picky": {"url": cls.service.url, "retry_statuses": [401]},
            "closed": {"url": "http://127.0.0.1:1"},
            "trusted": {"url": tls.url, "ca_file": str(authority)},
            "untrusted": {"url": tls.url},
            "misnamed": {"url": tls.url.replace("127.0.0.1", "localhost"), "ca_file": str(authority)},
        }
        os.environ["http_proxy"] = cls.stranger.url
        cls.host = cls.enterClassContext(Host(tables_of(endpoints))).start_ready()

    def tearDown(self):
        self.assertEqual([], self.stranger.requests)

    def call(self, endpoint="plain", response=Response(200), key=None, **request):
        """Returns the HttpResponse, or the text of the error."""
        type(self).response = response
        code, reply = self.host.ask("http", "a", "request", {"endpoint": endpoint, **request}, key)
        return reply if code == 200 else reply["detail"]

    def test_a_request_and_its_response_arrive_whole(self):
        response = Response(201, b'{"id":\xff}', [("Link", "a"), ("link", "b")])
        request = {"method": "PUT", "path": "/charges?a=%20", "body": "é", "headers": {"X-A": "1", "X-B": ""}}
        reply = self.call(response=response, key="k1", **request)
        self.assertEqual((201, '{"id":\ufffd}'), (reply["status"], reply["body"]))
        self.assertEqual("a, b", reply["headers"]["link"])
        seen = self.service.requests[-1]
        self.assertEqual(("PUT", "/v1/charges?a=%20", "é".encode()), (seen.method, seen.path, seen.body))
        headers = [seen.headers[name] for name in ("Content-Type", "X-A", "X-B")]
        self.assertEqual(["application/json", "1", ""], headers)
        self.assertRegex(seen.headers["Idempotency-Key"], '^".*"$')

    def test_each_method_is_sent_on_one_connection_without_traces_of_the_last(self):
        self.service.clients.clear()
        for method in ("POST", "HEAD", "GET", "DELETE", "PATCH", "GET"):
            key = None if method in ("GET", "HEAD") else method
            reply = self.call(response=Response(200, b"body"), key=key, method=method)
            self.assertEqual("" if method == "HEAD" else "body", reply["body"])
            seen = self.service.requests[-1]
            self.assertEqual((method, bool(key)), (seen.method, "Idempotency-Key" in seen.headers))
        self.assertEqual(1, len(self.service.clients))

    def test_a_request_without_a_key_is_not_repeated_when_its_connection_closes(self):
        for method in ("POST", "PATCH", "PUT", "DELETE"):
            self.assertEqual(200, self.call(method=method)["status"])
            count = len(self.service.requests)
            self.assertRegex(self.call(response=DROP, method=method), "may have run|Empty reply")
            self.assertEqual(count + 1, len(self.service.requests), method)

    def test_queued_requests_of_one_entity_all_run(self):
        type(self).response = Response(200)
        asks = [self.host.begin_ask("http", "b", "request", {"endpoint": "plain"}) for _ in range(20)]
        for ask in asks:
            self.assertEqual(200, json.load(ask.getresponse())["status"])
            ask.close()

    def test_a_redirect_is_a_reply(self):
        reply = self.call(response=Response(307, headers=[("Location", self.stranger.url)]))
        self.assertEqual((307, self.stranger.url), (reply["status"], reply["headers"]["location"]))

    def test_a_path_or_an_endpoint_that_is_not_allowed_is_not_called(self):
        count = len(self.service.requests)
        stranger = f"@127.0.0.1:{self.stranger.server_port}/"
        self.assertIn("must begin with /", self.call("bearer", path=stranger))
        self.assertIn("could leave the endpoint", self.call(path="/%2e%2e/admin"))
        self.assertIn("config.endpoints", self.call(self.stranger.url))
        self.assertIn("bearer_file", self.call("bearer", headers={"authorization": "mine"}))
        self.assertEqual(count, len(self.service.requests))

    def test_a_response_above_one_mib_is_an_error(self):
        self.assertEqual(MIB - 1024, len(self.call(response=Response(200, b"x" * (MIB - 1024)))["body"]))
        for body in (b"x" * (MIB + 1), b'"' * (MIB // 2)):
            self.assertIn("larger than 1 MiB", self.call(response=Response(200, body)))

    def test_transient_failures_are_errors_that_a_repeated_key_does_not_get_again(self):
        for status in (408, 409, 429, 500, 503):
            self.assertIn(f"plain: HTTP status {status}", self.call(response=Response(status), key="k2"))
        self.assertIn("Empty reply", self.call(response=DROP, key="k2"))
        self.assertEqual(404, self.call(response=Response(404), key="k2")["status"])
        self.assertIn("timed out", self.call("hasty", HANG).replace("Timeout", "timed out"))
        self.assertIn("connect", self.call("closed"))

    def test_an_endpoint_chooses_the_statuses_to_retry(self):
        self.assertIn("HTTP status 401", self.call("picky", Response(401)))
        self.assertEqual(409, self.call("picky", Response(409))["status"])

    def test_the_bearer_token_is_read_for_each_request(self):
        for token in ("second", "third"):
            self.token.write_text(f"{token}\n")
            self.call("bearer")
            self.assertEqual(f"Bearer {token}", self.service.requests[-1].headers["Authorization"])
        self.token.write_text("marked\r\n", encoding="utf-8-sig")
        self.call("bearer")
        self.assertEqual("Bearer marked", self.service.requests[-1].headers["Authorization"])
        self.token.write_text("wide", encoding="utf-16")
        self.assertIn("does not have one token", self.call("bearer"))
        self.token.unlink()
        self.assertIn("bearer_file cannot be read", self.call("bearer"))

    def test_a_certificate_must_be_trusted_and_name_the_host(self):
        self.assertEqual("secret", self.call("trusted")["body"])
        self.assertIn("certificate", self.call("untrusted"))
        self.assertIn("certificate", self.call("misnamed"))


class SlowEndpoint(unittest.TestCase):
    def test_its_calls_wait_in_order_and_leave_threads_to_the_other_endpoints(self):
        recovered = threading.Event()
        slow = self.enterContext(Service(lambda _: recovered.wait() and Response(201)))
        self.addCleanup(recovered.set)
        healthy = self.enterContext(Service(lambda _: Response(200)))
        endpoints = {"slow": {"url": slow.url, "timeout": "10m"}, "healthy": {"url": healthy.url}}
        host = self.enterContext(Host(tables_of(endpoints))).start_ready()
        calls = [(f"e{entity}", number) for number in range(3) for entity in range(40)]  # for 16 threads
        for entity, number in calls:
            tell = {"message": "request", "body": {"endpoint": "slow", "path": f"/{entity}/{number}"}}
            self.assertEqual(202, host.request("POST", f"/v1/entities/http/{entity}/tell", tell)[0])
        host.wait(lambda: host.status()["entities"] >= 32, "the calls beyond the endpoint's share wait")
        code, reply = host.ask("http", "other", "request", {"endpoint": "healthy"})
        self.assertEqual((200, 200), (code, reply["status"]))
        recovered.set()
        host.wait(lambda: len(slow.requests) == len(calls), "all calls are made")
        for entity in dict(calls):
            paths = [one.path for one in slow.requests if one.path.startswith(f"/{entity}/")]
            self.assertEqual([f"/{entity}/{number}" for number in range(3)], paths)
        self.assertLessEqual(len(slow.clients), 8)
        host.wait(lambda: host.status()["entities"] == 0, "the entities are passivated")
        self.assertEqual([0], [lane["message_dead_letters_total"] for lane in host.status()["lanes"]])


if __name__ == "__main__":
    unittest.main()
