"""Hosts of one cluster as processes on loopback, for tests and benchmarks. Not thread safe."""

import collections
import json
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "kafka"))

import shoal_host  # noqa: E402
from broker import free_ports  # noqa: E402
from waiting import wait_until  # noqa: E402

SECONDS = 120.0  # a host that stalls begins its probes and its wait for a decision anew
PATIENT = {"downing_stable_after": "10m"}  # nobody is downed within a test
# For several that are lost at once: they may be called unreachable seconds apart.
SETTLED = {"downing_stable_after": "5s", "downing_unstable": "wait"}


class Member(shoal_host.Host):
    """One host. `seeds` go to the command line, so that its file says nothing of the others."""

    def __init__(self, name, port, seeds, cluster=None, tables=None, ip="127.0.0.1", **node):
        self.name = name
        self.address = f"{ip}:{port}"
        self.seeds = seeds
        settings = {"bind": self.address, "seed_timeout": "500ms", "downing_stable_after": "1500ms"}
        whole = {"cluster": {**settings, **(cluster or {})}, **(tables or {})}
        super().__init__(whole, name=name, **node)

    def command(self):
        return [*super().command(), *(word for seed in self.seeds for word in ("--seed", seed))]

    def cluster(self):
        code, text = self.get("/v1/cluster")
        if code == 503:  # it joins when its modules are loaded
            raise OSError(text)
        assert code == 200, (code, text)
        return json.loads(text)

    def call(self, method, path, body=None):
        """The document. Raises OSError while the coordinator cannot answer."""
        code, text = self.request(method, path, body)
        if code in (503, 504):
            raise OSError(text)
        assert code == 200, (method, path, code, text)
        return json.loads(text)

    def members(self):
        """Name to status, a status in small letters where it does not answer."""
        return {
            one["name"]: one["status"] if one["reachable"] else one["status"].lower()
            for one in self.cluster()["members"]
        }

    def wait_members(self, expected, seconds=SECONDS):
        def seen():
            return self.members() == expected and (self.cluster()["converged"] or "up" in expected.values())

        return self.wait(seen, f"{self.name} sees {expected}", seconds)

    def open_shards(self, entity_type):
        """The name of each home, and how many shards of the type are open there."""
        code, text = self.get(f"/v1/shards/{entity_type}")
        shards = json.loads(text)["shards"] if code == 200 else []
        return dict(collections.Counter(one["home"]["name"] for one in shards if one["phase"] == "open"))

    def wait_shards(self, entity_type, expected):
        self.wait_equal(expected, lambda: self.open_shards(entity_type), f"the open shards of {entity_type}")

    def wait_end(self, seconds=SECONDS):
        """The exit code."""
        wait_until(
            lambda: self.process.poll() is not None, lambda: f"{self.name} ends\n{self.log()}", seconds
        )
        self.disconnect()
        return self.process.returncode


class Cluster:
    """`names` become hosts; the first `seeds` of them are the seeds."""

    def __init__(self, names, seeds=1, **options):
        ports = free_ports(len(names))
        self.seeds = [f"127.0.0.1:{port}" for port in ports[:seeds]]
        self.hosts = [
            Member(name, port, self.seeds, **options) for name, port in zip(names, ports)
        ]

    def start(self, order=None):
        for host in order or self.hosts:
            host.start()
        return self

    def wait_up(self, hosts=None, seconds=SECONDS):
        hosts = hosts or self.hosts
        for host in hosts:
            host.wait_members({one.name: "Up" for one in hosts}, seconds)
            host.wait(lambda: host.get("/healthz")[0] == 200, f"{host.name} has opened its shards", seconds)
        return self

    def close(self):
        for host in self.hosts:
            host.close()
