"""Goal: records wait while the registry cannot be used, `why` gives the reason, and secrets stay secret.
Method: a fake registry fails, or changes what it demands, while a real host needs a new schema."""

import base64
import os
import ssl
import threading
import time
import unittest
import unittest.mock

from registry_case import PROTO3, FakeRegistry, RegistryCase, avro, framed, record, reference

import certificates
from broker import free_ports

SECRET = "s3cr:t/+@ %41"


def basic(password):
    return "Basic " + base64.b64encode(f"me:{password}".encode()).decode()


class Connection(RegistryCase):
    def test_no_failure_is_mistaken_for_an_unknown_id(self):
        self.start(unknown_schemas="refuse")
        responses = {
            "HTTP status 500: store": (500, {"error_code": 50001, "message": "store"}),
            "HTTP status 429": (429, b""),
            "(HTTP status 404): check config.url": (404, {"error_code": 404, "message": "Not Found"}),
            "(HTTP status 200): check config.url": (200, b"<html>Log in</html>"),
            "response is invalid": (200, {}),
            "more than 16 MiB": (200, bytes(17 << 20)),
        }
        for reason, response in responses.items():
            self.registry.intercept = lambda _, response=response: response
            self.probe()
            self.expect_why(reason)
        lagging_replica = [(404, {"error_code": 40403})] * 2  # with and without the subject
        self.registry.intercept = lambda _: lagging_replica and lagging_replica.pop()
        self.expect(*self.probes)

    def test_failover_and_cached_schemas(self):
        lagging = self.enterContext(FakeRegistry())
        self.start(url=f"http://127.0.0.1:{free_ports(1)[0]}, {lagging.url},{self.registry.url}")
        self.probe()
        self.expect(*self.probes)
        lagging.close()
        self.registry.close()
        self.produce(framed(1, avro(1)))
        self.expect(*self.probes * 2)
        self.probe()
        self.expect_why("cannot be reached")

    def test_a_restart_during_an_outage_keeps_the_known_schemas(self):
        self.start()
        self.probe()
        self.expect(*self.probes)
        self.assertEqual(0, self.host.stop())
        self.registry.close()
        self.produce(framed(1, avro(1)))
        self.host.start_ready()
        self.expect(*self.probes * 2)

    def test_a_silent_registry_times_out_and_does_not_delay_a_stop(self):
        released = threading.Event()
        self.addCleanup(released.set)
        self.registry.intercept = lambda _: released.wait() and None
        self.start(timeout="200ms")
        self.probe()
        self.expect_why("cannot be reached")
        other = self.enterContext(FakeRegistry())
        other.intercept = self.registry.intercept
        self.host.apply(self.application(url=other.url, timeout="1h"))
        self.host.wait(lambda: other.requests, "a request is under way")
        self.assertEqual(0, self.host.stop(), self.host.log())

    def test_unusable_schemas_are_refused_at_a_limited_rate(self):
        register = self.registry.register
        for level in range(102):
            deep = register(f"L{level}", record(f"L{level}"), references=[reference(f"L{level - 1}")])
        register("a", PROTO3 + 'import "b"; message A {}', "PROTOBUF", [reference("b")])
        cases = {
            deep: "100 levels",
            register("b", PROTO3 + 'import "a"; message B {}', "PROTOBUF", [reference("a")]): "import",
            register("c", record("C"), references=[reference("gone")]): "missing version 1 of subject gone",
            register("d", "<schema/>", "XSD"): "its type is XSD",
            **{unknown: "does not know" for unknown in range(107, 127)},
        }
        self.start(unknown_schemas="refuse")
        began = time.monotonic()
        self.produce(*(framed(schema_id, b"\0") for schema_id in cases))
        self.expect_letters(*(f"schema id {schema_id}: .*{reason}" for schema_id, reason in cases.items()))
        self.assertLessEqual(len(self.registry.requests), 50 + 20 * (time.monotonic() - began))

        self.assertEqual(107, register("late", '"int"'))

        def is_accepted():
            self.produce(framed(107, avro(1)))
            return self.host.source()["done_total"] > 0

        self.host.wait(is_accepted, "the refusal has expired", every=0.2)

    def rotate(self, authorization, key, **settings):
        self.registry.authorization = authorization(SECRET)
        self.start(**{key: self.write("secret", "expired\n")}, **settings)
        self.probe()
        self.expect_why("rejects the credentials")
        os.unlink(self.folder / "secret")
        self.expect_why("credentials cannot be read")
        self.write("secret", f"\ufeff{SECRET}\r\n")
        self.expect(*self.probes)

    def test_a_password_rotates(self):
        self.rotate(basic, "password_path", username="me")

    def test_a_token_rotates(self):
        self.rotate("Bearer {}".format, "token_path")

    def test_a_password_from_the_environment_is_not_shown_or_stored(self):
        self.enterContext(unittest.mock.patch.dict(os.environ, PASSWORD=SECRET, http_proxy="http://invalid"))
        tables = {"values": {"registry.env": "PASSWORD"}}
        self.registry.authorization = basic(SECRET)
        self.registry.intercept = lambda _: (403, {"error_code": 40301, "message": SECRET})
        host = self.start(tables=tables, username="me", **{"password.host": "registry"})
        self.probe()
        self.expect_why("HTTP status 403")
        shown = (host.shoal("why")[1] + host.get("/v1/status")[1]).encode()
        self.registry.intercept = lambda _: None
        self.expect(*self.probes)
        self.assertEqual(0, host.stop())
        for content in [shown, *(file.read_bytes() for file in host.folder.rglob("*") if file.is_file())]:
            self.assertFalse(SECRET.encode() in content or basic(SECRET).encode() in content)

    def test_a_proxy_and_further_headers(self):
        self.registry.authorization = "Custom 1"
        target = "http://invalid/contexts/.a/schemas/ids/1?subject=in-value"
        self.registry.intercept = {target: (200, {"schema": '"int"'})}.get
        headers = {"headers.Authorization": "Custom 1"}
        self.start(url="http://invalid/contexts/.a", proxy=self.registry.url, **headers)
        self.produce(framed(1, avro(7)))
        self.expect(7)

    def test_certificates_are_verified_and_rotate(self):
        good, bad = (certificates.authority(self.folder, name) for name in ("good", "bad"))
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=good)
        tls.verify_mode = ssl.CERT_REQUIRED
        tls.load_cert_chain(certificates.broker_store(self.folder, good))
        self.registry = self.enterContext(FakeRegistry(tls))

        def issue(authority):
            certificate = self.write("own.pem", certificates.issue(authority, "client")[1])
            plain, key = str(self.folder / "client.key"), str(self.folder / "own.key")
            certificates.openssl("pkey", "-in", plain, "-aes128", "-passout", "pass:phrase", "-out", key)
            return {"certificate_file": certificate, "key_file": key, "key_password": "phrase"}

        self.start(ca_file=self.write("ca", bad.read_text("ascii")), **issue(bad))
        self.probe()
        self.expect_why("check config.ca_file")
        self.write("ca", good.read_text("ascii"))
        self.expect_why("cannot be reached")
        issue(good)
        self.expect(*self.probes)


if __name__ == "__main__":
    unittest.main()
