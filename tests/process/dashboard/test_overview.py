"""Goal: any host's overview, history and timeline describe the whole cluster, also while a member hangs.
Method: three hosts with real flights, of which one is stopped with SIGSTOP."""

import unittest

from flights_cluster import FlightsCluster


class Overview(unittest.TestCase):
    def test_any_host_shows_the_cluster(self):
        cluster = self.enterContext(FlightsCluster(partitions=6))
        first, second, third = cluster.start()
        cluster.feed(rate=300)

        def wait_for(path, condition, what):
            def document():
                self.seen = second.call("GET", path)
                return condition(self.seen) and self.seen

            self.seen = None
            return second.wait(document, lambda: f"{what}: {self.seen}", 120, every=0.2)

        def is_busy(overview):
            return [(len(host["cells"]), host["turns"] > 0) for host in overview["hosts"]] == [(2, True)] * 3

        overview = wait_for("/v1/overview", is_busy, "all hosts process flights")
        self.assertEqual(("flights", "host-2"), (overview["cluster"], overview["host"]))
        wait_for(
            "/v1/overview?host=host-1",
            lambda seen: [bool(one["entities"] and one["work_us"]) for one in seen["shards"]] == [True, True],
            "the shards of another host are measured",
        )
        edges = [("aircraft", "records", "alerts"), ("aircraft", "dead_letters", None)]
        wait_for(
            "/v1/overview",
            lambda seen: [(one["from"], one["kind"], one["to"]) for one in seen["edges"]] == edges,
            "the aircraft have emitted alerts, and refused flights",
        )
        self.assertIn("of 3 hosts, 6 shards", first.shoal("top", "--once", "--timeout", "60s")[1])

        cluster.start_canary()
        wait_for("/v1/overview", lambda seen: seen["types"][0]["share"] == 5, "the canary is shown")

        def lacks_only_the_third(overview):
            return [member["name"] for member in overview["unanswered"]] == ["host-3"]

        third.pause()
        overview = wait_for("/v1/overview", lacks_only_the_third, "the hanging host is named")
        self.assertEqual([False, False, True], [host["busy_percent"] is None for host in overview["hosts"]])

        third.kill()
        phrases = ("host-3 is unreachable", "from host-3", "switching 5 %", "dead letter")
        wait_for(
            "/v1/timeline",
            lambda seen: all(any(words in one["message"] for one in seen["events"]) for words in phrases),
            "the timeline has every kind of event",
        )
        wait_for("/v1/overview/history", lambda seen: any(seen["records_in"]), "a period has ended")


if __name__ == "__main__":
    unittest.main()
