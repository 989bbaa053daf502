"""Tests the entity and the trained model with the testkit. Run train.py first."""

import arrival_model
from arrival_model import Arrival
from predictor import Flight
from shoal.testing import Kit


def test_a_late_departure_arrives_late():
    kit = Kit(arrival_model)
    assert kit.ask(Arrival.predict, "N1", Flight(distance=1400, hour=9, dep_delay=0)).arr_delay < 15
    assert kit.ask(Arrival.predict, "N1", Flight(distance=1400, hour=9, dep_delay=120)).arr_delay > 90


def test_only_departed_flights_are_scored():
    kit = Kit(arrival_model)
    kit.send(Arrival.flight, "N1", Flight(distance=1400, hour=9, dep_delay=5, arr_delay=20))
    kit.send(Arrival.flight, "N1", Flight(distance=1400, hour=15))
    assert [value["departure"] for _, value in kit.emitted["predictions"]] == [1]
    assert kit.state(Arrival, "N1").last_arr_delay == 20
