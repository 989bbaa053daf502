"""The module of the group `python`: the job `stats` of job_module.cpp, as a user would write it."""

import msgspec

import shoal


class Flight(msgspec.Struct):
    arr_delay: float | None
    distance: float
    origin: str
    dest: str
    time_hour: str


class Stats(shoal.Entity):
    flights: int = 0
    miles: float = 0
    delay: float = 0
    airport: str = ""

    @shoal.handler
    def flight(self, ctx: shoal.Context, flight: Flight) -> None:
        self.flights += 1
        self.miles += flight.distance
        self.delay += flight.arr_delay or 0
        self.airport = flight.dest

    @shoal.handler
    def get(self, ctx: shoal.Context) -> int:
        return self.flights
