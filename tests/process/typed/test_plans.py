"""Goal: a plan refuses a typed message that its receiver would not handle, whichever of them changes, also
at a restart. A first start with one says why. Method: a real host gets the modules of shops.py."""

import pathlib
import shutil
import tempfile
import unittest

from shops import application, environment, module, python_shop, restart

import shoal_host  # isort: skip

BUYER, SHOP, STALE = module("BUYER"), module("SHOP"), module("SHOP_STALE")
SENDS = "module buyers sends message 'quote' to type shop"


class Plans(unittest.TestCase):
    def start(self, tables):
        return self.enterContext(shoal_host.Host(tables, accept_modules=True)).start_ready()

    def refuses(self, host, tables, problem, *options):
        refusal = host.apply(tables, *options, code=1)
        self.assertIn(SENDS, refusal)
        self.assertIn(problem, refusal)

    def test_a_sender_needs_its_receiver(self):
        host = self.start({})
        self.refuses(host, application(BUYER), "no module provides that type: add its module")
        self.refuses(host, application(BUYER, STALE), "body.item is a string, but is read as an integer")
        host.apply(application(BUYER, SHOP))

        keep = "keep what module buyers needs"
        self.refuses(host, application(BUYER), keep, "--allow", "remove=shops")
        self.refuses(host, application(BUYER, STALE), keep)
        self.refuses(host, application(BUYER, STALE), keep, "--share", "10")
        self.assertIn(SENDS, host.shoal("module", "load", STALE)[2])
        # The sender's old generation goes on asking outside the share.
        by_name = application(module("BUYER_BY_NAME"), STALE)
        self.refuses(host, by_name, "is read as an integer", "--share", "10", "--allow", "stored-data")
        host.apply(by_name, "--allow", "stored-data")

    def test_a_receiver_in_python(self):
        host = self.start({})
        for old, new, problem in (
            ('name="quote"', 'name="qoute"', "that type has no such message"),
            (
                'name="quote"',
                'name="quote", format="msgpack"',
                "it is encoded as json and decoded as msgpack",
            ),
            ("item: str", "article: str", "body lacks the required field 'article'"),
            ("cents: int", "cents: str", "reply.cents is a string, but is read as an integer"),
        ):
            self.refuses(host, application(BUYER, python_shop(host.folder, old, new)), problem)
        host.apply(application(BUYER, python_shop(host.folder)))
        host.ask("buyer", "a", "buy", {"item": "tea"})
        host.wait_equal((200, "tea for 300, reviewed"), lambda: host.ask("buyer", "a", "get"), "the reply")

    def test_a_start_with_a_mismatch_is_reported(self):
        host = self.start(application(BUYER))

        def why():
            return host.shoal("why")[1]

        host.wait(lambda: "no module provides that type" in " ".join(why().split()), "the report", every=0.2)
        unrelated = application(BUYER)
        unrelated["types.buyer"]["passivate_after"] = "1h"
        host.apply(unrelated)
        host.apply(unrelated | {"modules": application(BUYER, SHOP)["modules"]})
        host.wait(lambda: "buyers" not in why(), "the report ends", every=0.2)

    def test_a_restart_is_refused_like_an_apply(self):
        without_shop = application(BUYER) | {"application": {"allow": ["remove=shops"]}}
        for accepts in (True, False):
            with self.subTest(accepts=accepts):
                host = shoal_host.Host(application(BUYER, SHOP), accept_modules=accepts)
                self.enterContext(host).start_ready()
                for tables, problem in (
                    (application(BUYER, STALE), "is read as an integer: keep what module buyers needs"),
                    (without_shop, "no module provides that type: keep what module buyers needs"),
                ):
                    self.assertEqual(78, restart(host, tables).process.wait(120), host.log())
                    host.says(SENDS, problem)
                restart(host, application(BUYER, SHOP)).wait_ready()

    def test_a_new_version_of_the_file_checks_a_module_that_has_changed_at_its_path(self):
        path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "shops.so"
        tables = application(BUYER, str(shutil.copy(SHOP, path)))
        host = self.enterContext(shoal_host.Host(tables)).start_ready()
        path.unlink()
        shutil.copy(STALE, path)
        self.assertEqual(78, restart(host, tables | {"application": {"version": 2}}).process.wait(120))
        host.says(SENDS, "is read as an integer")

    def test_no_rollback_is_refused(self):
        host = self.start(application(shop=STALE))
        host.apply(application(shop=SHOP))
        host.apply(application(BUYER, SHOP))
        code, out, error = host.shoal("module", "rollback", "shops")
        self.assertEqual(0, code, out + error)
        host.wait(
            lambda: "message_mismatch" in host.shoal("why", "--format", "json")[1], "the report", every=0.2
        )


if __name__ == "__main__":
    environment.requirements.main_guard(unittest.main, environment.activate)
