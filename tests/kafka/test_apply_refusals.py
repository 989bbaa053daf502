"""Goal: an application that does not fit Kafka changes nothing, and write access to the journal's topics does
not run code on a host. Method: a real host gets faulty applications; then the topic with its revisions and
modules is rewritten, with valid checksums."""

import hashlib
import json
import pathlib
import re
import secrets
import shutil
import tempfile
import unittest

import requirements
import shoal_host
import topics
from host_case import HostCase, records
from record_batch import crc32c
from shoal_host import DURABLE_MODULE, ECHO_MODULE, Host

# The forged module differs in the text with which it fails a turn.
GENUINE, FORGED = b"not from a record", b"forged code here!"
JOURNAL_TOPIC = {"retention.ms": "-1", "retention.bytes": "-1", "max.message.bytes": str(4 << 20)}


def forge(message, replacements):
    """See journal/KAFKA.md for the layout."""
    rest = message[8:]
    for old, new in replacements.items():
        rest = rest.replace(old, new)
    return message if rest == message[8:] else message[:4] + crc32c(rest).to_bytes(4, "little") + rest


def hash_of(content):
    return hashlib.sha256(content).hexdigest().encode()


class ApplyRefusals(HostCase):
    def setUp(self):
        self.name = self.id().rpartition(".")[2]
        topics.create(self.bootstrap, {self.name: 4})
        key = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-key-"))) / "module.key"
        key.touch(0o600)
        key.write_text(secrets.token_hex(32), encoding="ascii")
        journal = {"log": "kafka", "kafka_topic_prefix": f"{self.name}-", "lease": "100ms"}
        self.tables = {"kafka": {"bootstrap_servers": self.bootstrap}, "journal": journal}
        self.host = self.enterContext(Host(self.tables, accept_modules=True, module_key_file=str(key)))
        self.application = shoal_host.echo(self.bootstrap, self.name, group=self.name)
        del self.application["kafka"]
        self.host.start_ready().apply(self.application)

    def check_refused(self, kind, element, *words):
        text = self.host.apply({**self.application, kind: [*self.application[kind], element]}, code=1)
        for word in words:
            self.assertIn(word, text)
        self.assertEqual(1, json.loads(self.host.get("/v1/application")[1])["newest_revision"])

    def test_what_does_not_fit_changes_nothing(self):
        topics.create(self.bootstrap, {"narrow": 2, "wide": 4})
        source = {"name": "more", "topics": ["wide"], "type": "echo", "message": "record"}
        self.check_refused("sources", {**source, "topics": ["absent"]}, "source 'more'", "absent")
        self.check_refused("sinks", {"name": "more", "topic": "absent"}, "sink 'more'", "absent")
        self.check_refused("sources", {**source, "topics": ["narrow"]}, "has 2 partitions", "has 4 shards")
        self.check_refused("sources", {**source, "message": "unheard"}, "more", "unheard")
        self.assertNotIn("absent", topics.counts(topics.admin(self.bootstrap)))
        self.produce(self.name, records(20))
        self.host.wait_finished(20)
        self.check_each_once(self.name)
        self.host.apply({**self.application, "sources": [*self.application["sources"], source]})

    def check_becoming_durable(self, before, after):
        """Each step of the refusal's advice is followed. The arguments are keys of the source."""
        one = [(b"sum", b'{"by": 1}', 0)]
        topic = f"{self.name}-ones"
        topics.create(self.bootstrap, {topic: 1})
        source = {"name": "ones", "topics": [topic], "type": "register", "message": "add", "group": topic}

        def application(durability, **keys):
            return {
                "modules": [{"path": ECHO_MODULE}, {"path": DURABLE_MODULE}],
                "types": {"register": {"durability": durability, "shards": 1}},
                "sources": [*self.application["sources"], {**source, **before, **keys}],
                "sinks": self.application["sinks"],
            }

        def wait_for_sum(wanted):
            self.host.wait_equal(
                wanted, lambda: self.host.ask("register", "sum", "look")[1].get("sum"), "sum"
            )

        self.produce(topic, one * 5)
        self.host.apply(application("none"))
        wait_for_sum(5)
        name = after.get("name", "ones")
        consents = ["--allow", "reset"] + (["--allow", "remove=ones"] if name != "ones" else [])
        refusal = self.host.apply(application("state", **after), *consents, code=1)
        self.assertRegex(refusal, f"type register becomes durable.*source '{name}'.*lost_journal")
        wait_for_sum(5)
        self.host.apply(application("state", **after, lost_journal="continue"), *consents)
        self.produce(topic, one * 2)
        wait_for_sum(2)
        seek = re.search("'shoal (source seek [^']*)'", refusal)[1]
        for command in (f"source pause {name}", seek, f"source resume {name}"):
            code, *text = self.host.shoal(*command.split(), seconds=120)
            self.assertEqual(0, code, text)
        wait_for_sum(7)

    def test_a_type_that_becomes_durable_needs_consent_to_skip_records(self):
        self.check_becoming_durable({}, {})

    def test_consent_to_skip_records_is_needed_without_a_group(self):
        self.check_becoming_durable({"offsets": "none"}, {})

    def test_consent_to_skip_records_is_needed_after_a_rename(self):
        self.check_becoming_durable({}, {"name": "renamed"})

    def test_consent_to_skip_records_is_needed_after_a_rename_with_more_topics(self):
        topics.create(self.bootstrap, {"added": 1})
        self.check_becoming_durable({}, {"name": "renamed", "topics": ["added", f"{self.name}-ones"]})

    def test_a_partitioner_is_never_guessed(self):
        topics.create(self.bootstrap, {"empty": 4, "keyed": 4})
        topics.produce(self.bootstrap, "keyed", records(100, b'{"by": 1}'), "consistent_random")
        application = {**self.application, "modules": [{"path": ECHO_MODULE}, {"path": DURABLE_MODULE}]}

        def with_type(name, topic, **keys):
            source = {"name": topic, "topics": [topic], "type": name, "message": "add"}
            durable = {"durability": "state" if name == "register" else "events", **keys}
            return {**application, "sources": [*application["sources"], source], f"types.{name}": durable}

        refusal = self.host.apply(with_type("register", "empty"), code=1)
        self.assertRegex(" ".join(refusal.split()), 'types.register.partitioner .*"crc32" for librdkafka')
        by_pattern = with_type("register", "empty")
        by_pattern["sources"][-1] |= {"topics": ["^empt"], "dead_letter_topic": ""}
        self.assertIn("types.register.partitioner", self.host.apply(by_pattern, code=1))
        application = with_type("register", "empty", partitioner="crc32")
        self.host.apply(application)
        self.host.apply(with_type("account", "keyed"), "--allow", "reset")

    def rewrite_journal(self, replacements):
        """Each message keeps its offset. The host loses its own copies, so it has to trust the topic."""
        self.assertEqual(0, self.host.stop())
        shutil.rmtree(self.host.folder / "data")
        topic = f"{self.name}-_application"
        messages = topics.read(self.bootstrap, topic)
        self.assertEqual(len(messages), sum(topics.watermarks(self.bootstrap, topic).values()))
        for old in replacements:
            self.assertTrue(any(old in message.value for message in messages), old)
        topics.delete(self.bootstrap, topic)
        topics.create(self.bootstrap, {topic: 2}, JOURNAL_TOPIC)
        forged = [(each.key, forge(each.value, replacements), each.partition) for each in messages]
        topics.produce(self.bootstrap, topic, forged)

    def forge_revision(self):
        """The revision names the forged file by its true hash."""
        genuine = pathlib.Path(ECHO_MODULE).read_bytes()
        self.rewrite_journal({GENUINE: FORGED, hash_of(genuine): hash_of(genuine.replace(GENUINE, FORGED))})

    def sign(self, host):
        """Signs whatever the journal has with that host's key, or removes the signature."""
        digest = re.search(r"--accept (\w+)", host.run_with_configuration("journal", "sign")[1])[1]
        code, text = host.run_with_configuration("journal", "sign", "--accept", digest)
        self.assertEqual(0, code, text)

    def check_no_forged_copy(self):
        files = [file for file in (self.host.folder / "data").rglob("*") if file.is_file()]
        self.assertEqual([], [file for file in files if FORGED in file.read_bytes()])

    def check_exits(self, why):
        self.assertEqual(78, self.host.start().process.wait(120), self.host.log())
        self.assertIn(why, self.host.log(5))
        self.check_no_forged_copy()

    def check_runs(self, text):
        host = self.host
        host.wait(lambda: text.decode() in str(host.ask("echo", "a", "record", "x")), f"{text} runs")

    def test_a_forged_or_unsigned_revision_runs_only_once_it_is_signed(self):
        self.forge_revision()
        self.check_exits("is forged")
        self.sign(self.enterContext(Host(self.tables)))
        self.check_exits("is not signed")
        self.sign(self.host)
        self.host.start_ready()
        self.check_runs(FORGED)

    def test_a_forged_file_is_ignored_until_it_is_uploaded_again(self):
        self.rewrite_journal({GENUINE: FORGED})
        self.host.start()
        self.host.wait(lambda: "upload it again" in self.host.shoal("why")[1], "the repair is named")
        self.assertEqual(503, self.host.ask("echo", "a", "record")[0])
        self.check_no_forged_copy()
        self.host.apply(self.application)
        self.check_runs(GENUINE)
        # The next revision stores the file again.
        self.application["sinks"].append({"name": "more", "topic": "out"})
        self.host.apply(self.application)
        self.assertEqual(0, self.host.stop())
        shutil.rmtree(self.host.folder / "data")
        self.host.start_ready()
        self.check_runs(GENUINE)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
