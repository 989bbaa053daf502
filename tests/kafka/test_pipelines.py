"""Goal: a pipeline of two stages loses nothing at a stop, a crash or a move, and a failure in its second
stage reaches a dead-letter topic. Method: the examples `word-count` and `order-lookup` run with their own
configurations on a real broker."""

import json
import os
import pathlib
import re
import sys
import tempfile
import tomllib
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "process" / "cluster"))

import requirements  # noqa: E402
import shoal_host  # noqa: E402
import topics  # noqa: E402
from broker import free_ports  # noqa: E402
from cluster_hosts import PATIENT, Member  # noqa: E402
from host_case import HostCase  # noqa: E402

LINES = 8_000
WORDS_OF_LINE = 40
ORDERS = 20_000


def lines(count):
    return [(None, b"the " * WORDS_OF_LINE, number % 4) for number in range(count)]


def orders(count):
    return [(b"%d" % number, b'{"customer":"c%d","cents":1}' % (number % 10)) for number in range(count)]


class Pipelines(HostCase):
    def topic(self, name):
        return f"{self._testMethodName}.{name}"

    def example(self, name):
        """The example's configuration, with topics and groups that only this test uses."""
        tables = tomllib.loads((ROOT / "configs" / f"{name}.toml").read_text(encoding="utf-8"))
        del tables["node"]
        tables["kafka"]["bootstrap_servers"] = self.bootstrap
        tables["modules"] = [{"path": f"{os.environ['SHOAL_EXAMPLE_MODULES']}/{name}.so"}]
        for source in tables["sources"]:
            topic = self.topic(source["topics"][0])
            source |= {"topics": [topic], "group": topic, "commit_interval": "10ms"}
        for sink in tables["sinks"]:
            sink["topic"] = self.topic(sink["topic"])
        names = [one["topics"][0] for one in tables["sources"]] + [one["topic"] for one in tables["sinks"]]
        topics.create(self.bootstrap, dict.fromkeys(names, 4))
        return tables

    def host(self, tables):
        return self.enterContext(shoal_host.Host(tables, lanes=2, takes_defaults=True))

    def members(self, tables, roles, **node):
        """A cluster with one member for each role, and all of them ready. Each type has its name as role."""
        for name in roles:
            tables["types"].setdefault(name, {})["role"] = name
        tables["journal"] = {"directory": self.enterContext(tempfile.TemporaryDirectory())}
        tables["sharding"] = {"quiet_period": "100ms"}
        ports = free_ports(len(roles))
        hosts = []
        for name, port, role in zip("abc", ports, roles):
            cluster = {**PATIENT, "roles": [role], "members_min": len(roles)}
            seeds = [f"127.0.0.1:{ports[0]}"]
            member = Member(name, port, seeds, cluster, tables, takes_defaults=True, **node)
            hosts.append(self.enterContext(member).start())
        for host in hosts:
            self.wait_ready(host)
        return hosts

    @staticmethod
    def source(host, name):
        return next(source for source in host.status()["sources"] if source["name"] == name)

    def wait_done(self, host, name, count):
        host.wait(lambda: self.source(host, name)["done_total"] >= count, f"{count} {name} are done", every=0)

    def wait_drained(self, host, name):
        def is_drained():
            status = host.status()
            waiting = sum(lane["tells"] + lane["asks"] for lane in status["lanes"])
            return self.source(host, name)["lag"] == 0 and waiting == 0

        def progress():
            return self.source(host, name)["done_total"]

        host.wait(is_drained, f"all {name} have passed both stages", progress=progress)

    def wait_records(self, host, topic, count):
        host.wait(lambda: sum(topics.watermarks(self.bootstrap, topic).values()) >= count, f"{topic} fills")
        return topics.read(self.bootstrap, topic)

    def check_no_dead_letters(self, name):
        self.assertEqual([], topics.read(self.bootstrap, self.topic(f"{name}.dead-letters"))[:1])

    def check_enriched(self, host, count):
        """Returns the distinct values. An emit may be repeated after a restart."""
        topic = self.topic("enriched-orders")
        self.wait_records(host, topic, 1)
        host.wait_equal(count, lambda: len({one.key for one in topics.read(self.bootstrap, topic)}), "orders")
        self.check_no_dead_letters("orders")
        return {one.value for one in topics.read(self.bootstrap, topic)}

    def test_durable_lines_count_each_word_once_across_a_restart(self):
        host = self.host(self.example("word-count"))
        self.produce(self.topic("lines"), lines(LINES))
        self.wait_done(host.start(), "lines", LINES // 10)
        self.assertEqual(0, host.stop())
        self.wait_drained(host.start_ready(), "lines")
        self.check_no_dead_letters("lines")
        self.assertEqual((200, {"count": LINES * WORDS_OF_LINE}), host.ask("word", "the", "get"))

    def test_stateless_lines_lose_no_word_at_a_kill(self):
        tables = self.example("word-count")
        tables["types"] |= {"line": {**tables["types"]["line"], "durability": "none"}, "word": {}}
        host = self.host(tables)
        self.produce(self.topic("lines"), lines(LINES))
        host.start().wait(
            lambda: any(one["committed"] for one in host.source()["partitions"]), "a commit", every=0
        )
        host.kill()
        self.wait_drained(host.start_ready(), "lines")
        self.assertGreaterEqual(host.ask("word", "the", "get")[1]["count"], LINES * WORDS_OF_LINE)

    def test_lines_wait_for_absent_words_and_readiness_names_the_receiver(self):
        sender, receiver = self.members(
            self.example("word-count"), ["line", "word"], progress_warning="500ms"
        )
        self.assertEqual(0, receiver.stop())
        self.produce(self.topic("lines"), lines(LINES))
        sender.wait(
            lambda: re.search(r"lanes failed: .*word shard \d", sender.get("/healthz?verbose")[1]),
            "/healthz names the receiving shard",
        )
        self.wait_unhealthy(sender, "back-pressure")
        receiver.start()
        self.wait_drained(sender, "lines")
        self.check_no_dead_letters("lines")
        self.assertEqual((200, {"count": LINES * WORDS_OF_LINE}), sender.ask("word", "the", "get"))
        self.wait_ready(sender)

    def stop_while_orders_run(self, durability):
        tables = self.example("order-lookup")
        tables["types"]["order"]["durability"] = durability
        host = self.host(tables)
        self.produce(self.topic("orders"), orders(ORDERS))
        self.wait_done(host.start(), "orders", 1)
        self.assertEqual(0, host.stop())
        self.check_enriched(host.start_ready(), ORDERS)

    def test_durable_orders_all_come_out_across_a_stop(self):
        self.stop_while_orders_run("state")

    def test_stateless_orders_all_come_out_across_a_stop(self):
        self.stop_while_orders_run("none")

    def test_orders_wait_until_the_type_that_they_ask_is_open(self):
        tables = self.example("order-lookup")
        late = self.topic("late-customers")
        tables["sources"][0]["topics"] = [late]
        self.produce(self.topic("orders"), orders(100))
        host = self.host(tables).start()
        self.wait_unhealthy(host, "waiting for type customer to open")
        self.assertEqual(0, self.source(host, "orders")["in_total"])
        topics.create(self.bootstrap, {late: 4})
        self.check_enriched(host, 100)

    def test_an_open_ask_is_answered_after_its_shard_has_moved(self):
        tables = self.example("order-lookup")
        staying, leaving, customers = self.members(tables, ["order", "order", "customer"])
        staying.wait_shards("order", {"a": 2, "b": 2})
        self.produce(self.topic("customers"), [(b"c0", b'{"name":"Ada"}')])
        self.wait_done(customers, "customers", 1)
        customers.pause()
        self.produce(self.topic("orders"), orders(100))
        self.wait_done(leaving, "orders", 1)
        pins = {"pins": {"a": [0, 1, 2, 3]}}
        staying.wait(lambda: staying.call("PUT", "/v1/shards/order/pins", pins), "the shards are pinned")
        staying.wait_shards("order", {"a": 4})
        customers.resume()
        self.assertIn(b'{"customer":"c0","name":"Ada","cents":1}', self.check_enriched(staying, 100))

    def test_a_failed_tell_goes_to_the_dead_letter_topic_of_its_senders_source(self):
        tables = self.example("word-count")
        del tables["sinks"]  # so that the word's emit fails
        host = self.host(tables).start_ready()
        self.produce(self.topic("lines"), [(None, b"be", 2)])
        (letter,) = self.wait_records(host, self.topic("lines.dead-letters"), 1)
        self.assertEqual((b"be", b'{"count":1}'), (letter.key, letter.value))
        names = ("entity-type", "message", "sender-type", "sender-id")
        self.assertEqual([b"word", b"add", b"line", b"2"], [letter.headers[f"shoal-{n}"] for n in names])
        self.assertIn(b"counts", letter.headers["shoal-error"])

    def test_the_dead_letter_topic_of_a_type_is_created_with_its_first_letter(self):
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "modules": [{"path": shoal_host.BANK_MODULE}],
            "types": {name: {"durability": "state", "shards": 2} for name in ("purse", "chest")},
        }
        host = self.host(tables).start_ready()
        order = {"type": "chest", "id": "b", "coins": 7, "then": "fail"}
        self.assertEqual(200, host.ask("chest", "a", "send", order)[0])
        (letter,) = self.wait_records(host, "chest.dead-letters", 1)
        self.assertEqual(7, json.loads(letter.value)["coins"])
        self.assertNotIn("purse.dead-letters", topics.counts(topics.admin(self.bootstrap)))
        self.assertEqual(0, host.stop())


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
