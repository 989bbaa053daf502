"""The model and its features, which training and serving share."""

from dataclasses import dataclass

from sklearn.tree import DecisionTreeRegressor


@dataclass
class Flight:
    distance: int
    hour: int
    dep_delay: int | None = None  # in minutes; a cancelled flight has none
    arr_delay: int | None = None

    def features(self, last_arr_delay: int) -> list[int]:
        return [self.dep_delay or 0, self.distance, self.hour, last_arr_delay]


@dataclass
class Predictor:
    name: str
    tree: DecisionTreeRegressor
