"""The twin of tests/process/stored_data/changes_module.cpp. The test sets RELEASE."""

import enum
from dataclasses import dataclass
from datetime import timedelta

import msgspec
import shoal

RELEASE = 1


@dataclass
class Add:
    amount: int


@dataclass
class Balance:
    balance: int = 0


@dataclass
class Text:
    balance: str = "0"


class Renamed(msgspec.Struct):
    cents: int = shoal.field(default=0, name="cents" if RELEASE == 2 else "balance")


class RenamedField(shoal.Entity, name="renamed_field"):
    cents: int = shoal.field(default=0, name="cents" if RELEASE == 2 else "balance")

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        self.cents += add.amount
        return self.cents


@dataclass(kw_only=True)
class Extended:
    balance: int = 0
    if RELEASE == 2:
        limit: int
    if RELEASE == 3:
        limit: int = 0


class NewField(shoal.Entity, name="new_field"):
    account: Extended | None = None

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        self.account = self.account or Extended()
        self.account.balance += add.amount
        return self.account.balance


def versions(make):
    def revert(new):
        return Balance(int(new.balance))

    former = shoal.Version(1, Balance, migrate=lambda old: make(balance=str(old.balance)), revert=revert)
    return [former] if RELEASE == 3 else []


def add_to(holder, amount):
    total = int(holder.balance) + amount
    holder.balance = type(holder.balance)(total)
    return total


class FieldType(shoal.Entity, name="field_type", older=versions(lambda **fields: FieldType(**fields))):
    balance: int if RELEASE == 1 else str = 0 if RELEASE == 1 else "0"

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        return add_to(self, add.amount)


NAMES = {1: ["plus", "minus"], 2: ["positive", "minus"], 3: ["plus", "minus", "both"]}[RELEASE]
Sign = enum.Enum("Sign", {name: name for name in NAMES})


class Enumerators(shoal.Entity, name="enumerators"):
    balance: int = 0
    sign: Sign = Sign(NAMES[0])

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        return add_to(self, add.amount)


Amounts = set if RELEASE == 2 else list


class ListToSet(shoal.Entity, name="list_to_set"):
    amounts: Amounts[int] = shoal.field(default_factory=Amounts)

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        self.amounts = Amounts([*self.amounts, add.amount])
        return sum(self.amounts)


@dataclass
class Entry:
    balance: int = 0
    if RELEASE == 1:
        note: str = "first"
    if RELEASE == 3:
        __removed__ = ("note",)


class ElementField(shoal.Entity, name="element_field"):
    entries: list[Entry] = shoal.field(default_factory=lambda: [Entry()])

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        return add_to(self.entries[0], add.amount)


def add_to_row(rows, key, amount):
    rows[key] = total = rows.get(key, 0) + amount
    return total


Key = str if RELEASE == 2 else int


class KeyType(shoal.Entity, name="key_type"):
    sums = shoal.Map(Key, int)
    if RELEASE == 3:
        by_code = shoal.Map(str, int)

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        return add_to_row(self.sums, Key(), add.amount)


class RowField(shoal.Entity, name="row_field"):
    sums = shoal.Map(int, Renamed)

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        self.sums[0] = row = Renamed(self.sums.get(0, Renamed()).cents + add.amount)
        return row.cents


Row = Balance if RELEASE == 1 else Text


class RowType(shoal.Entity, name="row_type"):
    sums = shoal.Map(int, Row, older=versions(Text))

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        row = self.sums.get(0, Row())
        total = add_to(row, add.amount)
        self.sums[0] = row
        return total


class CollectionName(shoal.Entity, name="collection_name"):
    totals = shoal.Map(int, int, name="totals" if RELEASE == 2 else "sums")

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        return add_to_row(self.totals, 0, add.amount)


class CollectionKind(shoal.Entity, name="collection_kind"):
    sums = shoal.Map(int, int, name="other" if RELEASE == 2 else "sums")
    queue = shoal.Deque(int, name="sums" if RELEASE == 2 else "other")

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        return add_to_row(self.sums, 0, add.amount)


class NewRowField(shoal.Entity, name="new_row_field"):
    sums = shoal.Map(int, Extended)

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        self.sums[0] = row = Extended(balance=self.sums.get(0, Extended()).balance + add.amount)
        return row.balance


class ReminderPayload(shoal.Entity, name="reminder_payload"):
    balance: int = 0

    @shoal.handler
    def add(self, ctx, add: Add) -> int:
        method, data = (self.due, Balance()) if RELEASE == 1 else (self.due_text, Text())
        ctx.remind(method, data=data, after=timedelta(days=1))
        return add_to(self, add.amount)

    @shoal.on_reminder
    def due(self, ctx, data: Text if RELEASE == 2 else Balance) -> None:
        pass

    @shoal.on_reminder
    def due_text(self, ctx, data: Text) -> None:
        pass
