"""Goal: modules work alike on newer Pythons, and can use their features. Method: one small module per case.

The modules are text, because Python 3.11 must be able to parse this file.
"""

import json
import sys

import pytest

from shoal._entity_type import entity_types
from shoal._importer import Importer
from shoal._schemas import message_schemas, stored_shapes
from shoal._stored import StateCodec
from shoal.testing import Kit

IMPORTS = """
import enum, pydantic, shoal
from collections import Counter, deque
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
"""


def since(minor):
    return pytest.mark.skipif(sys.version_info < (3, minor), reason=f"it needs Python 3.{minor}")


@pytest.fixture
def load(tmp_path):
    importers = []

    def load(text, **files):
        folder = tmp_path / str(len(importers))
        folder.mkdir()
        for name, content in {"main": IMPORTS + text, **files}.items():
            (folder / f"{name}.py").write_text(content)
        importers.append(Importer(f"{folder}/", ["main", *files], "main"))
        return importers[-1].module("main")

    yield load
    for importer in importers:
        importer.close()


def test_a_later_member_hides_no_type_from_an_annotation(load):
    module = load("""
class Kind: ...
class Tags(shoal.Entity):
    class Kind(enum.Enum):
        NEW = "new"
    kind: Kind = Kind.NEW
    tags: list[str] = []
    first: date | None = None
    date: str = ""
    @shoal.handler
    def add(self, ctx, tags: list[str]) -> None: self.tags += tags; self.first = date(2013, 1, 1)
    @shoal.handler
    def list(self, ctx) -> list[str]: return [*self.tags, self.kind.value, str(self.first)]
class Labels(Tags): ...
""")
    kit = Kit(module)
    for cls in (module.Tags, module.Labels):
        kit.ask(cls.add, "a", ["x"])
        assert kit.ask(cls.list, "a") == ["x", "new", "2013-01-01"]


@since(14)
def test_an_annotation_can_name_a_later_class_without_quotes(load):
    module = load("""
class Shelf(shoal.Entity):
    item: Item | None = None
    @shoal.handler
    def put(self, ctx, item: Item) -> Item | None:
        former, self.item = self.item, item
        return former
@dataclass
class Item:
    size: int
""")
    kit = Kit(module)
    assert [kit.ask(module.Shelf.put, "a", module.Item(size)) for size in (1, 2)] == [None, module.Item(1)]


ALIASED = """
@dataclass
class Item:
    size: int
class Model(pydantic.BaseModel):
    size: int
{0} Key = tuple[str, int]
{0} Items = deque[Item]
{0} Models = list[Model]
{0} Size = int | None
{0} Outcome = Size | shoal.AskError
class Shelf(shoal.Entity):
    items: Items = shoal.field(default_factory=deque)
    size: Size = None
    rows = shoal.Map(Key, Models)
    @shoal.handler
    def put(self, ctx, size: Size) -> Size:
        self.rows["a", 1] = [Model(size=1)]
        ctx.ask(Shelf.count, "other", [Model(size=2)], then=Shelf.counted)
        return self.size
    @shoal.handler
    def count(self, ctx, models: Models) -> Size: return models[0].size
    @shoal.on_reply
    def counted(self, ctx, reply: Outcome): self.size = reply
"""


@since(12)
def test_a_type_statement_is_like_an_assignment(load):
    described = []
    for keyword in ("", "type "):
        module = load(ALIASED.replace("{0} ", keyword))
        kit, types = Kit(module), entity_types(module)
        assert [kit.ask(module.Shelf.put, "a") for _ in range(2)] == [None, 2]
        described.append([json.loads(describe(types)) for describe in (message_schemas, stored_shapes)])
    assert described[0] == described[1]


@since(12)
def test_generic_and_recursive_aliases(load):
    module = load("""
from shoal._aliases import without_aliases
type Index[V, K] = dict[K, list[V]]
type Same[T] = T
type Tree = list[Tree] | int
""")
    assert module.without_aliases(module.Index[module.Same[int], str]) == dict[str, list[int]]
    assert module.without_aliases(module.Tree) == list[module.Tree] | int


@since(12)
def test_an_alias_hides_no_constraint_that_would_be_ignored(load):
    module = load("type Size = pydantic.PositiveInt\nclass Shelf(shoal.Entity):\n size: Size = 1")
    with pytest.raises(TypeError, match="has a constraint of pydantic"):
        StateCodec(module.Shelf)


FROZEN = """
@dataclass
class Item:
    size: float
class Size(enum.IntEnum):
    SMALL = 1
class Shelf(shoal.Entity):
    items: frozendict[str, Item] = shoal.field(default_factory=frozendict)
    notes: frozendict[str, Any] = shoal.field(default_factory=frozendict)
    @shoal.handler
    def get(self, ctx): ...
"""


@since(15)
def test_a_frozendict_is_stored_and_checked_like_a_dict(load):
    module = load(FROZEN)
    codec, frozen = StateCodec(module.Shelf), type(module.Shelf().items)
    shelf = module.Shelf(items=frozen(a=module.Item(float("inf"))))
    assert codec.decode(codec.checked(shelf)) == shelf
    with pytest.raises(Exception, match="has the class Size, but would come back as int"):
        codec.checked(module.Shelf(notes=frozen(a=module.Size.SMALL)))
    with pytest.raises(Exception, match=r"`\$.items.\*.colour` is unknown"):
        codec.load(b'{"items": {"a": {"size": 1, "colour": "red"}}}')
    plain = load(FROZEN.replace("frozendict", "dict"))
    assert stored_shapes(entity_types(module)) == stored_shapes(entity_types(plain))


@since(15)
@pytest.mark.parametrize(
    "text", ["lazy import rules\ndef get(): return rules.N", "lazy from rules import N\ndef get(): return N"]
)
def test_a_lazy_import_gets_its_own_generations_module(load, text):
    old, new = (load(text, rules=f"N = {number}") for number in (1, 2))
    assert (new.get(), old.get(), load(text, rules="N = 3").get()) == (2, 1, 3)
