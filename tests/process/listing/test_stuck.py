"""Goal: a stuck entity does not hide the others from a listing. Method: a blocking turn reads a FIFO."""

import os
import unittest

from census import listing, seed, tables
from shoal_host import Host  # census has put it on the path


class Stuck(unittest.TestCase):
    def test_its_line_has_an_error(self):
        host = self.enterContext(Host(tables())).start_ready()
        seed(host, "blocking", 9)
        fifo = host.folder / "fifo"
        os.mkfifo(fifo)
        self.addCleanup(host.begin_ask("blocking", "5", "act", {"what": str(fifo)}).close)
        with open(fifo, "wb"):
            lines, _ = listing(host, "blocking", code=1)
        self.assertEqual((9, ["5"]), (len(lines), [line["id"] for line in lines if "error" in line]))


if __name__ == "__main__":
    unittest.main()
