"""Entities that run the code in their messages, so that a test can make a turn do anything."""

import sys  # noqa: F401
from dataclasses import dataclass
from datetime import timedelta  # noqa: F401

import msgspec
import shoal

print("importing a module may print")


@dataclass
class Code:
    text: str


@dataclass
class Item:
    weight: int = 0


class _Scripted(shoal.Entity):
    count: int = 0
    notes: list[str] = []

    @shoal.handler
    def run(self, ctx, code: Code):
        """Replies with the value of the last line, converted to JSON's types."""
        *statements, last = code.text.split("\n")
        scope = globals() | {"self": self, "ctx": ctx}
        exec("\n".join(statements), scope)
        return msgspec.json.decode(msgspec.json.encode([eval(last or "None", scope)]))


class Waiter(_Scripted, blocking=True):
    pass


class Script(_Scripted):
    items = shoal.Map(tuple[str, int], Item)
    queue = shoal.Deque(int)
    tags = shoal.Set(str)

    @shoal.on_reply
    def replied(self, ctx, reply: list | shoal.AskError, label: str):
        self.notes.append(f"{label} {getattr(reply, 'status', reply)}")

    @shoal.on_reminder
    def reminded(self, ctx, label: str):
        self.notes.append(label)

    @shoal.handler(format="msgpack")
    def packed(self, ctx, numbers: tuple[int, float]):
        return numbers

    @shoal.handler
    def echo(self, ctx, value: bytes | None):
        record = ctx.record
        place = f"{record.topic} {record.partition} {record.offset} {record.timestamp:%Y} {ctx.event_time:%Y}"
        ctx.emit("out", value, key=ctx.id, headers={**dict(record.headers), "place": place})
