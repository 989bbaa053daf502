"""Goal: a journal that is another one, empty or shorter is never taken for the truth, and each way out that
the refusal names works. Method: real hosts whose journal is replaced or damaged between two starts."""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / at) for at in ("kafka", "process/cluster")]

from cluster_hosts import PATIENT, Cluster  # noqa: E402
from shoal_host import BANK_MODULE, DURABLE_MODULE, SHOAL, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

IDS = [f"id{number}" for number in range(16)]
WAYS_OUT = ("journal.directory", "shoal journal import", "shoal journal accept")


class JournalCase(unittest.TestCase):
    def setUp(self):
        self.files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-")))
        self.journal = self.files / "journal"

    def journal_tables(self):
        return {"journal": {"directory": str(self.journal), "lease": "100ms"}}

    def tables(self):
        types = {"types.register": {"durability": "state", "shards": 4}}
        return {**self.journal_tables(), "modules": [{"path": DURABLE_MODULE}], **types}

    def host(self, **node):
        return self.enterContext(Host(self.tables(), **node))

    def add(self, host, count, ids=IDS):
        for entity in ids:
            code, reply = host.ask("register", entity, "add", {"by": 1})
            self.assertEqual((200, count), (code, reply.get("changes")), f"{reply}\n{host.log()}")

    def run_once(self, host, count):
        self.add(host.start_ready(), count)
        self.assertEqual(0, host.stop())

    def command(self, host, *words):
        code, output = host.run_with_configuration("journal", *words)
        self.assertEqual(0, code, output)

    def expect_no_export(self, host, *words):
        code, output = host.run_with_configuration("journal", "export", "--to", str(self.files / "refused"))
        self.assertEqual(1, code, output)
        for word in words:
            self.assertIn(word, output)
        self.assertEqual([], list(self.files.glob("refused/*")))

    def expect_exit(self, host, *words):
        self.assertEqual(78, host.start().process.wait(60), host.log())
        host.says(*words)

    def expect_why(self, host, *words):
        def why():
            return " ".join(host.shoal("why")[1].split())

        host.wait(lambda: all(word in why() for word in words), lambda: f"{words} in {why()}", every=0.2)

    def counts(self, host):
        """Each entity's count, or None if it does not answer."""
        ask = {"message": "look", "body": {}, "timeout_ms": 300}
        answers = (host.request("POST", f"/v1/entities/register/{entity}/ask", ask) for entity in IDS)
        return [json.loads(text)["changes"] if code == 200 else None for code, text in answers]


class AnotherJournal(JournalCase):
    def elsewhere(self):
        return mock.patch.dict(os.environ, SHOAL_JOURNAL__DIRECTORY=str(self.files / "typo"))

    def expect_refused(self, host):
        self.expect_exit(host, "is empty or another one", str(self.journal), *WAYS_OUT)
        self.assertFalse((self.files / "typo").exists())

    def test_a_wrong_setting_is_corrected(self):
        host = self.host()
        self.add(host.start_ready(), 1)
        memory = host.folder / "data/journal-memory"
        wait_until(lambda: memory.exists() and "register" in memory.read_text(), "the host remembers")
        host.kill()
        with self.elsewhere():
            self.expect_refused(host)
        self.run_once(host, 2)

    def test_a_backup_is_imported(self):
        host = self.host()
        self.run_once(host, 1)
        self.command(host, "export", "--to", str(self.files / "export"))
        self.run_once(host, 2)
        with self.elsewhere():
            self.expect_refused(host)
            self.command(host, "import", "--from", str(self.files / "export"))
            self.run_once(host, 2)
        self.assertIn("is empty or another one", self.refusal_of(host))

    def test_the_consent_of_another_cluster_does_not_count(self):
        host = self.host()
        self.run_once(host, 1)
        with self.elsewhere():
            with mock.patch.dict(os.environ, SHOAL_CLUSTER__NAME="staging"):
                self.command(host, "accept", "--yes")
            self.assertIn("is empty or another one", self.refusal_of(host))
        self.run_once(host, 2)

    def refusal_of(self, host):
        self.expect_exit(host, "journal")
        return host.log()

    def test_the_loss_is_accepted(self):
        host = self.host()
        self.run_once(host, 1)
        with self.elsewhere():
            self.command(host, "accept")
            self.expect_refused(host)
            self.command(host, "accept", "--yes")
            self.run_once(host, 1)
            self.run_once(host, 2)


class ShorterLog(JournalCase):
    def verify(self, host):
        words = ("journal", "verify", str(self.journal), "--data-dir", str(host.folder / "data"))
        return subprocess.run([host.program, *words], capture_output=True, check=False).returncode

    def test_only_the_shard_with_a_lost_claim_stays_closed(self):
        host = self.host()
        self.run_once(host, 1)
        self.assertEqual(0, self.verify(host))
        (claim,) = (self.journal / "shards/register/0").iterdir()
        content = claim.read_bytes()
        claim.unlink()
        self.assertEqual(1, self.verify(host))
        self.expect_why(host.start(), "shard 0", "has lost data", *WAYS_OUT)
        host.wait_equal({None, 1}, lambda: set(self.counts(host)), "the counts")
        self.assertEqual(0, host.status()["state_store"]["rebuilds_total"])
        self.assertEqual(0, host.stop())
        claim.write_bytes(content)
        self.run_once(host, 2)

    def test_an_older_copy_is_exported_only_once_the_loss_is_accepted(self):
        host = self.host()
        self.run_once(host, 1)
        shutil.copytree(self.journal, self.files / "copy")
        self.run_once(host, 2)
        shutil.rmtree(self.journal)
        (self.files / "copy").rename(self.journal)
        self.expect_no_export(host, "shard 0: the log register has lost data", *WAYS_OUT)
        self.command(host, "accept", "register", "--yes")
        self.command(host, "export", "--to", str(self.files / "export"))

    def test_an_export_needs_no_data_directory_to_miss_a_type(self):
        self.run_once(self.host(), 1)
        shutil.rmtree(self.journal / "shards/register")
        other = self.host()
        self.expect_no_export(other, "the log register has lost data")
        shutil.rmtree(self.journal / "memories")
        code, output = other.run_with_configuration("journal", "export", "--to", str(self.files / "export"))
        self.assertEqual((0, True), (code, "cannot tell whether the journal has lost" in output), output)

    def test_a_copy_that_lacks_a_claim_or_a_type_fails_by_itself(self):
        self.run_once(self.host(), 1)
        for number, missing in enumerate((None, "register/0/*", "register", "_application")):
            copy = pathlib.Path(shutil.copytree(self.journal, self.files / f"copy{number}"))
            for path in (copy / "shards").glob(missing) if missing else ():
                shutil.rmtree(path) if path.is_dir() else path.unlink()
            done = subprocess.run([SHOAL, "journal", "verify", copy], capture_output=True, check=False)
            is_named = (missing or "register").split("/")[0].encode() in done.stderr
            self.assertEqual((bool(missing),) * 2, (done.returncode, is_named), done)

    def test_tells_arrive_after_their_sender_has_lost_records(self):
        types = {f"types.{name}": {"durability": "state", "shards": 1} for name in ("chest", "purse")}
        types["types.purse"]["durability"] = "events"
        tables = {**self.journal_tables(), "modules": [{"path": BANK_MODULE}], **types}
        host = self.enterContext(Host(tables))

        def send(times, total):
            order = {"type": "purse", "id": "b", "coins": 1, "times": times}
            self.assertEqual(200, host.start_ready().ask("chest", "a", "send", order)[0])
            host.wait_equal(total, lambda: host.ask("purse", "b", "look")[1]["got"], "the tells")
            self.assertEqual(0, host.stop())

        send(2, 2)
        shard = self.journal / "shards/chest/0"
        claims = set(shard.iterdir())
        send(5, 7)
        for claim in set(shard.iterdir()) - claims:
            claim.unlink()
        self.command(host, "accept", "chest", "--yes")
        send(3, 10)
        send(1, 11)

    def test_a_member_knows_what_another_one_has_committed(self):
        sharding = {"sharding": {"quiet_period": "100ms", "cooldown": "0s"}}
        cluster = Cluster("ab", cluster={**PATIENT, "members_min": 2}, tables=self.tables() | sharding)
        self.addCleanup(cluster.close)
        a, b = cluster.hosts

        def run(count):
            cluster.start().wait_up()
            self.add(a, count)
            self.assertEqual([0, 0], [b.stop(), a.stop()])

        run(1)
        shutil.copytree(self.journal, self.files / "copy")
        run(2)
        shutil.rmtree(self.journal)
        (self.files / "copy").rename(self.journal)
        (b.folder / "data/journal-memory").unlink()
        cluster.start()
        b.says("has lost data")
        self.assertEqual({None}, set(self.counts(a)))
        a.kill()
        b.kill()
        self.command(a, "accept", "register", "--yes")
        run(2)

    def test_a_lost_revision_is_refused(self):
        host = self.host(accept_modules=True)
        self.run_once(host, 1)
        shutil.copytree(self.journal, self.files / "copy")
        application = {"modules": [{"path": DURABLE_MODULE}]}
        application["types.register"] = {"durability": "state", "shards": 4, "passivate_after": "1h"}
        host.start_ready().apply(application)
        self.assertEqual(0, host.stop())
        shutil.rmtree(self.journal)
        (self.files / "copy").rename(self.journal)
        self.expect_exit(host, "ends at revision 1", "revision 2", *WAYS_OUT)
        self.expect_no_export(host, "ends at revision 1")
        self.command(host, "accept", "--yes")
        self.run_once(host, 2)

    def test_a_truncated_copy_is_damaged(self):
        host = self.host()
        self.run_once(host, 1)
        for segment in (self.journal / "data").iterdir():
            at = segment.read_bytes().find(IDS[-1].encode())
            if at >= 0:
                os.truncate(segment, at)
        words = [host.program, "journal", "verify", self.journal]
        verdict = subprocess.run(words, capture_output=True, check=False)
        self.assertEqual((1, True), (verdict.returncode, b"is damaged at byte" in verdict.stderr))

    def test_a_damaged_segment_closes_only_the_shards_in_it(self):
        host = self.host().start_ready()
        self.add(host, 1)
        self.assertEqual(200, host.ask("register", IDS[0], "fill", {"bytes": 10_000})[0])
        self.assertEqual(0, host.stop())
        for segment in (self.journal / "data").iterdir():
            at = segment.read_bytes().find(b"x" * 10_000)
            if at >= 0:
                with segment.open("r+b") as file:
                    file.seek(at)
                    file.write(b"y")
        self.assertEqual(1, self.verify(host))
        self.expect_why(host.start(), "1 shards", "is damaged at byte")
        counts = self.counts(host)
        self.assertEqual((None, {None, 1}), (counts[0], set(counts)))


if __name__ == "__main__":
    unittest.main()
