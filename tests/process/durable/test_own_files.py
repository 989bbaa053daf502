"""Goal: a host never takes an unreadable or damaged file of its own for a missing one, and the way out that
it names works. Method: real hosts fill their data directories. Each file found there is then spoiled in turn,
in several ways, before a start."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / at) for at in ("kafka", "process/cluster")]

from cluster_hosts import Cluster  # noqa: E402
from shoal_host import DURABLE_MODULE, SHOAL, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

# Any file or folder that is not listed here must make the host refuse to start.
WARNED = {"crashes", "crashed-modules"}
REBUILT = {"modules", "state-store", "management.token"}  # the host may replace these silently
SKIPPED = {"journal"}  # damage affects single shards: see test_missing_data.py


def make_unreadable(file):
    """Permissions would not stop root."""
    file.unlink()
    file.symlink_to(file.name)


def overwrite(file):
    file.write_bytes(b"\xff\x00garbage\n" * 3)


def truncate(file):
    file.write_bytes(file.read_bytes()[:-1])


class OwnFiles(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-own-files-")))

    def start_broker(self):
        file = self.folder / "bootstrap"
        words = [SHOAL, "dev", "kafka", "--topic", "rows:2", "--bootstrap-file", str(file)]
        broker = self.enterContext(subprocess.Popen(words, stdout=subprocess.DEVNULL))
        self.addCleanup(broker.kill)
        return wait_until(lambda: file.exists() and file.read_text().strip(), "the broker starts")

    def starts(self, host, is_serving):
        """Starts the host with an empty log. Returns whether it serves, rather than exits."""

        def has_decided():
            try:
                return host.process.poll() is not None or is_serving()
            except OSError:
                return False

        host.kill()
        host.log_path.write_text("")
        host.start()
        wait_until(has_decided, lambda: f"the host serves or exits\n{host.last_answer}\n{host.log()}")
        return host.process.poll() is None

    def expect_noticed(self, host, file, kind, is_serving):
        is_running = self.starts(host, is_serving)
        if kind in WARNED:
            self.assertTrue(is_running, host.log())
            host.says("warn", str(file))
            return
        if kind in REBUILT:
            if is_running:
                return
            host.says(str(file), "remove the directory")
            shutil.rmtree(file.parent)
        else:
            self.assertFalse(is_running, f"the host has started\n{host.log()}")
            self.assertEqual(78, host.process.returncode, host.log())
            host.says(str(file), "remove")
            file.unlink()
        self.assertTrue(self.starts(host, is_serving), host.log())

    def spoil_each_file(self, host, expected, is_serving):
        """`expected` only guards against a host that has not written what the test is about."""
        data, saved = host.folder / "data", self.folder / "saved"
        host.kill()
        shutil.copytree(data, saved)
        names = sorted(file.relative_to(saved) for file in saved.rglob("*") if file.is_file())
        self.assertLessEqual(expected, {name.parts[0] for name in names})
        for name in names:
            kind = name.parts[0]
            ways = [make_unreadable] + [overwrite] * (kind != "lock")
            ways += [truncate] * ((saved / name).stat().st_size > 0 and kind not in REBUILT)
            for spoil in ways if kind not in SKIPPED else []:
                with self.subTest(file=str(name), how=spoil.__name__):
                    host.kill()
                    shutil.rmtree(data)
                    shutil.copytree(saved, data)
                    spoil(data / name)
                    self.expect_noticed(host, data / name, kind, is_serving)

    def test_a_standalone_host_with_a_journal_and_a_paused_source(self):
        source = {"name": "rows", "topics": ["rows"], "type": "account", "message": "add", "offsets": "none"}
        tables = {
            "kafka": {"bootstrap_servers": self.start_broker()},
            "journal": {"lease": "100ms"},
            "modules": [{"path": DURABLE_MODULE}],
            "types.register": {"durability": "state", "shards": 1},
            "sources": [{**source, "start": "earliest", "dead_letter_topic": ""}],
        }
        host = self.enterContext(Host(tables)).start_ready()
        self.assertEqual(200, host.ask("register", "a", "add", {"by": 5})[0])
        for words in (("pause", "rows"), ("seek", "rows", "--to", "latest", "--yes")):
            code, out, err = host.shoal("source", *words)
            self.assertEqual(0, code, out + err)
        self.assertEqual(0, host.stop())

        def has_its_state():
            is_ready = host.get("/readyz")[0] == 200
            return is_ready and host.ask("register", "a", "look") == (200, {"sum": 5, "changes": 1})

        # A temporary file of release 0.2, or one that an operator has moved aside, is not the host's own.
        stray = host.folder / "data/seek-rows.new"
        overwrite(stray)
        self.assertTrue(self.starts(host, has_its_state), host.log())
        self.assertEqual(0, host.stop())
        stray.unlink()

        expected = {"deployments", "journal-memory", "lock", "paused-sources", "revisions", "seek-rows"}
        self.spoil_each_file(host, expected | WARNED | REBUILT, has_its_state)

    def test_a_standalone_host_that_waits_for_its_journal_in_kafka(self):
        tables = {"kafka": {"bootstrap_servers": "127.0.0.1:1"}, "journal": {"log": "kafka", "mode": "on"}}
        tables["journal"]["state_store"] = "memory"
        host = self.enterContext(Host(tables))

        def is_live():
            return host.get("/livez")[0] == 200

        self.assertTrue(self.starts(host, is_live), host.log())
        self.spoil_each_file(host, {"id"}, is_live)

    def test_a_member_of_a_cluster_without_a_journal(self):
        cluster = Cluster("a")
        self.addCleanup(cluster.close)
        (host,) = cluster.start().wait_up().hosts
        host.wait((host.folder / "data/members").exists, "the host has recorded the members")
        self.spoil_each_file(host, {"members"}, lambda: host.get("/readyz")[0] == 200)


if __name__ == "__main__":
    unittest.main()
