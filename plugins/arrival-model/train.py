"""Trains a decision tree that predicts a flight's arrival delay in minutes, and writes it to model.pkl."""

import argparse
import csv
import gzip
import pathlib
import pickle

from predictor import Flight, Predictor
from sklearn.tree import DecisionTreeRegressor


def examples(rows):
    """Yields the features and the delay of each flight that has arrived."""
    last_arr_delays = {}
    for row in rows:
        if row["dep_delay"] == "NA":
            continue
        last_arr_delay = last_arr_delays.pop(row["tailnum"], 0)
        if row["arr_delay"] != "NA":
            flight = Flight(*(int(row[name]) for name in ("distance", "hour", "dep_delay", "arr_delay")))
            last_arr_delays[row["tailnum"]] = flight.arr_delay
            yield flight.features(last_arr_delay), flight.arr_delay


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("flights", help="flights-2013.csv.gz")
    parser.add_argument("--depth", type=int, default=8, help="the depth of the tree (default 8)")
    arguments = parser.parse_args()
    with gzip.open(arguments.flights, "rt") as file:
        features, delays = zip(*examples(csv.DictReader(file)), strict=True)
    tree = DecisionTreeRegressor(max_depth=arguments.depth, random_state=0).fit(features, delays)
    model = Predictor(f"depth-{arguments.depth}", tree)
    pathlib.Path(__file__).with_name("model.pkl").write_bytes(pickle.dumps(model))


if __name__ == "__main__":
    main()
