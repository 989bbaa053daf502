"""test_model.py appends this entity type to the example's main file, which defines MODEL."""

import pickle
from dataclasses import dataclass

import numpy
import shoal
from predictor import Predictor


@dataclass
class Numbers:
    count: int
    half: float
    is_odd: bool
    matrix: list[list[float]]


class Probe(shoal.Entity):
    calls: int = 0
    last: Numbers | None = None
    history = shoal.Map(int, Numbers)

    @shoal.handler
    def step(self, ctx: shoal.Context) -> tuple[str, Numbers, Numbers | None, Numbers | None]:
        """Replies with new NumPy values, and with those that the previous call has stored."""
        stored = self.last, self.history.get(self.calls)
        count = self.calls = numpy.int64(self.calls + 1)
        numbers = Numbers(count, numpy.float32(count / 2), count % 2 == 1, (numpy.eye(2) * count).tolist())
        self.last = self.history[count] = numbers
        copy = pickle.loads(pickle.dumps(MODEL))  # noqa: F821
        assert type(copy) is Predictor, "pickle has used a class of another generation"
        return copy.name, numbers, *stored
