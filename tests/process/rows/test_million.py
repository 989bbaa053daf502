"""Goal: one entity can hold a million rows, through checkpoints, a kill and its erasure. Method: a real host
is filled in turns of 5,000 rows, and all rows are compared with an oracle."""

import unittest

from catalog import Entity, step, tables
from shoal_host import Host  # catalog has put it on the path

ROWS = 1_000_000
ROWS_PER_TURN = 5_000
ROWS_PER_DUMP = 25_000


class Million(unittest.TestCase):
    def test_an_entity_holds_a_million_rows(self):
        host = self.enterContext(Host(tables(shards=1), memory_limit="2GiB")).start_ready()
        entity = Entity(lambda: [host], "stated", "large")
        for first in range(0, ROWS, ROWS_PER_TURN):
            entity.change([step("put", "cold", first, ROWS_PER_TURN, first)])
        for _ in range(100):
            entity.change_at_random()
        host.kill()
        host.start_ready(600)
        for first in range(-100, ROWS, ROWS_PER_DUMP):
            entity.check(first, first + ROWS_PER_DUMP)
        entity.erase()
        entity.check(0, ROWS)
        host.kill()
        host.start_ready(600)
        entity.check(0, ROWS)


if __name__ == "__main__":
    unittest.main()
