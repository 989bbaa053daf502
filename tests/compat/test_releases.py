"""Goal: this build reads what the supported releases wrote, writes the same while their version is active,
and loads the modules of all releases. Method: the frozen samples in releases/."""

import json
import os
import re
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


# Calls between members that are no longer made or answered. docs/operations/compatibility.md has the effect.
RETIRED = {"input-times"}
# The state store is a cache with a version of its own. A host rebuilds a store of any other version.
STORE = {"store.version", "store.mark", "store.state"}


class Releases(unittest.TestCase):
    def hosts_with(self, *archives):
        for release in samples.supported_releases():
            host = self.enterContext(SampleHost(release))
            for archive in archives:
                samples.unpack(release, archive, host)
            yield host

    def test_no_format_changes_without_a_cluster_version(self):
        for release in samples.supported_releases():
            frozen = json.loads((release / "formats.json").read_bytes())
            written = samples.formats(samples.version_of(release))
            exempt = RETIRED if frozen["store.version"] == written["store.version"] else RETIRED | STORE
            changed = sorted({name for name, _ in frozen.items() ^ written.items()} - exempt)
            self.assertEqual([], changed, f"these differ from {release.name}: see tests/compat/README.md")

    def test_a_host_continues_with_its_data_directory(self):
        for host in self.hosts_with("journal", "data"):
            host.check()

    def test_a_journal_is_replayed(self):
        for host in self.hosts_with("journal"):
            host.check()

    def test_an_export_is_imported(self):
        for host in self.hosts_with("export"):
            host.journal("import", "--from", host.folder / "export")
            host.check()

    def test_an_import_without_the_application_keeps_the_cluster_version(self):
        for release in samples.supported_releases():
            with SampleHost(release, samples.APPLICATION) as host:
                samples.unpack(release, "export", host)
                host.journal("import", "--from", host.folder / "export", "--without-application")
                application = json.loads(host.start_ready().get("/v1/application")[1])
                self.assertEqual(int(samples.version_of(release)), application["cluster_version"])

    def test_the_abi_does_not_change_without_a_revision(self):
        revision, headers = abi_in(samples.ROOT / "sdk/include")
        for release in samples.FOLDER.iterdir():
            frozen_revision, frozen = abi_in(release)
            if frozen_revision == revision:
                changed = sorted({name for name, _ in frozen ^ headers})
                self.assertEqual([], changed, f"these differ from {release.name}: see tests/abi/README.md")

    def test_the_abi_page_has_the_minimum_size_of_each_struct(self):
        current = struct_sizes_in(samples.ROOT / "sdk/include")
        released = [struct_sizes_in(release) for release in samples.FOLDER.iterdir()]
        least = {name: min(sizes.get(name, size) for sizes in released) for name, size in current.items()}
        stated = re.findall(r"`(shoal_\w+)` (\d+)", (samples.ROOT / "sdk/ABI.md").read_text("utf-8"))
        self.assertEqual(least, {name: int(size) for name, size in stated})

    def test_the_module_of_every_release_runs(self):
        for release in samples.FOLDER.iterdir():
            with SampleHost(release, samples.APPLICATION) as host:
                host.fill()

    def test_a_packed_python_module_continues_with_its_journal(self):
        archives = list(samples.FOLDER.glob(f"*/{samples.PYTHON_ARCHIVE}.tar.xz"))
        if not archives:
            self.skipTest("no release was made on this architecture")
        samples.environment.activate()
        for archive in archives:
            with SampleHost(archive.parent) as host:
                samples.unpack(archive.parent, samples.PYTHON_ARCHIVE, host)
                host.start_ready().send("drawer", "open")
                host.wait_notes("drawer", ["queued", "mapped", "reminded"])


if __name__ == "__main__":
    unittest.main()
