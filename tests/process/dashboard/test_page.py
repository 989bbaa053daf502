"""Goal: the dashboard runs in a browser, and says what is true: in its headline, its counts, its search and
its table of entities. Method: Chromium shows three hosts with a few flights, which `shoal why` also sees."""

import re
import shlex
import unittest

import flights_cluster
from browser import Browser, check_browser
from requirements import main_guard

ENTER = "\ue007"
MILES = {f"N{number}": 100 + number for number in range(24)} | {"x/1": 7}
AIRPORTS = {tailnum: "JFK" if miles % 2 else "a and b" for tailnum, miles in MILES.items()}


class Page(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = cls.enterClassContext(Browser())
        cls.cluster = cls.enterClassContext(flights_cluster.FlightsCluster(partitions=3))
        cls.host = cls.cluster.start()[0]
        cls.url = f"http://127.0.0.1:{cls.host.port}/ui/"
        cls.cluster.feed_rows((tailnum, AIRPORTS[tailnum], miles) for tailnum, miles in MILES.items())
        cls.browser.open(cls.url, "\n25 stored\n", "\n25 active\n", "B journal", "No issues")

    def tearDown(self):
        self.assertEqual([], self.browser.errors())

    def shoal(self, *words, code=0):
        result = self.host.shoal(*words)
        self.assertEqual(code, result[0], result)
        return result[1]

    def test_the_headline_outlasts_a_dead_letter_and_leads_to_its_cause(self):
        self.browser.open(self.url, "3 of 3 hosts")
        self.cluster.feed_flights("NA", "JFK", [1])
        self.browser.wait_for("Rejecting some input", "\n0 dead letters/s")
        self.browser.find("h1 a").click()
        self.browser.wait_for("Timeline\n", "the flight has no tail number")

    def test_the_headline_names_a_pause(self):
        self.shoal("source", "pause", "flights")
        self.addCleanup(self.shoal, "source", "resume", "flights")
        self.browser.open(self.url, "Source flights is paused")
        self.assertEqual(["Source flights is paused"], self.browser.texts("h1"))
        self.browser.find("h1 a").click()
        self.browser.wait_for("shoal source resume flights")
        self.assertNotIn("No issues", self.browser.text())
        self.assertIn("shoal source resume flights", self.shoal("why").splitlines()[0])

    def test_parked_entities_are_counted_over_all_hosts(self):
        homes = {
            self.host.call("GET", f"/v1/entities/aircraft/N{n}/shard")["shard"]: f"N{n}" for n in range(24)
        }
        self.assertEqual(3, len(homes))
        for tailnum in homes.values():
            self.shoal("entity", "park", "aircraft", tailnum)
        self.browser.open(self.url, "type aircraft has 3 parked entities")
        self.assertEqual(["1 issue"], self.browser.texts("h1"))
        self.assertIn("type aircraft has 3 parked entities\n", self.shoal("why", code=10))
        self.assertIn("has 1 parked entity on host host-2\n", self.shoal("why", "host-2", code=10))
        for parked in self.host.call("GET", "/v1/parked/aircraft")["parked"]:
            self.shoal(*shlex.split(re.search("`shoal (.*)`", parked["reason"])[1]))
        self.host.wait(lambda: self.host.shoal("why")[0] == 0, "the advised commands have unparked them")
        self.host.wait(lambda: not self.host.call("GET", "/v1/overview")["issues"], "the overview knows it")

    def test_the_search_finds_only_what_exists(self):
        browser = self.browser
        browser.open(self.url, "3 of 3 hosts")
        browser.type("/nobody" + ENTER)
        browser.wait_for("Not found: type aircraft has no entity with this id")
        self.assertNotIn("No issues", browser.text())
        self.assertEqual(
            "aircraft nobody was not found", self.shoal("why", "aircraft", "nobody").split("\n")[0]
        )
        browser.type("/x/1" + ENTER)
        browser.wait_for("aircraft x/1", '"distance_miles": 7', "No issues")
        browser.type("/flights/1" + ENTER)
        browser.wait_for("PARTITION\n")

    def search(self, where, *texts):
        self.browser.find("[name=where]").clear()
        self.browser.find("[name=where]").send_keys(where + ENTER)
        self.browser.wait_for(*texts)

    def wait_for_ids(self, ids):
        self.host.wait_equal(ids, lambda: self.browser.texts(".states td a"), "the table's ids")
        self.browser.wait_for()

    def test_the_table_takes_conditions_and_an_order_and_counts(self):
        browser = self.browser
        browser.open(f"{self.url}#/why?about=aircraft&order=-distance_miles", "distance_miles ↓")
        farthest = sorted(MILES, key=MILES.get, reverse=True)
        self.wait_for_ids(farthest[:20])
        browser.press("Next")
        self.wait_for_ids(farthest[20:])
        browser.press("Count")
        browser.wait_for("25 entities in all")
        self.search('airport="a and b" and distance_miles>=118', "without an index")
        self.wait_for_ids(["N22", "N20", "N18"])
        browser.find("th a[href$=distance_miles]").click()
        self.wait_for_ids(["N18", "N20", "N22"])
        browser.press("Count")
        browser.wait_for("3 entities in all")
        self.search("airport=EWR", "No entity matches")
        self.search("airprot=JFK", "Not available", "airprot", "distance_miles")


if __name__ == "__main__":
    main_guard(unittest.main, check_browser)
