"""Measures Shoal, each figure beside its floor of the same run.

    bench.py --build DIR [GROUP] [--json FILE] [--long] [--row ID]… [--runs N] [--against DIR]

Groups: apply, cluster, dashboard, distance, ingress, jobs, journal, kafka, large, local, python, repair,
replicas, sharding, steady, strategies, streams, swap, typed, windows.
The figures are medians; no speed fails a run. The JSON is an array of {id, value, unit, floor, ratio,
command}; the ratio is value by floor, over variants of a row (1 and 2 lanes) the worst counts.
"""

import argparse
import functools
import json
import os
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "kafka"))

import apply_rows  # noqa: E402  (needs the path above)
import cluster_rows  # noqa: E402
import dashboard_rows  # noqa: E402
import distance_rows  # noqa: E402
import ingress_rows  # noqa: E402
import job_rows  # noqa: E402
import journal_rows  # noqa: E402
import kafka_rows  # noqa: E402
import large_rows  # noqa: E402
import local_rows  # noqa: E402
import python_rows  # noqa: E402
import query_rows  # noqa: E402
import repair_rows  # noqa: E402
import replica_rows  # noqa: E402
import requirements  # noqa: E402
import sharding_rows  # noqa: E402
import shoal_host  # noqa: E402
import steady_rows  # noqa: E402
import strategy_rows  # noqa: E402
import stream_rows  # noqa: E402
import swap_rows  # noqa: E402
import typed_rows  # noqa: E402
import window_rows  # noqa: E402

GROUPS = {
    "apply": apply_rows.measure,
    "cluster": cluster_rows.measure,
    "dashboard": dashboard_rows.measure,
    "distance": distance_rows.measure,
    "ingress": ingress_rows.measure,
    "jobs": job_rows.measure,
    "journal": journal_rows.measure,
    "kafka": kafka_rows.measure,
    "large": large_rows.measure,
    "local": local_rows.measure,
    "python": python_rows.measure,
    "queries": query_rows.measure,
    "repair": repair_rows.measure,
    "replicas": replica_rows.measure,
    "sharding": sharding_rows.measure,
    "steady": steady_rows.measure,
    "strategies": strategy_rows.measure,
    "streams": stream_rows.measure,
    "swap": swap_rows.measure,
    "typed": typed_rows.measure,
    "windows": window_rows.measure,
}
# The rows that can run alone.
SINGLE_ROWS = {
    "apply": apply_rows.ROWS,
    "dashboard": dashboard_rows.ROWS,
    "distance": distance_rows.ROWS,
    "ingress": ingress_rows.ROWS,
    "jobs": job_rows.ROWS,
    "kafka": kafka_rows.ROWS,
    "large": large_rows.ROWS,
    "python": python_rows.ROWS,
    "queries": query_rows.ROWS,
    "repair": repair_rows.ROWS,
    "replicas": replica_rows.ROWS,
    "sharding": sharding_rows.ROWS,
    "steady": steady_rows.ROWS,
    "strategies": strategy_rows.ROWS,
    "streams": stream_rows.ROWS,
    "swap": swap_rows.ROWS,
    "typed": typed_rows.ROWS,
    "windows": window_rows.ROWS,
}


def number(value):
    return f"{value:,.0f}" if value >= 1000 else f"{value:.1f}"


def table(rows):
    print(f"{'id':<22} {'value':>12} {'unit':<15} {'floor':>12} {'ratio':>6}")
    for row in rows:
        floor = "" if row["floor"] is None else number(row["floor"])
        ratio = "" if row["ratio"] is None else f"{row['ratio']:.{3 if row['ratio'] < 0.1 else 2}f}"
        print(f"{row['id']:<22} {number(row['value']):>12} {row['unit']:<15} {floor:>12} {ratio:>6}")


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("group", nargs="?", choices=sorted(GROUPS), help="default: all")
    parser.add_argument("--build", type=pathlib.Path, required=True, help="the release build's folder")
    parser.add_argument("--json", type=pathlib.Path, help="write the rows there instead of a table")
    parser.add_argument("--long", action="store_true", help="more records and runs")
    parser.add_argument("--row", action="append", help=f"of {', '.join(SINGLE_ROWS)}: only these")
    parser.add_argument("--runs", type=int, help=f"of {', '.join(SINGLE_ROWS)}: so many of each row")
    parser.add_argument("--against", type=pathlib.Path, help="an earlier build, for the rows that compare")
    options = parser.parse_args()
    groups = dict(GROUPS)
    if options.against:
        for name in ("dashboard", "ingress", "strategies", "swap"):
            groups[name] = functools.partial(groups[name], against=options.against.resolve())
    if options.row or options.runs is not None:
        if options.group not in SINGLE_ROWS or (options.runs is not None and options.runs < 1):
            parser.error(f"--row and --runs go with {', '.join(SINGLE_ROWS)}; --runs is at least 1")
        if not set(options.row or ()) <= set(SINGLE_ROWS[options.group]):
            parser.error(f"the rows of {options.group} are {', '.join(SINGLE_ROWS[options.group])}")
        groups[options.group] = functools.partial(groups[options.group], names=options.row, runs=options.runs)
    rows = []
    for name in [options.group] if options.group else sorted(GROUPS):
        # The previous group may have chosen another program.
        shoal_host.SHOAL = os.environ["SHOAL_BINARY"] = str(options.build.resolve() / "shoal")
        rows += groups[name](options.build.resolve(), options.long)
    rows = list({row["id"]: row for row in rows}.values())  # sim_homes_ms is of two groups
    if options.json:
        options.json.write_text(json.dumps(rows, indent=2) + "\n", encoding="utf-8")
    else:
        table(rows)


if __name__ == "__main__":
    requirements.main_guard(main)
