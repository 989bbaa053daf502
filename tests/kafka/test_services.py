"""Goal: a service sees each committed order under one idempotency key, and no other order, whatever fails; a
service that is down causes no dead letter. Method: real hosts read orders from a broker and call a server of
the test, which fails, hangs and drops responses while hosts are killed."""

import collections
import json
import os
import pathlib
import random
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "process" / "cluster"))

import requirements  # noqa: E402
import topics  # noqa: E402
from cluster_hosts import PATIENT, Cluster  # noqa: E402
from fake_service import DROP, HANG, HTTP_MODULE, Response, Service, tables_of  # noqa: E402
from host_case import LONG, HostCase  # noqa: E402
from shoal_host import Host  # noqa: E402

KILLS = 8 if LONG else 2
ORDERS_OF_A_KILL = 150


def order_of(request):
    return request.body.strip()


class Services(HostCase):
    def tables(self, service, shards=1, **endpoint):
        self.orders, self.outcomes = f"{self._testMethodName}.orders", f"{self._testMethodName}.outcomes"
        topics.create(self.bootstrap, {self.orders: shards, self.outcomes: 1})
        source = {"name": "orders", "topics": [self.orders], "group": self.orders}
        endpoints = {"payments": {"url": service.url, **endpoint}}
        return {
            **tables_of(endpoints, [os.environ["SHOAL_CHECKOUT_MODULE"]]),
            "kafka": {"bootstrap_servers": self.bootstrap},
            "types.order": {"durability": "state", "shards": shards},
            "sources": [{**source, "type": "order", "message": "place"}],
            "sinks": [{"name": "outcomes", "topic": self.outcomes}],
        }

    def place(self, names, **order):
        topics.produce(self.bootstrap, self.orders, [(name, json.dumps(order)) for name in names])
        return names

    def wait_outcomes(self, host, count):
        """Returns the distinct outcomes of each order. An emit may be repeated after a kill."""
        outcomes = collections.defaultdict(set)

        def has_all():
            for record in topics.read(self.bootstrap, self.outcomes):
                outcomes[record.key].add(record.value.decode())
            return len(outcomes) >= count

        host.wait(has_all, lambda: f"{count} outcomes, not {len(outcomes)}", 240, every=0.2)
        return outcomes

    def check_charged_once(self, host, service, names):
        self.assertEqual(dict.fromkeys(names, {"1 201"}), self.wait_outcomes(host, len(names)))
        pairs = {(order_of(one), one.headers["Idempotency-Key"]) for one in service.requests}
        self.assertEqual(sorted(names), sorted(name for name, _ in pairs))
        self.assertEqual(len(names), len({key for _, key in pairs}))

    @staticmethod
    def retrying_asks(host):
        return next(one for one in host.status()["types"] if one["name"] == "order")["retrying_asks"] or {}

    def test_each_order_has_one_key_while_the_service_fails_and_hosts_are_killed(self):
        seed = random.randrange(2**32)
        print("seed", seed)
        chance = random.Random(seed)
        attempts = collections.Counter()

        def respond(request):
            attempts[order_of(request)] += 1
            faults = [Response(503), Response(429), DROP, HANG] if attempts[order_of(request)] < 4 else []
            return chance.choice([Response(201), Response(201), *faults])

        service = self.enterContext(Service(respond))
        tables = self.tables(service, shards=3, timeout="300ms")
        tables["journal"] = {"directory": self.enterContext(tempfile.TemporaryDirectory())}
        tables["sharding"] = {"quiet_period": "0s"}
        cluster = Cluster("abc", cluster={**PATIENT, "members_min": 3}, tables=tables)
        self.addCleanup(cluster.close)
        first, *others = cluster.start().wait_up().hosts
        self.place([b"failing-%d" % number for number in range(10)], fails=True)
        names = []
        for kill in range(KILLS):
            victim = others[kill % 2]
            victim.wait(lambda: victim.open_shards("order").get(victim.name), "the victim has a shard", 120)
            names += self.place([b"order-%d-%d" % (kill, number) for number in range(ORDERS_OF_A_KILL)])
            # In the second case, the kill may come before the turns are committed.
            if kill % 2 == 0:
                victim.wait(lambda: self.retrying_asks(victim).get("last_error"), "an attempt has failed")
            victim.kill()
            victim.start()
            cluster.wait_up()
        self.check_charged_once(first, service, names)
        self.assertGreater(len(service.requests), len(names))

    def test_a_service_that_is_down_pauses_the_source_and_causes_no_dead_letter(self):
        service = self.enterContext(Service(lambda _: Response(503)))
        builds = self.enterContext(tempfile.TemporaryDirectory())
        host = self.enterContext(Host(self.tables(service), 2, accept_modules=True)).start_ready()
        # 8 MiB of retrying asks pause a shard; that is about 130 of these, and one more batch of 512 may run.
        names = self.place([b"order-%d" % number for number in range(700)], padding_bytes=32_000)

        def has_retried_all():
            asks = self.retrying_asks(host)
            return asks.get("open", 0) > 100 and asks["retries_total"] > 2 * asks["open"]

        host.wait(has_retried_all, "the asks are repeated")
        self.assertLess(host.source()["in_total"], len(names))
        line = r"type order: open asks with retry_for: \d+, oldest: [\d.]+ s, its last error: "
        self.assertRegex(host.shoal("status")[1], line + "(.*HTTP status 503|.*deadline)")
        self.assertRegex(host.get("/metrics")[1], r'shoal_retrying_asks\{type="order"\} [1-9]')
        # The asks outlive the module, and so must libcurl.
        replacement = pathlib.Path(builds) / "http.so"
        replacement.write_bytes(pathlib.Path(HTTP_MODULE).read_bytes() + b"\0")
        for command in (["load", str(replacement)], ["unload", "http"], ["load", str(replacement)]):
            code, _, error = host.shoal("module", *command)
            self.assertEqual(0, code, error)
            self.assertIn("libcurl", pathlib.Path(f"/proc/{host.process.pid}/maps").read_text())
        service.respond = lambda _: Response(201)
        self.check_charged_once(host, service, names)
        status = host.status()
        self.assertEqual(0, sum(status["record_dead_letters"].values()))
        self.assertEqual([0, 0], [lane["message_dead_letters_total"] for lane in status["lanes"]])
        self.assertEqual(0, host.stop())

    def test_a_shutdown_does_not_wait_for_the_attempts_that_are_queued(self):
        service = self.enterContext(Service(lambda _: HANG))
        tables = self.tables(service, timeout="300ms")
        tables["types.http"]["blocking_threads"] = 1
        host = self.enterContext(Host(tables)).start_ready()
        names = self.place([b"order-%d" % number for number in range(200)], timeout_ms=600_000)
        host.wait(lambda: self.retrying_asks(host).get("open") == len(names), "all asks are open")
        before = len(service.requests)
        self.assertEqual(0, host.stop())
        self.assertLess(len(service.requests) - before, len(names) // 2)
        service.respond = lambda _: Response(201)
        self.check_charged_once(host.start_ready(), service, names)

    def test_errors_reach_on_reply(self):
        responses = {"/down": Response(503), "/large": Response(200, b"x" * (1 << 21)), "/no": Response(402)}
        service = self.enterContext(Service(lambda request: responses[request.path]))
        host = self.enterContext(Host(self.tables(service))).start_ready()
        for path in ("/large", "/no", "/../admin"):
            self.place([path.encode()], path=path)
        self.place([b"unknown"], endpoint="other")
        self.place([b"/down"], path="/down", retry_for_ms=3_000)
        outcomes = {name.decode(): text for name, (text,) in self.wait_outcomes(host, 5).items()}
        self.assertEqual("1 402", outcomes["/no"])
        self.assertRegex(outcomes["/large"], "^1 .*larger than 1 MiB")
        self.assertRegex(outcomes["/../admin"], "^1 .*could leave the endpoint")
        self.assertRegex(outcomes["unknown"], "^1 .*config.endpoints")
        self.assertRegex(outcomes["/down"], "^1 the deadline passed: retry_for has passed")
        paths = [request.path for request in service.requests]
        self.assertEqual(["/large", "/no"], sorted(path for path in paths if path != "/down"))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
