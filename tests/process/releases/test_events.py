"""Goal: `shoal why` reports an event-sourced type that changes its state without an event. Method: one
message of a real host's type persists an event, and another one does not."""

import unittest

from depot_case import IDS, DepotCase, application


class Events(DepotCase):
    def test_a_change_outside_of_apply(self):
        host = self.start(application(ledger={"durability": "events", "shards": 2}))
        for entity in IDS:
            self.assertEqual(3, self.ask(host, "ledger", entity, "deliver", {"articles": 1, "amount": 3}))
        self.assertNotIn("state_outside_events", self.shoal(host, "why"))

        def is_reported():
            return self.ask(host, "ledger", "a", "count") and "state_outside_events" in host.shoal("why")[1]

        host.wait(is_reported, "the change is reported")


if __name__ == "__main__":
    unittest.main()
