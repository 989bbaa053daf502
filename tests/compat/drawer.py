"""A drawer has rows, a reminder, and a state that needs several log records."""

from datetime import timedelta

import shoal

PADDING = 1_500_000


class Drawer(shoal.Entity):
    padding: str = ""
    is_open: bool = False
    notes = shoal.Deque(str)
    labels = shoal.Map(int, str)

    @shoal.handler
    def fill(self, ctx: shoal.Context) -> None:
        self.padding = "x" * PADDING
        self.notes.append("queued")
        self.labels[-300] = "mapped"
        ctx.remind(self.again, every=timedelta(seconds=1), data="reminded")

    @shoal.handler
    def open(self, ctx: shoal.Context) -> None:
        self.is_open = self.padding == "x" * PADDING

    @shoal.handler
    def show(self, ctx: shoal.Context) -> dict[str, list[str]]:
        return {"notes": [*self.notes, self.labels[-300]]}

    @shoal.on_reminder
    def again(self, ctx: shoal.Context, note: str) -> None:
        if self.is_open:
            self.notes.append(note)
            ctx.cancel(self.again)
