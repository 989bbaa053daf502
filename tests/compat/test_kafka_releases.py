"""Goal: the Kafka log opens what every release has stored. Method: the frozen topics and exports in
releases/, on a real broker."""

import shutil
import unittest

import samples
import topics  # samples has put it on the path


class KafkaReleases(unittest.TestCase):
    def test_a_journal_is_replayed(self):
        def check(release):
            with samples.Broker() as broker, samples.SampleHost(broker=broker) as host:
                samples.restore_topics(release, broker)
                host.check(release, has_meter=True)

        samples.check_every_release(self, check)

    def test_an_export_is_imported(self):
        def check(release):
            with samples.Broker() as broker, samples.SampleHost(broker=broker) as host:
                samples.unpack(release, "export", host)
                host.journal("import", "--from", host.folder / "export")
                host.check(release)

        samples.check_every_release(self, check)

    def test_a_host_continues_with_what_version_4_stores(self):
        def check(release):
            if int(samples.version_of(release)) < samples.POST_VERSION:
                return
            for log in ("file", "kafka"):
                with samples.Broker() as broker, samples.PostHost(broker, log=log) as host:
                    samples.unpack(release, "post", host)
                    self.assertEqual([], host.missing_in_journal())
                    if log == "kafka":
                        shutil.rmtree(host.folder / "data")
                        host.journal("import", "--from", host.folder / "export")
                    host.check()

        samples.check_every_release(self, check)

    def test_raising_the_version_publishes_no_state_again(self):
        tables = {**samples.APPLICATION, "sinks": [{"name": "states", "topic": "states"}]}

        def publish(kind):
            tables[f"types.{kind}"] = {**tables[f"types.{kind}"], "publish": "states"}
            host.succeed("apply", host.write_application(tables), "--yes")

        def existing():
            return sorted(
                "shoal-existing" in dict(record.headers) for record in topics.read(broker.bootstrap, "states")
            )

        with samples.Broker() as broker, samples.SampleHost(broker=broker) as host:
            topics.create(broker.bootstrap, {"states": 1})
            samples.unpack(samples.FOLDER / "0.3.0", "export", host)
            host.journal("import", "--from", host.folder / "export")
            host.start_ready()
            publish("register")
            host.add("third")
            host.wait_equal([False] * 3, existing, "the registers' changes")
            host.succeed("cluster", "raise-version", samples.VERSION)
            publish("plain")
            host.wait(lambda: True in existing(), "the other type's state is published")
            host.add("fourth")
            host.wait_equal([False] * 6 + [True], existing, "the changes, and that one state")


if __name__ == "__main__":
    unittest.main()
