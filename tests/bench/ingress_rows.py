"""The rows of the ingress. bench_https_load calls the entities `target` of sharding_module.cpp, in a host
with one lane and one ingress thread."""

import collections
import contextlib
import os
import pathlib
import resource
import subprocess
import sys
import tempfile
import threading

import follower_rows
import kafka_rows
import local_rows
from kafka_runs import Runs
from rows import row

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "ingress"))

COMMAND = "./dev bench ingress"
CONNECTIONS = 64
SECONDS = 3
ASKS_ALONE = 20_000
SILENT_CONNECTIONS = 1_000
GUESS_INTERVAL_S = 0.005

Load = collections.namedtuple("Load", "rate median_us p99_us")


class IngressRows:
    """A method for each of ROWS."""

    def __init__(self, build, long, runs, against, stack):
        import ingress_host
        import sharding_runs

        self.ingresses, self.hosts = ingress_host, sharding_runs
        self.build, self.long, self.against = build, long, against
        self.runs = runs or (9 if long else 5)
        self.credentials = stack.enter_context(ingress_host.Credentials())
        self.token = self.credentials.add_token("bench", "call:target")

    def compared(self, name, unit, figure, floor, more_is_better=True):
        found = kafka_rows.measure_in_turn({"figure": figure, "floor": floor}, name, self.runs)
        return [row(name, unit, [list(zip(found["figure"], found["floor"]))], COMMAND, more_is_better)]

    def new_ingress(self, **settings):
        return self.ingresses.Ingress(self.credentials, drain_period="0s", **settings)

    def load(self, ingress, connections=CONNECTIONS, keys="plain"):
        words = [self.build / "bench_https_load", ingress.port, self.token, connections, SECONDS, keys]
        done = subprocess.run(list(map(str, words)), check=True, stdout=subprocess.PIPE, text=True)
        return Load(*map(float, done.stdout.split()))

    def bare(self, connections=CONNECTIONS):
        ingress = self.new_ingress()
        files = [self.credentials.certificate_file, self.credentials.key_file]

        def listens():
            with contextlib.suppress(ConnectionRefusedError), ingress.connect():
                return True
            return False

        with subprocess.Popen([self.build / "bench_raw_https", str(ingress.port), *files]) as server:
            try:
                self.hosts.wait_until(listens, "the bare server listens")
                return self.load(ingress, connections)
            finally:
                server.kill()

    @contextlib.contextmanager
    def host(self, durability="none"):
        """Yields the ingress of a standalone host."""
        ingress = self.new_ingress()
        tables = self.hosts.tables_of(self.build, {}, {"durability": durability})
        with self.hosts.Host({**tables, "ingress": ingress.table}) as host:
            host.start_ready()
            yield ingress

    def members(self, stack, tables, ingresses):
        """Starts a cluster with one member for each ingress."""
        from cluster_hosts import PATIENT, Member, free_ports

        tables = {**tables, "journal": {"directory": stack.enter_context(tempfile.TemporaryDirectory())}}
        cluster, ports = {**PATIENT, "members_min": len(ingresses)}, free_ports(len(ingresses))
        hosts = [
            Member(f"m{port}", port, [f"127.0.0.1:{ports[0]}"], cluster, {**tables, "ingress": ingress.table})
            for port, ingress in zip(ports, ingresses, strict=True)
        ]
        for host in hosts:
            stack.enter_context(host).start()
        for host in hosts:
            host.wait_ready()
        return hosts

    def follow_update_ms(self):
        return follower_rows.follow_update_ms(self)

    def follow_fan_out_ms(self):
        return follower_rows.follow_fan_out_ms(self)

    def served(self, durability="none", keys="plain"):
        with self.host(durability) as ingress:
            return self.load(ingress, keys=keys)

    def ingress_calls(self):
        return self.compared("ingress_calls", "calls/s", lambda: self.served().rate, lambda: self.bare().rate)

    def ingress_call_us(self):
        def figure():
            ingress = self.new_ingress()
            with self.hosts.remote_driver(self.build, {"ingress": ingress.table}):
                return self.load(ingress, connections=1).median_us

        def floor():
            with self.hosts.remote_driver(self.build) as driver:
                ask_us = self.hosts.ask_median_us(driver, ASKS_ALONE)
            return self.bare(connections=1).median_us + ask_us

        return self.compared("ingress_call_us", "us p50", figure, floor, more_is_better=False)

    def ingress_keyed(self):
        def rate(keys):
            return self.served("state", keys).rate

        return self.compared("ingress_keyed", "calls/s", lambda: rate("keyed"), lambda: rate("plain"))

    def ingress_hostile_p99(self):
        def guess_tokens(ingress, is_over):
            while not is_over.is_set():
                with ingress.client("shoal_" + os.urandom(32).hex()) as client:
                    for _ in range(10):
                        assert client.get("/v1/status")[0] == 401
                        is_over.wait(GUESS_INTERVAL_S)

        def figure():
            with self.host() as ingress, contextlib.ExitStack() as stack:
                for _ in range(SILENT_CONNECTIONS):
                    stack.enter_context(ingress.connect())
                is_over = threading.Event()
                guesser = threading.Thread(target=guess_tokens, args=(ingress, is_over))
                guesser.start()
                stack.callback(guesser.join)
                stack.callback(is_over.set)
                p99_us = self.load(ingress).p99_us
                assert guesser.is_alive(), "a wrong token did not get 401"
                return p99_us

        files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
        return self.compared(
            "ingress_hostile_p99", "us p99", figure, lambda: self.served().p99_us, more_is_better=False
        )

    def kafka_count_2_ingress(self):
        records = kafka_rows.Sizes(self.long).counted
        with kafka_rows.start_broker(self.build) as broker:
            runs = Runs(self.build, broker.bootstrap)
            runs.fill("counted", records, kafka_rows.KEYS)
            runs.raw_count("counted", records, records // 4)  # brings the log into the page cache

            def rate(build, tables):
                host = self.hosts.Host({**runs.tables("counted", "counted"), **tables}, lanes=2)
                host.program = str(build / "shoal")
                return runs.rate([host], records, records // 4)

            return self.compared(
                "kafka_count_2_ingress",
                "records/s",
                lambda: rate(self.build, {"ingress": self.new_ingress().table}),
                lambda: rate(self.against or self.build, {}),
            )

    def tell_local_hardened(self):
        if self.against is None:
            return []

        def rate(build):
            return local_rows.lanes_run(build, ("tell", "1"))[0][0]

        return self.compared(
            "tell_local_hardened", "messages/s", lambda: rate(self.build), lambda: rate(self.against)
        )


ROWS = (
    "ingress_calls",
    "ingress_call_us",
    "ingress_keyed",
    "ingress_hostile_p99",
    "follow_update_ms",
    "follow_fan_out_ms",
    "kafka_count_2_ingress",
    "tell_local_hardened",
)


def measure(build, long, names=None, runs=None, against=None):
    with contextlib.ExitStack() as stack:
        rows = IngressRows(build, long, runs, against, stack)
        return [one for name in names or ROWS for one in getattr(rows, name)()]
