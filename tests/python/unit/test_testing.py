"""Goal: the testkit runs a pipeline by its clock and watermark. Method: results worked out by hand."""

from datetime import UTC, datetime, timedelta

import cards
import pytest
import shoal
from cards import Card, CardHolder, Merchant, Payment, Spend
from shoal.testing import Kit

HOUR = timedelta(hours=1)


def at(hour, minute=0):
    return datetime(2013, 1, 1, hour, minute, tzinfo=UTC)


def test_a_pipeline_of_asks_tells_and_windows():
    kit = Kit(cards, settings={Card: {"burst": 2}})
    for cents, time in ((5, at(10, 1)), (2000, at(10, 2)), (7, at(23, 59))):
        kit.send(Card.payment, None, Payment("c", "m", cents, time))
    assert kit.state(Card, "c") == Card(payments=3)
    assert [one.cents for one in kit.rows(Card.recent, "c").values()] == [2000, 7]
    assert kit.rows(Card.merchants, "c") == {("m", at(10)): Spend(2), ("m", at(23)): Spend(1)}
    kit.advance_watermark(at(11) - timedelta(milliseconds=1))
    assert kit.emitted == {"alerts": [("c", "over the limit"), ("c", "burst")]}
    kit.advance_watermark(at(11))
    assert kit.rows(Merchant.hours, "m") == {shoal.Window(at(23), at(23) + HOUR): Spend(1, 7)}
    kit.close_windows()
    assert kit.emitted["turnover"] == [("m", [10, 2, 2005]), ("m", [23, 1, 7]), ("m", ["day", 2012])]


def test_input_behind_the_watermark_counts_until_its_window_closes():
    kit = Kit(cards, lateness=timedelta(minutes=5))
    for time in (at(10, 50), at(10, 1), at(11, 5), at(10, 59)):
        kit.send(Card.payment, "c", Payment("c", "m", 1, time))
    assert kit.emitted["turnover"] == [("m", [10, 2, 2])]
    assert kit.late == [("merchant", "m")]


def test_an_upstream_window_closes_first(kit_of):
    class Total(shoal.Entity):
        hours = shoal.Windows(int, every=HOUR)

        @shoal.handler
        def add(self, ctx, count: int):
            self.hours.current += count

        @hours.closed
        def report(self, ctx, window, count):
            ctx.emit("totals", count)

    class Part(Total):
        def report(self, ctx, window, count):
            ctx.tell(Total.add, "all", count)

    kit = kit_of(Total, Part, upstream={Total: [Part]})
    for to, id in ((Total.add, "all"), (Part.add, 1), (Part.add, 2)):
        kit.send(to, id, 1, timestamp=at(10))
    kit.close_windows()
    assert kit.emitted["totals"] == [("all", 3)]
    with pytest.raises(shoal.EffectError, match="'hours' needs a timed turn"):
        kit.ask(Total.add, "all", 1)


def test_a_reminder_is_replaced_and_fires_on_time():
    kit = Kit(cards)
    kit.send(CardHolder.set_limit, "c", 1)
    kit.advance(HOUR / 2)
    kit.send("card-holder.set-limit", "c", 2)
    kit.advance(HOUR / 2)
    assert kit.ask(CardHolder.get, "c") == 2
    kit.advance(HOUR / 2)
    assert kit.ask(CardHolder.get, "c") == 1


def test_a_periodic_reminder_calls_another_module_until_it_is_cancelled(kit_of):
    class Poller(shoal.Entity):
        @shoal.handler
        def start(self, ctx):
            ctx.remind(self.poll, every=HOUR)

        @shoal.on_reminder
        def poll(self, ctx):
            ctx.ask("service.get", "s", ctx.now.hour, then=self.polled)

        @shoal.on_reply
        def polled(self, ctx, reply: int | shoal.AskError):
            ctx.emit("out", getattr(reply, "status", reply), key=None)
            if reply == 3:
                ctx.cancel(self.poll)

    def service(id, hour):
        if hour == 1:
            raise shoal.AskError("deadline")
        return "text" if hour == 2 else hour

    kit = kit_of(Poller, external={"service.get": service})
    kit.send(Poller.start, "p")
    kit.advance(9 * HOUR)
    assert kit.emitted["out"] == [(None, "deadline"), (None, "undecodable"), (None, 3)]


def test_a_failed_turn_has_no_effects(kit_of):
    class Fragile(shoal.Entity):
        count: int = 0
        seen = shoal.Deque(int)

        @shoal.handler
        def divide(self, ctx, by: int | None):
            if by is None:
                return ctx.erase()
            self.count += 1
            self.seen.append(by)
            ctx.reject(f"{by} {ctx.record.headers}")
            return 1 / by

    kit = kit_of(Fragile)
    kit.send(Fragile.divide, "f", 1, headers={"a": b"b"})
    with pytest.raises(ZeroDivisionError):
        kit.send(Fragile.divide, "f", 0)
    assert (kit.state(Fragile, "f").count, kit.rows(Fragile.seen, "f")) == (1, {0: 1})
    assert kit.rejected == ["1 [('a', b'b')]"]
    kit.send(Fragile.divide, "f", None)
    assert (kit.state(Fragile, "f").count, kit.rows(Fragile.seen, "f")) == (0, {})
