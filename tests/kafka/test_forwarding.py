"""Goal: a durable type gets each record once from topics of any shape, and a source that holds misplaced
records loses none if the operator follows `shoal why`. Method: each round has one record for each key, and
each entity lists its rounds."""

import json
import os
import random
import re
import tempfile
import time
import unittest

import confluent_kafka
import requirements
import shoal_host
import topics
from rounds_case import JAVA, KEYS, PYTHON, SARAMA, YEAR_2200_MS, RoundsCase


class Forwarding(RoundsCase):
    def test_growth_under_a_backlog_keeps_the_order_of_each_key(self):
        self.prepare(4)
        self.send()
        self.start().wait_finished(len(KEYS))
        self.assertEqual(0, self.host.source()["forwarded_total"])
        self.command("source", "pause", "in")
        self.send(50)
        self.grow(6)
        self.send(5)
        self.host.wait_equal(6, lambda: len(self.host.source()["partitions"]), "the partitions")
        self.command("source", "resume", "in")
        self.expect()
        records = topics.read(self.bootstrap, self.topic)
        homes = {one.key: one.partition for one in records if json.loads(one.value)["round"] == 0}
        misplaced = sum(one.partition % 4 != homes[one.key] for one in records)
        self.why(rf"% of its records \({misplaced} of {len(records)}\): .* 6 partitions, .* has 4 shards")
        self.host.wait(lambda: self.host.shoal("why", "tally")[0] == 0, "forwarding is not an issue")
        self.assertRegex(self.host.get("/metrics")[1], rf"records_forwarded_total{{.*}} {misplaced}\n")

    def test_rejected_records_without_keys_do_not_count_as_reordered(self):
        self.prepare(4)
        self.start()
        producer, now_ms = topics.producer(self.bootstrap), int(time.time() * 1000)
        for partition in range(4):
            producer.produce(self.topic, value="{}", partition=partition, timestamp=now_ms - partition)
            self.assertEqual(0, producer.flush(60))
            self.host.wait_finished(partition + 1)
        self.assertRegex(self.host.get("/metrics")[1], r'reordered_records_total{type="tally"} 0\n')

    def test_a_record_behind_an_open_transaction_is_not_overtaken(self):
        self.prepare(2, partitioner="number")
        settings = {"transactional.id": self.topic, "transaction.timeout.ms": 600_000}
        producer = confluent_kafka.Producer({"bootstrap.servers": self.bootstrap, **settings})
        producer.init_transactions()
        for number, end in ((0, producer.abort_transaction), (2, producer.commit_transaction)):
            producer.begin_transaction()
            producer.produce(self.topic, key="3", value='{"round": 0}', partition=1)
            self.assertEqual(0, producer.flush(60))
            self.produce(self.topic, [("1", json.dumps({"round": number}), 1)])
            self.produce(self.topic, [("1", json.dumps({"round": number + 1}), 0)])
            self.start(progress_warning="1s")
            self.why(f"{self.topic}/0 is .* late")
            self.why(f"{self.topic}/1, which shard 1 reads; a producer's open transaction withholds them")
            end()
            self.host.wait_equal(list(range(number + 2)), lambda: self.rounds_of("1"), "the rounds")
            self.assertEqual(0, self.host.stop())

    def test_large_converted_records_are_forwarded_stashed_and_recovered(self):
        self.prepare(1, shards=2, partitioner="number")
        self.tables["modules"].append({"path": os.environ["SHOAL_TAGGED_MODULE"]})
        self.source["format"] = "tagged"
        filling = random.Random(1).randbytes(350_000).hex()
        records = [("1", 'large|{"round": 0}'), ("1", "any|" + json.dumps({"filling": filling, "round": 1}))]
        self.start()
        self.produce(self.topic, records)
        self.host.wait_equal([0, 1], lambda: self.rounds_of("1"), "the rounds")
        self.host.ask("tally", "1", "close", {"closed": True})
        self.produce(self.topic, records)
        self.host.wait_equal(4, lambda: self.host.source()["done_total"], "the logged records")
        self.host.kill()
        self.host.start_ready()
        command = self.why(r"slow_receiver.*\n.* 2 forwarded .* stashed(?s:.*?)run: +shoal (.*)")[1]
        self.host.wait(lambda: "the stash begins" in self.command(*command.split()), "the stash is listed")
        self.host.ask("tally", "1", "close", {"closed": False})
        self.host.wait_equal([0, 1, 0, 1], lambda: self.rounds_of("1"), "the rounds")

    def journal_command(self, *words):
        code, text = self.host.run_with_configuration("journal", *words)
        self.assertEqual(0, code, text)

    def check_largest_records(self, **restored_journal):
        """They cross hosts, and are stashed, made dead letters, exported and restored."""
        self.source["dead_letter_topic"] = letters = self.other_topic(1)
        hosts = self.start_cluster()
        keys = ["1", "2", "3"]
        filling = random.Random(1).randbytes(1 << 19).hex()
        valid, invalid = (json.dumps({"round": number, "filling": filling}) for number in (0, "x"))
        for key in keys:
            self.host.wait(lambda: self.host.ask("tally", key, "close", {"closed": True})[0] == 200, "closed")
        self.produce(self.topic, [(key, value) for value in (invalid, valid) for key in keys])
        self.host.wait_equal(6, lambda: sum(host.source()["done_total"] for host in hosts), "the records")
        self.host.wait_equal(3, lambda: len(topics.read(self.bootstrap, letters)), "the dead letters")
        self.assertTrue(all(one.value == invalid.encode() for one in topics.read(self.bootstrap, letters)))
        export = self.host.folder / "export"
        self.journal_command("export", "--to", str(export))
        for host in reversed(hosts):
            self.assertEqual(0, host.stop())
        self.tables["journal"] |= restored_journal
        self.host = self.enterContext(shoal_host.Host(self.tables))
        self.journal_command("import", "--from", str(export))
        self.start_cluster()
        for key in keys:
            self.host.wait(lambda: self.host.ask("tally", key, "close", {"closed": False})[0] == 200, "open")
            self.host.wait_equal([0], lambda: self.rounds_of(key), "the rounds")

    def test_records_of_several_mebibytes_are_forwarded_between_hosts(self):
        self.prepare(1, shards=4, partitioner="number")
        self.start_cluster()
        settings = {"bootstrap.servers": self.bootstrap, "compression.type": "zstd"}
        producer = confluent_kafka.Producer({**settings, "message.max.bytes": 8 << 20})
        for number, size in enumerate((5 << 20, 0)):
            for key in "0123":
                producer.produce(self.topic, json.dumps({"round": number, "filling": "x" * size}), key)
        self.assertEqual(0, producer.flush(60))
        for key in "0123":
            self.host.wait_equal([0, 1], lambda: self.rounds_of(key), "the rounds")

    def test_records_of_a_mebibyte_in_the_file_log(self):
        self.prepare(1, shards=4, partitioner="number")
        self.check_largest_records(directory=self.enterContext(tempfile.TemporaryDirectory()))

    def test_records_of_a_mebibyte_in_the_kafka_log(self):
        self.prepare(1, shards=4, partitioner="number")
        self.tables["journal"] = {"log": "kafka", "kafka_topic_prefix": f"{self.topic}-"}
        self.check_largest_records(kafka_topic_prefix=f"{self.topic}-restored-")

    def test_topics_with_fewer_and_more_partitions_than_shards(self):
        self.prepare(2, shards=5, source_order="arrival")
        other = self.other_topic(7)
        self.source["topics"].append(other)
        self.send(3)
        self.send(3, PYTHON, other)
        self.start()
        self.expect(sorted)
        self.assertEqual(5, next(t["shards"] for t in self.host.status()["types"] if t["name"] == "tally"))

    def test_scattered_records_do_not_change_the_partitioner(self):
        self.prepare(1, shards=4)
        self.start()
        self.produce(self.topic, [("d", '{"round": 0}')])  # by crc32, it belongs to shard 0
        self.host.wait_finished(1)
        self.grow(4)
        self.send()
        self.assertEqual(1, self.host.wait_finished(1 + len(KEYS))["forwarded_total"])

    def test_a_running_type_gets_a_source_with_any_partition_count(self):
        self.prepare(3, shards=8)
        self.tables["sources"] = []
        self.send(2, PYTHON)
        self.start()
        self.tables["sources"] = [self.source]
        self.apply()
        self.expect()

    def test_producers_change_their_partitioner_while_the_host_is_down(self):
        self.prepare(4, partitioner="auto")
        self.send(1, PYTHON)
        self.start()
        self.expect()
        for partitioner, count in ((SARAMA, 20), (JAVA, 3)):  # the newest keys fit another one, and then none
            self.host.kill()
            self.send(count, partitioner)
            self.host.start_ready()
            self.expect()
            self.why("has forwarded .* another partitioner")

    def test_latest_reads_new_partitions_of_shards_that_had_none(self):
        self.prepare(2, shards=6)
        self.source |= {"start": "latest", "offsets_name": "second"}
        self.send()
        self.start()
        self.send()
        self.expect(rounds=[1])
        self.host.kill()
        self.grow(9)
        self.send()
        self.host.start_ready()
        self.expect(rounds=[1, 2])

    def test_a_cluster_follows_growth_and_resets_every_shard(self):
        self.prepare(2, shards=8)
        self.source["start"] = "latest"
        hosts = self.start_cluster()
        for host in hosts:
            host.wait_finished(0)
        self.send()
        self.expect()
        self.grow(3)
        self.send()
        self.expect()
        for host in reversed(hosts):
            self.assertEqual(0, host.stop())
        self.grow(5)
        self.send()
        self.start_cluster()
        self.expect()
        self.command("source", "pause", "in")
        refusal = self.command("source", "seek", "in", "--to", "0=0", "--reset-state", "--yes", code=1)
        self.assertIn("seek all partitions", refusal)
        reset = ("source", "seek", "in", "--to", "earliest", "--reset-state", "--yes")
        self.host.wait(lambda: self.host.shoal(*reset)[0] == 0, "the shards have settled, and are reset")
        self.expect(rounds=[])
        self.command("source", "resume", "in")
        self.expect()

    def test_lag_seeks_exports_and_expiry_see_the_partitions_of_a_growth(self):
        self.prepare(2, erase_after="8s")
        self.send()
        self.start().wait_finished(len(KEYS))
        self.command("source", "pause", "in")
        self.command("source", "seek", "in", "--to", "latest", "--yes")  # caches the former metadata
        self.grow(5)
        self.send(2)
        self.host.wait_equal(2 * len(KEYS), lambda: self.host.source().get("lag"), "the lag")
        for to in ("2020-01-01T00:00:00Z", "earliest"):
            self.assertIn(f"{self.topic}/4", self.command("source", "seek", "in", "--to", to, code=1))
        self.command("source", "resume", "in")
        self.host.wait_finished(3 * len(KEYS))
        export = self.enterContext(tempfile.TemporaryDirectory())
        words = ("journal", "export", "--to", export, "--config", self.host.folder / "shoal.toml")
        self.assertIn("with 5 source partitions", self.command(*map(str, words)))

        def expired():
            return sum(one["expired_total"] for one in self.host.status()["types"])

        self.host.wait(lambda: expired() >= len(KEYS), "all entities expire")

    def test_entities_expire_on_a_host_that_reads_no_partition(self):
        self.prepare(1, shards=4, erase_after="2s")
        hosts = self.start_cluster()
        self.send()

        def expired():
            return sum(one["expired_total"] for host in hosts for one in host.status()["types"])

        self.host.wait_equal(len(KEYS), expired, "the expired entities")

    def test_expiry_waits_for_a_backlog_that_another_host_will_forward(self):
        self.prepare(2, partitioner="number", erase_after="3s")
        self.source |= {"offsets": "none", "start": "earliest"}
        hosts = self.start_cluster(progress_warning="1s")
        for host in hosts:
            host.wait_equal(1, lambda host=host: len(host.source()["partitions"]), "its partitions")

        def expired():
            return sum(one["expired_total"] for host in hosts for one in host.status()["types"])

        def check_delayed(cause):
            """The warning appears when expiry is late by several times the entities' lifetime."""
            self.why(rf"expiry_delayed.*\n.*{cause}")
            self.assertEqual(0, expired())

        self.command("source", "pause", "in")
        self.produce(self.topic, [("1", '{"round": 0}', 0)])
        for key in "13":
            self.assertEqual(200, self.host.ask("tally", key, "close", {"closed": True})[0])
        check_delayed("unfinished Kafka records")
        self.command("source", "resume", "in")
        check_delayed("not acknowledged")  # the record is forwarded
        self.source["misplaced_records"] = "hold"
        self.apply()
        check_delayed("not acknowledged")
        self.host.ask("tally", "1", "close", {"closed": False})
        self.host.wait_equal(2, expired, "the expired entities")

    def test_lag_and_a_pause_wait_for_a_forwarded_record(self):
        self.prepare(1, shards=2, partitioner="number")
        self.start().ask("tally", "1", "close", {"closed": True})
        self.produce(self.topic, [("1", '{"round": 0}')])
        self.host.wait_equal(1, lambda: self.host.source()["done_total"], "the logged records")
        self.assertEqual(1, self.host.source()["lag"])
        self.host.kill()
        self.host.start().wait_equal(1, lambda: self.host.source()["forwards_pending"], "the recovered ones")
        self.host.wait_equal(1, lambda: self.host.source()["lag"], "the lag")
        pause = ("source", "pause", "in")
        self.host.wait(lambda: "1 forwarded" in self.host.shoal(*pause, "--timeout", "1s")[2], "no drain")
        self.assertIn("1 forwarded", self.command("source", "seek", "in", "--to", "latest", "--yes", code=1))
        self.host.ask("tally", "1", "close", {"closed": False})
        self.command(*pause)
        self.assertEqual(([0], 0), (self.rounds_of("1"), self.host.source()["lag"]))

    def test_a_future_timestamp_at_a_gate_is_named_and_prevents_a_reset(self):
        self.prepare(2, partitioner="number")
        self.tables["journal"]["turn_size_max"] = "1MiB"
        self.start()
        oversized = json.dumps({"round": 0, "filling": random.Random(1).randbytes(550_000).hex()})
        self.produce(self.topic, [("1", oversized, 0)])
        self.why("record_misplaced")
        producer = topics.producer(self.bootstrap)
        producer.produce(self.topic, key="0", value='{"round": 1}', partition=1, timestamp=YEAR_2200_MS)
        self.assertEqual(0, producer.flush(60))
        self.why(rf"future_timestamp.*\n.*{YEAR_2200_MS} .*{self.topic}/0")
        self.why(r"slow_receiver.*/1 is .*\n.*1 of its forwarded records wait until")
        self.command("source", "pause", "in")
        reset = ("source", "seek", "in", "--to", "latest", "--reset-state", "--yes")
        self.command(*re.search("'shoal (.*)'", self.command(*reset, code=1))[1].split())
        self.host.wait_equal([1], lambda: self.rounds_of("0"), "the rounds")
        self.host.wait_equal(0, lambda: self.host.source()["forwards_pending"], "the pending records")
        self.command(*reset)
        self.assertEqual([], self.rounds_of("0"))

    def test_the_first_replica_has_the_forwarded_backlog(self):
        self.prepare(1, shards=4, replicated=True)
        views = self.other_topic(1)
        source = {**self.source, "name": "views", "topics": [views], "type": "viewer", "message": "view"}
        self.tables["sources"].append(source)
        self.tables["types.viewer"]["reads"] = ["tally"]
        self.send(100)
        self.produce(views, [("all", json.dumps({"ids": KEYS}))])
        self.start().wait_equal(1, lambda: self.host.status()["sources"][1]["done_total"], "the views")
        self.assertEqual((200, {"seen": 100 * len(KEYS)}), self.host.ask("viewer", "all", "get"))


class Holding(RoundsCase):
    def start_and_grow(self):
        self.send()
        if "assignment" in self.source:
            self.start_cluster()
        else:
            self.start()
        self.expect()
        self.grow(6)
        self.send(3)

    def follow(self, advice):
        """Applies the keys of the source that the advice names."""
        self.source.update(re.findall(r'(\w+) = "(\w+)"', advice))
        self.apply()

    def test_a_type_that_is_not_durable_adopts_the_new_count(self):
        self.prepare(4, durability="none")
        self.start_and_grow()
        self.adopt_count()
        self.expect_outputs()

    def adopt_count(self):
        advice = r"wait until each old .* set types.tally.shards = (\d+) with 'shoal apply FILE (.*?)'"
        count, options = self.why(advice).groups()
        self.tables["types.tally"]["shards"] = int(count)
        self.apply(*options.split())

    def expect_outputs(self):
        def emitted():
            return sorted((one.key.decode(), int(one.value)) for one in topics.read(self.bootstrap, self.out))

        wanted = sorted((key, number) for key in KEYS for number in range(self.rounds))
        self.host.wait_equal(wanted, emitted, "the outputs")
        self.wait_ready(self.host)

    def test_records_of_the_old_count_are_replayed_after_the_new_one_is_adopted(self):
        self.prepare(4, durability="none")
        self.send()
        homes = {one.key.decode(): one.partition for one in topics.read(self.bootstrap, self.topic)}
        self.start_and_grow()
        late = json.dumps({"round": self.rounds})  # from a producer that has not noticed the growth
        self.produce(self.topic, [(key, late, homes[key]) for key in KEYS])
        self.rounds += 1
        self.adopt_count()
        advice = r"""set (\w+) = "(\w+)" and a dead_letter_topic in source in with 'shoal apply FILE (.*?)'"""
        key, value, options = self.why(advice).groups()
        self.source |= {key: value, "dead_letter_topic": self.other_topic(1)}
        self.apply(*options.split())
        self.host.wait_equal(0, lambda: self.host.source()["lag"], "the lag")
        self.command("dead-letters", "replay", "--type", "tally", "--yes")
        self.expect_outputs()

    def test_a_source_leaves_its_group(self):
        self.prepare(4)
        self.source["assignment"] = "group"
        self.start_and_grow()
        self.follow(self.why("set (.*?) in source in with 'shoal apply'")[1])
        self.expect()
        self.wait_ready(self.host)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
