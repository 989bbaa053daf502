"""Three hosts with durable aircraft, on an embedded Kafka into which real flights are fed."""

import contextlib
import os
import pathlib
import sys
import tempfile

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "process/cluster"), str(TESTS / "kafka")]

import child  # noqa: E402
import shoal_host  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from waiting import wait_until  # noqa: E402

REPLACEMENT = os.environ.get("SHOAL_REPLACEMENT_MODULE", "")


class FlightsCluster(contextlib.ExitStack):
    """The first host gets `ingress` as its section [ingress]."""

    def __init__(self, partitions, ingress=None):
        super().__init__()
        self.partitions = partitions
        self.ingress = ingress
        self.hosts = []

    def start(self):
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        file = self.folder / "bootstrap"
        topics = (f"flights:{self.partitions}", "alerts:1", "flights.dead-letters:1")
        self.run("dev", "kafka", *(f"--topic={topic}" for topic in topics), "--bootstrap-file", file)
        wait_until(file.exists, "the embedded Kafka has started")
        self.bootstrap = file.read_text(encoding="utf-8").strip()
        tables = shoal_host.aircraft(self.bootstrap)
        tables["types.aircraft"] = {"durability": "state"}
        tables["journal"] = {"directory": str(self.folder / "journal")}
        cluster = {"name": "flights", "members_min": 3, **PATIENT}
        ports = free_ports(3)
        for number, port in enumerate(ports, 1):
            own = tables | ({"ingress": self.ingress} if self.ingress and number == 1 else {})
            seeds = [f"127.0.0.1:{ports[0]}"]
            host = Member(f"host-{number}", port, seeds, cluster, own, accept_modules=True)
            self.hosts.append(self.enter_context(host).start())
        share = self.partitions // 3
        for host in self.hosts:
            host.wait_shards("aircraft", {one.name: share for one in self.hosts})
        return self.hosts

    def run(self, *words):
        process = child.start([shoal_host.SHOAL, *map(str, words)], self.folder / f"{words[0]}.log")
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def feed(self, rate, file=TESTS / "data/flights-2013.csv.gz"):
        """Feeds so many flights a second, in the background."""
        target = ["--topic", "flights", "--key", "tailnum", "--bootstrap", self.bootstrap]
        return self.run("feed", "csv", file, *target, "--rate", rate)

    def feed_flights(self, tailnum, destination, distances):
        """Feeds a late flight for each distance."""
        self.feed_rows((tailnum, destination, distance) for distance in distances)

    def feed_rows(self, flights):
        rows = [f"{tailnum},517,400,{miles},{destination},noon\n" for tailnum, destination, miles in flights]
        file = self.folder / "some.csv"
        file.write_text("tailnum,dep_time,arr_delay,distance,dest,time_hour\n" + "".join(rows), "utf-8")
        assert self.feed(1_000, file).wait() == 0

    def start_canary(self):
        """Lets version 1.1 of the module run 5 % of the aircraft."""
        code, _, errors = self.hosts[0].shoal("module", "load", REPLACEMENT, "--share", "5", seconds=120)
        assert code == 0, errors
