"""Goal: Shoal upgrades host by host, and can go back until the version is raised. Method: real hosts change
between this build and the one of next_release.py, as docs/operations/upgrades.md describes."""

import contextlib
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from unittest import mock

import samples
import traffic  # samples has put it on the path
from broker import free_ports
from callers import Callers
from cluster_hosts import SECONDS, Cluster, shoal_host
from samples import APPLICATION, RELEASE, VERSION, SampleHost
from upgrade_case import UpgradeCase, both_versions

OLD, NEXT = shoal_host.SHOAL, os.environ["SHOAL_NEXT"]
NEXT_VERSION = str(int(VERSION) + 1)
BOTH_VERSIONS = both_versions(NEXT_VERSION)


def too_early(novelty):
    return mock.patch.dict(os.environ, SHOAL_TEST_TOO_EARLY=novelty)


class NextReleaseCase(UpgradeCase):
    old_program, new_version = OLD, NEXT_VERSION


class OfCluster(NextReleaseCase):
    def test_forward_half_back_and_forward_again_under_load(self):
        cluster, shards = self.start()
        a, b, c = cluster.hosts
        with traffic.Traffic(shards) as self.clients, Callers(cluster.hosts) as callers:
            self.clients.run_on(shards.running)
            for host, program in ((a, NEXT), (b, NEXT), (c, NEXT), (c, OLD), (b, OLD)):
                self.change(host, program)
            members = rf"(?s)(?=.* a +Up +{RELEASE}-next )(?=.* b +Up +{RELEASE} ).*version {VERSION};"
            self.assertRegex(c.shoal("cluster", "members")[1], members)
            self.raise_version(a, says=f"member b runs Shoal {RELEASE},", code=1)
            shards.kill(a)  # the old hosts take over its logs
            self.clients.run_on(shards.running)
            self.change(b, NEXT)
            self.change(c, NEXT)
            shards.pause(c, lambda _: self.raise_version(a, says="member c is unreachable", code=1))
            self.raise_version(b)
            for host in cluster.hosts:
                host.wait_equal(int(NEXT_VERSION), lambda: host.cluster()["cluster_version"], "the version")
            self.clients.run_on(shards.running)
            shards.leave(c)
            shutil.rmtree(c.folder / "data")
            self.is_too_old(c, "the journal")
            c.program = NEXT
            shards.join()
            shards.kill_coordinator()
            self.clients.run_on(shards.running)
        self.clients.check()
        for name, count in callers.counts.items():
            self.assertEqual(count, self.clients.look(name)["changes"], name)

    def test_the_coordinator_dies_in_the_middle_of_the_raise(self):
        cluster, shards = self.start()
        trigger = cluster.hosts[0].folder / "crash"
        self.enterContext(mock.patch.dict(os.environ, SHOAL_TEST_CRASH=str(trigger)))
        for host in cluster.hosts:
            host.program = NEXT
        shards.kill_all()
        trigger.touch()

        def crashed():
            shards.anyone().shoal("cluster", "raise-version", NEXT_VERSION, seconds=SECONDS)
            return next((host for host in cluster.hosts if host.process.poll() is not None), None)

        dead = shoal_host.wait_until(crashed, "the coordinator dies", SECONDS)
        other = shards.others(dead)[0]
        other.wait(lambda: "hosts cannot go back" in other.shoal("why")[1], "`why` warns", SECONDS, every=0.5)
        self.raise_version(other, says=f"not active yet: member {dead.name} is unreachable", code=1)
        self.is_too_old(dead, "the journal")
        dead.program = NEXT
        dead.start()
        shards.wait(lambda: other.cluster()["cluster_version"] == int(NEXT_VERSION), "the raise finishes")

    def test_an_old_host_that_is_waiting_to_join_exits_after_the_raise(self):
        journal = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        cluster = Cluster("abc", tables={**traffic.tables(), "journal": {"directory": journal}})
        self.addCleanup(cluster.close)
        a, b, absent = cluster.hosts
        self.assertEqual(0, a.start_ready(SECONDS).stop())
        b.seeds = [absent.address]
        b.start().wait(b.cluster, "b has checked the journal, and asks its seed", SECONDS)
        b.pause()  # or it would join a
        a.program = NEXT
        self.raise_version(a.start_ready(SECONDS))
        self.assertEqual(0, a.stop())
        b.resume()
        self.assertEqual(78, b.wait_end())
        self.assertRegex(b.log(5), f"the journal {BOTH_VERSIONS}")

    def test_a_new_cluster_without_a_journal_refuses_an_old_build(self):
        cluster = Cluster("ab", tables={"modules": [{"path": shoal_host.DURABLE_MODULE}]})
        self.addCleanup(cluster.close)
        a, b = cluster.hosts
        a.program = NEXT
        a.start_ready(SECONDS)
        self.is_too_old(b, "the cluster")


class Migration(unittest.TestCase):
    def migrate_with_a_crash(self, release, count):
        """Starts that many hosts on the release's journal. The coordinator dies after the first revision."""
        with contextlib.ExitStack() as stack:
            first = stack.enter_context(SampleHost())
            journal = str(first.folder / "journal")
            names = "bc"[: count - 1]
            others = [stack.enter_context(SampleHost(name=name, directory=journal)) for name in names]
            hosts, ports = [first, *others], free_ports(count)
            samples.unpack(release, "journal", first)
            trigger = first.folder / "crash"
            trigger.touch()
            with mock.patch.dict(os.environ, SHOAL_TEST_CRASH=str(trigger)):
                for host, port in zip(hosts, ports, strict=True):
                    if others:
                        host.join(port, ports[0])
                    host.program = NEXT
                    host.start()
            self.assertEqual(1, first.process.wait(SECONDS), first.log())
            self.assertFalse(trigger.exists())
            for host in hosts:
                host.kill()
                host.program = OLD
            for host in others:
                host.start()
            first.start_ready(SECONDS)
            for host in others:
                host.wait_ready(SECONDS)
            history = json.loads(first.get("/v1/application/history")[1])["revisions"]
            notes = [f"cluster version {samples.VERSION_MIN} is {step}" for step in ("active", "required")]
            self.assertEqual(notes, [revision["note"] for revision in history[:-1]])
            hosts[-1].check_running(release)

    def test_the_next_start_completes_a_migration_that_has_crashed(self):
        old = [release for release in samples.releases() if not samples.is_recent(release)]
        self.assertTrue(old)
        for release in old:
            for count in (1, 3):
                with self.subTest(release=release.name, hosts=count):
                    self.migrate_with_a_crash(release, count)

    def test_following_through_another_member_waits_for_the_raise(self):
        a = self.enterContext(SampleHost())
        b = self.enterContext(SampleHost(name="b", directory=str(a.folder / "journal")))
        samples.unpack(samples.FOLDER / "0.3.0", "journal", a)
        ports = free_ports(2)
        for host, port in zip((a, b), ports, strict=True):
            host.join(port, ports[0])
            host.start_ready(SECONDS)

        def polls():
            return sorted(host.get("/v1/entities/register/0/states/next") for host in (a, b))

        def is_refused_by_one():
            (at_home, _), (elsewhere, text) = polls()
            return (at_home, elsewhere) == (200, 422) and "shoal cluster raise-version 4" in text

        a.wait(is_refused_by_one, "only the entity's home serves followers", SECONDS)
        a.wait(lambda: a.shoal("cluster", "raise-version", "4")[0] == 0, "the raise", SECONDS, every=0.5)
        a.wait(lambda: [code for code, _ in polls()] == [200, 200], "both members serve them", SECONDS)


class Standalone(NextReleaseCase):
    def host(self):
        return self.enterContext(SampleHost(APPLICATION))

    def upgraded_host(self):
        host = self.host()
        host.fill()
        host.program = NEXT
        self.assertEqual({3}, host.start_ready().add("third"))
        return host

    def export(self, host):
        with mock.patch.object(shoal_host, "SHOAL", NEXT):
            host.journal("export", "--to", host.folder / "export")
        return str(host.folder / "export")

    def test_the_host_and_its_export_can_go_back_before_the_raise(self):
        host = self.upgraded_host()
        self.assertIn(f"shoal cluster raise-version {NEXT_VERSION} --dry-run", host.shoal("why")[1])
        self.raise_version(host, "--dry-run", says="can be activated")
        self.assertEqual(0, host.stop())
        restored = self.host()
        restored.journal("import", "--from", self.export(host))
        restored.check()
        host.program = OLD
        host.check()

    def test_the_raise_allows_new_keys_and_excludes_the_old_build(self):
        host = self.upgraded_host()
        modules = [dict(module) for module in APPLICATION["modules"]]
        modules[1]["config"] = {"preview": True}
        preview = {**APPLICATION, "modules": modules}
        self.assertIn(f"`shoal cluster raise-version {NEXT_VERSION}`", host.apply(preview, code=1))
        self.raise_version(host)
        self.raise_version(host)
        self.assertNotIn("raise-version", host.shoal("why")[1])
        host.apply(preview)
        self.assertEqual(0, host.shoal("app", "rollback", "1", "--yes")[0])
        self.raise_version(host, version=VERSION, says="cannot be lowered", code=1)
        self.assertEqual({4}, host.add("fourth"))
        self.assertEqual(0, host.stop())

        def claims():
            return set((host.folder / "journal/shards").rglob("*"))

        before = claims()
        self.assertTrue(before)
        self.is_too_old(host, "history")
        self.assertRegex(host.run_with_configuration("check-config")[1], BOTH_VERSIONS)
        shutil.rmtree(host.folder / "data")
        self.is_too_old(host, "the journal")
        self.assertEqual(before, claims())
        export = self.export(host)
        for command in (("export", "--to", export + "2"), ("import", "--from", export)):
            self.assertRegex(host.run_with_configuration("journal", *command)[1], BOTH_VERSIONS)
        deletion = host.run_with_configuration("journal", "delete", "_application", "--yes")
        self.assertRegex(deletion[1], BOTH_VERSIONS)
        for name in ("verify", "compact"):
            command = [OLD, "journal", name, host.folder / "journal"]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertRegex(done.stderr, BOTH_VERSIONS)
        self.assertEqual(before, claims())

    def test_a_record_that_is_written_too_early_prevents_going_back(self):
        with too_early("record"):
            host = self.upgraded_host()
        host.kill()
        host.program = OLD
        host.start().says("a record of a kind that this version does not know")


class Formats(unittest.TestCase):
    def changed(self, version):
        written = samples.formats(version, os.environ["SHOAL_NEXT_FORMATS"])
        return {name for name, _ in written.items() ^ samples.formats(VERSION).items()}

    def test_the_samples_catch_what_is_written_too_early(self):
        self.assertEqual(set(), self.changed(VERSION))
        for novelty, sample in (("record", "record.0"), ("field", "sharding.1")):
            self.assertIn(sample, self.changed(NEXT_VERSION))
            with too_early(novelty):
                self.assertEqual({sample}, self.changed(VERSION))


if __name__ == "__main__":
    unittest.main()
