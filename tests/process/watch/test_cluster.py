"""Goal: a watch works at any member and through the ingress, follows its entity, and says that it did.
Method: three hosts; the entity's shard is moved, and then its new home is killed."""

import os
import tempfile
import unittest

from watcher import TABLES, Watcher, act

# isort: split
from broker import free_ports
from cluster_hosts import PATIENT, Member
from ingress_host import Credentials, Ingress


class Following(unittest.TestCase):
    def test_a_move_and_a_kill(self):
        credentials = self.enterContext(Credentials())
        reader = os.environ | {"SHOAL_TOKEN": credentials.add_token("reader", "read:stated")}
        ingress = Ingress(credentials)
        tables = TABLES | {"journal": {"directory": self.enterContext(tempfile.TemporaryDirectory())}}
        ports = free_ports(3)
        a, b, c = (
            self.enterContext(Member(name, port, [f"127.0.0.1:{ports[0]}"], PATIENT, tables | own)).start()
            for name, port, own in zip("abc", ports, ({"ingress": ingress.table}, {}, {}), strict=True)
        )
        a.wait_members(dict.fromkeys("abc", "Up"))

        def move_to(host):
            a.wait(lambda: a.shoal("shard", "pin", "stated", "0", host)[0] == 0, "the shard is pinned")
            a.wait_shards("stated", {host: 1})

        def expect_turn(before):
            a.wait(lambda: act(a, "stated", "bystander") == 200, "the shard is open")
            self.assertEqual(200, act(a, "stated", "x"))
            text.says(f"{before} -> ")
            lines.says(f'"before":{before}')

        move_to("b")
        text = self.enterContext(Watcher("stated", "x", f"--management=127.0.0.1:{b.port}"))
        remote = ["--url", ingress.url, "--ca-file", credentials.certificate_file, "--format=json"]
        lines = self.enterContext(Watcher("stated", "x", *remote, env=reader))
        expect_turn(0)

        move_to("c")
        text.says("stated/x has moved from b to c")
        lines.says('{"kind":"interrupted","host":"c"}')
        expect_turn(1)

        c.kill()
        text.says("stated/x has moved from c to ")
        a.wait(lambda: lines.lines()[-1].get("host") in ("a", "b"), "the watch at the ingress has followed")
        expect_turn(2)
        self.assertEqual(3, [line["kind"] for line in lines.lines()].count("ask"))


if __name__ == "__main__":
    unittest.main()
