"""Goal: a pause holds through restarts and moves, and a seek runs exactly the chosen records again, in both
stages. Method: the command `shoal source` against real hosts that count clicks."""

import datetime
import json
import unittest

import requirements
import topics
from clicks_case import BEGIN_MS, PARTITIONS, USERS, ClicksCase
from delete_records import delete_records

CLICKS = 3 * USERS
LAST_ROUND_AT = datetime.datetime.fromtimestamp((BEGIN_MS + 2 * USERS) / 1000, datetime.timezone.utc)
LAST_ROUND = LAST_ROUND_AT.isoformat(timespec="milliseconds")


class SourceCommands(ClicksCase):
    def do(self, host, *words):
        code, out, err = host.shoal("source", *words, seconds=120)
        self.assertEqual(0, code, err + host.log())
        return out

    def refused(self, host, *words):
        code, _, err = host.shoal("source", *words, seconds=120)
        self.assertEqual(1, code, err)
        return err

    def check_clicks(self, host, emitted, each):
        """Both stages have emitted so many records in all, and each user's last one has this count."""
        self.wait_emitted(host, "regions", emitted)
        last = {record.key: record.value for record in self.wait_emitted(host, "users", emitted)}
        self.assertEqual([each] * USERS, [json.loads(value)["clicks"] for value in last.values()])

    def wait_paused(self, host, read):
        """Waits until the host has seen its partitions' lag, and checks how many records it has read."""

        def has_lag():
            return (host.source()["lag"] or 0) > 0 and host.get("/healthz")[0] == 200

        host.wait(has_lag, "the paused source has lag")
        self.assertEqual(("paused", read), (host.source()["state"], host.source()["in_total"]))

    def test_a_durable_type_is_reprocessed_with_and_without_its_state(self):
        self.begin("durable")
        host = self.host(self.tables("state", active_entities_max=PARTITIONS)).start_ready()
        self.send("clicks", range(CLICKS))
        self.check_clicks(host, CLICKS, 3)
        self.assertIn("shoal source pause clicks", self.refused(host, "seek", "clicks", "--to", "earliest"))
        self.do(host, "pause", "clicks")
        self.assertIn("has no offset 999", self.refused(host, "seek", "clicks", "--to", "0=999", "--yes"))
        self.assertIn("--yes", self.refused(host, "seek", "clicks", "--to", "earliest"))
        self.assertEqual(0, host.source()["lag"])
        self.do(host, "seek", "clicks", "--to", LAST_ROUND, "--yes")
        host.kill()
        self.wait_paused(host.start(), 0)
        self.do(host, "resume", "clicks")
        self.check_clicks(host, CLICKS + USERS, 4)

        reset = ("seek", "clicks", "--to", "earliest", "--reset-state", "--yes")
        self.do(host, "pause", "clicks")
        self.assertIn("shoal source pause moves", self.refused(host, *reset))
        self.do(host, "pause", "moves")
        self.do(host, *reset)
        self.assertEqual([], json.loads(host.get("/v1/entities/user")[1])["ids"])
        self.do(host, "resume", "clicks", "moves")
        self.check_clicks(host, 2 * CLICKS + USERS, 3)

        self.assertEqual(0, host.stop())
        topics.commit(self.bootstrap, self.topic("clicks"), self.topic("clicks"), dict.fromkeys(range(4), 0))
        host.start().says("has no effect", "shoal source seek clicks")
        self.assertEqual(0, host.source()["in_total"])

    def test_a_seek_restarts_a_partition_whose_records_have_expired(self):
        self.begin("expired")
        topic = self.topic("clicks")
        self.produce(topic, [(b"u0", b"{}")] * 3)
        partition = topics.read(self.bootstrap, topic)[0].partition
        topics.commit(self.bootstrap, topic, topic, {partition: 1})
        delete_records(self.bootstrap, topic, {partition: 2})
        host = self.host(self.tables()).start()
        self.wait_unhealthy(host, "lost_records")
        self.do(host, "pause", "clicks")
        self.do(host, "seek", "clicks", "--to", f"{partition}=2", "--yes")
        self.do(host, "resume", "clicks")
        self.wait_emitted(host, "users", 1)
        self.wait_ready(host)

    def test_a_seek_outlasts_a_restart_wherever_the_source_starts(self):
        for number, keys in enumerate(({}, {"start": "latest"}, {"start": "earliest", "offsets": "none"})):
            with self.subTest(keys=keys):
                self.begin(f"kept-{number}")
                tables = self.tables()
                tables["sources"][0].update(keys)
                host = self.host(tables).start_ready()
                self.do(host, "pause", "clicks")
                self.send("clicks", range(CLICKS))
                self.do(host, "seek", "clicks", "--to", LAST_ROUND, "--yes")
                self.assertEqual(0, host.stop())
                self.wait_paused(host.start(), 0)
                self.do(host, "resume", "clicks")
                self.check_clicks(host, USERS, 1)
                self.assertEqual(0, host.stop())

    def check_cluster(self, durability):
        self.begin(f"cluster-{durability}")
        tables = self.tables(durability)
        first = self.member("a", tables)
        self.send("clicks", range(USERS))
        self.check_clicks(first, USERS, 1)
        self.do(first, "pause", "clicks", "moves")
        self.send("clicks", range(USERS, CLICKS))
        second = self.member("b", tables)
        for entity_type in ("user", "region"):
            second.wait_shards(entity_type, {"a": 2, "b": 2})
        self.wait_paused(second, 0)
        self.do(second, "pause", "clicks", "moves")  # waits for the first commits of the moved partitions
        shown = self.do(second, "seek", "clicks", "--to", "earliest", "--reset-state", "--yes")
        self.assertEqual(PARTITIONS, shown.count("reprocess"), shown)
        self.assertEqual(0, first.stop())
        for entity_type in ("user", "region"):
            second.wait_shards(entity_type, {"b": 4})
        self.wait_paused(second, 0)
        self.do(second, "resume", "clicks", "moves")
        self.check_clicks(second, USERS + CLICKS, 3)

    def test_a_pause_and_a_seek_hold_while_shards_move(self):
        self.check_cluster("none")

    def test_a_pause_and_a_seek_hold_while_durable_shards_move(self):
        self.check_cluster("state")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
