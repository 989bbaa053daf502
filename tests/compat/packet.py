"""A packet has the rows of the crate in post_module.cpp, and makes the same notes about them."""

from dataclasses import dataclass
from datetime import timedelta

import shoal


@dataclass
class Text:
    text: str


class Carrier(shoal.Entity):
    value = shoal.Referenced(Text)

    @shoal.handler
    def put(self, ctx: shoal.Context, value: Text) -> None:
        self.value.put(value)


class Packet(shoal.Entity):
    notes = shoal.Deque(str)
    seen = shoal.Set(str, time_to_live=timedelta(seconds=10))
    pairs = shoal.UnorderedJoin(str, str, after=timedelta(seconds=10))
    carrier = shoal.ForeignKeyJoin(Text, Text, to=Carrier, key=lambda _: "0")

    @shoal.handler
    def scan(self, ctx: shoal.Context, scan: Text) -> None:
        if scan.text[0] == "L":
            self.pairs.add_left(scan.text)
        elif scan.text[0] == "R":
            self.pairs.add_right(scan.text)
        else:
            self.notes.append(("new " if self.seen.add(scan.text) else "seen ") + scan.text)

    @shoal.handler
    def fill(self, ctx: shoal.Context) -> None:
        self.carrier.put(Text("with "))

    @shoal.handler
    def show(self, ctx: shoal.Context) -> dict[str, list[str]]:
        return {"notes": list(self.notes)}

    @pairs.matched
    def pair(self, ctx: shoal.Context, left: str, right: str) -> None:
        self.notes.append(f"join {left}{right}")

    @carrier.joined
    def carried(self, ctx: shoal.Context, left: Text, right: Text | None) -> None:
        self.notes.append(left.text + (right.text if right else "nobody"))
