"""Goal: a rehearsal finds every planted difference, crash and hang, finds nothing in equal code, and changes
nothing. Method: real hosts consume flights from the mock cluster, and rehearse rehearsed_module.cpp."""

import hashlib
import json
import os
import pathlib
import re
import select
import subprocess
import sys
import tarfile
import unittest

from tally_case import TEST_MODULES, TallyCase

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in ("cluster", "ingress")]

import oracle  # noqa: E402
from cluster_hosts import PATIENT, Cluster  # noqa: E402
from ingress_host import Credentials, Ingress  # noqa: E402
from shoal_host import AIRCRAFT_MODULE, SHOAL, aircraft, toml  # noqa: E402
from waiting import wait_until  # noqa: E402

PLACEHOLDER = b"the traits of this copy of the module aircraft".ljust(64, b".")
ROUTE = "/v1/application/rehearsals"
FIRST_DAY = 842  # flights
PLANTED = {
    "kilometres": {"difference state.distance_miles"},
    "uncounted": {"difference state.flights"},
    "initial": {"difference state.cancelled"},
    "floor": {"difference state.longest_delay_minutes"},
    "threshold": {"difference emit.alerts"},
    "key": {"difference emit.alerts.key"},
    "hours": {"difference emit.alerts.value.arr_delay"},
    "msgpack": {"difference emit.alerts.encoding"},
    "tell": {"difference tell.aircraft.flight"},
    "sink": {"difference dead_letter"},
    "admit": {"difference dead_letter"},
    "throw": {"difference dead_letter"},
    "migrated picky": {"load"},
    "migrated one-way": {"revert reverted"},
    "migrated lossy": {"difference reverted.airport"},
}


def findings(report):
    return {f"{one['kind']} {one.get('field', '')}".strip(): one for one in report["findings"]}


def counts(report):
    return {one["name"]: (one["states"], one["records"]) for one in report["types"]}


class RehearsalCase(TallyCase):
    def setUp(self):
        super().setUp()
        file = self.files / "bootstrap"
        topics = [f"--topic={name}:3" for name in ("flights", "alerts", "flights.dead-letters")]
        words = [SHOAL, "dev", "kafka", *topics, "--bootstrap-file", file]
        quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        self.broker = self.enterContext(subprocess.Popen(words, **quiet))
        self.addCleanup(self.broker.kill)
        self.bootstrap = wait_until(lambda: file.exists() and file.read_text().strip(), "the broker starts")

    def file(self, version):
        if version == "original":
            return AIRCRAFT_MODULE
        path = self.files / f"{version.replace(' ', '_')}.so"
        built = (TEST_MODULES / "rehearsed.so").read_bytes()
        self.assertIn(PLACEHOLDER, built)
        path.write_bytes(built.replace(PLACEHOLDER, version.encode().ljust(len(PLACEHOLDER), b"\0")))
        if "bundle" in version:
            with tarfile.open(path.with_suffix(".shoal"), "w") as bundle:
                bundle.add(path, "module.so")
            return bundle.name
        return str(path)

    def tables(self, version, durability="state", settings=None):
        own = {"modules": [{"path": self.file(version)}], "types.aircraft": {"durability": durability}}
        return {**aircraft(self.bootstrap), **own, "journal": {"lease": "100ms"}}

    def feed(self, flights):
        options = ["--topic=flights", "--key=tailnum", f"--bootstrap={self.bootstrap}", f"--limit={flights}"]
        subprocess.run([SHOAL, "feed", "csv", oracle.FLIGHTS, *options], check=True, capture_output=True)

    def start_fed(self, flights, **options):
        host = self.start("original", **options)
        self.feed(flights)
        host.wait_finished(flights)
        return host

    def rehearse(self, host, version, verdict, *words):
        command = ("module", "rehearse", self.file(version), "--format", "json", *words)
        code, out, err = host.shoal(*command, seconds=300)
        self.assertEqual(0 if verdict == "same" else 1, code, out + err)
        self.assertEqual(verdict, json.loads(out or "{}").get("verdict"), out + err)
        return json.loads(out)

    def assert_prints(self, host, path, code, *texts):
        exited, out, err = host.shoal("module", "rehearse", path, seconds=300)
        self.assertEqual(code, exited, out + err)
        for text in texts:
            self.assertIn(text, out + err)


class Differences(RehearsalCase):
    def test_each_planted_difference_is_found_and_nothing_changes(self):
        host = self.start_fed(FIRST_DAY)
        expected = oracle.read(limit=FIRST_DAY)

        def service():
            state = self.ask(host, "N14228", "summary", kind="aircraft")
            return state, host.source()["in_total"], host.status()["sinks"], host.get("/v1/modules")

        before = service()
        for version in ("original", "migrated"):
            report = self.rehearse(host, version, "same")
            self.assertEqual([], report["findings"])
            self.assertEqual({"aircraft": (len(expected.aircraft), FIRST_DAY)}, counts(report))
        found = {version: findings(self.rehearse(host, version, "differs")) for version in PLANTED}
        self.assertEqual(PLANTED, {version: set(names) for version, names in found.items()})
        cancelling = sum(state["cancelled"] > 0 for state in expected.aircraft.values())
        self.assertEqual(cancelling, found["uncounted"]["difference state.flights"]["entities"])
        self.assertEqual(cancelling, found["migrated picky"]["load"]["entities"])
        self.assertIn("it has cancelled flights", found["migrated picky"]["load"]["message"])
        key = found["key"]["difference emit.alerts.key"]
        self.assertEqual((key["entity"], key["record"]["value"]["dest"]), (key["old"], key["new"]))
        self.assertEqual(before, service())

    def test_a_crash_an_exit_and_a_hang_name_the_entity_and_the_record(self):
        host = self.start_fed(1, durability="none")
        for version, kind, reason, *words in (
            ("abort", "crash", "by SIGABRT (last output: the last words)"),
            ("exit", "crash", "with exit code 0"),
            ("hang", "hang", "within 5000 ms", "--turn-timeout=5s"),
        ):
            found = findings(self.rehearse(host, version, "differs", *words))[f"{kind} new"]
            self.assertEqual(("N14228", 0), (found["entity"], found["record"]["offset"]))
            self.assertIn(reason, found["message"])
        self.assert_prints(host, self.file("abort"), 1, "a crash", "N14228", "offset 0", '"dest":"IAH"')
        self.assert_prints(host, self.file("migrated fatal"), 1, "N14228", "while it loaded")
        self.assert_prints(host, self.file("bad-init"), 1, "loading both versions", "SIGABRT", "incomplete")
        self.assert_prints(host, self.file("kilometres"), 1, "state.distance_miles differs (1 entity)")
        self.rehearse(host, "kilometres", "same", "--ignore", "state")
        self.rehearse(host, "kilometres", "differs", "--ignore", "state.distance")
        self.rehearse(host, "migrated one-way", "same", "--ignore", "reverted")

    def test_all_kinds_of_types_in_a_cluster_through_the_ingress(self):
        tables = self.tables("fleet")
        tables["journal"]["directory"] = str(self.files / "journal")
        tables["sharding"] = {"quiet_period": "0s", "cooldown": "0s", "plan_interval": "100ms"}
        tables["types.logbook"] = {"durability": "events", "reads": ["airport"], "passivate_after": "1s"}
        tables["types.airport"] = {"durability": "state", "replicated": True, "shards": 3}
        tables["types.archive"] = {"shards": 3}
        tables["types.loader"] = {"durability": "none"}
        tables["types.stamper"] = {"workers": "partitions"}
        for name in ("logbook", "stamper"):
            tables["sources"].append({**tables["sources"][0], "name": name, "type": name})
        cluster = Cluster("abc", cluster=PATIENT, tables=tables, accept_modules=True)
        self.addCleanup(cluster.close)
        a, b, c = cluster.hosts
        credentials = self.enterContext(Credentials())
        monitor = credentials.add_token("dashboard", "monitor")
        ingress = Ingress(credentials, drain_period="0s")
        self.edit_configuration(c, "[journal]", toml({"ingress": ingress.table}) + "[journal]")
        cluster.start().wait_up()
        for name in ("aircraft", "logbook", "airport", "stamper"):
            a.wait_shards(name, dict.fromkeys("abc", 1))
        self.assertEqual(204, a.ask("airport", "IAH", "fee", {"amount": 7})[0])
        self.feed(30)

        def total(part, field, name=None):
            listed = [one for host in cluster.hosts for one in host.status()[part]]
            return sum(one[field] for one in listed if name is None or one["name"] == name)

        a.wait_equal(90, lambda: total("sources", "done_total"), "the finished records")
        a.wait_equal(3, lambda: total("replicas", "entities"), "the copies of the airport")
        a.wait_equal(0, lambda: total("types", "entities", "logbook"), "the active logbooks")
        report = self.rehearse(b, "fleet", "same")
        wanted = {"aircraft": (30, 30), "logbook": (30, 30), "airport": (1, 0), "stamper": (3, 30)}
        self.assertEqual(wanted, counts(report))
        self.assertEqual({"unstable emit.alerts.value.system_clock"}, set(findings(report)))
        self.assertIn("type archive was skipped: it is blocking", " ".join(report["notes"]))
        self.assertEqual((6, 6), counts(self.rehearse(a, "fleet", "same", "--entities=6"))["aircraft"])
        dropped = self.rehearse(a, "original", "differs")["findings"]
        self.assertEqual("airport archive loader logbook stamper", " ".join(one["type"] for one in dropped))

        def remotely(token):
            options = ["--url", ingress.url, "--ca-file", credentials.certificate_file, "--format=json"]
            command = [SHOAL, "module", "rehearse", self.file("fleet twice"), *options]
            variables = {**os.environ, "SHOAL_TOKEN": token}
            return subprocess.run(command, env=variables, capture_output=True, text=True, check=False)

        self.assertIn("HTTP 403", remotely(monitor).stderr)
        found = findings(json.loads(remotely(credentials.admin).stdout))
        for field, values in {
            "row.value": (2, 3),
            "event.paid.amount": (7, 14),
            "tell.archive.fee.body.amount": (7, 14),
            "timer.delay_ms": (3_600_000, 7_200_000),
        }.items():
            self.assertEqual(values, tuple(found[f"difference {field}"][side] for side in ("old", "new")))
        self.assertIn("difference state.fees", found)
        self.assertEqual(0, total("types", "entities", "logbook"))


class Limits(RehearsalCase):
    def endless_request(self, name):
        """The version "hang" must have been uploaded."""
        sha256 = hashlib.sha256(pathlib.Path(self.file("hang")).read_bytes()).hexdigest()
        return {"id": name, "sha256": sha256, "turn_timeout_ms": 3_600_000}

    def test_nothing_to_compare_and_refusals(self):
        host = self.start("original")
        self.assert_prints(host, AIRCRAFT_MODULE, 1, "nothing could be compared")
        self.assert_prints(host, TallyCase.file(self, "1"), 1, "no version of module tally is running")
        self.load(host, "2", "--share", "50")
        self.assert_prints(host, AIRCRAFT_MODULE, 1, "runs two generations")
        closed = self.start("original", accept_modules=False)
        self.assert_prints(closed, AIRCRAFT_MODULE, 1, "node.accept_modules")
        request = {"id": "1", "sha256": "0" * 64}
        closed.wait(lambda: "node.accept_modules" in closed.request("POST", ROUTE, request)[1], "the refusal")

    def test_a_bundle_that_a_blocking_worker_makes_ready(self):
        tables = self.tables("fleet bundle")
        tables["types.logbook"] = {"durability": "events", "shards": 1}
        tables["types.airport"] = {"durability": "state", "replicated": True, "shards": 1}
        tables["types.loader"] = {"local": True, "workers": 1, "reads": ["airport"]}
        tables["types.loader"]["change_message"] = "change"
        tables["types.archive"] = {"durability": "none"}
        host = self.start_fed(30, tables=tables)
        self.assertEqual(204, host.ask("airport", "IAH", "fee", {"amount": 7})[0])
        host.wait_equal(1, lambda: host.status()["replicas"][0]["entities"], "the copies of the airport")
        self.rehearse(host, "fleet bundle", "same")
        new = "fleet bundle model kilometres"
        self.assertRegex(self.rehearse(host, new, "incomplete")["errors"][0], "no fee.*--start-workers")
        report = self.rehearse(host, new, "differs", "--start-workers", "loader")
        self.assertEqual({"difference state.distance_miles"}, set(findings(report)))

    def test_stored_states_are_compared_without_a_broker(self):
        tables = self.tables("original")
        tables["types.aircraft"]["passivate_after"] = "1s"
        host = self.start_fed(30, tables=tables)
        host.wait_equal(0, lambda: host.status()["types"][0]["entities"], "the active aircraft")
        self.restart(host)
        self.broker.kill()
        self.assertIn("topic flights", self.rehearse(host, "original", "incomplete")["errors"][0])
        report = self.rehearse(host, "migrated lossy", "differs", "--records=0")
        self.assertEqual(30, findings(report)["difference reverted.airport"]["entities"])

    def test_the_other_entities_are_compared_after_a_crash_of_the_running_version(self):
        host = self.start_fed(30)
        self.load(host, "abort")
        found = findings(self.rehearse(host, "kilometres", "differs"))
        self.assertEqual("N14228", found["crash old"]["entity"])
        self.assertEqual(29, found["difference state.distance_miles"]["entities"])

    def test_memory_and_waiting_rehearsals_are_bounded_and_do_not_delay_a_shutdown(self):
        host = self.start_fed(1, memory_limit="1GiB")
        self.assert_prints(host, self.file("hoard"), 1, "N14228", "half of the host's free memory")
        self.rehearse(host, "hang", "differs", "--turn-timeout=1s")

        def start(name):
            return host.request("POST", ROUTE, self.endless_request(name))

        self.assertEqual([200] * 4 + [503], [start(name)[0] for name in "abcde"])
        host.wait(lambda: '"sampled":1' in start("e")[1], "the abandoned ones are cancelled", 180, every=0.5)
        self.assertEqual(0, host.stop(), host.log())

    def test_a_hung_child_ends_with_its_host(self):
        host = self.start_fed(30)
        self.rehearse(host, "hang", "differs", "--turn-timeout=1s")
        request = self.endless_request("a")
        host.wait(lambda: re.search('"states":[1-9]', host.request("POST", ROUTE, request)[1]), "it runs")
        children = pathlib.Path(f"/proc/{host.process.pid}/task").glob("*/children")
        child = os.pidfd_open(int("".join(of_thread.read_text() for of_thread in children)))
        self.addCleanup(os.close, child)
        host.kill()
        self.assertEqual([child], select.select([child], [], [], 60)[0])

    def test_a_member_that_does_not_answer_is_named(self):
        tables = self.tables("original", "none")
        without_downing = {"downing_stable_after": "10m"}
        cluster = Cluster("ab", cluster=without_downing, tables=tables, accept_modules=True)
        self.addCleanup(cluster.close)
        a, b = cluster.start().wait_up().hosts
        b.pause()
        self.assertIn("host b", self.rehearse(a, "original", "incomplete")["errors"][0])


if __name__ == "__main__":
    unittest.main()
