"""Goal: a host with a full disk names the directory, goes on with what does not need it, and with all when
there is room again; nothing is lost that it has answered for. Method: a real host; its journal, its state
store and its data directory in turn are on a file system of their own."""

import itertools
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import threading
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TESTS / "kafka"), str(TESTS / "netns"), str(TESTS / "process" / "cluster")]

from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from host_case import Quiet  # noqa: E402
from namespaces import Namespace  # noqa: E402
from shoal_host import Host  # noqa: E402
from waiting import wait_until  # noqa: E402

MOUNTS = Namespace("mount", "--mount", ("mount",), "mount -t tmpfs -o size=1m none /mnt")
MODULE = os.environ["SHOAL_DURABLE_MODULE"]
MEBIBYTE = 1024 * 1024
# Room for three segments of the journal; a host that starts anew takes one. All but the first is taken away.
DISK_BYTES = 64 * MEBIBYTE
FILL_BYTES = 200 * 1024


class FullDisk(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="shoal-disk-")
        self.addCleanup(folder.cleanup)
        self.disk = pathlib.Path(folder.name)
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "none", folder.name], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", folder.name], check=True)

    def make_host(self, tables, **node):
        self.host = Host({"modules": [{"path": MODULE}], **tables}, lanes=1, **node)
        self.addCleanup(self.host.close)
        return self.host

    def fill_disk(self):
        with open(self.disk / "ballast", "ab", buffering=0) as ballast:
            try:
                while True:
                    ballast.write(bytes(4096))
            except OSError:
                pass

    def free_space(self):
        (self.disk / "ballast").unlink()

    def reasons(self):
        return self.host.get("/healthz?verbose")[1]

    def wait_ready(self):
        self.host.wait(lambda: self.host.get("/healthz")[0] == 200, "the host is ready")


class Journal(FullDisk):
    def setUp(self):
        super().setUp()
        tables = {
            "journal": {"lease": "100ms", "directory": str(self.disk / "journal")},
            "types.register": {"durability": "state", "shards": 8},
        }
        self.ended = threading.Event()
        self.make_host(tables).start_ready()

    def ask(self, message, **body):
        return self.host.ask("register", "a", message, body)

    def is_full(self):
        return "the journal's disk is full" in self.reasons()

    def fill_until_full(self):
        """Takes all room and fills the log; (the thread that still waits for an answer, those that came)."""
        self.fill_disk()
        answers = []
        filling = threading.Thread(target=self.fill, args=(answers,))
        filling.start()
        self.addCleanup(filling.join)
        self.addCleanup(self.ended.set)
        self.host.wait(self.is_full, "the host is not ready, for want of room")
        return filling, answers

    def fill(self, answers):
        """One ask after the other, until it is told to end or the host is gone."""
        connection = self.host.connect()
        try:
            while not self.ended.is_set() and answers[-1:] in ([], [200]):
                fill = {"message": "fill", "body": {"bytes": FILL_BYTES + len(answers)}, "timeout_ms": 60_000}
                headers = {"Content-Type": "application/json"}
                connection.request("POST", "/v1/entities/register/a/ask", json.dumps(fill), headers)
                answer = connection.getresponse()
                answer.read()
                answers.append(answer.status)
        except OSError:
            pass
        finally:
            connection.close()

    def test_it_is_said_and_goes_on_where_there_is_room_again(self):
        self.assertEqual((200, {"sum": 1, "changes": 1}), self.ask("add", by=1))
        filling, answers = self.fill_until_full()
        self.assertEqual(503, self.host.get("/healthz")[0])
        before = len(answers)
        self.assertGreater(before, 10)
        self.host.says("error ", str(self.disk))
        self.assertEqual(before, len(answers), "nothing is answered that could not be written")

        self.ended.set()
        self.free_space()
        filling.join()
        self.assertEqual([200] * (before + 1), answers[: before + 1], "what waited is done")
        self.wait_ready()
        self.host.says("the journal accepts writes again")
        self.assertEqual((200, {"sum": 3, "changes": len(answers) + 2}), self.ask("add", by=2))
        self.host.kill()
        self.host.start_ready()
        self.assertEqual((200, {"sum": 3, "changes": len(answers) + 2}), self.ask("look"))

    def test_a_lane_sleeps_while_its_messages_wait(self):
        self.fill_until_full()
        self.addCleanup(self.free_space)
        self.addCleanup(self.host.begin_ask("register", "a", "look", {}).close)
        Quiet(self.host).check(1)

    def test_what_was_answered_before_outlives_a_kill_while_it_is_full(self):
        filling, answers = self.fill_until_full()
        self.host.kill()
        filling.join()
        self.free_space()
        self.host.start_ready()
        code, reply = self.ask("look")
        self.assertEqual(200, code)
        self.assertIn(reply["changes"] - len(answers), (0, 1), "the last one was under way")

    def test_a_host_that_finds_it_full_ends_and_says_what_to_do(self):
        self.assertEqual((200, {"sum": 1, "changes": 1}), self.ask("add", by=1))
        self.host.kill()
        self.fill_disk()
        self.assertNotEqual(0, self.host.start().process.wait(30))
        self.assertRegex(self.host.log(1), f"the journal in {self.disk}/journal .*restart the host")
        self.free_space()
        self.host.start_ready()
        self.assertEqual((200, {"sum": 1, "changes": 1}), self.ask("look"))


class StateStore(FullDisk):
    """Only a cache: entities go on without it, also those that were in there, and after a start."""

    def ask(self, number, message, **body):
        code, reply = self.host.ask("register", f"e{number}", message, body)
        self.assertEqual(200, code, f"{reply}\n{self.host.log()}")
        return reply["changes"]

    def is_named(self):
        code, reasons = self.host.get("/healthz?verbose")
        named = f"the state store in {self.disk / 'store'} cannot be written"
        return code == 503 and named in reasons and "No space left on device" in reasons

    def fill_until_named(self, changes):
        """What the store deletes makes room again, in which it may go on for a while."""
        numbers = itertools.count()

        def fill_one():
            number = next(numbers)
            if number % 100 == 0:
                self.fill_disk()
            changes[number % 100] = self.ask(number % 100, "fill", bytes=50_000 + number)
            return self.is_named()

        wait_until(fill_one, lambda: f"the full disk is named\n{self.host.log()}", 120, 0.005)

    def expect_changes(self, changes):
        for number, expected in enumerate(changes):
            self.assertEqual(expected, self.ask(number, "look"), f"e{number}")

    def test_entities_go_on_without_it(self):
        store = {"state_store_directory": str(self.disk / "store"), "state_store_cache_size": "8MiB"}
        policy = {"durability": "state", "shards": 8, "active_entities_max": 16}
        host = self.make_host(
            {"journal": {"lease": "100ms", **store}, "types.register": policy}
        ).start_ready()
        changes = [self.ask(number, "fill", bytes=50_000) for number in range(100)]
        self.fill_until_named(changes)
        host.says("No space left on device")
        self.expect_changes(changes)

        host.kill()
        host.start()
        host.wait(lambda: host.ask("register", "e0", "look")[0] == 200, "the host answers")
        self.expect_changes(changes)
        self.fill_until_named(changes)
        self.free_space()
        self.wait_ready()
        self.expect_changes(changes)
        self.assertEqual(0, host.stop())
        host.start_ready()
        self.assertEqual("as_left", host.status()["state_store"]["beginning"])
        self.expect_changes(changes)


class Standby(FullDisk):
    """The host b is the standby of the only shard of `register`, and the home of that of `account`."""

    def setUp(self):
        super().setUp()
        journal = {"lease": "100ms", "directory": self.enterContext(tempfile.TemporaryDirectory())}
        ports = free_ports(2)

        def member(name, port, roles, **store):
            tables = {
                "modules": [{"path": MODULE}],
                "journal": {**journal, **store},
                "types.register": {"durability": "state", "shards": 1, "standbys": 1},
                "types.account": {"durability": "events", "shards": 1, "role": "accounts"},
            }
            cluster = {**PATIENT, "roles": roles}
            return self.enterContext(Member(name, port, [f"127.0.0.1:{ports[0]}"], cluster, tables)).start()

        self.home = member("a", ports[0], [])
        self.home.wait_shards("register", {"a": 1})
        self.host = member("b", ports[1], ["accounts"], state_store_directory=str(self.disk / "store"))

    def state(self):
        shard = self.home.call("GET", "/v1/shards/register")["shards"][0]
        return [standby["state"] for standby in shard.get("standbys", [])]

    def test_it_is_named_and_its_own_shards_keep_running(self):
        self.host.wait_equal(["caught_up"], self.state, "b is a standby")
        self.fill_disk()
        filled = []

        def is_blocked():
            filled.append(f"e{len(filled)}")
            self.assertEqual(200, self.home.ask("register", filled[-1], "fill", {"bytes": FILL_BYTES})[0])
            return self.state() == ["blocked"]

        self.host.wait(is_blocked, "the standby is blocked")
        self.host.wait(lambda: "standby_behind" in self.home.get("/v1/why")[1], "the standby is named")
        self.assertEqual((200, {"sum": 1, "changes": 1}), self.host.ask("account", "a", "add", {"by": 1}))

        self.free_space()
        self.host.wait_equal(["caught_up"], self.state, "b is a standby again")
        self.assertEqual(0, self.home.stop())
        for name in filled:
            self.assertEqual((200, {"sum": 0, "changes": 1}), self.host.ask("register", name, "look"))


class DataDirectory(FullDisk):
    """Modules are copied there before they are loaded."""

    def test_modules_are_loaded_when_there_is_room(self):
        self.fill_disk()
        host = self.make_host({}, data_dir=str(self.disk / "data")).start()
        host.wait(lambda: "No space left on device" in self.reasons(), "the host says why it is not ready")
        self.assertIn(str(self.disk / "data"), self.reasons())
        self.free_space()
        self.wait_ready()
        self.assertEqual(200, host.ask("register", "a", "look")[0])

    def test_a_mount_that_maps_no_code_is_named(self):
        subprocess.run(["mount", "-o", "remount,noexec", self.disk], check=True)
        host = self.make_host({}, data_dir=str(self.disk / "data"))
        wanted = f"the mount {self.disk} has the option noexec: set node.data_dir to"
        command = [host.program, "check-config", "--config", host.folder / "shoal.toml"]
        checked = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(78, checked.returncode, checked.stderr)
        self.assertIn(wanted, checked.stderr)
        host.start()
        host.wait(lambda: wanted in self.reasons(), "the host says why it is not ready")


if __name__ == "__main__":
    MOUNTS.main_guard(unittest.main)
