"""Goal: whichever host is asked, the answer is that of the entity's home or of all members, also where the
host lacks the type's module. Method: two real hosts share the shards, a third without their role is asked.
"""

import concurrent.futures
import contextlib
import json
import os
import tempfile
import unittest

from cluster_hosts import PATIENT, Member, free_ports

MODULES = [os.environ["SHOAL_DURABLE_MODULE"], os.environ["SHOAL_TROUBLE_MODULE"]]
IDS = [f"e{number}" for number in range(10)]


def application(**module):
    return {
        "modules": [{"path": path, **module} for path in MODULES],
        "types.account": {"durability": "events", "shards": 6},
        "types.register": {"shards": 1},
        "types.trouble": {"shards": 4, "on_failure": "park"},
        "types.trouble-blocking": {"shards": 1, "partitioner": "murmur2", "role": "nobody"},
    }


class AnyHost(unittest.TestCase):
    def setUp(self):
        journal = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        ports = free_ports(3)
        tables = {
            "journal": {"directory": journal, "state_store": "memory"},
            "sharding": {"quiet_period": "100ms"},
            **application(role="home"),
        }
        cluster = {**PATIENT, "downing": "keep-majority"}  # under which a minority refuses asks at once
        self.a, self.b, self.c = self.hosts = [
            Member(name, port, [f"127.0.0.1:{ports[0]}"], {**cluster, "roles": roles}, tables, lanes=2)
            for name, port, roles in zip("abc", ports, (["home"], ["home"], []))
        ]
        for host in self.hosts:
            self.addCleanup(host.close)
            host.start()
        for host in self.hosts:
            host.wait_shards("account", {"a": 3, "b": 3})
            host.wait_shards("trouble", {"a": 2, "b": 2})
        self.c.wait(lambda: "[+]modules ok" in self.c.get("/healthz?verbose")[1], "c knows the types")

    def document(self, host, path):
        """A look that a busy machine has cut short is repeated."""

        def whole():
            code, text = host.get(path)
            return json.loads(text) if code == 200 and not json.loads(text).get("unanswered") else None

        return host.wait(whole, f"all members answer {path}")

    def sums(self, message, body=None):
        return [self.c.ask("account", one, message, body)[1].get("sum") for one in IDS]

    def test_a_host_without_modules_answers_as_the_homes_do(self):
        self.assertEqual([2] * len(IDS), self.sums("add", {"by": 2}))
        self.check_entities()
        self.check_shards()
        self.check_parked()
        self.check_change()
        self.check_what_nobody_has()

    def check_entities(self):
        for host in self.hosts:
            self.assertEqual(IDS, self.document(host, "/v1/entities/account")["ids"])
            for one in IDS:
                path = f"/v1/entities/account/{one}"
                self.assertEqual(2, self.document(host, path)["state"]["sum"])
                self.assertEqual(1, len(self.document(host, f"{path}/history")["records"]))
            self.assertEqual(404, host.get("/v1/entities/account/nobody")[0])
        self.assertEqual(200, self.c.ask("account", "long", "fill", {"bytes": 600_000})[0])
        self.assertGreater(len(self.c.get("/v1/entities/account/long")[1]), 600_000)

    def check_shards(self):
        listed = self.document(self.c, "/v1/shards/account")
        self.assertIn(listed["coordinator"]["name"], "abc")
        self.assertEqual(len(IDS) + 1, sum(one["entities"] for one in listed["shards"]))
        of_b = [one for one in listed["shards"] if one["home"]["address"] == self.b.address]
        regions = [{"shardId": str(one["shard"]), "numEntities": one["entities"]} for one in of_b]
        self.assertEqual({"regions": regions}, self.document(self.b, "/cluster/shards/account"))
        self.assertIn("account", self.document(self.c, "/cluster/shards")["entityTypeKeys"])
        self.assertEqual(3, self.b.status()["types"][0]["shards_here"])
        self.assertGreater(self.c.status()["sharding"]["messages_sent_total"], len(IDS))
        self.assertIn("shoal_sharding_homeless_shards 1\n", self.c.get("/metrics")[1])
        self.assertRegex(self.c.shoal("shard", "list")[1], r"blocking +0 .* homeless .* with role nobody")

    def check_parked(self):
        for one in IDS:
            self.assertEqual(500, self.c.ask("trouble", one, "fail", "told so")[0])
        self.assertEqual(IDS, [one["id"] for one in self.document(self.c, "/v1/parked/trouble")["parked"]])
        for one in IDS:
            self.assertEqual((204, ""), self.a.request("POST", f"/v1/entities/trouble/{one}/unpark", {}))
        self.assertEqual([], self.document(self.b, "/v1/parked/trouble")["parked"])

    def check_change(self):
        command = ("type", "resume", "account")
        self.c.wait(lambda: self.c.shoal(*command)[0] == 0, "all members have resumed the type")
        for host in (self.a, self.b):
            host.says("type account is resumed")

    def check_what_nobody_has(self):
        for host in (self.a, self.c):
            for kind, message, words in (
                (
                    "nothing",
                    "m",
                    "no member can run type nothing: load a module that provides it on a member",
                ),
                ("account", "m", "; to add it, load a module that provides it on a member"),
                ("trouble-blocking", "crash", "load a module that provides it on a member with role nobody"),
            ):
                code, problem = host.ask(kind, "x", message)
                self.assertEqual(503 if kind == "trouble-blocking" else 404, code, problem)
                self.assertIn(words, problem["detail"])

    def test_a_member_that_stands_still_is_named(self):
        self.b.pause()
        for path in ("/v1/entities/trouble", "/v1/parked/trouble", "/v1/shards/trouble"):
            self.c.wait_equal(
                [self.b.address],
                lambda: [one["address"] for one in json.loads(self.c.get(path)[1]).get("unanswered", [])],
                f"who does not answer {path}",
            )
        phases = [one["phase"] for one in json.loads(self.c.get("/v1/shards/trouble")[1])["shards"]]
        self.assertEqual(2, phases.count("unknown"))
        looks = (self.c.get(f"/v1/entities/trouble/{one}") for one in IDS)
        code, text = next(look for look in looks if look[0] != 404)
        self.assertEqual(503, code)
        self.assertIn(f"home is b ({self.b.address}), and that member is unreachable", text)
        code, _, err = self.c.shoal("type", "resume", "trouble")
        self.assertEqual(1, code)
        self.assertIn(f"b ({self.b.address}): that member is unreachable", err)

    def test_a_stopping_host_answers_the_asks_that_it_has_forwarded(self):
        """Each client writes to its own entity through c until c refuses or is gone."""
        answered = dict.fromkeys(IDS, 0)

        def write(one):
            while True:
                try:
                    with contextlib.closing(self.c.begin_ask("account", one, "add", {"by": 1})) as connection:
                        status = connection.getresponse().status
                except OSError:
                    return None
                if status != 200:
                    return status
                answered[one] += 1

        with concurrent.futures.ThreadPoolExecutor(len(IDS)) as clients:
            statuses = clients.map(write, IDS)
            try:
                self.c.wait(lambda: all(answered.values()), "all clients write")
            finally:
                self.assertEqual(0, self.c.stop())
        self.assertLessEqual(set(statuses), {503, None})
        self.assertEqual(answered, {one: self.a.ask("account", one, "look")[1]["sum"] for one in IDS})

    def test_a_request_that_is_repeated_after_a_failover_runs_once(self):
        def add(host):
            return [host.ask("account", one, "add", {"by": 2}, key="first") for one in IDS]

        once = [(200, {"sum": 2, "changes": 1})] * len(IDS)
        self.assertEqual(once, add(self.c))
        self.b.kill()
        self.assertEqual(once, add(self.a))
        self.assertEqual([2] * len(IDS), self.sums("look"))

    def test_an_ask_that_a_lost_home_may_have_run_is_told_from_one_that_found_no_home(self):
        for one in IDS:
            self.assertEqual((200, "pong"), self.c.ask("trouble", one, "ping", "-"))
            if self.b.status()["entities"] > 0:
                break
        fifo = self.b.folder / "fifo"
        os.mkfifo(fifo)
        connection = self.c.begin_ask("trouble", one, "block", str(fifo))
        self.addCleanup(connection.close)
        writer = self.b.wait(lambda: os.open(fifo, os.O_WRONLY | os.O_NONBLOCK), "the turn has begun")
        self.addCleanup(os.close, writer)
        self.b.kill()
        answer = connection.getresponse()
        self.assertEqual((504, "in_doubt"), (answer.status, json.loads(answer.read())["code"]))

        self.a.kill()
        self.c.wait(lambda: "losing side" in self.c.get("/healthz")[1], "c is a minority")
        code, problem = self.c.ask("trouble", one, "ping", "-")
        self.assertEqual((503, "unavailable"), (code, problem["code"]), problem)

    def test_a_host_takes_asks_while_it_gives_its_shards_away(self):
        """The last turn of one entity holds the leave, and one of the two lanes."""
        for one in IDS:
            self.assertEqual((200, "pong"), self.c.ask("trouble", one, "ping", "-"))
            if self.b.status()["entities"] > 0:
                break
        fifo = self.b.folder / "fifo"
        os.mkfifo(fifo)
        self.assertEqual((200, "done"), self.c.ask("trouble", one, "block_at_stop", str(fifo)))
        self.b.process.terminate()
        writer = self.b.wait(lambda: os.open(fifo, os.O_WRONLY | os.O_NONBLOCK), "the last turn has begun")
        ping = {"message": "ping", "body": "-", "timeout_ms": 200}
        paths = [f"/v1/entities/trouble/{one}/ask" for one in IDS]
        self.b.wait(lambda: any(self.b.request("POST", path, ping)[0] == 200 for path in paths), "b answers")
        self.assertEqual(503, self.b.get("/healthz")[0])
        os.close(writer)
        self.assertEqual(0, self.b.wait_end())

    def test_modules_come_to_a_host_that_has_sent_without_them(self):
        self.assertEqual([2] * len(IDS), self.sums("add", {"by": 2}))
        self.assertEqual((200, "pong"), self.c.ask("trouble", "x", "ping", "-"))
        self.c.apply(application())
        self.c.wait_shards("account", {"a": 2, "b": 2, "c": 2})
        self.assertEqual([2] * len(IDS), self.sums("look"))
        self.c.wait(lambda: "c" in self.c.open_shards("trouble"), "c is a home of the other module, too")
        self.assertEqual([(200, "pong")] * len(IDS), [self.c.ask("trouble", one, "ping", "-") for one in IDS])


if __name__ == "__main__":
    unittest.main()
