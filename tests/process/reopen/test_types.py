"""Goal: a standalone host reopens a type with other settings, and no ask fails, is lost or runs twice.
Method: clients that ask without a pause, and compare each answer with the previous one."""

import json
import os
import pathlib
import signal
import sys
import threading
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import DURABLE_MODULE, SCRIPT_MODULE, Host, toml  # noqa: E402

IDS = [f"id-{number}" for number in range(12)]


class Asker(threading.Thread):
    """Asks its entities in turn, and keeps their answers."""

    def __init__(self, host, kind, ids, message, body):
        super().__init__(daemon=True)
        self.connection = host.connect()
        self.kind = kind
        self.ask = json.dumps({"message": message, "body": body, "timeout_ms": 25_000})
        self.answers = {one: [] for one in ids}
        self.failures = []
        self.rounds = 0
        self.ended = threading.Event()

    def run(self):
        while not self.ended.is_set():
            for one, answers in self.answers.items():
                path = f"/v1/entities/{self.kind}/{one}/ask"
                self.connection.request("POST", path, self.ask, {"Content-Type": "application/json"})
                response = self.connection.getresponse()
                text = response.read().decode()
                (answers if response.status == 200 else self.failures).append(text)
            self.rounds += 1
        self.connection.close()


class Reopen(unittest.TestCase):
    def start(self, **types):
        self.types = {"account": {"durability": "events", "shards": 4}, **types}
        self.host = self.enterContext(Host({"journal": {"lease": "100ms"}, **self.tables()}, 2)).start_ready()
        self.askers = []

    def tables(self):
        modules = [{"path": DURABLE_MODULE}, {"path": SCRIPT_MODULE}]
        types = {f"types.{kind}": settings for kind, settings in self.types.items()}
        return {"modules": modules, **types}

    def keep_asking(self, kind, message="add", body=None):
        for first in range(3):
            self.askers.append(Asker(self.host, kind, IDS[first::3], message, body or {"by": 1}))
            self.addCleanup(self.askers[-1].ended.set)
            self.askers[-1].start()
        self.wait_asked()

    def wait_asked(self):
        wanted = [(asker, asker.rounds + 2) for asker in self.askers]
        self.host.wait(lambda: all(asker.rounds >= rounds for asker, rounds in wanted), "all entities answer")

    def reopen(self, kind, **settings):
        self.types[kind] = settings
        self.assertIn("reopens", self.host.apply(self.tables(), "--allow", "reset"))
        self.wait_asked()

    def end_asking(self):
        for asker in self.askers:
            asker.ended.set()
            asker.join()
            self.assertEqual([], asker.failures[:3], self.host.log())

    def counts(self, kind):
        """The counts that each entity has answered."""
        answers = [each for asker in self.askers if asker.kind == kind for each in asker.answers.items()]
        return {one: [json.loads(text)["changes"] for text in texts] for one, texts in answers}

    def assert_counted(self, kind, resets=0):
        for one, counts in self.counts(kind).items():
            breaks = [count for before, count in zip([0, *counts], counts) if count != before + 1]
            self.assertEqual([1] * resets, breaks, f"{kind} {one}")

    def pool_threads(self):
        tasks = pathlib.Path(f"/proc/{self.host.process.pid}/task").iterdir()
        return sum((task / "comm").read_text().strip() == "b-blocking" for task in tasks)

    def test_a_durable_type_keeps_its_states_and_other_types_are_not_touched(self):
        self.start()
        self.keep_asking("account")
        self.keep_asking("register")
        self.reopen("account", durability="events", shards=4, passivate_after="1s")
        self.reopen("account", durability="events", shards=4, remember_entities=True)
        self.end_asking()
        self.assert_counted("account")
        self.assert_counted("register")
        counts = self.counts("account")
        self.askers = []
        self.reopen("account", durability="state", shards=4)
        self.assertEqual(500, self.host.ask("account", "other", "add", {"by": 1})[0])  # it persists an event
        self.reopen("account", durability="events", shards=4)
        for one, before in counts.items():
            self.assertEqual(before[-1] + 1, self.host.ask("account", one, "add", {"by": 1})[1]["changes"])
        self.assertEqual(0, self.host.stop(), self.host.log())

    def test_a_non_durable_type_gets_other_shards_and_then_becomes_durable(self):
        self.start(register={"shards": 8})
        self.keep_asking("register")
        steps = [{"shards": 8}, {"shards": 3}, {"shards": 16, "partitioner": "crc32"}, {"id_separator": "-"}]
        steps += [{"shards": 2, "local": True}, {"shards": 5, "durability": "state"}]
        for number, settings in enumerate(steps):
            self.reopen("register", **settings, failures_max=100 + number)
        self.end_asking()
        self.assert_counted("register", resets=len(steps))
        self.host.kill()
        self.host.start_ready()
        for one, counts in self.counts("register").items():
            self.assertEqual(counts[-1] + 1, self.host.ask("register", one, "add", {"by": 1})[1]["changes"])

    def test_a_blocking_type_gets_another_pool(self):
        self.start(blocking={"blocking_threads": 2, "shards": 4})
        self.keep_asking("blocking", "do", "reply 1")
        for threads in (5, 1):
            self.reopen("blocking", blocking_threads=threads, shards=threads)
            self.host.wait_equal(threads, self.pool_threads, "the threads of the pool")
        self.end_asking()
        self.assertEqual(0, self.host.stop(), self.host.log())

    def test_a_reopen_that_a_turn_delays_overlaps_another_one_and_the_shutdown(self):
        self.start(blocking={"blocking_threads": 2, "shards": 1})
        fifo = self.host.folder / "fifo"
        os.mkfifo(fifo)
        asks = [self.host.begin_ask("blocking", "a", "do", f"block {fifo};reply 1")]
        with open(fifo, "w", encoding="ascii"):
            asks += [self.host.begin_ask("blocking", one, "do", "reply 1") for one in ("a", "b")]
            for shards in (2, 3):
                self.types["blocking"]["shards"] = shards
                body = {"document": toml(self.host.completed(self.tables())), "allow": ["reset"]}
                self.assertEqual(200, self.host.request("POST", "/v1/application", body)[0])
                self.host.says("type blocking: reopening")
            self.host.process.send_signal(signal.SIGTERM)
            self.host.says("stopping: waiting for a type to reopen")
        self.assertEqual([200] * 3, [ask.getresponse().status for ask in asks], self.host.log())
        self.assertEqual(0, self.host.process.wait(60), self.host.log())
        for ask in asks:
            ask.close()

    def test_settings_that_do_not_fit_the_module_are_refused(self):
        self.start()
        self.keep_asking("account")
        self.types["account"] = {"durability": "events", "shards": 4, "stop_message": "farewell"}
        self.assertIn("stop_message is 'farewell'", self.host.apply(self.tables(), code=1))
        self.assertEqual(200, self.host.get("/healthz")[0])
        self.wait_asked()
        self.assertNotIn("reopening", self.host.log(100_000))
        self.reopen("account", durability="events", shards=4, failures_max=100)
        self.end_asking()
        self.assert_counted("account")


if __name__ == "__main__":
    unittest.main()
