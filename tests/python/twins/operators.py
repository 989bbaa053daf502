"""The module of test_twins.py. operators.cpp is its twin, with the same messages and stored data."""

from dataclasses import dataclass
from datetime import timedelta

import shoal

HOUR = timedelta(hours=1)


@dataclass
class Flight:
    number: int
    origin: str
    delay: int


@dataclass
class Mean:
    sum: int = 0
    count: int = 0

    def merge(self, later):
        self.sum += later.sum
        self.count += later.count


class Airport(shoal.Entity):
    delays = shoal.Windows(Mean, size=3.5 * HOUR, every=HOUR)

    @shoal.handler
    def flight(self, ctx, flight: Flight):
        self.delays.current.merge(Mean(flight.delay, 1))

    @delays.closed
    def report(self, ctx, window, mean):
        ctx.emit("out", ["mean", window, mean.sum / mean.count, mean.count])


class Shift(shoal.Entity):
    sessions = shoal.Windows(Mean, gap=10 * HOUR)

    @shoal.handler
    def flight(self, ctx, flight: Flight):
        self.sessions.current.merge(Mean(flight.delay, 1))

    @sessions.changed
    def update(self, ctx, window, mean):
        if mean.count == 3:
            ctx.emit("out", ["third", window, mean.sum, mean.count])

    @sessions.closed
    def report(self, ctx, window, mean):
        ctx.emit("out", ["session", window, mean.sum, mean.count])


class Recovery(shoal.Entity):
    punctual_again = shoal.Join(Flight, Flight, before=HOUR, after=48 * HOUR)

    @shoal.handler
    def flight(self, ctx, flight: Flight):
        join = self.punctual_again
        join.add_left(flight) if flight.delay > 15 else join.add_right(flight)

    @punctual_again.matched
    def pair(self, ctx, late, punctual):
        ctx.emit("out", ["pair", late.number, punctual.number])

    @punctual_again.only_left
    def alone(self, ctx, late):
        ctx.emit("out", ["alone", late.number, 0])
