"""A host that gets no answer, or a no, says which request it is and why, stays alive, and ends when told to.

One broker with several listeners: as it is, behind proxies that hold requests of one kind, with an advertised
name that cannot be resolved, and with a user who may not use one group.
"""

import concurrent.futures
import signal
import unittest

import java_group
import requirements
import shoal_host
import topics
from broker import free_ports
from host_case import HostCase, records
from shoal_host import DURABLE_MODULE, Host
from silent_proxy import Request, SilentProxy

GRACE_MS = 3_000
END_SECONDS = 30  # of the grace time, and of what follows it, on a busy machine
LOST, NAMED = free_ports(2)
PROXIED = {f"PROXIED{letter}": free_ports(2) for letter in "ABCD"}  # the proxy's port and the broker's
LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"


class SilentBroker(HostCase):
    SETTINGS = {
        "listeners": "PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller},"
        f"LOST://127.0.0.1:{LOST},NAMED://127.0.0.1:{NAMED},"
        + ",".join(f"{name}://127.0.0.1:{port}" for name, (_, port) in PROXIED.items()),
        "advertised.listeners": "PLAINTEXT://127.0.0.1:{port},"
        f"LOST://no-such-host.invalid:9092,NAMED://127.0.0.1:{NAMED},"
        + ",".join(f"{name}://127.0.0.1:{port}" for name, (port, _) in PROXIED.items()),
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,"
        "LOST:PLAINTEXT,NAMED:SASL_PLAINTEXT," + ",".join(f"{name}:PLAINTEXT" for name in PROXIED),
        "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.named.plain.sasl.jaas.config": f'{LOGIN} user_shoal="secret";',
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
        "allow.everyone.if.no.acl.found": "true",
    }

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.proxies = [SilentProxy(*ports) for ports in PROXIED.values()]
        cls.proxy = cls.proxies[0]
        for proxy in cls.proxies:
            cls.addClassCleanup(proxy.close)

    def setUp(self):
        for proxy in self.proxies:
            self.addCleanup(proxy.let_go)

    def check_each(self, check, *cases):
        """Calls `check(proxy, request, …)` for all cases at once, since each of them waits for time-outs."""
        with concurrent.futures.ThreadPoolExecutor(len(cases)) as pool:
            runs = [pool.submit(check, self.proxies[index], *case) for index, case in enumerate(cases)]
        for (request, *_), run in zip(cases, runs):
            with self.subTest(request=request.name):
                run.result()

    def wait_for_reason(self, host, *words):
        """Both places that people look at say it. It may be one of several that take turns."""

        def says(read):
            text = read()
            return all(word in text for word in words)

        host.wait(lambda: says(lambda: host.get("/healthz?verbose")[1]), f"/healthz says {words}", every=0.05)
        host.wait(
            lambda: says(lambda: " ".join(host.status()["reasons"])), f"the status says {words}", every=0.05
        )

    def check_held(self, proxy, host, *words):
        """While the broker hangs in a request."""
        host.wait(proxy.seen.is_set, "the request has come")
        self.wait_for_reason(host, *words)
        self.assertEqual(200, host.get("/livez")[0])
        host.stop(END_SECONDS)  # forced where outputs are open
        proxy.let_go()

    def make_echo(self, proxy, name, grace_ms=GRACE_MS, **source):
        node = {"shutdown_grace": f"{grace_ms}ms", "progress_warning": "2s"}
        return self.make_host(name, proxy.address, node=node, **source)

    def test_a_failing_probe_of_the_end_offsets_is_reported(self):
        topics.create(self.bootstrap, {"probed": 2})
        host = self.make_echo(self.proxy, "probed").start_ready()
        self.proxy.hold(Request.LIST_OFFSETS)

        def is_reported():
            return "[probe_failed]" in host.shoal("why")[1]

        host.wait(is_reported, "the failure is reported", 120, every=0.5)
        self.proxy.let_go()
        host.wait(lambda: not is_reported(), "the probes succeed", 120, every=0.5)

    def test_each_request_that_opens_a_source(self):
        def check(proxy, request, words, source):
            proxy.hold(request)
            self.check_held(proxy, self.make_echo(proxy, "opened", **source).start(), *words)

        topics.create(self.bootstrap, {"opened": 2})
        no_answer = "no broker answers in time"
        alone = {"dead_letter_topic": ""}
        self.check_each(
            check,
            (Request.METADATA, ("topic opened", no_answer, "check kafka.bootstrap_servers"), {}),
            (Request.CREATE_TOPICS, ("dead-letter topic opened.dead-letters", no_answer), {}),
            (Request.OFFSET_FETCH, ("group opened", "coordinator did not respond"), alone),
            (Request.LIST_OFFSETS, ("topic opened", no_answer), {**alone, "offsets": "none"}),
        )

    def test_outputs_go_on_in_order_after_a_crash_that_lost_a_write(self):
        """The write is refused when it is sent again. With another one behind it, librdkafka before 2.3
        raised a fatal error (librdkafka#4438)."""
        out = "crash.out"
        topics.create(self.bootstrap, {"crash": 1, out: 1})
        host = self.make_host("crash", self.proxy.address, out=out, kafka_client={"batch.num.messages": "1"})
        host.start_ready()
        self.produce("crash", records(1))  # the broker checks the sequence from the second write on
        host.wait_finished(1)
        self.proxy.hold(Request.PRODUCE, naming=out)
        self.produce("crash", records(9, first=1))
        host.wait(self.proxy.seen.is_set, "the write has come")
        self.proxy.crash(out)
        host.wait_finished(10)
        self.assertFalse(self.proxy.unknown, "a write was refused")
        self.assertEqual([*range(10)], [int(r.value.split()[1]) for r in topics.read(self.bootstrap, out)])

    def test_outputs_resume_after_their_connection_is_dropped_silently(self):
        out = "dropped.out"
        topics.create(self.bootstrap, {"dropped": 1, out: 1})
        host = self.make_host("dropped", self.proxy.address, out=out).start_ready()
        self.proxy.hold(Request.PRODUCE, naming=out)
        self.produce("dropped", records(10))
        host.wait(self.proxy.seen.is_set, "the write has come")
        self.proxy.abandon()
        host.wait_finished(10, seconds=45)  # librdkafka's default timeout is 60 s
        self.assertEqual([*range(10)], [int(r.value.split()[1]) for r in topics.read(self.bootstrap, out)])

    def test_each_request_while_records_flow(self):
        """A request that is held holds its connection only: the others go on."""

        def check(proxy, request, words):
            name = request.name.lower()
            topics.create(self.bootstrap, {name: 1})
            host = self.make_echo(proxy, name, dead_letter_topic="").start_ready()
            proxy.hold(request)
            for _ in range(2):  # what was on its way to the broker may still be answered
                self.produce(name, records(10))
                host.wait(proxy.seen.is_set, "the request has come")
            self.check_held(proxy, host, *words)

        self.check_each(
            check,
            (Request.PRODUCE, ("topic out", "records in flight has been acknowledged")),
            (Request.OFFSET_COMMIT, ("offsets of 1 partitions have not been committed", "imed out")),
            (Request.FETCH, ("fetch/0", "records but has made no progress", "imed out")),
            (Request.METADATA, ("topic metadata", "in time, although they did before")),
        )

    def test_a_topic_that_a_pattern_finds_and_nobody_tells_of(self):
        topics.create(self.bootstrap, {"found-1": 1})
        source = {"topics": ["^found-"], "topic_refresh_interval": "1s"}
        host = self.make_echo(self.proxy, "found", dead_letter_topic="", **source).start_ready()
        # The host asks for the end of found-1 each second, on the connection by which it finds new topics.
        self.proxy.hold(Request.LIST_OFFSETS, naming="found-2")
        topics.create(self.bootstrap, {"found-2": 1})
        self.check_held(self.proxy, host, "topic found-2 is not read yet", "no broker answers in time")

    def test_grace_period_and_second_signal_force_the_stop(self):
        """No output is acknowledged, so the records stay in flight."""
        topics.create(self.bootstrap, {"forced": 2})
        self.produce("forced", records(100))
        self.proxy.hold(Request.PRODUCE)
        forced = ((1_000, 1, "the grace period has expired"), (60_000, 2, "second signal"))
        for grace_ms, signals, cause in forced:
            host = self.make_echo(self.proxy, "forced", grace_ms, dead_letter_topic="").start()
            host.wait(lambda one=host: one.source()["in_flight"] == 100, "the records are in flight")
            for _ in range(signals - 1):
                host.process.send_signal(signal.SIGTERM)
                host.says("stopping: no longer accepting input")
            self.assertEqual(1, host.stop())
            host.says(f"({cause}) while waiting for ")

    def test_bounds_that_are_reached_meanwhile(self):
        """What was taken may not finish, and what comes behind it is not taken."""
        topics.create(self.bootstrap, {"full": 1, "written": 1})
        journal_proxy = self.proxies[1]
        full = self.make_echo(self.proxy, "full", dead_letter_topic="", in_flight_records_max=5).start_ready()
        source = {"name": "ones", "topics": ["written"], "type": "register", "message": "add"}
        tables = shoal_host.configuration(
            journal_proxy.address, DURABLE_MODULE, {**source, "dead_letter_topic": ""}, {}
        )
        tables |= {"types.register": {"durability": "state"}, "journal": {"log": "kafka"}}
        written = Host(tables, shutdown_grace=f"{GRACE_MS}ms", progress_warning="2s")
        self.addCleanup(written.close)
        written.start_ready().stop(END_SECONDS)  # the journal exists now, so only the shard's claim is held
        self.produce("written", [(b"sum", b'{"by": 1}')])
        self.proxy.hold(Request.PRODUCE)
        journal_proxy.hold(Request.PRODUCE, naming="shoal-journal-register")
        written.start()
        for _ in range(2):  # the first ones are taken
            self.produce("full", records(5))
            full.wait(lambda: full.source()["in_total"] >= 5, "records are taken")
        self.wait_for_reason(written, "written/0", "its shard is waiting for the journal")
        self.check_held(self.proxy, full, "full/0", "5 records are in flight", "in_flight_records_max")
        journal_proxy.let_go()
        self.wait_ready(written)
        written.wait_finished(1)

    def test_each_request_for_the_journal(self):
        def check(proxy, request):
            prefix = f"{request.name.lower().replace('_', '-')}-"
            tables = {
                "kafka": {"bootstrap_servers": proxy.address},
                "journal": {"log": "kafka", "kafka_topic_prefix": prefix},
                "modules": [{"path": DURABLE_MODULE}],
                "types.register": {"durability": "state", "shards": 1},
            }
            proxy.hold(request)
            host = Host(tables, shutdown_grace=f"{GRACE_MS}ms")
            self.addCleanup(host.close)
            self.check_held(proxy, host.start(), f"topic {prefix}_coordinator", "no broker answers in time")

        self.check_each(check, (Request.CREATE_TOPICS,), (Request.DESCRIBE_CONFIGS,), (Request.PRODUCE,))

    def test_an_advertised_name_that_cannot_be_resolved(self):
        topics.create(self.bootstrap, {"lost": 1})
        known = ("Failed to resolve 'no-such-host.invalid:9092'", "advertised.listeners")
        for source in ({}, {"offsets": "none"}):
            host = self.make_host("lost", f"127.0.0.1:{LOST}", dead_letter_topic="", **source)
            self.wait_for_reason(host.start(), *known)
            self.assertEqual(0, host.stop())

    def test_metadata_without_brokers_does_not_disconnect_a_host_for_good(self):
        topics.create(self.bootstrap, {"unlisted": 1})
        refreshing = {"topic.metadata.refresh.interval.ms": "200"}
        host = self.make_echo(self.proxy, "unlisted", kafka_client=refreshing).start_ready()
        self.produce("unlisted", records(10))
        host.wait_finished(10)
        self.proxy.hides_broker = True
        host.wait(lambda: sum(b"unlisted" in body for body in self.proxy.hidden) > 20, "it keeps asking")
        self.proxy.hides_broker = False
        self.produce("unlisted", records(10))
        host.wait_finished(20)

    def test_a_group_without_rights(self):
        topics.create(self.bootstrap, {"locked": 1})
        rule = ["--deny-principal", "User:shoal", "--operation", "All", "--group", "locked"]
        java_group.administer("AclCommand", self.bootstrap, "--add", *rule)
        topics.wait_applied(self.bootstrap)
        client = {
            "security.protocol": "sasl_plaintext",
            "sasl.mechanism": "PLAIN",
            "sasl.username": "shoal",
            "sasl.password": "secret",
        }
        host = self.make_host("locked", f"127.0.0.1:{NAMED}", kafka_client=client, dead_letter_topic="")
        self.wait_for_reason(host.start(), "group locked", "authorization failed", "kafka-acls.sh --add")
        self.assertEqual(0, host.stop())


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
