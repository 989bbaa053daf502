"""Goal: a cluster without configured keys admits only the holders of its user's key, and keyless hosts of
that user until its version is 4. Method: real hosts with temporary homes, and a socket that speaks their
protocol."""

import os
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, SECONDS, Cluster, Member, free_ports  # puts the following on the path
from other_users import NOBODY, forwarder, needs_root
from speaker import MANAGEMENT, RefusedError, Speaker, key_in

TALLY = os.path.join(os.environ["SHOAL_TEST_MODULES"], "tally.so")
STRANGER = ("stranger", "127.0.0.1:1", 9)


class LoopbackKey(unittest.TestCase):
    def setUp(self):
        self.home = self.use_new_home()

    def use_new_home(self):
        """For the hosts that start from now on."""
        home = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-home-"))
        self.enterContext(mock.patch.dict(os.environ, HOME=home))
        return pathlib.Path(home)

    def cluster(self, names, **options):
        cluster = Cluster(names, cluster={**PATIENT, "roles": ["home"]}, accept_modules=True, **options)
        self.addCleanup(cluster.close)
        return cluster

    def expect_refusal(self, words, address, key=None, **options):
        with Speaker(address, key) as speaker, self.assertRaisesRegex(RefusedError, words):
            speaker.greet(*STRANGER, **options)

    def test_version_4_shuts_out_every_process_without_the_key(self):
        journal = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        cluster = self.cluster("ab", tables={"journal": {"mode": "on", "directory": journal}})
        a, b = cluster.start().wait_up().hosts
        # A cluster gets its version with its first application.
        keyless = self.enterContext(Speaker(a.address)).greet(*STRANGER)
        keyless.send(MANAGEMENT, b"\xff?")
        a.apply({"modules": [{"path": TALLY, "role": "home"}]})
        with self.assertRaisesRegex(RefusedError, "no longer valid"):
            keyless.send(MANAGEMENT, b"\xff?")
        self.expect_refusal("it has no key", a.address)
        self.expect_refusal("does not have the key", a.address, bytes(32))
        self.expect_refusal("does not have the key", a.address, key_in(self.home), side="listener")
        self.enterContext(Speaker(a.address, key_in(self.home))).greet(*STRANGER)

        self.assertEqual(0, b.stop())
        b.start()
        # A host without a journal learns the version only after it has joined.
        tables = {"journal": {"mode": "gateway"}}
        late = Member("c", free_ports(1)[0], cluster.seeds, PATIENT, tables, accept_modules=True)
        other_home = self.use_new_home()
        self.enterContext(late).start().says("is refused: it does not have the key in", str(other_home))
        self.assertNotIn("c", a.members())
        self.assertEqual(0, late.stop())
        os.environ["HOME"] = str(self.home)
        cluster.wait_up([a, b, late.start()])
        for host in (b, late):
            host.wait(lambda one=host: one.cluster()["cluster_version"] >= 4, "it knows the version")
            self.expect_refusal("it has no key", host.address)

    @needs_root
    def test_another_user_needs_the_key_in_any_version(self):
        (host,) = self.cluster("a").start().wait_up().hosts
        with forwarder(NOBODY, host.address.split(":")[1]) as port:
            self.expect_refusal("is not known to run as user 0", f"127.0.0.1:{port}")
        self.enterContext(Speaker(host.address)).greet(*STRANGER)

    def test_a_home_in_which_no_key_can_be_created_is_an_error(self):
        (self.home / ".shoal").touch()
        cluster = self.cluster("a")
        (host,) = cluster.start().hosts
        self.assertEqual(78, host.wait_end(SECONDS))
        self.assertRegex(host.log(), "needs a writable home directory.*set HOME")
        self.use_new_home()
        cluster.start().wait_up()


if __name__ == "__main__":
    unittest.main()
