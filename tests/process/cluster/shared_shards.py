"""The shards of a cluster of real hosts, seen from outside, and what a test does to those hosts.

On a busy machine members call each other unreachable without a cause, and shards move. So nothing here
expects a shard to stay where it was seen. Not thread safe.
"""

import collections
import json
import os
import random

from cluster_hosts import PATIENT, SECONDS
from waiting import wait_until  # cluster_hosts has put it on the path

# No member is downed unless the test says so, and no seed that starts again begins a second cluster.
CLUSTER = {**PATIENT, "seed_timeout": "10m", "members_min": 3}
# A host that is slow to close its shards is waited for.
SHARDING = {"quiet_period": "200ms", "handover_timeout": "2m"}
NODE = {"lanes": 2, "shutdown_grace": "2m"}
ROUNDS = 30 if os.environ.get("SHOAL_TEST_LONG") == "1" else 5
SAMPLE = os.environ.get("SHOAL_TEST_SAMPLE") == "1"


def table_of(host):
    code, text = host.get("/v1/shards")
    if code != 200:
        raise OSError(text)
    return json.loads(text)


def homes_of(host):
    """{(type, shard): the name of its home}, None for a shard that is not open."""
    return {
        (shard["type"], shard["shard"]): shard["home"]["name"] if shard["phase"] == "open" else None
        for shard in table_of(host)["shards"]
    }


def caught_up_standbys(host):
    """{(type, shard): the names of its standbys that have caught up}, for the shards that have any."""
    found = collections.defaultdict(list)
    for shard in table_of(host)["shards"]:
        for standby in shard.get("standbys", []):
            if standby["state"] == "caught_up":
                found[shard["type"], shard["shard"]].append(standby["host"])
    return dict(found)


class SharedShards:
    """`cluster` has `count` shards in all; its first three hosts are started."""

    # What the hosts need in their configuration for what this class does to them.
    tables = {"modules": [], "sharding": SHARDING}
    node = {}
    types_with_standbys = ()
    seconds = SECONDS  # the timeout of `wait`

    def __init__(self, cluster, count):
        self.cluster = cluster
        self.count = count
        self.seed = int(os.environ.get("SHOAL_TEST_SEED") or random.SystemRandom().randrange(1 << 32))
        self.chance = random.Random(self.seed)
        self.running = cluster.hosts[:3]
        self.story = []  # for the message of a failure

    def start(self):
        self.cluster.start(self.running)
        return self.wait_settled()

    def __str__(self):
        return f"seed {self.seed}, after: {'; '.join(self.story)}"

    def logs(self):
        def tail(host):
            return [line for line in host.log(5_000).splitlines() if "dead letter" not in line][-25:]

        return "".join("\n".join(["", f"--- {host.name}", *tail(host)]) for host in self.started())

    def started(self):
        return [host for host in self.cluster.hosts if host.process is not None]

    # Waiting

    def wait(self, condition, what):
        """Fails at once when a host ends that should run."""
        last = None

        def holds():
            nonlocal last
            for host in self.running:
                assert host.process.poll() is None, f"{host.name} has ended: {self}\n{host.log()}"
            try:
                return condition()
            except OSError as error:
                last = error
                return False

        def failure():
            answers = "".join(f"\n{host.name} has said: {host.last_answer}" for host in self.running)
            return f"{what}; {self}; the last error: {last}{answers}{self.logs()}"

        return wait_until(holds, failure, self.seconds, every=0.1)

    def wait_taken_by(self, hosts):
        """Until every shard is open at one of these, as the first of them knows."""
        names = {host.name for host in hosts}

        def is_taken():
            homes = homes_of(hosts[0])
            return len(homes) == self.count and set(homes.values()) <= names

        self.wait(is_taken, f"all shards are open at {sorted(names)}")

    def is_even(self, homes):
        counts = collections.Counter((kind, home) for (kind, _), home in homes.items())
        for kind in {kind for kind, _ in homes}:
            shares = [counts[kind, host.name] for host in self.running]
            if max(shares) - min(shares) > 1:
                return False
        return True

    def is_settled(self):
        members = {host.name: "Up" for host in self.running}
        if any(host.members() != members or host.get("/healthz")[0] != 200 for host in self.running):
            return False
        homes, *others = [homes_of(host) for host in self.running]
        is_whole = len(homes) == self.count and set(homes.values()) <= set(members)
        return is_whole and self.is_even(homes) and all(other == homes for other in others)

    def wait_settled(self):
        """Until the hosts that run are the members, are ready, agree on the homes, and have their shares."""
        self.wait(self.is_settled, "the cluster has settled")
        return self

    # Who

    def coordinator(self):
        def named():
            name = (table_of(self.running[0])["coordinator"] or {}).get("name")
            return next((host for host in self.running if host.name == name), None)

        return self.wait(named, "there is a coordinator")

    def anyone(self):
        return self.chance.choice(self.running)

    def others(self, host):
        return [other for other in self.running if other is not host]

    # What happens. Each ends with a settled cluster.

    def kill(self, host):
        """Its shards are taken while it is still a member. Then it starts again at its address."""
        self.story.append(f"{host.name} is killed")
        self.running.remove(host)
        host.kill_blamelessly()
        self.wait_taken_by(self.running)
        self.running.append(host.start())
        self.wait_settled()

    def kill_coordinator(self):
        self.kill(self.coordinator())

    def kill_all(self):
        """The first three start again, as a new cluster on the same journal."""
        self.story.append("all are killed")
        for host in self.running:
            host.kill()
        self.running = self.cluster.hosts[:3]
        self.start()

    def pause(self, host, meanwhile):
        """It stands still until its shards are taken and `meanwhile(the others)` has returned."""
        self.story.append(f"{host.name} stands still")
        host.pause()
        self.wait_taken_by(self.others(host))
        meanwhile(self.others(host))
        host.resume()
        self.wait_settled()

    def join(self):
        host = next(host for host in self.cluster.hosts if host not in self.running)
        self.story.append(f"{host.name} joins")
        self.running.append(host.start())
        self.wait_settled()

    def leave(self, host):
        self.story.append(f"{host.name} leaves")
        self.running.remove(host)
        assert host.stop(SECONDS) == 0, f"{self}{self.logs()}"
        self.wait_settled()

    def stop(self):
        """All at once."""
        self.story.append("all leave")
        hosts, self.running = self.running, []
        for host in hosts:
            host.process.terminate()
        assert [host.wait_end() for host in hosts] == [0] * len(hosts), f"{self}{self.logs()}"

    def faults(self, meanwhile):
        """ROUNDS functions: each five are all kinds, in an order by chance. Three or four hosts run.
        A sample is one kill."""

        def join_or_leave():
            return self.join() if len(self.running) == 3 else self.leave(self.anyone())

        kinds = [
            lambda: self.kill(self.anyone()),
            self.kill_coordinator,
            lambda: self.pause(self.anyone(), meanwhile),
            join_or_leave,
            join_or_leave,
        ]
        if SAMPLE:
            return kinds[:1]
        return [fault for _ in range(ROUNDS // len(kinds)) for fault in self.chance.sample(kinds, len(kinds))]
