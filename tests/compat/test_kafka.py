"""Goal: a Kafka journal outlives its release, and a build that is too old leaves it untouched. Method: a
release's topics are restored on a real broker, read by this build, and raised by the next."""

import shutil
import unittest

import samples
from test_upgrade import BOTH_VERSIONS, NEXT, NextReleaseCase


class KafkaJournal(NextReleaseCase):
    def test_it_is_replayed_and_raised(self):
        release = samples.releases()[-1]
        with samples.Broker() as broker, samples.SampleHost(broker=broker) as host:
            samples.restore_topics(release, broker)
            host.check(release, has_meter=True)
            host.program = NEXT
            self.raise_version(host.start_ready())
            self.assertEqual({4}, host.add("fourth"))
            self.assertEqual(0, host.stop())
            names = list(samples.topics.counts(samples.topics.admin(broker.bootstrap)))
            before = self.ends(broker, names)
            shutil.rmtree(host.folder / "data")
            self.is_too_old(host, "the journal")
            deletion = host.run_with_configuration("journal", "delete", "_application", "--yes")
            self.assertRegex(deletion[1], BOTH_VERSIONS)
            self.assertEqual(before, self.ends(broker, names))
            host.program = NEXT
            self.assertEqual({5}, host.start_ready().add("fifth"))

    def ends(self, broker, names):
        return [samples.topics.watermarks(broker.bootstrap, name) for name in names]


if __name__ == "__main__":
    unittest.main()
