"""Predicts each flight's arrival delay with the scikit-learn model in the bundle."""

import pathlib
import pickle
from dataclasses import dataclass

import shoal
from predictor import Flight, Predictor

# Each release loads its own model. If that fails, the hosts refuse the release.
MODEL: Predictor = pickle.loads(pathlib.Path(__file__).with_name("model.pkl").read_bytes())


@dataclass
class Prediction:
    departure: int  # the aircraft's count of departures
    arr_delay: float  # in minutes
    model: str


class Arrival(shoal.Entity):
    departures: int = 0
    last_arr_delay: int = 0

    @shoal.handler
    def flight(self, ctx: shoal.Context, flight: Flight) -> None:
        if flight.dep_delay is not None:
            ctx.emit("predictions", self.predict(ctx, flight))
            self.departures += 1
            self.last_arr_delay = flight.arr_delay or 0

    @shoal.handler
    def predict(self, ctx: shoal.Context, flight: Flight) -> Prediction:
        (minutes,) = MODEL.tree.predict([flight.features(self.last_arr_delay)])
        return Prediction(self.departures + 1, minutes, MODEL.name)
