"""The programs that these tests install below build/. Each function raises Missing."""

import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests" / folder) for folder in ("kafka", "netns", "package")]

import requirements  # noqa: E402

CHART = ROOT / "deploy" / "helm"
# The last version in which pods do not get the zone label of their node.
KUBERNETES = "1.34"
HELM_OLDEST, HELM = "3.15.1", "4.2.0"
# The packages are only unpacked, because an installation would start containerd as a service. The image
# `pause` keeps a pod's namespaces alive.
RUNTIME = """
umask 022 && mkdir "$0" && cd "$0"
apt-get download containerd runc containernetworking-plugins
for package in *.deb; do dpkg-deb --extract "$package" . && rm "$package"; done
printf '#include <signal.h>\n#include <unistd.h>\nint main(void) { signal(SIGTERM, _exit); pause(); }\n' |
  gcc -static -x c -o pause -
tar -cf layer.tar pause
umoci init --layout layout && umoci new --image layout:1 && umoci raw add-layer --image layout:1 layer.tar
umoci config --image layout:1 --config.entrypoint /pause --config.user 65535:65535
tar -cf pause.tar -C layout .
"""


def helm(version=HELM):
    return requirements.from_conda_forge(f"helm-{version}", f"kubernetes-helm={version}") / "helm"


def kubernetes():
    """The folder of the programs of Kubernetes, etcd and CoreDNS."""
    packages = [f"kubernetes-{part}={KUBERNETES}" for part in ("server", "node", "client")]
    return requirements.from_conda_forge(f"kubernetes-{KUBERNETES}", *packages, "etcd", "coredns")


def container_runtime():
    """The folder of the unpacked containerd, runc and network plugins, and of pause.tar."""
    return requirements.fetched("container-runtime", lambda folder: ["sh", "-ec", RUNTIME, folder])


def prometheus():
    """Debian's build cannot discover pods."""
    return requirements.from_conda_forge("prometheus-2.34.0", "prometheus=2.34.0") / "prometheus"


def run(*command, **options):
    """The output of a command, which must succeed."""
    done = subprocess.run(command, capture_output=True, text=True, **options)
    assert done.returncode == 0, f"exit code {done.returncode}: {command}\n{done.stdout}{done.stderr}"
    return done.stdout
