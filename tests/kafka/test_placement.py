"""Goal: an entity is in the shard whose partition its producers choose for its key, however they choose, and
where that cannot be, the host says so and loses nothing. Method: producers with each partitioner of Kafka's
clients, alone and mixed, for topics with and without records."""

import json
import signal
import unittest

import requirements
import shoal_host
import topics
from delete_records import delete_records
from host_case import HostCase, records
from shoal_host import Host

PARTITIONS = 4
GROWN = 6
JAVA = "murmur2_random"
PYTHON = "consistent_random"  # the default of librdkafka, and so of Python, Go, .NET and C++
SARAMA = "fnv1a_random"
TYPE = "register"  # durable: adds up
ONES = records(50, json.dumps({"by": 1}).encode())


class Placement(HostCase):
    def begin(self, topic, **source):
        """A host that echoes a new topic."""
        topics.create(self.bootstrap, {topic: PARTITIONS})
        return self.make_host(topic, dead_letter_topic="", **source)

    def produce_by(self, partitioner, topic, wanted):
        topics.produce(self.bootstrap, topic, wanted, partitioner)

    def finish(self, host, count):
        """So many records have their turns, and none of them is refused."""
        source = host.wait_finished(count)
        self.assertEqual((count, 0), (source["done_total"], source["dead_letters_total"]), host.log())

    def shards_of(self, host, wanted):
        return next(one["shards"] for one in host.status()["types"] if one["name"] == wanted)

    def test_each_partitioner_is_followed(self):
        for partitioner in (JAVA, PYTHON, SARAMA):
            with self.subTest(partitioner):
                host = self.begin(partitioner)
                self.produce_by(partitioner, partitioner, records(200))
                host.start_ready()
                self.finish(host, 200)
                for number in range(0, 200, 10):
                    self.assertEqual((200, 1), host.ask("echo", f"key-{number}", "count"))
                self.assertEqual(0, host.stop())
                # Nothing is left to be read, and the next records belong where the asked entities are.
                host.start_ready()
                for number in range(20):
                    self.assertEqual((200, 0), host.ask("echo", f"key-{number}", "count"))
                self.produce_by(partitioner, partitioner, records(20))
                self.finish(host, 20)
                for number in range(20):
                    self.assertEqual((200, 1), host.ask("echo", f"key-{number}", "count"))

    def test_the_first_records_of_an_empty_topic_tell(self):
        host = self.begin("late").start_ready()
        self.produce_by(PYTHON, "late", records(200))
        self.finish(host, 200)

    def test_records_that_belong_elsewhere_hold_their_partition(self):
        """Entities that were asked before the first record have been placed by murmur2."""
        host = self.begin("asked").start_ready()
        for number in range(10):
            self.assertEqual(200, host.ask("echo", f"asked-{number}", "count")[0])
        self.produce_by(PYTHON, "asked", records(200))
        every = [f"asked/{partition}" for partition in range(PARTITIONS)]
        self.wait_unhealthy(host, *every, "belongs to partition", "by crc32", "types.echo.partitioner")
        host.wait(lambda: host.source()["in_flight"] == 0, "what came before has finished")
        source = host.source()
        self.assertEqual(("held", 0), (source["state"], source["dead_letters_total"]))
        self.assertEqual(0, host.stop())
        done = sum(topics.committed(self.bootstrap, "asked", "asked").values())
        self.assertEqual(source["done_total"], done)
        host.start_ready()
        self.finish(host, 200 - done)

    def test_producers_that_do_not_agree(self):
        host = self.begin("mixed")
        self.produce_by(JAVA, "mixed", records(100))
        self.produce_by(PYTHON, "mixed", records(100, first=100))
        host.start()
        self.wait_unhealthy(host, "topic mixed", "no known partitioner", "types.echo.partitioner")
        self.assertEqual(0, host.source()["in_total"])
        self.assertEqual(0, host.stop())
        tables = shoal_host.echo(self.bootstrap, "mixed", group="mixed", dead_letter_topic="")
        tables["sources"][0]["misplaced_records"] = "refuse"
        host = Host({**tables, "types.echo": {"partitioner": "crc32"}}, 2)
        self.addCleanup(host.close)
        host.start_ready()
        source = host.wait_finished(200)
        self.assertGreater(source["done_total"], 100)
        self.assertGreater(source["dead_letters_total"], 50)

    def test_partitions_that_are_added_while_the_host_runs(self):
        host = self.begin("growing").start_ready()
        self.produce_by(PYTHON, "growing", records(100))
        self.finish(host, 100)
        topics.add_partitions(self.bootstrap, "growing", GROWN)
        self.produce_by(PYTHON, "growing", records(200))
        self.wait_unhealthy(host, "growing/", "belongs to partition", f"types.echo.shards = {GROWN}")
        host.wait(lambda: len(host.source()["partitions"]) == GROWN, "the new partitions are read")
        self.assertEqual(0, host.source()["dead_letters_total"])
        self.assertEqual(0, host.stop())
        done = sum(topics.committed(self.bootstrap, "growing", "growing").values())
        host.start_ready()
        self.assertEqual(GROWN, self.shards_of(host, "echo"))
        self.finish(host, 300 - done)

    # Durable types

    def begin_durable(self, topic, log):
        topics.create(self.bootstrap, {topic: PARTITIONS})
        source = {"name": "ones", "topics": [topic], "type": TYPE, "message": "add", "group": topic}
        tables = shoal_host.configuration(self.bootstrap, shoal_host.DURABLE_MODULE, source, {})
        tables["sources"][0]["dead_letter_topic"] = ""
        tables["journal"] = {"log": log, "kafka_topic_prefix": f"journal-{topic}-", "lease": "100ms"}
        host = Host({**tables, f"types.{TYPE}": {"durability": "state", "partitioner": "auto"}}, 2)
        self.addCleanup(host.close)
        return host

    def check_sums(self, host, wanted):
        for number in range(50):
            code, state = host.ask(TYPE, f"key-{number}", "look")
            self.assertEqual((200, wanted), (code, state["sum"]), host.log())

    def test_a_new_durable_type_waits_for_keys_or_for_its_partitioner(self):
        for remedy in ("keys", "named"):
            with self.subTest(remedy):
                host = self.begin_durable(remedy, "file").start()
                self.wait_unhealthy(host, "too few keys", f"set types.{TYPE}.partitioner")
                self.assertNotEqual(200, host.ask(TYPE, "key-0", "look")[0])
                if remedy == "named":
                    self.configure(host, 'durability = "state"', 'partitioner = "crc32"')
                    host.process.send_signal(signal.SIGHUP)
                    self.check_sums(host.wait_ready(), 0)
                self.produce_by(PYTHON, remedy, ONES)
                self.finish(host.wait_ready(), 50)
                self.check_sums(host, 1)

    def test_a_durable_type_keeps_its_partitioner(self):
        for log in ("file", "kafka"):
            with self.subTest(log):
                topic = f"kept-{log}"
                host = self.begin_durable(topic, log)
                self.produce_by(PYTHON, topic, ONES)
                host.start_ready()
                host.wait_finished(50)
                self.assertEqual(0, host.stop())
                # No key is left that tells.
                delete_records(self.bootstrap, topic, topics.watermarks(self.bootstrap, topic))
                host.start_ready()
                self.check_sums(host, 1)
                self.produce_by(PYTHON, topic, ONES)
                self.finish(host, 50)
                self.check_sums(host, 2)
                self.assertEqual(0, host.stop())
                self.check_another_is_refused(host)

    def configure(self, host, before, line):
        """Adds a line before another one; gives the configuration as it was."""
        file = host.folder / "shoal.toml"
        text = file.read_text(encoding="utf-8")
        self.assertIn(before, text)
        file.write_text(text.replace(before, f"{line}\n{before}"), encoding="utf-8")
        return text

    def check_another_is_refused(self, host):
        text = self.configure(host, 'durability = "state"', 'partitioner = "murmur2"')
        host.start()
        self.wait_unhealthy(host, "holds the state of entity", "by crc32", f"types.{TYPE}.partitioner")
        self.assertEqual("held", host.source()["state"])
        self.assertEqual(0, host.stop())
        (host.folder / "shoal.toml").write_text(text, encoding="utf-8")
        host.start_ready()
        self.check_sums(host, 2)

    def test_a_durable_type_keeps_its_shards_when_its_topic_grows(self):
        for log in ("file", "kafka"):
            with self.subTest(log):
                topic = f"grown-{log}"
                host = self.begin_durable(topic, log)
                self.produce_by(PYTHON, topic, ONES)
                host.start_ready()
                host.wait_finished(50)
                self.assertEqual(0, host.stop())
                topics.add_partitions(self.bootstrap, topic, GROWN)
                host.start_ready()
                self.assertEqual(PARTITIONS, self.shards_of(host, TYPE))
                self.check_sums(host, 1)
                self.produce_by(PYTHON, topic, ONES)
                self.finish(host, 50)
                self.check_sums(host, 2)
                self.assertEqual(0, host.stop())
                self.produce_by(PYTHON, topic, ONES)
                self.check_refused_records(host)

    def check_refused_records(self, host):
        self.configure(host, 'message = "add"', 'misplaced_records = "refuse"')
        host.start_ready()
        host.wait_finished(50)
        states = [host.ask(TYPE, f"key-{number}", "look")[1]["sum"] for number in range(50)]
        source = host.source()
        self.assertGreater(source["dead_letters_total"], 0)
        self.assertEqual(150 - source["dead_letters_total"], sum(states))


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
