"""Goal: what the release workflow publishes can be verified and installed. Method: its script publishes to a
real OCI registry and a real package index on this machine. A key replaces GitHub's identity."""

import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest

from test_release import ROOT, bare_debian, installed, requirements, run, wait_until
from broker import free_ports

WORKFLOW = (ROOT / ".github/workflows/release.yaml").read_text()
PYPISERVER = "2.4.3"
# The package is only unpacked, because an installation would start the registry as a service.
REGISTRY = """
mkdir "$0" && cd "$0" && apt-get download docker-registry && dpkg-deb --extract ./*.deb . && ln -s usr/bin bin
"""
WITHOUT_SIGSTORE = "--use-signing-config=false", "--tlog-upload=false"


def is_listening(port):
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
        return True
    return False


class Publish(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        packages = re.search(r"create-args: (.*)", WORKFLOW)[1].split()
        name = "-".join(packages).replace("=", "-")
        programs = requirements.or_skip(lambda: requirements.from_conda_forge(name, *packages))
        self.environment = {"PATH": f"{programs}:/usr/bin", "HOME": str(self.folder), "COSIGN_PASSWORD": ""}
        # The script adds a signature to the folder.
        built = bare_debian.files_to_test(self.folder / "built", "--release")
        self.files = shutil.copytree(built, self.folder / "files")

    def command(self, *words):
        return run(*words, cwd=self.folder, env=self.environment)

    def serve(self, port, *words):
        server = self.enterContext(subprocess.Popen(words, cwd=self.folder, stderr=subprocess.DEVNULL))
        self.addCleanup(server.kill)
        wait_until(lambda: is_listening(port), f"{words[0]} listens")

    def start_registry(self):
        (port,) = free_ports(1)
        new_key = "-newkey", "rsa:2048", "-nodes", "-keyout", "tls.key", "-subj", "/CN=registry"
        names = "-addext", "subjectAltName=IP:127.0.0.1"
        self.command("openssl", "req", "-x509", *new_key, *names, "-out", "ca.crt")
        self.environment["SSL_CERT_FILE"] = str(self.folder / "ca.crt")
        http = {"addr": f"127.0.0.1:{port}", "tls": {"certificate": "ca.crt", "key": "tls.key"}}
        storage = {"filesystem": {"rootdirectory": "registry"}}
        config = {"version": 0.1, "http": http, "storage": storage, "log": {"accesslog": {"disabled": True}}}
        (self.folder / "registry.yaml").write_text(json.dumps(config))
        programs = installed("docker-registry", lambda folder: ["sh", "-ec", REGISTRY, folder])
        self.serve(port, programs / "docker-registry", "serve", "registry.yaml")
        return f"127.0.0.1:{port}"

    def start_index(self):
        script = f'"$0" -m venv "$1" && "$1/bin/pip" install pypiserver=={PYPISERVER}'
        words = ["sh", "-c", script, sys.executable]
        python = installed(f"pypiserver-{PYPISERVER}", lambda to: [*words, to]) / "python"
        (port,) = free_ports(1)
        (self.folder / "index").mkdir()
        options = f"--port={port}", "--interface=127.0.0.1", "--authenticate=.", "--passwords=."
        self.serve(port, python, "-m", "pypiserver", "run", *options, "index")
        url = f"http://127.0.0.1:{port}"
        self.environment |= {"TWINE_REPOSITORY_URL": url, "TWINE_USERNAME": "a", "TWINE_PASSWORD": "b"}
        return f"{url}/simple"

    def test_all_is_signed_and_installs(self):
        prefix, index = f"{self.start_registry()}/owner", self.start_index()
        (sums,), (deb,) = self.files.glob("*.sha256"), self.files.glob("*.deb")
        version = deb.name.split("_")[1]
        self.command("cosign", "generate-key-pair")
        script, key = ROOT / "deploy/package/publish.sh", f"--key={self.folder}/cosign.key"
        self.command(script, self.files, prefix.replace("owner", "Owner"), key, *WITHOUT_SIGSTORE)

        trust = "--key=cosign.pub", "--insecure-ignore-tlog"
        self.command("cosign", "verify-blob", *trust, "--bundle", f"{sums}.sigstore.json", sums)
        for name in ("shoal", "charts/shoal"):
            self.command("cosign", "verify", *trust, f"{prefix}/{name}:{version}")

        chart = f"oci://{prefix}/charts/shoal", "--version", version
        manifests = self.command("helm", "template", *chart, "--set", "kafka.bootstrapServers=kafka:9092")
        (image,) = set(re.findall(r'image: "(.*)"', manifests))
        self.command("skopeo", "--insecure-policy", "copy", f"docker://{image}", "oci:pulled:1")
        self.command("umoci", "unpack", "--image", "pulled:1", "bundle")
        inside = "unshare", "--pid", "--fork", "--mount-proc", "--root=bundle/rootfs"
        self.assertIn(version, self.command(*inside, "shoal", "--version"))

        self.command(sys.executable, "-m", "venv", "venv")
        pip = self.folder / "venv/bin/pip", "install", f"shoal=={version}"
        run(*pip, "--no-deps", "--index-url", index, env=os.environ | {"no_proxy": "127.0.0.1"})
        run(*pip)  # its dependencies
        self.assertIn(version, self.command("venv/bin/shoal", "--version"))


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs=bare_debian.pristine)
