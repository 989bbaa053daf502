"""Who else touches a source's group or its rights, and partitions that have records and do not move.

Each is made to happen on a real broker beside a running host; the host says it in `/healthz` or as a warning,
goes on when it is over, and reads nothing twice after a restart.
"""

import collections
import json
import subprocess
import unittest

from confluent_kafka import Producer

import java_group
import requirements
import shoal_host
import topics
from host_case import HostCase, Quiet, records

ANYBODY = "User:ANONYMOUS"


class GroupOffsets(HostCase):
    SETTINGS = {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
    }

    def host(self, topic, **source):
        node = {"progress_warning": "2s"}
        return self.make_host(topic, out=f"{topic}.out", dead_letter_topic="", node=node, **source)

    def begin(self, topic, count=20, partitions=2, **source):
        """A topic with so many finished records; the host that did them."""
        topics.create(self.bootstrap, {topic: partitions, f"{topic}.out": 1})
        self.produce(topic, records(count))
        host = self.host(topic, **source)
        host.start_ready()
        host.wait_finished(count)
        return host

    def wait_warned(self, host, *words):
        """It is ready, and says it in its status."""

        def warned():
            warns = any(all(word in one for word in words) for one in host.source()["warnings"])
            return warns and host.get("/healthz?verbose")[0] == 200

        host.wait(warned, f"the host is ready and warns of {words}", every=0.1)

    def wait_committed(self, host, topic):
        def all_are():
            ends = topics.watermarks(self.bootstrap, topic)
            return topics.committed(self.bootstrap, topic, topic) == ends

        host.wait(all_are, "the group has the end of each partition", every=0.2)

    # Others who commit

    def test_two_hosts_of_one_configuration_name_each_other(self):
        first = self.begin("twice")
        second = self.host("twice")
        second.start_ready()
        for one, other in ((first, second), (second, first)):
            words = f"process {other.process.pid} on", "group twice"
            self.wait_warned(one, *words)
            one.says(words[0])
            one.wait(lambda: words[0] in one.shoal("status")[1], "the command says it", every=0.2)
        self.assertEqual(0, second.stop())
        first.wait(lambda: not first.source()["warnings"], "the first one is alone", every=0.1)
        self.assertEqual(0, first.stop())

    def test_offsets_that_are_set_back_are_committed_again(self):
        host = self.begin("back")
        # The host looks only at partitions whose commit has been confirmed to it.
        host.wait_equal(20, lambda: sum(p["committed"] or 0 for p in host.source()["partitions"]), "commits")
        topics.commit(self.bootstrap, "back", "back", {0: 1, 1: 1})
        self.wait_warned(host, "2 partitions", "group back", "shoal source seek records")
        self.wait_committed(host, "back")
        topics.commit(self.bootstrap, "back", "back", {0: 1, 1: 1})
        self.assertEqual(0, host.stop(), "before it has looked")
        host.start_ready()
        self.produce("back", records(5))
        self.assertEqual(5, host.wait_finished(5)["in_total"])

    def test_a_consumer_that_joins_the_group(self):
        host = self.begin("joined")
        other = topics.consumer(self.bootstrap, "joined")
        self.addCleanup(other.close)
        other.subscribe(["joined"])
        host.wait(lambda: other.poll(0.1) and other.assignment(), "a consumer has joined")
        self.produce("joined", records(10))
        self.wait_unhealthy(host, "offsets of", "a consumer has joined group joined", "its own group")
        other.unsubscribe()
        self.wait_ready(host)
        self.wait_committed(host, "joined")

    # Rights

    def change_rights(self, action, *options):
        words = [action, "--force", *options]
        java_group.administer("AclCommand", self.bootstrap, *words)

    def test_rights_that_are_taken_away(self):
        """Those to commit, of one host; those to read what is described and written, of another."""
        committing, reading = self.begin("uncommitted"), self.begin("unread")
        own = "--allow-principal", ANYBODY, "--operation", "Describe"
        self.change_rights("--add", *own, "--group", "uncommitted")
        self.change_rights("--add", *own, "--operation", "Write", "--topic", "unread")
        topics.wait_applied(self.bootstrap)
        # A fetch that is already waiting at the broker is authorized, and would return the new records.
        for partition in ("unread/0", "unread/1"):
            reading.says(partition, "TOPIC_AUTHORIZATION_FAILED")
        self.produce("uncommitted", records(10))
        self.produce("unread", records(10))
        self.wait_unhealthy(committing, "offsets of 2 partitions", "GROUP_AUTHORIZATION_FAILED")
        self.wait_unhealthy(reading, "unread/", "made no progress", "TOPIC_AUTHORIZATION_FAILED")
        self.change_rights("--remove", "--group", "uncommitted", "--topic", "unread")
        for host, topic in ((committing, "uncommitted"), (reading, "unread")):
            self.wait_ready(host)
            host.wait_finished(30)
            self.wait_committed(host, topic)

    def grant(self, operations, *resources, principal=ANYBODY):
        words = [word for operation in operations for word in ("--operation", operation)]
        self.change_rights("--add", "--allow-principal", principal, *words, *resources)

    def durable_host(self, journal_prefix):
        source = {"name": "in", "topics": ["least-in"], "type": "register", "message": "add"}
        source |= {"group": "least", "commit_interval": "50ms"}
        sinks = {"out": "least-out"}
        tables = shoal_host.configuration(self.bootstrap, shoal_host.DURABLE_MODULE, source, sinks)
        tables["types"] = {"register": {"durability": "state"}}
        tables["journal"] = {"log": "kafka", "kafka_topic_prefix": journal_prefix}
        host = shoal_host.Host(tables)
        self.addCleanup(host.close)
        return host

    def test_the_printed_requirements_suffice_and_refusals_name_the_acl(self):
        host = self.durable_host("least-log-")
        command = [shoal_host.SHOAL, "kafka", "requirements", "--format", "json", *host.command()[2:]]
        required = json.loads(subprocess.check_output(command))
        for topic in required["topics"]:
            topics.create(self.bootstrap, {topic["name"]: topic.get("partitions", 2)}, topic["settings"])
        self.produce("least-in", [(b"sum", b'{"by": 1}')] * 5 + [(b"sum", b"undecodable")])

        # Once a resource has an ACL, the broker denies whatever is not granted on it.
        prefixed = "--resource-pattern-type", "prefixed", "--topic", "least", "--group", "least"
        self.grant(["All"], *prefixed, principal="User:other")
        self.grant(["ClusterAction", "Alter", "Describe"], "--cluster")
        self.addCleanup(self.change_rights, "--remove", "--cluster")
        resources = collections.defaultdict(list)
        for acl in required["acls"]:
            for operation in acl["operations"]:
                resources[operation] += ["--" + acl["resource"], acl["name"]]
        withheld = resources.pop("DescribeConfigs")
        for operation, named in resources.items():
            self.grant([operation], *named)
        topics.wait_applied(self.bootstrap)

        with self.durable_host("least-absent-").start() as other:
            other.says("least-absent-", "--operation Create", "retention.ms=-1")
            wanted = "least-absent-_coordinator, least-absent-register"
            other.wait(lambda: wanted in other.get("/readyz?verbose")[1], "all topics are named")
        host.start().says("least-log-", "--operation DescribeConfigs")
        self.grant(["DescribeConfigs"], *withheld)
        self.wait_ready(host)
        host.wait_finished(6)
        self.assertEqual(0, host.stop())
        self.assertEqual(5, host.start_ready().ask("register", "sum", "look")[1]["sum"])
        refusals = [line for line in host.log(5_000).splitlines() if "authoriz" in line.lower()]
        self.assertEqual([], [line for line in refusals if "DescribeConfigs" not in line])

    # Transactions

    def transaction(self, topic, count):
        """Begun, with so many records of partition 0 that are there."""
        one = Producer({"bootstrap.servers": self.bootstrap, "transactional.id": topic})
        one.init_transactions(60)
        one.begin_transaction()
        for key, value in records(count):
            one.produce(topic, key=key, value=value, partition=0)
        one.flush(60)
        return one

    def test_an_empty_partition_of_a_durable_type_waits_for_no_commit(self):
        topics.create(self.bootstrap, {"empty": 1})
        source = {"name": "adds", "topics": ["empty"], "type": "register", "message": "add"}
        source |= {"commit_interval": "50ms", "dead_letter_topic": ""}
        tables = shoal_host.configuration(self.bootstrap, shoal_host.DURABLE_MODULE, source, {})
        tables["types.register"] = {"durability": "state"}
        with shoal_host.Host(tables, progress_warning="1s") as host:
            host.start_ready()
            Quiet(host).check(3)
            self.wait_ready(host)

    def test_a_log_that_ends_with_no_record_has_no_lag(self):
        host = self.begin("marked", partitions=1)
        self.transaction("marked", 5).commit_transaction(60)
        self.assertEqual(25, host.wait_finished(25)["done_total"])
        self.wait_committed(host, "marked")
        self.transaction("marked", 5).abort_transaction(60)
        self.wait_committed(host, "marked")
        self.assertEqual(25, host.wait_finished(25)["in_total"])
        self.assertEqual(0, host.stop())
        host.start_ready()
        host.wait(lambda: host.source()["lag"] == 0, "there is no lag after a restart")

    def test_a_transaction_that_does_not_end(self):
        host = self.begin("hanging", partitions=1)
        open_one = self.transaction("hanging", 5)
        self.produce("hanging", records(5))
        self.wait_unhealthy(host, "hanging/0", "from offset 20 on", "an open transaction")
        open_one.commit_transaction(60)
        self.wait_ready(host)
        host.wait_finished(30)


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
