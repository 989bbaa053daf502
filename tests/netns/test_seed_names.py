"""Goal: hosts that have one DNS name as their only seed form one cluster. Method: real hosts with keys, each
with the test's own /etc/hosts in a mount namespace."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "cluster"))

from cluster_hosts import Member  # noqa: E402
import requirements  # noqa: E402
from broker import free_ports  # noqa: E402
from shoal_host import SHOAL  # noqa: E402

UNSHARE = ["unshare", "--map-root-user", "--mount"]
IPS = {"b": "127.0.0.10", "a": "127.0.0.9", "c": "127.0.0.11"}  # a is the lowest, but not as text


class Pod(Member):
    def __init__(self, folder, name, port, advertise):
        self.hosts_file = folder / "hosts"
        for words in (["generate", name], ["allow", "allowed", name, name]):
            subprocess.run([SHOAL, "key", *words], cwd=folder, capture_output=True, check=True)
        keys = {"key_file": str(folder / name), "allow_list": str(folder / "allowed")}
        advertise = advertise.format(name=name, ip=IPS[name], port=port)
        super().__init__(name, port, [f"all.test:{port}"], {**keys, "advertise": advertise}, ip=IPS[name])

    def command(self):
        script = 'mount --bind "$0" /etc/hosts && RESOLV_MULTI=on RES_OPTIONS=attempts:0 exec "$@"'
        return [*UNSHARE, "sh", "-c", script, str(self.hosts_file), *super().command()]


class SeedNames(unittest.TestCase):
    def check(self, advertise):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-seeds-")))
        port = free_ports(1)[0]
        pods = [self.enterContext(Pod(folder, name, port, advertise)) for name in "abc"]
        a, b, _ = pods

        def wait_up():
            for pod in pods:
                pod.wait_members(dict.fromkeys("abc", "Up"))

        a.hosts_file.touch()
        b.start().wait(lambda: "cannot resolve all.test" in b.get("/readyz")[1], "b names the lookup")
        a.hosts_file.write_text("".join(f"{ip} {name}.test\n{ip} all.test\n" for name, ip in IPS.items()))
        b.wait(lambda: f"the first seed, {a.address}," in b.get("/readyz")[1], "b waits for a")
        for pod in pods[::2]:
            pod.start()
        wait_up()
        # Former members need an answer from every address.
        for pod in pods:
            pod.kill()
        for pod in pods:
            pod.start()
        wait_up()

    def test_the_lowest_address_forms_no_cluster_while_another_is_silent(self):
        """As a new pod whose network policy is not in effect yet."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-seeds-")))
        port = free_ports(1)[0]
        a, b = (self.enterContext(Pod(folder, name, port, "{ip}:{port}")) for name in "ab")
        a.hosts_file.write_text(f"{IPS['b']} all.test\n")
        b.start().wait_members({"b": "Up"})
        b.pause()
        a.hosts_file.write_text(f"{IPS['a']} all.test\n{IPS['b']} all.test\n")
        a.start().wait(lambda: f"waiting for {b.address}, where a" in a.get("/readyz")[1], "a waits for b")
        b.resume()
        a.wait_members(dict.fromkeys("ab", "Up"))

    def test_hosts_that_advertise_their_bound_addresses(self):
        self.check("{ip}:{port}")

    def test_hosts_that_advertise_their_own_names(self):
        self.check("{name}.test:{port}")


def needs():
    if subprocess.run([*UNSHARE, "mount", "--bind", "/etc/hosts", "/etc/hosts"], check=False).returncode:
        raise requirements.Missing("mount namespaces are not available")


if __name__ == "__main__":
    requirements.main_guard(unittest.main, needs)
