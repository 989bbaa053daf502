"""Goal: however a release arrives, each change of stored data ends with the right values or with a refusal.
Method: a module has one type for each change, in three releases (see changes_module.cpp). Each test takes
one way in: the careless release must be refused for every type, and the careful one must have every sum."""

import concurrent.futures
import contextlib
import http.client
import itertools
import json
import pathlib
import random
import re
import shutil
import sys
import tempfile
import threading

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TESTS / "kafka"), str(TESTS / "process" / "cluster")]

import shoal_host  # noqa: E402
from cluster_hosts import PATIENT, Cluster  # noqa: E402
from waiting import wait_until  # noqa: E402

ORIGINAL, CARELESS, CAREFUL = 1, 2, 3
CHANGES = {
    *("renamed_field", "new_field", "field_type", "enumerators", "element_field", "reminder_payload"),
    *("key_type", "row_field", "row_type", "collection_name", "collection_kind", "new_row_field"),
    "list_to_set",
}
EVENTS = {"event_field"}  # a replacement converts them, so it needs no consent
IDS = ("a", "b", "c")


def consents_in(text):
    return sorted(set(re.findall(r"stored-data=\w+\.\w+:[0-9a-f]{8}", text)))


def refused_in(text):
    return {re.match(r"stored-data=(\w+)", consent)[1] for consent in consents_in(text)}


class Releases:
    """A mixin for a TestCase that has `files`, by release, and `changes`, which are the module's types."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-changes-")))
        self.sums = dict.fromkeys(self.changes, 0)
        self.numbers = itertools.count()

    def journal(self):
        """The tables of a new journal."""
        return {"journal": {"lease": "100ms", "directory": str(self.folder / f"log{next(self.numbers)}")}}

    def application(self, path):
        def settings(name):
            return {"durability": "events" if name in EVENTS else "state", "shards": 1}

        return {"modules": [{"path": str(path)}], **{f"types.{one}": settings(one) for one in self.changes}}

    def install(self, release):
        """Replaces the module's file, as a new image does."""
        path = self.folder / pathlib.Path(self.files[ORIGINAL]).name
        path.unlink(missing_ok=True)
        return shutil.copy(self.files[release], path)

    def make_host(self, release=ORIGINAL, journal=None, **node):
        tables = self.application(self.install(release)) | (journal or self.journal())
        return self.enterContext(shoal_host.Host(tables, **node))

    def start(self, **node):
        host = self.make_host(**node).start_ready()
        self.add(host)
        return host

    def add(self, host, unreadable=()):
        for name in sorted(self.changes - set(unreadable)):
            self.sums[name] += 100
            for entity in IDS:
                ask = name, entity, "add", {"amount": 100}
                answer = host.wait(lambda ask=ask: (one := host.ask(*ask))[0] != 503 and one, "an answer")
                self.assertEqual((200, self.sums[name]), answer, name)

    def shoal(self, host, *words, code=0):
        exited, out, err = host.shoal(*words, seconds=240)
        self.assertEqual(code, exited, f"{words}: {out}{err}\n{host.log()}")
        return out + err

    def offline(self, host, *words):
        exited, text = host.run_with_configuration(*words)
        self.assertEqual(0, exited, text)

    def restart(self, host, release):
        if host.process and host.process.poll() is None:
            self.assertEqual(0, host.stop())
        self.install(release)
        return host.start()

    def refusal(self, host):
        """Waits until the host is unready because of its module, and returns the cause."""
        host.wait(lambda: consents_in(host.get("/healthz?verbose")[1]), "the module is refused")
        status, text = host.get("/healthz?verbose")
        self.assertEqual(503, status)
        return text

    def refuses_then_serves(self, host):
        self.assertEqual(self.changes, refused_in(self.refusal(self.restart(host, CARELESS))))
        self.assertEqual(503, host.ask("renamed_field", "a", "add", {"amount": 1})[0])
        self.assertIn("would misread", host.shoal("why")[1])
        self.add(self.restart(host, CAREFUL))

    def imported(self, host, *options):
        self.assertEqual(0, host.stop())
        export = str(self.folder / "export")
        self.offline(host, "journal", "export", "--to", export)
        restored = self.make_host()
        self.offline(restored, "journal", "import", "--from", export, *options)
        return restored


class InEachJournal(Releases):
    def test_a_start_with_another_file_and_an_empty_data_directory(self):
        journal = self.journal()
        first = self.start(journal=journal)
        self.assertEqual(0, first.stop())
        self.refuses_then_serves(self.make_host(journal=journal))

    def test_an_import_without_the_application(self):
        self.refuses_then_serves(self.imported(self.start(), "--without-application"))

    def test_a_deleted_log_has_no_shapes(self):
        host = self.start()
        self.assertEqual(0, host.stop())
        self.offline(host, "journal", "delete", "key_type", "--yes")
        self.assertEqual(self.changes - {"key_type"}, refused_in(self.refusal(self.restart(host, CARELESS))))


class WaysIn(InEachJournal):
    def test_a_hot_load_and_its_rollback(self):
        host = self.start(accept_modules=True)
        refusal = self.shoal(host, "module", "load", self.files[CARELESS], code=1)
        self.assertEqual(self.changes - EVENTS, refused_in(refusal))
        self.add(host)
        self.shoal(host, "module", "load", self.files[CAREFUL])
        self.add(host)
        self.shoal(host, "module", "rollback", "changes")
        self.add(host)
        host.kill()
        self.add(host.start_ready())

    def test_an_apply(self):
        host = self.start(accept_modules=True)
        refusal = host.apply(self.application(self.files[CARELESS]), code=1)
        self.assertEqual(self.changes - EVENTS, refused_in(refusal))
        self.add(host)
        host.apply(self.application(self.files[CAREFUL]))
        self.add(host)

    def test_a_rollback_to_a_release_that_never_met_the_data(self):
        host = self.make_host(CARELESS, accept_modules=True).start_ready()
        self.shoal(host, "module", "load", self.files[ORIGINAL], "--allow=stored-data", "--allow=one-way")
        self.add(host)
        refusal = self.shoal(host, "module", "rollback", "changes", code=1)
        self.assertEqual(self.changes - EVENTS, refused_in(refusal))
        self.add(host)

    def test_a_start_that_uploads_its_file(self):
        blanket = {"application": {"allow": ["stored-data"]}}
        host = self.start(journal=self.journal() | blanket, accept_modules=True)
        self.refuses_then_serves(host)
        self.assertIn("shoal app rollback --yes", self.refusal(self.restart(host, CARELESS)))
        self.shoal(host, "app", "rollback", "--yes")
        self.add(host)

    def test_an_import(self):
        self.refuses_then_serves(self.imported(self.start()))

    def test_an_old_image_and_its_consent(self):
        host = self.start()
        self.add(self.restart(host, CAREFUL))
        (consent,) = consents_in(self.refusal(self.restart(host, ORIGINAL)))
        self.assertEqual({"field_type"}, refused_in(consent))  # unlike a row, a state has only one version
        with open(host.folder / "shoal.toml", "a", encoding="utf-8") as file:
            file.write(shoal_host.toml({"application": {"allow": [consent, "stored-data"]}}))
        self.add(self.restart(host, ORIGINAL), unreadable={"field_type"})
        self.assertEqual(self.changes, refused_in(self.refusal(self.restart(host, CARELESS))))

    def test_a_journal_that_has_lost_its_shapes(self):
        host = self.start()
        self.assertEqual(0, host.stop())
        self.offline(host, "journal", "delete", "_application", "--yes")
        self.refuses_then_serves(host)

    def test_a_check(self):
        host = self.start()
        export = str(self.folder / "export")
        self.offline(host, "journal", "export", "--to", export)
        for place in ("cluster", export):
            report = self.shoal(host, "module", "check", self.files[CARELESS], "--against", place, code=1)
            self.assertEqual(self.changes, refused_in(report))
            self.shoal(host, "module", "check", self.files[CAREFUL], "--against", place)

    @contextlib.contextmanager
    def calls(self, hosts):
        """Clients retry as the manual says, at any host, and each reply must have the sum of their calls."""
        ended = threading.Event()

        def attempt(name, number):
            headers = {"Content-Type": "application/json", "Idempotency-Key": str(number)}
            connection = random.choice(hosts).connect()
            with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(connection):
                connection.request("POST", f"/v1/call/{name}/caller/add", '{"amount": 1}', headers)
                response = connection.getresponse()
                return response.status not in (409, 502, 503, 504) and (response.status, json.load(response))

        def call(name):
            for number in itertools.count(1):
                reply = wait_until(lambda one=number: attempt(name, one), f"{name} replies", 240)
                self.assertEqual((200, number), reply, name)
                if ended.wait(0.1):
                    return

        with concurrent.futures.ThreadPoolExecutor(len(self.changes)) as pool:
            clients = [pool.submit(call, name) for name in self.changes]
            try:
                yield
            finally:
                ended.set()
        for client in clients:
            client.result()

    def test_a_rolling_restart_halts_at_its_first_host(self):
        sharding = {"sharding": {"quiet_period": "0s", "cooldown": "0s", "plan_interval": "100ms"}}
        tables = self.application(self.install(ORIGINAL)) | self.journal() | sharding
        cluster = Cluster("abc", seeds=3, cluster=PATIENT, tables=tables)
        self.addCleanup(cluster.close)
        first, second, third = cluster.start().wait_up().hosts
        self.add(second)
        with self.calls(cluster.hosts):
            self.assertEqual(self.changes, refused_in(self.refusal(self.restart(first, CARELESS))))
            self.add(second)
            self.add(third)
            for host in cluster.hosts:
                self.restart(host, CAREFUL)
                cluster.wait_up()
                self.add(host)
