"""A pipeline that uses most of the SDK. It must also pass `mypy --strict`."""

from dataclasses import dataclass
from datetime import datetime, timedelta

import shoal


@dataclass
class Payment:
    card: str
    merchant: str
    cents: int
    at: datetime

    def event_time(self) -> datetime:
        return self.at

    def entity_id(self) -> str:
        return self.card


@dataclass
class Spend:
    count: int = 0
    cents: int = 0


@dataclass
class Rules:
    burst: int = 3


class Merchant(shoal.Entity):
    hours = shoal.Windows(Spend, every=timedelta(hours=1))
    days = shoal.Windows(int, every=timedelta(days=1))

    @shoal.handler
    def payment(self, ctx: shoal.Context, payment: Payment) -> None:
        self.hours.current.count += 1
        self.hours.current.cents += payment.cents

    @hours.closed
    def hour(self, ctx: shoal.Context, window: shoal.Window, spend: Spend) -> None:
        ctx.emit("turnover", [window.start.hour, spend.count, spend.cents])
        self.days.current += spend.cents

    @days.closed
    def day(self, ctx: shoal.Context, window: shoal.Window, cents: int) -> None:
        ctx.emit("turnover", ["day", cents])
        if not self.hours:
            ctx.erase()


class CardHolder(shoal.Entity):
    limit: int = 1000

    @shoal.handler(name="set-limit")
    def set_limit(self, ctx: shoal.Context, cents: int) -> None:
        ctx.remind(self.restore, after=timedelta(hours=1), data=self.limit)
        self.limit = cents

    @shoal.on_reminder
    def restore(self, ctx: shoal.Context, cents: int) -> None:
        self.limit = cents

    @shoal.handler
    def get(self, ctx: shoal.Context) -> int:
        return self.limit


class Card(shoal.Entity, settings=Rules):
    payments: int = 0
    recent = shoal.Deque(Payment, maxlen=2)
    merchants = shoal.Map(tuple[str, datetime], Spend)
    bursts = shoal.Windows(Spend, every=timedelta(minutes=10))

    @shoal.handler
    def payment(self, ctx: shoal.Context, payment: Payment) -> None:
        self.payments += 1
        self.recent.append(payment)
        self.merchants.setdefault((payment.merchant, payment.at.replace(minute=0)), Spend()).count += 1
        self.bursts.current.count += 1
        ctx.ask(CardHolder.get, ctx.id, then=self.check, data=payment)

    @shoal.on_reply
    def check(self, ctx: shoal.Context, limit: int, payment: Payment) -> None:
        if payment.cents > limit:
            ctx.emit("alerts", "over the limit")
        ctx.tell(Merchant.payment, payment.merchant, payment)

    @bursts.closed
    def burst(self, ctx: shoal.Context[Rules], window: shoal.Window, spend: Spend) -> None:
        if spend.count >= ctx.settings.burst:
            ctx.emit("alerts", "burst")
