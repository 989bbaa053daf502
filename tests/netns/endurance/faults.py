"""Faults and operations. Each is a generator that yields while it waits, so one thread overlaps several.

A fault undoes its harm before it ends. An operation may be refused or time out, but must not crash.
"""

import collections
import itertools
import json
import shutil
import signal
import time

import child
from deployment import JOURNAL_PREFIX, MODULES, SHARDS
from network import SERVICES_IP
from shoal_host import SHOAL, toml

PATIENCE_SECONDS = 300


def note(text):
    print(time.strftime("%T", time.gmtime()), text, flush=True)


def lasting(seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        yield


def until(condition, what):
    for _ in lasting(PATIENCE_SECONDS):
        if condition():
            return
        yield
    raise TimeoutError(f"not within {PATIENCE_SECONDS} s: {what}")


def has_joined(host):
    assert host.process.poll() is None, host.log()
    try:
        return host.name in host.members()
    except OSError:
        return False


class Faults:
    def __init__(self, deployment, dice):
        self.deployment, self.dice = deployment, dice
        self.counts = collections.Counter()
        self.busy = set()  # the processes that a fault is acting on
        # A starting host that cannot reach the survivor may start the cluster again, which downs it.
        # Only one of these two sets therefore has hosts at a time.
        self.joining, self.isolated = set(), set()
        self.numbers = itertools.count()
        self.restarted_at = 0  # of the broker
        victims, members, broker = deployment.victims, deployment.members, [deployment.broker]
        self.faults = self.deal(
            *[(fault, victims) for fault in (self.kill, self.kill, self.wipe, self.terminate, self.down)],
            *[(fault, members) for fault in (self.freeze, self.partition, self.cut_from_kafka)] * 2,
            (self.freeze, broker),
            (self.restart, broker),
            (self.join_and_leave, [deployment.spare]),
        )
        self.changes = self.deal(self.release, self.release, self.release_python, self.reconfigure)
        self.operations = self.deal(
            self.move, self.move, self.settle_letters, self.inspect, self.export, self.increment
        )
        self.increments = 0  # that were attempted

    def deal(self, *choices):
        """Shuffles them again and again, so that a short run has each of them too."""
        while True:
            yield from self.dice.sample(choices, len(choices))

    def storm(self, seconds):
        """Runs two faults, a change of the application and another operation at a time."""
        end = time.monotonic() + seconds

        def repeat(begin):
            while time.monotonic() < end:
                yield from lasting(self.dice.uniform(0, 12))
                yield from begin()

        actors = self.fault, self.fault, lambda: next(self.changes)(), lambda: next(self.operations)()
        return itertools.zip_longest(*map(repeat, actors))

    def fault(self):
        fault, targets = next(self.faults)
        yield from until(lambda: set(targets) - self.busy, "a target is free")
        target = self.dice.choice([one for one in targets if one not in self.busy])
        name = getattr(target, "name", "broker")
        self.busy.add(target)
        if fault == self.partition or (fault, target) == (self.freeze, self.deployment.survivor):
            yield from until(lambda: not self.joining, "no host is joining")
            self.isolated.add(target)
        note(f"> {fault.__name__} {name}")
        yield from fault(target)
        note(f"< {fault.__name__} {name}")
        self.busy.remove(target)
        self.isolated.discard(target)
        self.counts[fault.__name__ + " broker" * (name == "broker")] += 1

    def check(self):
        for host in self.deployment.members:
            code = host.process.poll()
            assert code is None or host in self.busy, f"{host.name} has exited with {code}:\n{host.log()}"

    # Faults

    def start(self, host):
        yield from until(lambda: not self.isolated, "no host is isolated")
        self.joining.add(host.start())
        yield from until(lambda: has_joined(host), f"{host.name} joins")
        self.joining.remove(host)

    def kill(self, host):
        host.kill()
        yield from lasting(self.dice.choice([0, 0, 2, 5, 13]))
        yield from self.start(host)

    def wipe(self, host):
        host.kill()
        shutil.rmtree(host.folder / "data", ignore_errors=True)
        yield from self.kill(host)

    def stop(self, host):
        host.process.terminate()
        yield from until(lambda: host.process.poll() is not None, f"{host.name} stops")
        # 1: it was downed, or another fault has outlasted the grace.
        assert host.process.returncode in (0, 1), (host.process.returncode, host.log())

    def terminate(self, host):
        yield from self.stop(host)
        yield from self.start(host)

    def down(self, host):
        """A frozen host is downed, and wakes up believing that it still has its shards."""
        host.pause()
        yield from lasting(4)
        yield from self.command("cluster down", host.name)
        yield from lasting(4)
        host.resume()
        yield from lasting(3)
        yield from self.terminate(host)

    def freeze(self, process):
        process.pause()
        yield from lasting(self.dice.choice([1, 3, 6, 12]))
        process.resume()

    def cut(self, host, ips):
        listed = ", ".join(ips)
        host.place.filter(f"ip saddr {{ {listed} }} drop", f"ip daddr {{ {listed} }} drop")
        yield from lasting(self.dice.choice([2, 6, 12, 20]))
        host.place.heal()

    def partition(self, host):
        others = [one.place.ip for one in self.deployment.hosts if one is not host]
        return self.cut(host, self.dice.choice([others, others[:1], [*others, SERVICES_IP]]))

    def cut_from_kafka(self, host):
        return self.cut(host, [SERVICES_IP])

    def restart(self, broker):
        broker.kill()
        broker.log_path.unlink()
        broker.launch()
        yield from until(broker.answers, "the broker answers")
        self.restarted_at = time.monotonic()

    def repair_broker(self, issue):
        """After a crash, Kafka 4.2's group coordinator may serve requests while it loads, which corrupts it.
        A transaction that really hangs would outlast the restart."""
        broker = self.deployment.broker
        # A host reads a mark again only after a back-off of up to 30 s.
        lacks_marks = f"{JOURNAL_PREFIX}marks-" in str(issue) and time.monotonic() > self.restarted_at + 60
        if lacks_marks or b"No in-memory snapshot for epoch" in broker.log_path.read_bytes():
            note("the broker's group coordinator has failed")
            broker.process.terminate()  # another crash could have the same effect
            yield from until(lambda: broker.process.poll() is not None, "the broker stops")
            yield from self.restart(broker)

    def join_and_leave(self, host):
        yield from self.start(host)
        yield from lasting(20)
        yield from self.stop(host)
        yield from self.command("cluster down", host.name, seconds=PATIENCE_SECONDS)  # if it could not leave

    # Operations

    def command(self, name, *arguments, seconds=30):
        """Runs it at the survivor, and kills it after `seconds`."""
        host, log = self.deployment.survivor, self.deployment.folder / f"{next(self.numbers)}.log"
        words = [*name.split(), *map(str, arguments)]
        address = [] if "--config" in words else ["--management", f"127.0.0.1:{host.port}"]
        process = child.start([SHOAL, *words, *address], log, host.enter)
        yield from itertools.takewhile(lambda _: process.poll() is None, lasting(seconds))
        process.kill()
        code = process.wait()
        error = child.log_tail(log, 2)[-300:].strip() if code in (1, 69) else ""
        note(f"shoal {' '.join(words)}: {code} {error}")
        assert code in (0, 1, 10, 69, -signal.SIGKILL), child.log_tail(log)
        self.counts[name] += code in (0, 10)  # 10: `why` has found an issue

    def apply(self, *options):
        file = self.deployment.folder / "application.toml"
        file.write_text(
            toml(self.deployment.survivor.completed(self.deployment.application)), encoding="utf-8"
        )
        return self.command("apply", file, "--yes", "--allow", "pause", *options)

    def release(self):
        """Switches to the other state version, in half of the cases through a canary, which may be undone."""
        module = self.deployment.application["modules"][0]
        former = module["path"]
        module["path"] = f"{MODULES}/utility_{2 if former.endswith('1.so') else 1}.so"
        if self.dice.random() < 0.5:
            yield from self.apply("--share", 30)
            yield from lasting(5)
            if self.dice.random() < 0.3:
                module["path"] = former
                yield from self.command("module rollback", "utility")
        yield from self.apply()

    def release_python(self):
        self.deployment.pack_archive(next(self.numbers))
        return self.apply()

    def reconfigure(self):
        """Reopens a type and a source, and changes a latency and a number of standbys."""
        tables, dice = self.deployment.application, self.dice
        reopened, other = (tables[f"types.{name}"] for name in dice.sample(list(SHARDS), 2))
        reopened["backoff_min"] = f"{dice.randint(100, 300)}ms"
        reopened["latency"] = dice.choice(["0s", "50ms", "200ms"])
        other["standbys"] = dice.choice([0, 1, 1, 2])
        dice.choice(tables["sources"])["commit_interval"] = f"{dice.randint(900, 1_100)}ms"
        return self.apply()

    def move(self):
        for name in self.dice.sample(list(SHARDS), 3):
            shard, host = self.dice.randrange(SHARDS[name]), self.dice.choice(self.deployment.members)
            yield from self.command("shard move", name, shard, host.name, seconds=5)

    def settle_letters(self, seconds=30):
        yield from self.command("dead-letters replay", "--type", "hold", "--yes", seconds=seconds)
        yield from self.command("dead-letters discard", "--type", "meter", "--yes", seconds=seconds)

    def inspect(self):
        yield from self.command("why")
        yield from self.command("entity list", "account", "--states")
        yield from self.command("entity show", "meter", 0, "--rows")
        yield from self.command("entity watch", "account", 0, seconds=3)

    def increment(self):
        self.increments += 1
        return self.command("ask", "distributed-data", 0, "update", '{"key": "k", "operation": "increment"}')

    def counter_issue(self):
        """Says how the distributed counter has not converged, or None. The survivor loses no update."""
        values = set()
        for host in self.deployment.members:
            with host.place.inside():
                code, reply, error = host.shoal("ask", "distributed-data", "0", "get", '{"key": "k"}')
            if code != 0:
                return error
            values.add(json.loads(reply).get("value") or 0)
        is_right = len(values) == 1 and self.counts["ask"] <= min(values) <= self.increments
        return None if is_right else f"the counter is {values} after {self.counts['ask']} increments"

    def export(self):
        folder, config = self.deployment.folder / "export", self.deployment.survivor.folder / "shoal.toml"
        yield from self.command("journal export", "--config", config, "--to", folder)
        shutil.rmtree(folder, ignore_errors=True)
