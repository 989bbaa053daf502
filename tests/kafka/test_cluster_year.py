"""Goal: hosts that share shards lose nothing and count nothing twice, whatever happens to one of them.
Method: under flights and clients hosts are killed, the coordinator's too, stand still past their leases, join
and leave; with the logs in files, and in Kafka. All along the aircraft are moved, pinned and placed by
strategies, some of which crash, hang and eat memory, and each of their shards has a standby. At the end every
aircraft and every alert is what oracle.py says. SHOAL_TEST_SEED repeats a run's choices."""

import functools
import tempfile
import unittest

import requirements
from cluster_year_case import ClusterYearCase
from cluster_hosts import Cluster  # cluster_year_case has put it on the path
from managed_year import ManagedYear


class ClusterYear(ClusterYearCase):
    def outlive_faults(self, name, journal):
        self.start_cluster(functools.partial(Cluster, "abcd", seeds=3), name, journal, ManagedYear)
        self.outlive(self.shards.faults(meanwhile=self.clients.run_on))

    def test_with_logs_in_files(self):
        directory = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        self.outlive_faults("files", {"directory": directory})

    def test_with_logs_in_kafka(self):
        self.outlive_faults("topics", {"log": "kafka"})


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
