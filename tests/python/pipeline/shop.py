"""The module of test_defaults.py. shop.cpp is its twin, with a timer in place of the reminder."""

from dataclasses import dataclass
from datetime import timedelta

import shoal


@dataclass
class Sale:
    number: int
    customer: str
    cents: int


@dataclass
class Total:
    cents: int = 0


class Mailer(shoal.Entity, blocking=True):
    @shoal.handler
    def send(self, ctx, number: int):
        ctx.emit("mails", number)


class Account(shoal.Entity):
    cents: int = 0
    receipts: int = 0

    @shoal.handler
    def book(self, ctx, sale: Sale):
        self.cents += sale.cents
        ctx.remind(self.receipt, after=timedelta(milliseconds=300), data=sale.number, name=str(sale.number))

    @shoal.on_reminder
    def receipt(self, ctx, number: int):
        self.receipts += 1
        ctx.tell(Mailer.send, ctx.id, number)

    @shoal.handler
    def look(self, ctx) -> list[int]:
        return [self.cents, self.receipts]


class Route(shoal.Entity):
    @shoal.handler
    def sale(self, ctx, sale: Sale):
        ctx.tell(Account.book, sale.customer, sale)


class Till(shoal.Entity):
    minutes = shoal.Windows(Total, every=timedelta(minutes=1))

    @shoal.handler
    def sale(self, ctx, sale: Sale):
        self.minutes.current.cents += sale.cents

    @minutes.closed
    def report(self, ctx, window, total):
        ctx.emit("totals", [int(window.start.timestamp()) * 1000, total.cents])
