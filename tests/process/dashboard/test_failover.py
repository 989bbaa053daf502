"""Goal: after a host's death, the dashboard shows the event at once, and still counts the stored entities and
the journal. Method: Chromium shows three hosts, of which one is killed."""

import unittest

import flights_cluster
from browser import Browser, check_browser
from requirements import main_guard


class Failover(unittest.TestCase):
    def test_the_timeline_and_the_pipeline_after_a_kill(self):
        browser = self.enterContext(Browser())
        cluster = self.enterContext(flights_cluster.FlightsCluster(partitions=6))
        first, _, third = cluster.start()
        url = f"http://127.0.0.1:{first.port}/ui/"
        # With a dead letter, the overview polls the timeline too, but rarely.
        cluster.feed_rows((tailnum, "JFK", 1) for tailnum in ["NA", *(f"N{number}" for number in range(300))])
        browser.open(url, "\n300 stored\n", "\n300 active\n", "the flight has no tail number")

        third.kill()
        first.wait(lambda: "host-3 is unreachable" in first.get("/v1/timeline")[1], "the host has the event")
        browser.find("nav a[href='#/timeline']").click()
        browser.wait_for("What host-1 has seen")
        self.assertIn("host-3 is unreachable", browser.text())

        first.wait_shards("aircraft", {"host-1": 3, "host-2": 3})
        browser.open(url, "2 of 3 hosts", "\n300 stored\n", "B journal")
        self.assertNotIn("\n300 active\n", browser.text())

        # Activating a stored entity changes nothing, but a new entity and an erasure do.
        cluster.feed_rows((f"N{number}", "EWR", 1) for number in range(310))
        browser.wait_for("\n310 active\n", "\n310 stored\n")
        for tailnum in ("N1", "N2", "N309"):
            self.assertEqual(0, first.shoal("entity", "erase", "aircraft", tailnum)[0])
        browser.wait_for("\n307 stored\n")
        found = [first.call("GET", f"/v1/why?about=aircraft+{one}")["found"] for one in ("N1", "N3")]
        self.assertEqual([False, True], found)
        self.assertEqual([], browser.errors())


if __name__ == "__main__":
    main_guard(unittest.main, check_browser)
