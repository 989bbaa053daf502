"""Each type shows the effect of a default that cluster version 4 has changed."""

import shoal


class Scratch(shoal.Entity):
    """It has state and a source. Unless it is durable, a failed turn loses that state."""

    pings: int = 0

    @shoal.handler
    def ping(self, ctx: shoal.Context) -> None:
        self.pings += 1

    @shoal.handler
    def fail(self, ctx: shoal.Context) -> None:
        raise ValueError("told to fail")

    @shoal.handler
    def show(self, ctx: shoal.Context) -> int:
        return self.pings


class Relay(shoal.Entity):
    """It has a source, but no state. Its emits are as old as its records."""

    @shoal.handler
    def ping(self, ctx: shoal.Context) -> None:
        ctx.emit("echoes", "echo")


class Ticker(shoal.Entity):
    """After one record, its alarms follow the watermark."""

    due_ms: int = 0

    @shoal.handler
    def begin(self, ctx: shoal.Context) -> None:
        self.tick(ctx)

    @shoal.on_alarm
    def tick(self, ctx: shoal.Context) -> None:
        self.due_ms = int(ctx.event_time.timestamp() * 1000) + 500
        ctx.set_alarm(self.due_ms)

    @shoal.handler
    def show(self, ctx: shoal.Context) -> int:
        return self.due_ms
