"""The runs of the rows of sharding: real hosts on loopback with default settings, and the module
sharding_module.cpp, whose drivers send the messages and take the times."""

import contextlib
import functools
import itertools
import pathlib
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from broker import free_ports  # noqa: E402
from cluster_hosts import Cluster, Member  # noqa: E402
from cluster_process_rows import event_ms  # noqa: E402
from shared_shards import SharedShards, homes_of, table_of  # noqa: E402
from shoal_host import Host  # noqa: E402
from waiting import wait_until  # noqa: E402

# The host's defaults, which a Member of the tests has shorter.
DEFAULTS = {"seed_timeout": "5s", "downing_stable_after": "20s"}
LEASE_MS = 500
QUIET_MS = 2_000
TARGET_SHARDS = 64
DRIVER_SHARDS = 3  # each of three hosts has one, and none moves to a fourth
TELLS_OF_BATCH = 499  # and one ask
BATCHES_OUTSTANDING = 16
BYSTANDERS = 48  # enough targets to have some on every lane
ENDLESS = 1 << 50


class Driver:
    """One whose home is this host."""

    def __init__(self, host):
        self.host = host
        for number in itertools.count():
            self.name = str(number)
            if self.ask("look")["process"] == host.process.pid:
                return

    def ask(self, message, body=None):
        code, report = self.host.ask("driver", self.name, message, body)
        assert code == 200, (code, report)
        return report

    def start(self, targets, asks, outstanding, tells=0, adds=True, retries=False, ids=(), kind="target"):
        plan = {"type": kind, "targets": targets, "asks": asks, "outstanding": outstanding, "tells": tells}
        self.ask("start", {**plan, "adds": adds, "retries": retries, "ids": ids})

    def report(self):
        def over():
            report = self.ask("look")
            return report["is_over"] and report

        report = self.host.wait(over, "the driver has all answers", 300, every=0.1)
        return {**report, "seconds": (report["ended_ns"] - report["began_ns"]) / 1e9}

    def run(self, *plan, **more):
        self.start(*plan, **more)
        report = self.report()
        assert report["failed"] == 0, (report, self.host.log())
        return report

    def read_all(self, targets):
        """Asks all at once, and each again until it has answered."""
        return self.run(targets, targets, targets, adds=False, retries=True)


def tables_of(build, driver, target):
    return {
        "modules": [{"path": str(build / "modules" / "sharding_bench.so")}],
        "types.driver": {"shards": DRIVER_SHARDS, **driver},
        "types.target": {"shards": TARGET_SHARDS, **target},
    }


def three(tables):
    """Hosts of one lane each that share their shards; they are not started."""
    return Cluster("abc", cluster={**DEFAULTS, "members_min": 3}, tables=tables).hosts


# --- Messages


@contextlib.contextmanager
def remote_driver(build, driver_tables=None):
    """A driver on one host, and all targets on another; a lane each. Only the first has `driver_tables`."""
    tables = tables_of(build, {"role": "drives"}, {"role": "counts"})
    ports = free_ports(2)
    with contextlib.ExitStack() as stack:
        hosts = []
        for role, port in zip(("drives", "counts"), ports):
            cluster = {**DEFAULTS, "roles": [role], "members_min": 2}
            own = {**tables, **(driver_tables or {})} if role == "drives" else tables
            member = Member(role, port, [f"127.0.0.1:{ports[0]}"], cluster, own)
            hosts.append(stack.enter_context(member).start())
        for host in hosts:
            host.wait(lambda host=host: host.get("/healthz")[0] == 200, "it is ready")
        yield Driver(hosts[0])


def tells_per_second(driver, targets, count):
    """The answer to a batch's ask shows that its tells have run, and makes room for the next batch."""
    before = driver.read_all(targets)["sum"]
    batches = count // (TELLS_OF_BATCH + 1)
    report = driver.run(targets, batches, BATCHES_OUTSTANDING, tells=TELLS_OF_BATCH)
    sent = batches * (TELLS_OF_BATCH + 1)
    assert driver.read_all(targets)["sum"] - before == sent, f"tells are lost\n{driver.host.log()}"
    return sent / report["seconds"]


def ask_median_us(driver, count):
    return driver.run(1, count, 1)["median_ns"] / 1e3


def asks_per_second(driver, count, outstanding):
    return count / driver.run(1, count, outstanding)["seconds"]


# --- Hosts that go and come


def durable_tables(build, journal):
    return {**tables_of(build, {}, {"durability": "state"}), "journal": {"directory": journal}}


@contextlib.contextmanager
def durable_host(build, targets, **node):
    """As `durable_cluster`, with one host that runs alone."""
    with tempfile.TemporaryDirectory(prefix="shoal-journal-", dir=build) as journal:
        with Host(durable_tables(build, journal), lanes=2, **node) as host:
            Driver(host.start_ready()).run(targets, targets, 256)
            yield host


@contextlib.contextmanager
def durable_cluster(
    build, targets, modules=(), shard_count=TARGET_SHARDS, bootstrap=None, workers=None, standbys=0, **node
):
    """Three of four hosts run, with two lanes each and one journal; each target has a count of 1. The journal
    is in Kafka if `bootstrap` names a broker. `workers` is the number of durable workers, by type."""
    with tempfile.TemporaryDirectory(prefix="shoal-journal-", dir=build) as journal:
        tables = durable_tables(build, journal)
        tables["modules"] += [{"path": str(path)} for path in modules]
        tables["types.target"]["shards"] = shard_count
        if standbys:
            tables["types.target"]["standbys"] = standbys
        workers = workers or {}
        for name, count in workers.items():
            tables[f"types.{name}"] = {"workers": count, "durability": "state"}
        if bootstrap:
            tables["kafka"] = {"bootstrap_servers": bootstrap}
            tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{pathlib.Path(journal).name}-"}
        settings = {**DEFAULTS, "members_min": 3}
        cluster = Cluster("abcd", seeds=3, cluster=settings, tables=tables, lanes=2, **node)
        with contextlib.closing(cluster):
            shards = SharedShards(cluster, DRIVER_SHARDS + shard_count + sum(workers.values()))
            cluster.start(shards.running)
            for host in shards.running:  # a broker can take minutes to create thousands of partitions
                host.wait(lambda host=host: host.get("/healthz")[0] == 200, "it is healthy", 600, every=0.2)
            shards.wait_settled()
            Driver(shards.running[0]).run(targets, targets, 256)
            yield shards


def failover_ms(shards, victim, targets):
    """From SIGKILL until every target has answered, and until a lease after the victim is unreachable."""
    driver = Driver(shards.others(victim)[0])
    before = driver.read_all(targets)["sum"]
    shards.running.remove(victim)
    killed_ns, killed_unix_ms = time.monotonic_ns(), time.time() * 1e3
    victim.kill()
    report = driver.read_all(targets)
    assert report["sum"] == before, f"counts are lost: {report}{shards.logs()}"
    seen = functools.partial(event_ms, driver.host, "UnreachableMember", victim.address, killed_unix_ms)
    seen_ms = shards.wait(seen, "it is unreachable")
    shards.running.append(victim.start())
    shards.wait_settled()
    return (report["ended_ns"] - killed_ns) / 1e6, seen_ms - killed_unix_ms + LEASE_MS


def silent_ms(shards, victim, targets):
    """From SIGSTOP until every target has answered. The victim is then restarted."""
    driver = Driver(shards.others(victim)[0])
    before = driver.read_all(targets)["sum"]
    paused_ns = time.monotonic_ns()
    victim.pause()
    report = driver.read_all(targets)
    assert report["sum"] == before, f"counts are lost: {report}{shards.logs()}"
    victim.kill()
    victim.start()
    shards.wait_settled()
    return (report["ended_ns"] - paused_ns) / 1e6


def takeover_ms(shards, victim, targets):
    """From SIGKILL until every target has answered, and the longest write meanwhile to a shard that stays.
    The victim is not restarted."""
    reader, writer = map(Driver, shards.others(victim))
    homes = {str(number): victim.ask("target", str(number), "locate") for number in range(BYSTANDERS)}
    assert all(code == 200 for code, _ in homes.values()), homes
    ids = [name for name, (_, process) in homes.items() if process != victim.process.pid]
    writer.start(len(ids), ENDLESS, 1, ids=ids)
    shards.running.remove(victim)
    killed_ns = time.monotonic_ns()
    victim.kill()
    ended_ns = reader.read_all(targets)["ended_ns"]
    writer.ask("end")
    written = writer.report()
    assert written["failed"] == 0, f"{written}{shards.logs()}"
    return (ended_ns - killed_ns) / 1e6, written["longest_ns"] / 1e6


def homes_ms(shards, victim, strategy):
    """Until the last of the victim's targets has another home under this strategy: from SIGKILL, and from
    when the coordinator that decides has called the victim unreachable."""
    code, _, why = victim.shoal("strategy", "use", "target", strategy)
    assert code == 0, why
    shards.wait_settled()
    lost = [key for key, home in homes_of(victim).items() if home == victim.name and key[0] == "target"]
    shards.running.remove(victim)
    killed_ms = time.time() * 1e3
    victim.kill()

    def are_taken():
        homes = homes_of(shards.running[0])
        return all(homes[key] not in (None, victim.name) for key in lost)

    shards.wait(are_taken, "its targets have other homes")
    coordinator = shards.coordinator()
    firsts = []
    for _, shard in lost:
        moves = coordinator.call("GET", f"/v1/shards/target/{shard}")["moves"]
        firsts.append(next(move for move in moves if move["decided_at_ms"] >= killed_ms and move["to"]))
    decided_ms = max(move["decided_at_ms"] for move in firsts)
    seen_ms = event_ms(coordinator, "UnreachableMember", victim.address, killed_ms)
    shards.running.append(victim.start())
    shards.wait_settled()
    return decided_ms - killed_ms, decided_ms - seen_ms


def under_asks(driver, targets, act, kind="target"):
    """The report of the writes that go on while `act()` runs."""
    driver.start(targets, ENDLESS, 16, kind=kind)
    act()
    driver.ask("end")
    return driver.report()


def failover_failed(shards, victim, targets):
    """How many writes of a living host fail or run twice while the victim is killed. The driver repeats
    none."""
    driver = Driver(shards.others(victim)[0])
    before = driver.read_all(targets)["sum"]

    def kill():
        shards.running.remove(victim)
        victim.kill()
        shards.wait(lambda: victim.name not in target_homes(), "its targets have other homes")

    def target_homes():
        return [home for key, home in homes_of(driver.host).items() if key[0] == "target"]

    report = under_asks(driver, targets, kill)
    ran = driver.read_all(targets)["sum"] - before
    assert ran >= report["answered"], f"counts are lost: {report}{shards.logs()}"
    shards.running.append(victim.start())
    shards.wait_settled()
    return max(report["failed"], ran - report["answered"])


def join(shards, targets):
    """Milliseconds until the fourth host has its shards, and those of the longest ask, each with its floor;
    how many asks were lost. The host has left again afterwards."""
    driver = Driver(shards.running[0])
    began_unix_ms = time.time() * 1e3
    joined = under_asks(driver, targets, shards.join)
    fourth = shards.running[-1]
    up_ms = event_ms(driver.host, "MemberUp", fourth.address, began_unix_ms)
    own = [shard for shard in table_of(fourth)["shards"] if shard["home"]["name"] == fourth.name]
    open_ms = max(shard["since_ms"] for shard in own)
    end = time.monotonic() + joined["seconds"]
    calm = under_asks(driver, targets, lambda: wait_until(lambda: time.monotonic() > end, "time passes", 300))
    shards.leave(fourth)
    longest_ms = (joined["longest_ns"] / 1e6, calm["longest_ns"] / 1e6)
    return (open_ms - up_ms, QUIET_MS), longest_ms, joined["failed"]
