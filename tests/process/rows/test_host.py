"""Goal: rows equal an oracle through failed turns, kills, checkpoints, erasures, a hot-load, a rollback, and
an export with its import. Method: a real host, while the clients of catalog.py change its entities."""

import json
import os
import pathlib
import tempfile
import unittest

from catalog import COLD_ROWS, MODULES, Catalog, Entity, step, tables
from shoal_host import Host  # catalog has put it on the path

KILLS = 20 if os.environ.get("SHOAL_TEST_LONG") else 2


class Rows(unittest.TestCase):
    def make_host(self):
        return self.enterContext(Host(tables(shards=1), 2, accept_modules=True))

    def setUp(self):
        self.host = self.make_host().start_ready()
        self.catalog = Catalog(lambda: [self.host], 2)
        self.catalog.each(Entity.fill)

    def restart(self):
        self.host.kill()
        self.host.start_ready()

    def shoal(self, *words):
        code, out, err = self.host.shoal(*words)
        self.assertEqual(0, code, f"{out}{err}{self.host.log()}")
        return out, err

    def journal(self, *words):
        code, text = self.host.run_with_configuration("journal", *map(str, words))
        self.assertEqual(0, code, text)

    def log_start(self, entity):
        code, text = self.host.get(f"/v1/entities/{entity.kind}/{entity.name}/history?limit=1")
        if code != 200:
            raise OSError(text)
        return min((record["sequence"] for record in json.loads(text)["records"]), default=0)

    def checkpoint(self):
        """Fills each shard's log through another entity, until the log starts later than it did."""
        for entity in self.catalog.entities[::2]:
            filler = Entity(entity.hosts, entity.kind, "filler")
            filler.erase()
            witness = Entity(entity.hosts, entity.kind, "witness")
            witness.erase()
            witness.change([], end="count")
            start = self.log_start(witness)

            def has_advanced(filler=filler, witness=witness, start=start):
                filler.change([step("put", "cold", 0, 4, filler.number, 100_000)])
                return self.log_start(witness) > start

            self.host.wait(has_advanced, f"{entity.kind} has a new checkpoint", 120)

    def test_kills_checkpoints_and_erasures(self):
        catalog = self.catalog
        catalog.change_during(self.restart)
        for _ in range(KILLS):
            catalog.change_during(self.checkpoint)
            for entity in catalog.entities[::2]:
                entity.erase()
                entity.change_at_random()
            catalog.change_during(self.restart)

    def test_a_hot_load_and_a_rollback(self):
        catalog = self.catalog
        catalog.change_during(lambda: self.shoal("module", "load", MODULES[2]))
        catalog.each(lambda entity: entity.change([step("put", "cold", -1, amount=1)]))
        catalog.change_during(lambda: self.shoal("module", "rollback", "catalog"))
        catalog.each(lambda entity: entity.change([step("add", "cold", -1, amount=2)]))
        self.shoal("module", "load", MODULES[2])
        for entity in catalog.entities:
            out, _ = self.shoal("entity", "show", entity.kind, entity.name, "--rows", "--limit", "1")
            value = {"sum": 3, "padding": "", "note": "new"}
            self.assertEqual({"map": "items", "key": ["cold", -1], "value": value}, json.loads(out))

    def test_a_listing_of_states_has_all_rows_after_their_entity(self):
        for entity in self.catalog.entities[::2]:
            for first in range(0, 12, 4):  # more than a page
                entity.change([step("put", "hot", first, 4, 1, 100_000)])
        self.restart()
        for entity in self.catalog.entities[::2]:
            out, _ = self.shoal("entity", "list", entity.kind, "--states", "--prefix", entity.name)
            first, *rows = map(json.loads, out.splitlines())
            self.assertEqual((entity.name, None), (first["id"], first.get("map")))
            keys = [tuple(row["key"]) for row in rows if row["map"] == "items"]
            self.assertEqual(sorted(entity.items), keys)

    def test_the_listing_has_pages(self):
        keys, start = [], ""
        while start is not None:
            code, text = self.host.get(f"/v1/entities/bare/e0/rows?limit=150{start and '&from=' + start}")
            self.assertEqual(200, code, text)
            page = json.loads(text)
            keys, start = keys + [(row["map"], row["key"]) for row in page["rows"]], page["next"]
        self.assertEqual([*(("items", ["cold", key]) for key in range(COLD_ROWS)), ("recent", 0)], keys)

    def test_an_export_has_all_rows_but_those_of_erased_entities(self):
        catalog = self.catalog
        erased = catalog.entities[1::2]
        for entity in erased:
            entity.change([step("put", "a secret", 0)])
        catalog.change_during(self.checkpoint)
        for entity in erased:
            entity.change([step("put", "a secret", 1)])
            entity.erase()
        erased[0].change([step("put", "hot", 1)])
        export = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "export"
        self.journal("export", "--to", export, "--pause", "5s")
        contents = b"".join(file.read_bytes() for file in export.iterdir())
        self.assertTrue(b"cold" in contents)
        self.assertFalse(b"a secret" in contents)
        self.host.kill()
        self.host = self.make_host()
        self.journal("import", "--from", export)
        self.host.start_ready()
        catalog.check()
        catalog.change_during(self.restart)


if __name__ == "__main__":
    unittest.main()
