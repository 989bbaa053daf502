"""A durable source goes on where its journal says, and only in the topic that it was read from.

A topic that was recreated has other records at the same offsets: the source stops by name. Records that
expired are missed only where they were not read yet. A journal that does not know what the group has read was
lost: the source is held at every start until its settings say what to do.
"""

import json
import pathlib
import re
import sys
import tempfile
import unittest

import requirements
import shoal_host
import topics
from broker_disk import cut_log
from delete_records import delete_records
from host_case import HostCase
from shoal_host import Host

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "durable"))

from test_abandoned import renamed_module  # noqa: E402

TYPE = "register"  # of the module "durable": adds up


class JournalPositions(HostCase):
    def produce_ones(self, topic, count):
        one = json.dumps({"by": 1}).encode()
        self.produce(topic, [(b"sum", one, 0)] * count)

    def begin(self, topic, count):
        """A host that has taken so many ones, and has stopped."""
        topics.create(self.bootstrap, {topic: 1})
        self.produce_ones(topic, count)
        host = self.make_reader(topic, start="earliest").start_ready()
        host.wait_finished(count)
        self.check_sum(host, count)
        self.assertEqual(0, host.stop())
        return host

    def make_reader(self, topic, journal=None, durability="state", **source):
        own = {"name": "ones", "topics": [topic], "type": TYPE, "message": "add", "group": topic}
        own |= {"dead_letter_topic": "", "commit_interval": "50ms", **source}
        tables = shoal_host.configuration(self.bootstrap, shoal_host.DURABLE_MODULE, own, {})
        tables["types"] = {TYPE: {"durability": durability}}
        tables["journal"] = {"directory": str(journal)} if journal else {}
        host = Host(tables)
        self.addCleanup(host.close)
        return host

    def make_journal(self):
        folder = tempfile.TemporaryDirectory(prefix="shoal-journal-")
        self.addCleanup(folder.cleanup)
        return pathlib.Path(folder.name)

    def check_sum(self, host, wanted):
        code, reply = host.ask(TYPE, "sum", "look")
        self.assertEqual((200, wanted), (code, reply["sum"]))

    def recreate(self, topic, count):
        topics.delete(self.bootstrap, topic)
        topics.create(self.bootstrap, {topic: 1})
        self.produce_ones(topic, count)

    def test_goes_on_behind_the_last_record(self):
        host = self.begin("on", 40)
        self.produce_ones("on", 2)
        host.start_ready()
        self.assertEqual(2, host.wait_finished(2)["in_total"])
        self.check_sum(host, 42)

    def test_a_topic_recreated_while_the_host_was_away(self):
        """It has more records than were read of the old one, and the same ones but for their time."""
        host = self.begin("replaced", 40)
        self.recreate("replaced", 100)
        host.start()
        self.wait_unhealthy(host, "replaced/0", "offset 39", "recreated", "--reset-state")
        source = host.source()
        self.assertEqual(("held", 0), (source["state"], source["in_total"]))
        self.check_sum(host, 40)
        self.assertEqual(0, host.stop())

    def seek(self, host, options):
        for words in ("pause ones", f"seek ones {options} --yes", "resume ones"):
            code, _, err = host.shoal("source", *words.split(), seconds=120)
            self.assertEqual(0, code, err)

    def test_the_advice_for_a_topic_recreated_while_it_is_read_works(self):
        host = self.begin("advice", 40).start_ready()
        self.produce_ones("advice", 1)
        host.wait_finished(1)
        self.recreate("advice", 10)
        self.wait_unhealthy(host, "recreated", "seek ones --to earliest --reset-state")
        self.seek(host, "--to earliest --reset-state")
        host.wait_finished(10)
        self.check_sum(host, 10)
        self.wait_ready(host)

    def test_the_printed_seek_recovers_a_truncated_topic_with_its_states(self):
        """One host runs meanwhile. Another is stopped, and finds other records at its offset."""
        hosts = {topic: self.begin(topic, 10) for topic in ("cut-running", "cut-stopped")}
        for topic, host in hosts.items():
            host.start_ready()
            for count in (10, 20, 30):
                self.produce_ones(topic, 10)
                host.wait_finished(count)
        self.assertEqual(0, hosts["cut-stopped"].stop())
        self.broker.stop()
        for topic in hosts:
            self.assertLess(cut_log(self.broker.folder / "data" / f"{topic}-0"), 40)
        self.broker.start()
        self.produce_ones("cut-stopped", 50)
        hosts["cut-stopped"].start()
        for topic, host in hosts.items():
            self.wait_unhealthy(host, f"{topic}/0", "to keep the states")
            if topic == "cut-running":
                self.produce_ones(topic, 50)
            for command in re.findall(r"'shoal (source [^']+)'", host.get("/healthz?verbose")[1])[:3]:
                code, _, err = host.shoal(*command.split(), seconds=120)
                self.assertEqual(0, code, err)
            host.wait_equal(90, lambda: host.ask(TYPE, "sum", "look")[1].get("sum"), "the sum")
            self.wait_ready(host)

    def test_a_seek_to_the_start_of_a_recreated_topic_keeps_the_states(self):
        host = self.begin("backfill", 40)
        self.recreate("backfill", 10)
        host.start()
        self.wait_unhealthy(host, "backfill/0", "seek --to earliest instead")
        self.seek(host, "--to earliest")
        host.wait_finished(10)
        self.check_sum(host, 50)

    def test_a_topic_recreated_with_fewer_records(self):
        host = self.begin("fewer", 40)
        self.recreate("fewer", 10)
        host.start()
        self.wait_unhealthy(host, "fewer/0", "recreated")
        self.check_sum(host, 40)
        self.assertEqual(0, host.stop())

    def test_records_that_were_read_may_expire(self):
        host = self.begin("expired", 40)
        self.produce_ones("expired", 5)
        delete_records(self.bootstrap, "expired", {0: 40})
        host.start_ready()
        host.wait_finished(5)
        self.check_sum(host, 45)

    def test_records_that_were_not_read_may_not(self):
        host = self.begin("missed", 40)
        self.produce_ones("missed", 20)
        delete_records(self.bootstrap, "missed", {0: 50})
        host.start()
        self.wait_unhealthy(host, "missed/0", "offsets 40 to 49", "lost_records")
        self.check_sum(host, 40)
        self.assertEqual(0, host.stop())

    def check_held(self, host):
        """By name, with both answers; its entities do not answer from nothing."""
        host.start()
        self.wait_unhealthy(host, "lost/0", "has committed offset 40", "lost_journal", "earliest")
        code, reply = host.ask(TYPE, "sum", "look")
        self.assertNotEqual(200, code, reply)
        self.assertIn("that log is lost", reply["detail"])
        self.assertEqual(0, host.source()["in_total"])
        self.assertEqual(0, host.stop())

    def test_a_journal_that_is_gone_is_asked_for_at_every_start(self):
        self.begin("lost", 40)
        self.produce_ones("lost", 2)
        journal = self.make_journal()
        self.check_held(self.make_reader("lost", journal))
        self.check_held(self.make_reader("lost", journal))
        all_again = self.make_reader("lost", journal, start="earliest").start_ready()
        all_again.wait_finished(42)
        self.check_sum(all_again, 42)
        self.assertEqual(0, all_again.stop())
        later = self.make_reader("lost", journal).start_ready()
        self.check_sum(later, 42)
        self.assertEqual(0, later.stop())

    def test_the_gap_of_a_lost_journal_may_be_accepted(self):
        self.begin("gap", 40)
        self.produce_ones("gap", 2)
        journal = self.make_journal()
        host = self.make_reader("gap", journal, lost_journal="continue").start_ready()
        host.wait_finished(2)
        self.check_sum(host, 2)
        host.kill()
        later = self.make_reader("gap", journal).start_ready()
        self.check_sum(later, 2)
        self.assertEqual(0, later.stop())

    def test_another_services_type_in_one_directory_is_refused(self):
        journal = self.make_journal()
        for topic in ("ours", "theirs"):
            topics.create(self.bootstrap, {topic: 1})
            self.produce_ones(topic, 3)
        ours = self.make_reader("ours", journal).start_ready()
        ours.wait_finished(3)
        theirs = self.make_reader("theirs", journal).start()
        self.wait_unhealthy(theirs, "topic ours", "feeds it from topic theirs", "another journal.directory")
        self.check_sum(ours, 3)

    def test_latest_is_no_consent_to_a_lost_journal(self):
        self.begin("careless", 5)
        host = self.make_reader("careless", start="latest").start()
        self.wait_unhealthy(host, "careless/0", "has committed offset 5", "lost_journal")

    def test_latest_reads_partitions_and_topics_that_were_added_meanwhile(self):
        topics.create(self.bootstrap, {"grown-1": 1})
        self.produce_ones("grown-1", 7)
        host = self.make_reader("grown", start="latest", topics=["^grown-[0-9]$"]).start_ready()
        self.produce_ones("grown-1", 1)
        host.wait_finished(1)
        self.assertEqual(0, host.stop())
        topics.add_partitions(self.bootstrap, "grown-1", 2)
        topics.create(self.bootstrap, {"grown-2": 1})
        self.produce("grown-1", [(b"sum", b'{"by": 10}', 1)])
        self.produce("grown-2", [(b"sum", b'{"by": 100}', 0)])
        host.start_ready().wait_finished(2)
        self.check_sum(host, 111)

    def test_a_new_type_takes_over_topics_only_with_the_log_or_after_its_deletion(self):
        host = self.begin("heir", 40)
        self.produce_ones("heir", 2)
        file = host.folder / "shoal.toml"
        original = file.read_text().replace(shoal_host.DURABLE_MODULE, renamed_module(host.folder))
        with_old_table = original.replace(f'type = "{TYPE}"', 'type = "registry"')
        renamed = with_old_table.replace(f"[types.{TYPE}]", "[types.registry]")

        def start(text):
            file.write_text(f'{text}[application]\nallow = ["remove={TYPE}"]\n')
            return host.start()

        def check(finished):
            self.assertEqual(finished, host.wait_finished(finished)["in_total"])
            self.assertEqual(42, host.ask("registry", "sum", "look")[1]["sum"])
            self.assertEqual(0, host.stop())

        for text in (with_old_table, renamed):
            self.wait_unhealthy(start(text), f"heir has fed type {TYPE}", "renamed_from", "journal delete")
            self.assertEqual((0, 0), (host.source()["in_total"], host.stop()))
        start(renamed.replace("[types.registry]", f'[types.registry]\nrenamed_from = "{TYPE}"'))
        check(2)
        self.assertEqual(0, host.run_with_configuration("journal", "delete", TYPE, "--yes")[0])
        start(renamed)
        check(42)

    def test_a_type_that_becomes_durable_asks_too(self):
        topics.create(self.bootstrap, {"became": 1})
        self.produce_ones("became", 5)
        host = self.make_reader("became", durability="none").start_ready()
        host.wait_finished(5)
        self.assertEqual(0, host.stop())
        durable = self.make_reader("became").start()
        self.wait_unhealthy(durable, "became/0", "was not durable before", "lost_journal")
        self.assertEqual(0, durable.stop())


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
