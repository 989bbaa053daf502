"""A cluster of real hosts whose shards are placed by strategies, pins and people, and a test case whose
tests share one. SHOAL_TEST_MODULES is the folder of the modules of tests/modules/fixtures. Not thread safe.
"""

import collections
import contextlib
import errno
import functools
import os
import pathlib
import re
import subprocess
import tempfile
import tomllib
import unittest

from cluster_hosts import SECONDS, Cluster, shoal_host
from shared_shards import CLUSTER, NODE, SHARDING, SharedShards, homes_of
from waiting import wait_until

TEST_MODULES = pathlib.Path(os.environ.get("SHOAL_TEST_MODULES", ""))
LEAST_LOAD_MODULE = os.environ.get("SHOAL_LEAST_LOAD_MODULE", "")


def modules(*names):
    return [{"path": str(TEST_MODULES / f"{name}.so")} for name in names]


def state_of(pid):
    """(state, parent) of a process; None where there is none."""
    try:
        state, parent = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[:2]
    except OSError:
        return None
    return state, int(parent)


def children_of(host):
    pids = [int(name) for name in os.listdir("/proc") if name.isdigit()]
    return {pid for pid in pids if (state_of(pid) or (None, None))[1] == host.process.pid}


def wait_ended(pids):
    """An orphan that has ended stays a zombie where the first process of a container does not wait."""

    def left():
        return [pid for pid in pids if (state_of(pid) or "Z")[0] != "Z"]

    wait_until(lambda: not left(), lambda: f"the processes {left()} end", SECONDS)


class ManagedShards(SharedShards):
    """Whatever shares the hosts have, the cluster counts as settled."""

    def __init__(self, cluster, count):
        super().__init__(cluster, count)
        self.folder = cluster.hosts[0].folder
        self.switch = self.folder / "switch"  # the setting `file` of the strategy `fickle`

    def is_even(self, homes):
        return True

    def kill(self, host, meanwhile=lambda: None, at_once=lambda: None):
        """As that of SharedShards. The processes of its strategies end with it. `at_once` is called before
        its shards are taken, and `meanwhile` before it starts again."""
        self.story.append(f"{host.name} is killed")
        children = children_of(host)
        self.running.remove(host)
        host.kill()
        at_once()
        wait_ended(children)
        self.wait_taken_by(self.running)
        meanwhile()
        self.running.append(host.start())
        self.wait_settled()

    def stop(self):
        children = [pid for host in self.running for pid in children_of(host)]
        super().stop()
        wait_ended(children)

    # Asking

    def call(self, method, path, body=None):
        return self.wait(lambda: self.anyone().call(method, path, body), f"{method} {path} is answered")

    def policy(self, kind):
        return next(one for one in self.call("GET", "/v1/strategies")["types"] if one["name"] == kind)

    def wait_policy(self, kind, **wanted):
        def holds():
            policy = self.policy(kind)
            return {key: policy[key] for key in wanted} == wanted and policy

        return self.wait(holds, f"{kind} has {wanted}")

    def explain(self, kind, shard):
        return self.call("GET", f"/v1/shards/{kind}/{shard}")

    def homes(self, kind):
        """The name of each shard's home, None for one that is not open."""
        return [home for (other, _), home in sorted(homes_of(self.running[0]).items()) if other == kind]

    def wait_homes(self, kind, wanted):
        """`wanted` is the homes, or says whether they are right. Gives them."""

        def holds():
            homes = self.homes(kind)
            return all(homes) and (wanted(homes) if callable(wanted) else homes == wanted) and homes

        return self.wait(holds, f"the homes of {kind} are {wanted}")

    def wait_even(self, kind):
        def is_even(homes):
            shares = [homes.count(host.name) for host in self.running]
            return max(shares) - min(shares) <= 1

        return self.wait_homes(kind, is_even)

    # Changing

    def begin(self, line, host=None):
        """A command that runs on, in `folder`."""
        port = (host or self.anyone()).port
        words = [shoal_host.SHOAL, *line.split(), "--management", f"127.0.0.1:{port}"]
        pipe = subprocess.PIPE
        return subprocess.Popen(words, cwd=self.folder, stdout=pipe, stderr=pipe, text=True)

    def run(self, line, host=None):
        """(exit code, stdout, stderr)"""
        with self.begin(line, host) as command:
            out, err = command.communicate(timeout=SECONDS)
        return command.returncode, out, err

    def shoal(self, line, host=None):
        code, out, err = self.run(line, host)
        assert code == 0, f"{line}: {err}; {self}{self.logs()}"
        return out

    def insist(self, line):
        """For times when the coordinator may change, or a strategy may be too slow on a busy machine."""
        last = None

        def is_done():
            nonlocal last
            last = self.run(line)
            return last[0] == 0

        wait_until(is_done, lambda: f"{line}: {last}; {self}{self.logs()}", SECONDS, every=0.1)
        return last[1]

    def use_fickle(self, kind):
        self.switch.unlink(missing_ok=True)
        self.insist(f"strategy use {kind} fickle --set file={self.switch}")

    def misbehave(self, kind, word):
        """Until `fickle` has failed at this; gives the failure."""
        self.story.append(f"the strategy of {kind} {word}")
        self.use_fickle(kind)
        self.switch.with_suffix(".new").write_text(word)
        self.switch.with_suffix(".new").rename(self.switch)
        return self.wait(lambda: self.policy(kind)["failure"], f"the strategy of {kind} fails")

    @contextlib.contextmanager
    def planning(self, ask=lambda: None):
        """While this is entered `fickle` is in the middle of a plan: it reads its file, which is a FIFO."""
        os.mkfifo(self.switch)

        def writer():
            try:
                return os.open(self.switch, os.O_WRONLY | os.O_NONBLOCK)
            except OSError as error:
                assert error.errno == errno.ENXIO, error
                return None

        asked = ask()
        descriptor = self.wait(writer, "the strategy is asked")
        try:
            yield asked
        finally:
            self.switch.unlink()
            os.close(descriptor)

    @contextlib.contextmanager
    def revising(self, *options):
        """Gives the newest revision as nested tables, and applies them at the end."""
        tables = tomllib.loads(self.insist("app show --document"))
        tables |= {f"types.{name}": table for name, table in tables.pop("types", {}).items()}
        yield tables
        self.anyone().apply(tables, *options)

    def revise(self, kind, *options, **keys):
        """Sets keys of a type, and returns when all members run the new revision."""
        with self.revising(*options) as tables:
            tables.setdefault(f"types.{kind}", {}).update(keys)

    def suspicions(self):
        """By name: how often a member was called unreachable."""
        log = "".join(host.log(1_000_000) for host in self.started())
        return collections.Counter(re.findall(r"cluster: (\S+) .*is unreachable", log))


class ManagedCase(unittest.TestCase):
    """The hosts host-1 to host-3, with one journal and the role planner, serve all tests of a class."""

    @classmethod
    def start_cluster(cls, tables, count, **sharding):
        cls.journal = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        tables = {**tables, "sharding": {**SHARDING, "plan_interval": "100ms", **sharding}}
        tables["journal"] = {"directory": cls.journal, "lease": "200ms", "state_store": "memory"}
        names = [f"host-{number}" for number in (1, 2, 3)]
        settings = {**CLUSTER, "roles": ["planner"]}
        cluster = Cluster(names, seeds=3, cluster=settings, tables=tables, accept_modules=True, **NODE)
        cls.addClassCleanup(cluster.close)
        cls.shards = ManagedShards(cluster, count).start()
        cls.hosts = {host.name: host for host in cluster.hosts}

    @classmethod
    def tearDownClass(cls):
        cls.shards.stop()

    def reset(self):
        """All hosts run, and nothing is left of the test before."""
        shards = self.shards
        shards.story.clear()
        shards.running += [host.start() for host in self.hosts.values() if host not in shards.running]
        shards.switch.unlink(missing_ok=True)
        shards.wait_settled()
        shards.call("POST", "/v1/strategies/resume", {})
        for kind in shards.call("GET", "/v1/strategies")["types"]:
            if kind["pins"]:
                shards.call("PUT", f"/v1/shards/{kind['name']}/pins", {"pins": {}})
            if kind["strategy"] != "least-shards":
                shards.insist(f"strategy use {kind['name']} least-shards")
            shards.wait_even(kind["name"])
            shards.wait_policy(kind["name"], moves_left=0)

    def assert_ready(self):
        for host in self.shards.running:
            self.assertEqual(200, host.get("/healthz?verbose")[0], host.last_answer)

    def assert_refused(self, line, *words, host=None):
        code, out, err = self.shards.run(line, host)
        self.assertEqual(1, code, f"{line}: {out}{err}")
        for word in words:
            self.assertIn(word, err, line)
        self.assert_ready()


def undisturbed(test):
    """For the tests of a ManagedCase. On a busy machine a member is called unreachable without a cause, and
    shards move. A test that fails after that begins again, twice at most."""

    @functools.wraps(test)
    def run(self):
        for is_last in (False, False, True):
            before = self.shards.suspicions()
            self.reset()
            try:
                return test(self)
            except (AssertionError, OSError):
                story = self.shards.story
                suspects = [] if "all are killed" in story else self.shards.suspicions() - before
                if is_last or all(f"{name} is killed" in story for name in suspects):
                    raise

    return run
