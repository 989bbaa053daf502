"""The rows of the cluster: the simulator, in virtual time, and how fast it is itself; the transport beside
raw ZeroMQ; real hosts that form a cluster and lose one.
"""

import json
import subprocess
import sys

import cluster_process_rows
from rows import row

COMMAND = "./dev bench cluster"

# id, unit, whether more is better, the run of bench_transport, how often
TRANSPORT_ROWS = (
    ("transport_one_way", "messages/s", True, ("one_way", "64"), 5),
    ("transport_round_trip_us", "us p50", False, ("round_trip",), 5),
    ("hostile_p99", "us p99", False, ("hostile",), 5),
)

# Where more is better. Whatever else there is: messages, bytes, times, wrong verdicts.
MORE_IS_BETTER = ("sim_speed", "sim_lifeguard_ratio")


def simulated(build, long, names):
    """What sim_report prints: an object of each figure."""
    command = [str(build / "sim_report"), *(["--long"] if long else []), *names]
    figures = []
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout:
            print(line, end="", file=sys.stderr)
            figures.append(json.loads(line))
    if process.returncode != 0:
        raise RuntimeError(f"{' '.join(command)} ended with {process.returncode}")
    return figures


def simulated_rows(build, long, names=(), command=COMMAND):
    """Of these measurements; without names, of all."""
    rows = []
    for figure in simulated(build, long, names):
        more_is_better = figure["id"] in MORE_IS_BETTER
        rows.append(row(figure["id"], figure["unit"], [[(figure["value"], None)]], command, more_is_better))
    return rows


def transport_row(build, name, unit, more_is_better, run, count):
    outputs = []
    for _ in range(count):
        text = subprocess.run(
            [str(build / "bench_transport"), *run], check=True, capture_output=True, text=True
        ).stdout
        outputs.append(tuple(float(word) for word in text.split()[:2]))
        print(f"{name}: {outputs[-1]}", file=sys.stderr)
    return row(name, unit, [outputs], COMMAND, more_is_better)


def measure(build, long):
    rows = simulated_rows(build, long)
    rows += [transport_row(build, *one) for one in TRANSPORT_ROWS]
    return rows + cluster_process_rows.measure(build, long)
