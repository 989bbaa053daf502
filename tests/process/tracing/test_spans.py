"""Goal: each sampled turn is one span with the right parent, and each turn is counted under its message.
Method: a real host passes messages between its types, and exports to a collector of the test."""

import os
import time
import unittest

import traces
from traces import CONSUMER, INTERNAL, SERVER, ask, header_of, metric, new_trace, parents_of, traced

from fake_service import Response, Service
from shoal_host import Host


class Spans(unittest.TestCase):
    decoder = staticmethod(traces.decode)

    @classmethod
    def setUpClass(cls):
        cls.collector = cls.enterClassContext(traces.Collector(cls.decoder))
        cls.service = cls.enterClassContext(Service(lambda _: Response(200, b"secret")))
        tables = traces.tables(cls.service.url, endpoint=cls.collector.url, service_name="shop")
        cls.host = cls.enterClassContext(Host(tables, lanes=2, accept_modules=True)).start_ready()

    def tearDown(self):
        for request in self.collector.requests:
            self.assertEqual("/v1/traces", request.path)
            self.assertEqual("application/x-protobuf", request.headers["Content-Type"])
            self.assertNotIn(b"secret", request.body)

    def test_a_trace_follows_tells_asks_replies_and_http_calls(self):
        steps = ["tell durable b", "tell durable c", "ask blocking d", "ask plain e", "call", "secret"]
        spans = self.collector.wait(traced(self.host, "plain/a", steps), 9)
        chain = ["caller", "a go", "b go", "c go", "d go", "e go", "call request"]
        replies = {f"{asker} (reply)": f"{asker} go" for asker in "cde"}
        self.assertEqual({**dict(zip(chain[1:], chain)), **replies}, parents_of(spans))
        kinds = [spans[label].kind for label in ("a go", "b go", "c (reply)")]
        self.assertEqual([SERVER, CONSUMER, INTERNAL], kinds)
        call = spans["call request"]
        self.assertEqual(header_of(call.trace, call.id), self.service.requests[-1].headers["traceparent"])
        self.assertEqual(("http/request", "shop"), (call.name, call.attributes["service.name"]))
        self.assertLess(call.start, call.end)
        self.assertAlmostEqual(time.time(), call.start / 1e9, delta=600)
        self.assertEqual({None}, {span.error for span in spans.values()})

    def test_failures_have_an_error_status_and_are_counted(self):
        cases = [(["throw"], "failed", "broken \ufffd"), (["refuse"], "dead_letter", "refused")]
        cases += [(["deny"], "not_found", ""), ("secret", "undecodable", "")]
        for name in ("plain", "durable", "blocking"):
            for steps, kind, text in cases:
                span = self.collector.wait(traced(self.host, f"{name}/%FF{kind}", steps), 1)[f"%FF{kind} go"]
                self.assertEqual((kind, text), (span.attributes["error.type"], span.error))
            self.assertEqual(4, metric(self.host, f'shoal_turn_failures_total{{type="{name}",message="go"}}'))

    def test_an_unsampled_header_is_passed_on_and_a_malformed_one_is_ignored(self):
        trace = new_trace()
        unsampled = header_of(trace, flags="00")
        self.assertEqual(unsampled, ask(self.host, "plain/a", ["end"], unsampled))
        self.assertEqual("", ask(self.host, "plain/a", ["end"], header_of(trace, "0" * 16)))
        self.collector.wait(traced(self.host, "plain/a"), 1)  # a lane's spans arrive in order
        self.assertEqual([], self.collector.of(trace))

    def test_the_metrics_of_a_message_continue_in_the_next_module_version(self):
        def count(message, name="shoal_turns_total"):
            return metric(self.host, f'{name}{{type="plain",message="{message}"}}')

        before = count("go")
        ask(self.host, "plain/a", ["timer"])
        self.host.wait_equal(1, lambda: count("(timer)"), "the timer's turn")
        code, out, err = self.host.shoal("module", "load", os.environ["SHOAL_LATER_HOPS_MODULE"], seconds=200)
        self.assertEqual(0, code, out + err)
        ask(self.host, "plain/a", ["end"])
        self.host.ask("plain", "a", "added")
        self.host.ask("plain", "a", "unknown")
        self.assertEqual([before + 2, 1, 0], [count(name) for name in ("go", "added", "unknown")])
        self.assertEqual(before + 2, count("go", "shoal_turn_duration_seconds_count"))
        self.assertGreater(count("go", "shoal_turn_duration_seconds_sum"), 0)


if __name__ == "__main__":
    unittest.main()
