"""The year of flights comes in while the host closes and opens its shards (moving_host.cpp), with their logs
in files and in Kafka: at the end every aircraft and every alert is what oracle.py says."""

import os
import unittest

import requirements
from year_case import LONG, YearCase

PORTION_SECONDS = 9 if LONG else 1
MOVES_MIN = 5


class MovingYear(YearCase):
    def outlive_moves(self, durability, **journal):
        name, host = self.durable_host(durability, 2, **journal)
        host.program = os.environ["SHOAL_MOVING_HOST"]
        host.start()

        def moves():
            return host.log(100_000).count("has changed its lane")

        host.wait(moves, "the moves have begun", every=0.2)
        # The moves of the first and the last portion may come before and after all rows.
        for portion in self.portions(MOVES_MIN + 2):
            before = moves()
            with self.feeding(name, portion, PORTION_SECONDS):
                host.wait(lambda: moves() > before, "a shard has changed its lane", 120, every=0.2)
        (host.folder / "rest").touch()
        host.says("the shards rest")
        print(f"{moves()} shards have changed their lanes")
        self.check_durable(host, name, "after the moves")

    def test_states_in_files(self):
        self.outlive_moves("state")

    def test_events_in_kafka(self):
        self.outlive_moves("events", log="kafka")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
