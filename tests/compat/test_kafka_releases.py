"""Goal: the Kafka log opens what every release has stored. Method: the frozen topics and exports in
releases/, on a real broker."""

import unittest

import samples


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


if __name__ == "__main__":
    unittest.main()
