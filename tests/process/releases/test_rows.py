"""Goal: a release that would miss stored rows needs a consent, and rows that it has left behind can be
deleted. Method: versions of one module on a real host."""

import unittest

from depot_case import DURABLE, IDS, MODULES, DepotCase, application


class Rows(DepotCase):
    def setUp(self):
        super().setUp()
        self.host = self.start(application(depot=DURABLE), module_trial="1s")
        self.assertEqual({(100, 1)}, self.deliver(100))

    def deliver(self, amount):
        body = {"articles": 300, "amount": amount}
        return {tuple(self.ask(self.host, "depot", entity, "deliver", body)) for entity in IDS}

    def test_another_key_type(self):
        host = self.host
        refusal = self.shoal(host, "module", "load", MODULES[2], code=1)
        self.assertRegex(refusal, "'stock', because its key has another type.*--allow stored-data")
        self.assertIn("cannot read a stored row", self.shoal(host, "module", "rehearse", MODULES[2], code=1))
        self.assertEqual({(101, 2)}, self.deliver(1))
        self.shoal(host, "module", "load", MODULES[2], "--allow", "stored-data")
        self.assertEqual({(1, 3)}, self.deliver(1))
        self.assertIn("its key has another type", self.shoal(host, "module", "rollback", "depot", code=1))
        self.shoal(host, "module", "rollback", "depot", "--allow", "stored-data")
        self.assertEqual({(102, 4)}, self.deliver(1))

    def test_a_removed_collection(self):
        host, drop = self.host, ("type", "drop-rows", "depot", "stock")
        self.assertIn("may use the collection", self.shoal(host, *drop, "--yes", code=1))
        self.assertIn(" ".join(drop), self.shoal(host, "module", "load", MODULES[3], code=1))
        self.shoal(host, "module", "load", MODULES[3], "--allow", "stored-data")
        self.assertIn(" ".join(drop), self.wait_why(host, "6000 rows of the collection 'stock'"))
        self.assertIn("--yes", self.shoal(host, *drop, code=1))
        self.shoal(host, *drop, "--yes")
        host.wait(lambda: "orphaned_rows" not in host.shoal("why")[1], "the rows are deleted")
        self.assertEqual({(1, 2)}, self.deliver(1))
        host.kill()
        host.start_ready()
        self.shoal(host, "module", "rollback", "depot", "--allow", "stored-data")
        self.assertEqual({(1, 3)}, self.deliver(1))

    def test_a_deletion_continues_after_a_restart(self):
        host = self.host
        for entity in IDS:
            self.ask(host, "depot", entity, "deliver", {"articles": 20_000, "amount": 1})
        self.shoal(host, "module", "load", MODULES[3], "--allow", "stored-data")
        self.wait_why(host, "rows of the collection 'stock'")
        self.shoal(host, "type", "drop-rows", "depot", "stock", "--yes")
        self.assertEqual(0, host.stop())
        host.start_ready()
        self.assertEqual({(1, 3)}, self.deliver(1))

        def rows():
            return next(one["rows"] for one in host.status()["types"] if one["name"] == "depot")

        host.wait_equal(len(IDS) * 303, rows, "the rows of the other collections")


if __name__ == "__main__":
    unittest.main()
