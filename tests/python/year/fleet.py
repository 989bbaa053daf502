"""The pipeline of test_year.py. fleet.cpp is its twin, with the same messages and stored data."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta

import shoal

LANGUAGE = "python"
CLOSED_AIRPORTS = ()  # the faulty release has one


@dataclass
class Flight:
    origin: str
    dest: str
    distance: int
    time_hour: datetime
    minute: int
    arr_delay: int | None = None

    def event_time(self) -> datetime:
        return self.time_hour + timedelta(minutes=self.minute)


@dataclass
class Leg:
    departure: datetime
    dest: str
    arr_delay: int | None = None


@dataclass
class Route:
    flights: int = 0


@dataclass
class Day:
    opened_by: str = ""
    delay_quarters: float = 0.0  # minutes divided by four: exact, and often integral
    by_hour: dict[int, int] = field(default_factory=dict)


def check_open(airport: str) -> None:
    if airport in CLOSED_AIRPORTS:
        raise LookupError("the airport is closed")


class Airport(shoal.Entity):
    days_closed: int = 0
    days = shoal.Windows(Day, every=timedelta(days=1), offset=timedelta(hours=5))

    @shoal.handler
    def leg(self, ctx: shoal.Context, leg: Leg) -> None:
        day = self.days.current
        day.opened_by = day.opened_by or LANGUAGE
        day.delay_quarters += (leg.arr_delay or 0) / 4
        day.by_hour[leg.departure.hour] = day.by_hour.get(leg.departure.hour, 0) + 1
        check_open(ctx.id)

    @days.closed
    def report(self, ctx: shoal.Context, window: shoal.Window, day: Day) -> None:
        self.days_closed += 1
        ctx.emit("days", (LANGUAGE, self.days_closed, window.start, day))
        check_open(ctx.id)

    @shoal.handler
    def get(self, ctx: shoal.Context) -> int:
        return self.days_closed


class Aircraft(shoal.Entity):
    flights: int = 0
    miles: int = 0
    first: Leg | None = None
    recent = shoal.Deque(Leg, maxlen=5)
    routes = shoal.Map(tuple[str, str], Route)

    @shoal.handler
    def flight(self, ctx: shoal.Context, flight: Flight) -> None:
        leg = Leg(flight.event_time(), flight.dest, flight.arr_delay)
        self.flights += 1
        self.miles += flight.distance
        self.first = self.first or leg
        self.recent.append(leg)
        route = self.routes.setdefault((flight.origin, flight.dest), Route())
        route.flights += 1
        ctx.emit("legs", (LANGUAGE, self.flights, route.flights, self.recent[0].departure))
        ctx.tell(Airport.leg, flight.dest, leg)
        check_open(flight.dest)

    @shoal.handler
    def get(self, ctx: shoal.Context) -> tuple[int, int, Leg | None, list[Leg], dict[str, int]]:
        routes = {"-".join(key): route.flights for key, route in self.routes.items()}
        return self.flights, self.miles, self.first, list(self.recent), routes
