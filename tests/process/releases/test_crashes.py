"""Goal: a module that crashes only one host costs only that host its shards. Method: three real hosts, of
which one has a value that makes each turn abort. It is restarted after each crash."""

import unittest

from depot_case import IDS, DepotCase, application

CLERK = {"durability": "state", "shards": 6, "config.aborts.host": "aborts"}


class Crashes(DepotCase):
    def test_only_one_host_crashes(self):
        tables = application(clerk=CLERK) | {"values": {"aborts": False}}
        cluster = self.make_cluster(tables)
        a, _, c = cluster.hosts
        file = c.folder / "shoal.toml"
        file.write_text(file.read_text().replace("aborts = false", "aborts = true"))
        cluster.start().wait_up()
        for crash in range(5):
            a.wait(lambda: "c" in a.open_shards("clerk") and c.get("/healthz")[0] == 200, "c has shards", 120)
            names = (f"{crash}-{number}" for number in range(10**6))
            a.wait(lambda: a.shoal("ask", "clerk", next(names), "count") and c.process.poll(), "c crashes")
            c.disconnect()
            c.start()
        self.wait_why(a, "host_excluded")
        a.wait_shards("clerk", {"a": 3, "b": 3})
        self.assertEqual({1}, {self.ask(c, "clerk", entity, "count") for entity in IDS})
        changed = application(clerk={"durability": "state", "shards": 6})
        self.assertIn("ends the suspension of type clerk", a.apply(changed))
        a.wait_shards("clerk", dict.fromkeys("abc", 2))


if __name__ == "__main__":
    unittest.main()
