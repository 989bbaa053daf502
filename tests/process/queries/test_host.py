"""Goal: queries find what they should, say how, and refuse what cannot match. Method: a real host.
test_model.py has the random queries."""

import json
import os
import pathlib
import shutil
import tempfile
import unittest
import unittest.mock

from devices import (
    CPP,
    Devices,
    get,
    import_states,
    page,
    pages,
    python_modules,
    state_of,
    tables,
    wait_indexed,
)

# isort: split
import environment  # devices has put these on the path
from ingress_host import Credentials, Ingress
from shoal_host import Host

FLEET = {
    "a": state_of("offline", 30, "JFK"),
    "b": state_of("offline", None, "EWR"),
    "c": state_of("online", 5, "JFK"),
    "d": state_of("online", -2, "LGA"),
}
TRIPS = """
import datetime, decimal, uuid
import shoal

class Trip(shoal.Entity):
    seen: datetime.datetime | None = None
    day: datetime.date | None = None
    ticket: uuid.UUID | None = None
    fare: decimal.Decimal | None = None
    km: float = 0.0
    kg: float = 0.0
    make: str = ""

    @shoal.handler
    def cancel(self, ctx: shoal.Context) -> None:
        self.day = None
"""


def ids(host, kind, **parameters):
    return [line["id"] for line in pages(host, kind, **parameters)[0]]


class Queries(unittest.TestCase):
    def setUp(self):
        # `openssl` may not start with the variables that a Python module needs.
        self.enterContext(unittest.mock.patch.dict(os.environ))

    def start(self, application, **host_tables):
        host_tables["journal"] = {"lease": "100ms", **host_tables.get("journal", {})}
        host = self.enterContext(Host(host_tables, 2, accept_modules=True)).start_ready()
        host.apply(application)
        return host

    def test_the_command_the_ingress_and_the_choice_of_an_index(self):
        credentials = self.enterContext(Credentials())
        reader, caller = credentials.add_token("r", "read:stated"), credentials.add_token("c", "call:stated")
        ingress = Ingress(credentials, drain_period="0s")
        host = self.start(tables(CPP[0], ["stated"]), ingress=ingress.table)
        import_states(host, "stated", FLEET)
        wait_indexed(host, "stated")

        def shown(*words):
            code, out, err = host.shoal("entity", "list", "stated", *words)
            self.assertEqual(0, code, err)
            return out

        self.assertEqual("a\n", shown("--where", "status=offline", "--where", "place.airport = JFK"))
        self.assertEqual("a\nc\n", shown("--order", "delay", "--descending", "--limit", "2"))
        cursor = page(host, "stated", order="delay", limit=1)[1]["next"]
        for other in ({"order": "status"}, {"order": "delay", "descending": "true"}):
            code, text = get(host, "stated", cursor=cursor, **other)
            self.assertEqual((400, True), (code, "another order" in text), other)
        self.assertEqual("2\n", shown("--where", "delay>0", "--count"))
        self.assertEqual("4\n", shown("--count"))
        line = {"id": "b", "state": {"place.airport": "EWR", "delay": None}}
        self.assertEqual(
            line, json.loads(shown("--where", "delay=null", "--field", "place.airport", "--field", "delay"))
        )
        for index, query in (
            ("status", {"where": ["delay>0", "status=online"], "order": "delay"}),
            ("delay", {"where": "status>a", "order": "delay"}),
            ("delay", {"where": "delay>0"}),
            (None, {"where": "status!=online", "order": "place.airport"}),
        ):
            self.assertEqual(index, page(host, "stated", **query)[1]["index"], query)
        for token, status in ((reader, 200), (caller, 403)):
            with ingress.client(token) as client:
                self.assertEqual(status, client.request("GET", "/v1/listing/stated?where=delay%3E0")[0])

    def test_bad_queries_and_indexes_are_refused_by_name(self):
        application = tables(CPP[0], ["stated"])
        host = self.start(application)
        self.assertEqual(204, host.ask("bare", "a", "put", "xy")[0])
        self.assertEqual(["a"], ids(host, "bare", where="bytes=2"))
        for kind, query, advice in (
            ("bare", {"where": "size=2"}, 'a state has no field "size": use one of: bytes'),
            ("bare", {"where": "bytes=two"}, "is a number"),
            ("stated", {"where": "state=on"}, "one of status, delay, place"),
            ("stated", {"where": "place.town=x"}, "one of place.airport, place.load"),
            ("stated", {"where": "status.x=1"}, "one of status, delay, place"),
            ("stated", {"field": "dely"}, "one of status, delay, place"),
            ("stated", {"order": "place"}, "one of place.airport, place.load"),
            ("stated", {"where": "delay=late"}, "a number"),
            ("stated", {"where": "status=15"}, "double quotes"),
            ("stated", {"where": "status=null"}, "a string"),
            ("stated", {"where": "delay<null"}, "cannot compare with null"),
            ("stated", {"where": "delay=[1]"}, "cannot compare with an array"),
            ("stated", {"where": "delay"}, "malformed"),
            ("stated", {"where": ["delay>1"] * 33}, "at most 32"),
            ("stated", {"count": "true", "order": "delay"}, "a count has no"),
            ("stated", {"descending": "true"}, "needs an `order`"),
            ("stated", {"order": "delay", "cursor": "5.0.0..z"}, "another order"),
            ("stated", {"cursor": "v01.5.0.0..z"}, "another order"),
            ("gadget", {"where": "mode=turbo"}, "one of eco, boost"),
            ("gadget", {"where": "seen>yesterday"}, "a date with a time"),
            ("gadget", {"where": "is_on=1"}, "a boolean"),
            ("gadget", {"where": "samples=1"}, "cannot search lists"),
        ):
            code, text = get(host, kind, **query)
            self.assertEqual(400, code, query)
            self.assertIn(advice, json.loads(text)["detail"])
        for settings, advice in (
            ({"indexes": ["dely"]}, "one of status, delay, place"),
            ({"indexes": ["status,delay"]}, "must name one field"),
            ({"replicated": True}, "needs the state store"),
            ({"durability": "none"}, "requires a durable type"),
        ):
            file = host.write_application(
                application | {"types.stated": application["types.stated"] | settings}
            )
            code, out, err = host.shoal("apply", file, "--yes")
            self.assertNotEqual(0, code, settings)
            self.assertIn(advice, out + err)

    def test_other_kinds_of_fields_and_types(self):
        application = tables(CPP[0], ["gadget"], ["seen", "serial", "counts.a"])
        host = self.start(application)
        gadgets = {
            "a": {"seen": "2026-03-01T12:00:00.250Z", "serial": 2**64 - 1, "mode": "boost"},
            "b": {"seen": "2026-03-01T12:00:00Z", "serial": 2**64 - 2, "counts": {"a": 1}, "is_on": True},
        }
        import_states(host, "gadget", gadgets)
        wait_indexed(host, "gadget", "seen")
        for order in ("seen", "serial", "mode"):
            self.assertEqual(["b", "a"][:: -1 if order == "mode" else 1], ids(host, "gadget", order=order))
        for where in ("seen=2026-03-01T12:00:00.000Z", f"serial<{2**64 - 1}", "counts.a>0", "is_on=true"):
            self.assertEqual(["b"], ids(host, "gadget", where=where), where)
        import_states(host, "gadget", {"c": {"seen": "2026-03-01T00:00:00Z"}})
        self.assertEqual(["c"], ids(host, "gadget", where="seen=2026-03-01"))
        self.assertEqual(["a", "b"], sorted(ids(host, "gadget", where="seen>2026-03-01")))
        for kind in ("plain", "pooled"):  # not durable
            for name, state in FLEET.items():
                self.assertEqual(204, host.ask(kind, name, "put", {"reading": state, "then": ""})[0])
            self.assertEqual(["d", "c"], ids(host, kind, where="status=online", order="delay", limit=1))

    def test_times_in_any_zone_dates_and_uuids_of_python(self):
        environment.activate()
        source = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "journeys.py")
        source.write_text(TRIPS, encoding="utf-8")
        module = str(environment.pack(source, source.with_suffix(".shoal")))
        host = self.start(tables(module, ["trip"], ["seen", "day", "km"]))
        ticket = "123e4567-e89b-12d3-a456-426614174000"
        trips = {
            "a": {"seen": "2026-06-01T13:00:00+02:00", "day": "2026-02-01", "ticket": ticket},
            "b": {"seen": "2026-06-01T12:30:00Z", "day": "2026-10-01"},
        }
        trips["a"] |= {"km": "-Infinity", "kg": "-Infinity", "make": "Infinity"}
        trips["b"] |= {"km": "Infinity", "kg": "Infinity"}
        import_states(host, "trip", trips)
        wait_indexed(host, "trip", "seen")
        self.assertCountEqual(["a", "b"], ids(host, "trip", where=["seen>2026-06-01", "seen<2026-06-02"]))
        for field in ("seen", "km", "kg"):
            self.assertEqual(["a", "b"], ids(host, "trip", order=field))
        for field in ("km", "kg"):  # with and without an index
            self.assertEqual(["a"], ids(host, "trip", where=f"{field}<0"))
            self.assertEqual(["b"], ids(host, "trip", where=f"{field}>1e300"))
        self.assertEqual(["a"], ids(host, "trip", where="make=Infinity"))
        for where in (
            "seen=2026-06-01T11:00:00Z",
            "seen<2026-06-01T12:00:00+00:00",
            "day<2026-03-01",
            f"ticket={ticket}",
        ):
            self.assertEqual(["a"], ids(host, "trip", where=where), where)
        for where, advice in (
            ("day=2026-2-1", "a date, such as"),
            (f"ticket={ticket.upper()}", "lower case"),
            ("fare>1", "keep a number"),
        ):
            code, text = get(host, "trip", where=where)
            self.assertEqual((400, True), (code, advice in text), text)

    def test_reading_a_python_entity_stores_nothing_in_either_state_version(self):
        first, second = python_modules(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())))
        host = self.start(tables(first, ["stated", "plain"]))
        for module in (first, second):
            host.apply(tables(module, ["stated", "plain"]))
            self.assertEqual(204, host.ask("stated", "a", "put", {"reading": state_of(), "then": "read"})[0])
            self.assertEqual([], ids(host, "stated", order="delay"))

    def test_one_page_covers_many_shards(self):
        host = self.start(tables(CPP[0], ["stated"], shards=500))
        import_states(host, "stated", FLEET)
        wait_indexed(host, "stated")
        lines, trailers = pages(host, "stated")
        self.assertEqual(4, len(lines))
        self.assertLess(len(trailers), 50)
        self.assertEqual(["d", "c", "a"], ids(host, "stated", where="delay!=null", order="delay"))

    def test_another_module_at_a_restart_rebuilds_the_index_and_unreadable_states_come_first(self):
        module = shutil.copy(CPP[0], self.enterContext(tempfile.TemporaryDirectory()))
        host = self.enterContext(Host({**tables(module, ["stated"]), "journal": {"lease": "100ms"}}))
        import_states(host.start_ready(), "stated", FLEET | {"e": state_of("cursed", 99)})
        wait_indexed(host, "stated")
        self.assertEqual(["b", "d", "c", "a", "e"], ids(host, "stated", order="delay"))
        self.assertEqual(0, host.stop())
        shutil.copy(CPP[1], module)
        host.start_ready()
        for _ in range(2):
            self.assertEqual(["e", "b", "a", "c", "d"], ids(host, "stated", order="delay", limit=2))
            self.assertEqual(
                ["e", "d"], ids(host, "stated", order="delay", descending="true", where="delay>0")
            )
            trailer = page(host, "stated", where="delay<0", count="true")[1]
            self.assertEqual((2, 1), (trailer["entities"], trailer["errors"]))
            wait_indexed(host, "stated")
        code, out, err = host.shoal("entity", "list", "stated", "--where", "delay>0")
        self.assertEqual((1, "d\n"), (code, out), err)

    def test_an_abandoned_index_is_reported_until_enough_states_are_repaired(self):
        module = shutil.copy(CPP[0], self.enterContext(tempfile.TemporaryDirectory()))
        host = self.enterContext(
            Host({**tables(module, ["stated"], shards=1), "journal": {"lease": "100ms"}})
        )
        import_states(host.start_ready(), "stated", {f"d{at}": state_of("cursed") for at in range(1_100)})

        def restart():
            self.assertEqual(0, host.stop())
            shutil.copy(CPP[1], module)
            host.start_ready()

        def is_reported():
            return "index_abandoned" in host.shoal("why", "--format", "json")[1]

        restart()
        host.wait(is_reported, "the abandoned index is reported", every=0.2)
        trailer = page(host, "stated", where="delay=1", count="true")[1]
        self.assertEqual((None, 1_100), (trailer["index"], trailer["errors"]))
        import_states(host, "stated", {f"d{at}": state_of() for at in range(100)})
        restart()
        wait_indexed(host, "stated")
        self.assertFalse(is_reported())

    def test_more_changes_than_are_tracked_a_wide_range_and_a_restart(self):
        host = self.start(tables(CPP[0], ["stated"], shards=1, active_entities_max=100))
        states = {f"{number:0999}": state_of(delay=number) for number in range(2_500)}
        wait_indexed(host, "stated")
        import_states(host, "stated", states)
        for _ in range(2):
            self.assertEqual(list(states)[100:], ids(host, "stated", where="delay>=100", order="delay"))
            wait_indexed(host, "stated")
        for where, expected in (("delay<1000", (1_000, "delay")), ("delay<2000", (2_000, None))):
            trailers = pages(host, "stated", where=where, count="true")[1]
            self.assertEqual(expected, (sum(one["entities"] for one in trailers), trailers[0]["index"]))

        def is_kept():
            """A stop may come before the index is written. A rebuild would take seconds."""
            self.assertEqual(0, host.stop())
            kept = page(host.start_ready(), "stated", order="delay", limit=1)[1]["index"]
            wait_indexed(host, "stated")
            return kept

        host.wait(is_kept, "a restart keeps the index", 200)

    def test_without_an_order_changes_between_pages_repeat_and_hide_nothing(self):
        host = self.start(tables(CPP[0], ["stated"]))
        states = {f"d{number}": state_of("on", number) for number in range(60)}
        import_states(host, "stated", states)
        wait_indexed(host, "stated")
        for where in ("status=on", "delay>=0"):
            listed, cursor = [], []
            while cursor is not None:
                lines, trailer = page(host, "stated", where=where, limit=7, cursor=cursor)
                listed, cursor = listed + [line["id"] for line in lines], trailer["next"]
                for number, name in enumerate(states):
                    reading = state_of("on", number * len(listed) % 61)
                    self.assertEqual(
                        204, host.ask("stated", name, "put", {"reading": reading, "then": ""})[0]
                    )
            self.assertCountEqual(states, listed)

    def test_expiry_and_a_host_without_a_store(self):
        application = tables(CPP[0], ["stated"], erase_after="1s")
        host = self.start(application)
        wait_indexed(host, "stated")
        import_states(host, "stated", FLEET)
        host.wait_equal([], lambda: ids(host, "stated", order="delay"), "all have expired")
        host = self.start(tables(CPP[0], ["stated"]), journal={"state_store": "memory"})
        devices = Devices(lambda: host, ["stated"])
        devices.load()
        devices.check()
        self.assertEqual({("stated", False)}, devices.served)


if __name__ == "__main__":
    unittest.main()
