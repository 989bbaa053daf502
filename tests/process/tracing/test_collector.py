"""Goal: a collector that fails costs only spans, which are counted and reported, and its credentials stay
secret. Method: real hosts export to a collector that refuses, hangs, or requires TLS."""

import pathlib
import tempfile
import unittest

import traces
from traces import Collector, ask, header_of, metric, new_trace, traced

import certificates
from fake_service import DROP, HANG, Response
from shoal_host import Host


class Exports(unittest.TestCase):
    def setUp(self):
        self.collector = self.enterContext(Collector())
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def host(self, **tracing):
        return self.enterContext(Host(traces.tables(**{"endpoint": self.collector.url, **tracing})))

    def wait_dropped(self, host, reason, count):
        series = f'shoal_spans_dropped_total{{reason="{reason}"}}'
        host.wait_equal(count, lambda: metric(host, series), series)

    def wait_why(self, host, text):
        host.wait(lambda: text in host.shoal("why", "--format", "json")[1], f"`shoal why` says '{text}'")

    def test_only_transient_failures_are_retried(self):
        host = self.host().start_ready()
        self.collector.responses = [Response(429, headers=[("Retry-After", "1")]), DROP]
        self.collector.wait(traced(host), 1)
        one_rejected = Response(200, b"\x0a\x02\x08\x01")
        for count, responses in enumerate(([one_rejected], [Response(503)] * 4, [Response(401)]), 1):
            self.collector.responses = responses
            traced(host)
            self.wait_dropped(host, "export_failed", count)
        self.wait_why(host, "HTTP status 401")
        self.assertEqual(200, host.get("/healthz")[0])
        traced(host)
        host.wait_equal(2, lambda: metric(host, "shoal_spans_exported_total"), "exported spans")
        self.assertNotIn("trace_export_failing", host.get("/v1/status")[1])

    def test_a_collector_that_hangs_delays_neither_turns_nor_the_shutdown(self):
        self.collector.response = HANG
        host = self.host(queue_spans_max=4, timeout="10m").start_ready()
        traced(host)
        host.wait(lambda: self.collector.requests, "the first request")
        for _ in range(10):
            traced(host)
        self.wait_dropped(host, "queue_full", 6)
        self.wait_why(host, "spans_dropped")
        self.assertEqual(0, host.stop())

    def test_a_collector_that_is_down_is_reported(self):
        host = self.host(endpoint="http://127.0.0.1:1").start_ready()
        traced(host)
        self.wait_why(host, "trace_export_failing")
        self.assertRegex(host.status()["tracing"]["last_error"], "Connection refused$")
        self.assertEqual(0, host.stop())

    def test_a_stopping_host_exports_its_last_spans(self):
        host = self.host(flush_timeout="4s").start_ready()
        trace = traced(host)
        self.assertEqual(0, host.stop())
        self.collector.wait(trace, 1)

    def test_headers_are_rotated_and_reach_only_a_trusted_collector(self):
        authority = certificates.authority(self.folder, "authority")
        collector = self.enterContext(Collector(store=certificates.broker_store(self.folder, authority)))
        file = self.folder / "headers"
        file.write_text("Authorization: Bearer hunter1\n")
        settings = {"endpoint": collector.url + "/otlp/", "headers_file": str(file)}
        wary = self.host(**settings).start_ready()
        traced(wary)
        self.wait_why(wary, "certificate")
        self.assertEqual([], collector.requests)
        host = self.host(**settings, ca_file=str(authority)).start_ready()
        file.write_text("X-Tenant: shop\r\n\nAuthorization: Bearer hunter2\n")
        collector.wait(traced(host), 1)
        seen = collector.requests[0]
        headers = (seen.headers["X-Tenant"], seen.headers["Authorization"])
        self.assertEqual(("/otlp/v1/traces", "shop", "Bearer hunter2"), (seen.path, *headers))
        file.write_text("Authorization=hunter3")
        traced(host)
        self.wait_why(host, "line 1")
        refused = self.host(**settings).start()
        self.assertNotEqual(0, refused.process.wait(60))
        self.assertIn("tracing.headers_file", refused.log())
        self.assertNotIn("hunter", host.get("/v1/status")[1] + host.log(1_000) + refused.log())

    def test_an_endpoint_with_credentials_is_refused(self):
        host = self.host(endpoint="https://user:hunter@example.com").start()
        self.assertNotEqual(0, host.process.wait(60))
        self.assertIn("tracing.headers_file", host.log())
        self.assertNotIn("hunter", host.log())

    def test_without_a_collector_the_header_is_passed_on_unchanged(self):
        host = self.host(endpoint="").start_ready()
        header = header_of(new_trace())
        self.assertEqual(header, ask(host, "blocking/a", ["end"], header))
        self.assertIsNone(host.status()["tracing"])


if __name__ == "__main__":
    unittest.main()
