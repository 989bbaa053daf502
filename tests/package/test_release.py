"""Goal: the files of a release and the workflows are valid, and the image and the Compose file work.

Method: each goes through its own validator. runc runs the image, alone and as the Compose file describes.
"""

import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/kafka"), str(ROOT / "tests/netns")]

import bare_debian  # noqa: E402
import requirements  # noqa: E402
from containers import Compose, Image  # noqa: E402
from network import Place, open_services  # noqa: E402
from waiting import wait_until  # noqa: E402

CYCLONEDX = "11.14.0"
VALIDATE_SBOM = """
import json, sys
from cyclonedx.model.bom import Bom
from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
text = open(sys.argv[1]).read()
Bom.from_json(json.loads(text)).validate()
sys.exit(JsonStrictValidator(SchemaVersion.V1_5).validate_str(text))
"""


def run(*command, **options):
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, **options)
    assert done.returncode == 0, f"exit code {done.returncode}: {command}\n{done.stdout}"
    return done.stdout


def installed(name, command):
    return requirements.or_skip(lambda: requirements.fetched(name, command)) / "bin"


def from_conda_forge(program, version):
    name, package = f"{program}-{version}", f"{program}={version}"
    return requirements.or_skip(lambda: requirements.from_conda_forge(name, package)) / program


def python_with_cyclonedx():
    script = f'"$0" -m venv "$1" && "$1/bin/pip" install "cyclonedx-python-lib[json-validation]=={CYCLONEDX}"'
    words = ["sh", "-c", script, sys.executable]
    return installed(f"cyclonedx-{CYCLONEDX}", lambda folder: [*words, folder]) / "python"


class Workflows(unittest.TestCase):
    def test_actionlint(self):
        run(from_conda_forge("actionlint", "1.7.12"), *ROOT.glob(".github/workflows/*"), cwd=ROOT)

    def test_a_tag_of_another_version_is_refused(self):
        done = subprocess.run([ROOT / "dev", "release", "v0.0.0"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"v\d+\.\d+\.\d+, not of v0\.0\.0")


class Release(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.files = bare_debian.files_to_test(folder / "files", "--release")
        cls.image = Image(cls.file("*.oci.tar"), folder)

    @classmethod
    def file(cls, pattern):
        (file,) = cls.files.glob(pattern)
        return file

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def compose(self, services):
        """The rest of the test runs in a network of its own."""
        self.enterContext(Place(ip=None).inside())
        open_services()
        return self.enterContext(Compose(services, self.image, self.folder))

    def test_checksums_cover_all_files(self):
        sums = self.file("*.sha256")
        checked = run("sha256sum", "--check", "--strict", sums, cwd=self.files).splitlines()
        self.assertCountEqual(checked, [f"{file.name}: OK" for file in self.files.iterdir() if file != sums])

    def test_helm_accepts_the_chart(self):
        name, package = "helm-4.2.0", "kubernetes-helm=4.2.0"
        helm = requirements.or_skip(lambda: requirements.from_conda_forge(name, package)) / "helm"
        version = self.file("*.deb").name.split("_")[1]
        chart = self.file(f"shoal-{version}.tgz")
        manifests = run(helm, "template", chart, "--set", "kafka.bootstrapServers=kafka:9092")
        self.assertIn(f'image: "localhost/shoal:{version}"', manifests)

    def test_lintian(self):
        run("lintian", "--allow-root", "--fail-on", "error,warning", self.file("*.deb"))

    def test_gdb_finds_the_symbols(self):
        """Only the files of `./dev release` are compiled with line numbers."""
        run("tar", "-xf", self.file("*.debug.tgz"), "-C", self.folder)
        gdb = ["gdb", "-nx", "-q", "-iex", f"set debug-file-directory {self.folder}"]
        program = self.image.root / "usr/bin/shoal"
        for file in (program, *self.image.root.glob("usr/lib/shoal/modules/*.so")):
            self.assertNotIn(".debug_info", run("readelf", "--sections", file))
            self.assertIn("GNU_RELRO", run("readelf", "--segments", file))
            self.assertIn(f"Reading symbols from {self.folder}/.build-id/", run(*gdb, file, input=""))
        if "SHOAL_ARTIFACTS" in os.environ:
            stack = run(*gdb, "-batch", "-ex", "break main", "-ex", "run", "-ex", "backtrace", program)
            self.assertRegex(stack, r"#0 .* at .*\.cpp:\d+")

    def scopes(self, sbom):
        run(python_with_cyclonedx(), "-c", VALIDATE_SBOM, sbom)
        return {one["name"]: one.get("scope") for one in json.loads(sbom.read_bytes())["components"]}

    def test_sboms(self):
        packages, image = self.scopes(self.file("*64.cdx.json")), self.scopes(self.file("*.oci.cdx.json"))
        compiled_in = "libmsgpack-cxx-dev", "nlohmann-json3-dev"
        for name in ("librdkafka", "librocksdb7.8", *compiled_in, "@dagrejs/dagre", "lit-html", "uplot"):
            self.assertEqual((packages[name], image[name]), (None, None))
        self.assertEqual((packages["libssl3"], image["libssl3"]), ("optional", None))
        self.assertNotIn("libc6", packages)
        database = (self.image.root / "var/lib/dpkg/status").read_text(encoding="utf-8")
        self.assertEqual(set(re.findall("(?m)^Package: (.*)", database)) - set(image), {"shoal"})

    def test_skopeo_reads_the_image_in_both_formats(self):
        for kind in ("oci-archive", "docker-archive"):
            source = f"{kind}:{self.file('*.oci.tar')}:{self.image.name}"
            run("skopeo", "copy", source, f"dir:{self.folder / kind}")
            configuration = json.loads(run("skopeo", "inspect", "--config", source))["config"]
            self.assertEqual((configuration["User"], configuration["Entrypoint"]), ("65532:65532", ["shoal"]))

    def test_image_with_its_own_configuration(self):
        service = {"image": self.image.name, "read_only": True, "tmpfs": ["/tmp:exec,mode=1777"]}
        service["volumes"] = [{"source": "data", "target": "/var/lib/shoal"}]
        compose = self.compose({"host": {**service, "healthcheck": {"test": ["CMD", "shoal", "status"]}}})
        compose.up()
        compose.execute("host", "sh", "-ec", bare_debian.CHECK_MODULES)
        self.assertEqual(compose.down(), {"host": 0})

    def test_compose_as_the_manual_describes_it(self):
        requirements.or_skip(requirements.check)
        program = from_conda_forge("docker-compose", "5.5.1")
        model = json.loads(run(program, "config", "--format", "json", cwd=ROOT / "deploy/compose"))
        compose = self.compose(model["services"])
        compose.up()
        page = (ROOT / "docs/operations/compose.md").read_text(encoding="utf-8").replace("\\\n", "")
        commands = re.findall(r"\$ docker compose exec (.*)", page)
        *_, token = [compose.execute(*shlex.split(command)).strip() for command in commands]
        hosts = ("shoal-1", "shoal-2", "shoal-3")

        def has_the_flight(host):
            (port,) = model["services"][host]["ports"]
            url = f"http://127.0.0.1:{port['target']}"
            with compose.containers[host].place.inside():
                urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{url}/ui/").close()
            shoal = ["env", f"SHOAL_URL={url}", f"SHOAL_TOKEN={token}", "shoal"]
            compose.execute(host, *shoal, "apply", "/etc/shoal/app.toml")
            reply = compose.execute(host, *shoal, "ask", "aircraft", "N14228", "summary", "--timeout", "60s")
            return json.loads(reply)["flights"] == 1

        wait_until(lambda: all(map(has_the_flight, hosts)), compose.logs, seconds=300, every=1)
        codes = compose.down()
        self.assertEqual([codes[host] for host in hosts], [0, 0, 0], compose.logs())
        compose.up()
        self.assertTrue(all(map(has_the_flight, hosts)))


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs=bare_debian.pristine)
