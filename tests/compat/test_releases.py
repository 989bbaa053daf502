"""Goal: this build opens what every release has stored. It also loads the previous release's modules, and
writes that release's formats while its version is active. Method: the frozen samples in releases/."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest

import samples
from samples import SampleHost


def abi_in(include):
    """Returns the ABI revision, and the tokens of each header without its comments."""
    texts = {path.name: path.read_text("utf-8") for path in (include / "shoal/abi").glob("*.h")}
    revision = re.search(r"#define SHOAL_ABI UINT32_C\((\d+)\)", texts["module.h"])[1]
    code = {name: re.sub(r"(?s)/\*.*?\*/", " ", text) for name, text in texts.items()}
    return revision, {(name, tuple(re.findall(r"\w+|\S", text))) for name, text in code.items()}


def struct_sizes_in(include):
    """Returns the size of each ABI struct by its name, according to the C compiler."""
    headers = list((include / "shoal/abi").glob("*.h"))
    names = re.findall(r"\n\} (shoal_\w+);", "".join(path.read_text("utf-8") for path in headers))
    source = "".join(f'#include "{path}"\n' for path in ["stdio.h", *headers])
    source += "int main(void) {" + "".join(f'printf("%zu ", sizeof({name}));' for name in names) + "}"
    with tempfile.TemporaryDirectory() as folder:
        command = [os.environ["CC"], "-I", include, "-o", f"{folder}/sizes", "-xc", "-"]
        subprocess.run(command, input=source, text=True, check=True)
        return dict(zip(names, map(int, subprocess.check_output(f"{folder}/sizes").split())))


# The state store is a cache with a version of its own. A host rebuilds a store of any other version.
STORE = {"store.version", "store.mark", "store.state"}
RECENT = [release for release in samples.releases() if samples.is_recent(release)]


class StoredData(unittest.TestCase):
    def check_every_release(self, check, archives, application=None):
        """Calls `check` with each release, and a host whose folder has those archives of it."""

        def check_with_host(release):
            with SampleHost(application) as host:
                for archive in archives:
                    samples.unpack(release, archive, host)
                check(release, host)

        samples.check_every_release(self, check_with_host)

    def test_a_host_continues_with_its_data_directory(self):
        self.check_every_release(lambda release, host: host.check(release), ["journal", "data"])

    def test_a_journal_is_replayed_by_a_host_that_has_the_application_in_its_file(self):
        self.check_every_release(lambda release, host: host.check(release), ["journal"], samples.APPLICATION)

    def test_the_journal_commands_work_before_the_migration(self):
        def check(release, host):
            for command in ("dump", "verify", "compact"):
                subprocess.check_output([host.program, "journal", command, host.folder / "journal"])
            host.journal("export", "--to", host.folder / "export")
            with SampleHost() as restored:
                restored.journal("import", "--from", host.folder / "export")
                restored.check(release)
            host.check(release)

        self.check_every_release(check, ["journal"])

    def test_an_export_is_imported(self):
        def check(release, host):
            output = host.journal("import", "--from", host.folder / "export")
            self.assertEqual(not samples.is_recent(release), "import with that one" in output)
            host.check(release)

        self.check_every_release(check, ["export"])

    def test_an_export_is_imported_without_its_application(self):
        def check(release, host):
            host.journal("import", "--from", host.folder / "export", "--without-application")
            host.check(release)

        self.check_every_release(check, ["export"], samples.APPLICATION)

    def test_every_record_and_message_is_decoded(self):
        def check(release):
            frozen = json.loads((release / "formats.json").read_bytes())
            words = [word for sample in frozen.items() for word in sample]
            command = [os.environ["SHOAL_FORMATS"], samples.VERSION, *words]
            decoded = subprocess.check_output(command, text=True)
            for name in ("record.0", "revision", "manifest", "status", "deployment.report"):
                self.assertIn(f"decoded {name}\n", decoded)

        samples.check_every_release(self, check)


class StoredModules(unittest.TestCase):
    def hosts_with(self, archive):
        """Starts a host on that archive of each release that has one, and yields both."""
        releases = [release for release in samples.releases() if (release / f"{archive}.tar.xz").exists()]
        if not releases:
            self.skipTest("no release was made on this architecture")
        for release in releases:
            with SampleHost(accept_modules=archive == samples.CANARY_ARCHIVE) as host:
                samples.unpack(release, archive, host)
                yield release, host

    def wait_for_advice(self, host, advice):
        host.wait(lambda: advice in host.shoal("why")[1], f"`shoal why` says '{advice}'", every=0.2)
        self.assertEqual(503, host.get("/healthz")[0])
        self.assertNotIn("upgrade Shoal", host.shoal("why")[1])

    def test_a_python_module_continues_or_is_packed_again(self):
        samples.environment.activate()
        for release, host in self.hosts_with(samples.PYTHON_ARCHIVE):
            host.start()
            if not samples.is_recent(release):
                self.wait_for_advice(host, "shoal pack")
                samples.environment.pack(samples.FOLDER.with_name("drawer.py"), host.folder)
                host.apply(samples.PYTHON)
            host.wait_ready().send("drawer", "open")
            host.wait_notes("drawer", ["queued", "mapped", "reminded"])

    def rebuild_during_a_canary(self, release, host):
        host.start()
        if samples.is_recent(release):
            host.wait_ready()
            self.assertEqual(0, host.shoal("module", "rollback", "plain")[0])
        else:
            self.wait_for_advice(host, "rebuild")
        host.apply(samples.CANARY)
        for _ in range(2):
            host.wait_ready()
            for key in samples.CANARY_IDS:
                self.assertEqual((200, "42"), host.ask("plain", key, "get", "0"))
            self.assertEqual(0, host.stop())
            host.start()

    def test_an_uploaded_module_is_rebuilt_during_a_canary(self):
        for release, host in self.hosts_with(samples.CANARY_ARCHIVE):
            self.rebuild_during_a_canary(release, host)

    def test_an_uploaded_module_is_rebuilt_without_the_data_directory(self):
        for release, host in self.hosts_with(samples.CANARY_ARCHIVE):
            shutil.rmtree(host.folder / "data")
            self.rebuild_during_a_canary(release, host)


class PreviousRelease(unittest.TestCase):
    def test_no_format_changes_without_a_cluster_version(self):
        self.assertTrue(RECENT)
        for release in RECENT:
            frozen = json.loads((release / "formats.json").read_bytes())
            written = samples.formats(samples.version_of(release))
            exempt = set() if frozen["store.version"] == written["store.version"] else STORE
            changed = sorted({name for name, _ in frozen.items() ^ written.items()} - exempt)
            self.assertEqual([], changed, f"these differ from {release.name}: see tests/compat/README.md")

    def test_the_abi_does_not_change_without_a_revision(self):
        revision, headers = abi_in(samples.ROOT / "sdk/include")
        for release in RECENT:
            frozen_revision, frozen = abi_in(release)
            if frozen_revision == revision:
                changed = sorted({name for name, _ in frozen ^ headers})
                self.assertEqual([], changed, f"these differ from {release.name}: see tests/abi/README.md")

    def test_the_abi_page_has_the_minimum_size_of_each_struct(self):
        current = struct_sizes_in(samples.ROOT / "sdk/include")
        released = [struct_sizes_in(release) for release in RECENT]
        least = {name: min(sizes.get(name, size) for sizes in released) for name, size in current.items()}
        stated = re.findall(r"`(shoal_\w+)` (\d+)", (samples.ROOT / "sdk/ABI.md").read_text("utf-8"))
        self.assertEqual(least, {name: int(size) for name, size in stated})

    def test_an_application_keeps_its_defaults_through_the_raise(self):
        samples.environment.activate()
        for release in RECENT[:1]:
            with SampleHost() as host:
                samples.unpack(release, "journal", host)
                host.takes_defaults = True
                samples.environment.pack(samples.FOLDER.with_name("tally.py"), host.folder)
                modules = [*samples.APPLICATION["modules"], {"path": "tally.shoal"}]
                application = {**samples.APPLICATION, "modules": modules}
                plan = host.start_ready().apply(application)
                self.assertRegex(plan, "total +not durable")
                self.assertEqual(0, host.shoal("cluster", "raise-version", samples.VERSION)[0])
                self.assertIn(
                    '[types.total]\ndurability = "none"', host.shoal("app", "show", "--document")[1]
                )
                self.assertEqual(0, host.stop())
                plan = host.start_ready().apply(application, "--allow", "reset")
                self.assertRegex(plan, "total +durability none -> state")
                self.assertRegex(plan, r"tally .*durable \(state\)")

    def test_its_module_runs(self):
        for release in RECENT:
            with SampleHost(samples.APPLICATION) as host:
                samples.build_module(host.folder, release)
                host.fill()


if __name__ == "__main__":
    unittest.main()
