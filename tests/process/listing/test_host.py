"""Goal: a listing has each entity of any kind of type once, changes nothing, and can be resumed. Method: a
real host, whose entities hold their own ids."""

import json
import shutil
import signal
import subprocess
import tempfile
import unittest

from census import MODULES, TYPES, cursor_in, listing, numbers, seed, tables
from shoal_host import SHOAL, Host  # census has put it on the path


class Listing(unittest.TestCase):
    def start(self, journal=None, **of_types):
        return self.enterContext(Host(tables(journal, **of_types), 2)).start_ready()

    def test_every_kind_of_type_whole_in_parts_and_by_prefix(self):
        for store in ("rocksdb", "memory"):
            host = self.start({"state_store": store})
            for kind in set(TYPES) - {"seeder", "opaque"} if store == "rocksdb" else ("stated",):
                with self.subTest(f"{kind} in {store}"):
                    seed(host, kind, 200)
                    whole, cursor = listing(host, kind)
                    self.assertEqual((list(range(1, 201)), None), (numbers(whole), cursor))
                    first, cursor = listing(host, kind, "--limit", "77")
                    self.assertEqual(whole[:77], first)
                    self.assertEqual(whole[77:], listing(host, kind, "--cursor", cursor)[0])
                    self.assertEqual([7, *range(70, 80)], numbers(listing(host, kind, "--prefix", "7")[0]))
                    ids = host.shoal("entity", "list", kind)[1].split()
                    self.assertEqual([line["id"] for line in whole], ids)
                    shown = json.loads(host.get(f"/v1/entities/{kind}/{ids[0]}")[1])
                    self.assertEqual(whole[0]["etag"], shown["etag"])

    def test_it_keeps_nothing_active_and_lets_entities_expire(self):
        idle = {"passivate_after": "1s"}
        host = self.start(stated={"erase_after": "1s"}, evented=idle, plain=idle, blocking=idle)
        kinds = ("stated", "evented", "plain", "blocking")
        for kind in kinds:
            self.assertEqual(204, host.ask(kind, "a", "put", {"number": 1, "bytes": 0})[0])

        def counts():
            return [len(listing(host, kind)[0]) for kind in kinds], host.status()["entities"]

        host.wait_equal(([0, 1, 0, 0], 0), counts, "only a stored entity is left")

    def test_old_state_versions_are_migrated_and_unreadable_states_are_named(self):
        module = shutil.copy(MODULES[1], self.enterContext(tempfile.TemporaryDirectory()))
        host = self.enterContext(Host({**tables(), "modules": [{"path": module}]})).start_ready()
        seed(host, "stated", 20)
        self.assertEqual(0, host.stop())
        shutil.copy(MODULES[2], module)
        host.start_ready()
        for _ in range(2):  # before and after the host has noticed it
            lines = listing(host, "stated", code=1)[0]
            self.assertEqual(["13"], [line["id"] for line in lines if "error" in line])
            readable = [line for line in lines if line.get("state_version") == 2]
            self.assertEqual([n for n in range(-20, 0) if n != -13], numbers(readable))
            self.assertEqual(503, host.ask("stated", "13", "put", {"number": 1, "bytes": 0})[0])
        self.assertEqual(0, host.shoal("entity", "erase", "stated", "13")[0])
        self.assertEqual(19, len(listing(host, "stated")[0]))

    def test_failed_and_parked_entities_have_their_committed_states(self):
        backs_off = {"on_failure": "restart", "backoff_min": "10m", "backoff_max": "10m"}
        host = self.start(stated=backs_off, evented={"failures_max": 1})
        for kind in ("stated", "evented"):
            seed(host, kind, 3)
            self.assertEqual(0, host.shoal("entity", "park", kind, "1")[0])
            self.assertEqual(500, host.ask(kind, "2", "act", {"what": "fail"})[0])
            self.assertEqual([1, 2, 3], numbers(listing(host, kind)[0]))
            self.assertEqual(2, json.loads(host.shoal("entity", "show", kind, "2")[1])["number"])

    def test_an_interrupted_listing_of_large_states_continues_at_its_cursor(self):
        host = self.start()
        for number in range(1, 6):
            body = {"number": number, "bytes": 200_000}
            self.assertEqual(204, host.ask("stated", f"ü /{number}", "put", body)[0])
        self.assertEqual(200, host.get("/v1/entities/stated/%C3%BC%20%2F1")[0])
        command = [SHOAL, "entity", "list", "stated", "--states", "--management", f"127.0.0.1:{host.port}"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            # A line is larger than the pipe, so the command cannot get far ahead.
            text = process.stdout.readline() + process.stdout.read(1)
            host.pause()
            text += process.stdout.readline()
            process.send_signal(signal.SIGINT)
            text, errors = text + process.stdout.read(), process.stderr.read().decode()
        host.resume()
        self.assertEqual(1, process.returncode, errors)
        rest, _ = listing(host, "stated", "--cursor", cursor_in(errors), "--prefix", "ü%20/")
        self.assertEqual([1, 2, 3, 4, 5], numbers([*map(json.loads, text.splitlines()), *rest]))
        self.assertRegex(rest[0]["id"], r"^%C3%BC%20%2F\d$")
        with open("/dev/full", "wb") as full:
            self.assertEqual(1, subprocess.run(command, stdout=full, check=False).returncode)

    def test_bad_requests(self):
        host = self.start(plain={"shards": 4})
        seed(host, "stated", 2)
        cursor = json.loads(host.get("/v1/listing/stated?limit=1")[1].splitlines()[-1])["next"]
        statuses = {f"stated?cursor={cursor[:-1]}": 400, "stated?cursor=3.3.0..z": 400, "nothing": 404}
        statuses |= {f"plain?cursor={cursor}": 422, "opaque?states=true": 422, "opaque": 200}
        self.assertEqual(statuses, {target: host.get(f"/v1/listing/{target}")[0] for target in statuses})

    def test_show_has_reminders_asks_and_queued_messages(self):
        host = self.start()
        self.assertEqual(204, host.ask("evented", "a", "act", {"what": "wait"})[0])
        host.wait(lambda: "stashed ask act" in host.shoal("entity", "show", "stated", "silent")[2], "stashed")
        note = host.shoal("entity", "show", "evented", "a")[2]
        self.assertRegex(note, r"etag \w{16}\n.*reminder renew: due .*\n.*open ask act to stated/silent")
        for _ in range(100):
            tell = {"message": "act", "body": {"what": "stash"}, "receipt": "accepted"}
            self.assertEqual(200, host.request("POST", "/v1/entities/stated/silent/tell", tell)[0])

        def queue():
            shown = json.loads(host.get("/v1/entities/stated/silent")[1])
            return len(shown["queued"]), shown["queued_count"], shown["truncated"]

        host.wait_equal((100, 101, True), queue, "the list is cut off")
        host.kill()
        shown = json.loads(host.start_ready().get("/v1/entities/evented/a")[1])
        self.assertEqual(["renew"], [reminder["name"] for reminder in shown["reminders"]])
        self.assertEqual(["a"], [line["id"] for line in listing(host, "evented")[0]])


if __name__ == "__main__":
    unittest.main()
