"""The row `why_seconds`: how long each planted cause of a late partition takes to reach the dashboard."""

import json
import sys
import time

import shoal_host
from broker import Broker
from planted_causes import BROKER_SETTINGS, CAUSES, PlantedCauses
from rows import row

ROWS = ("why_seconds",)
POLL_SECONDS = 2  # the dashboard's interval, all of which may pass before it asks again
# The planted join waits behind a busy lane, which is named instead until the lane has finished its batch.
MEASURED = [code for code in CAUSES if code != "join_waiting"]


def is_shown(host, partition, code):
    issues = json.loads(host.get("/v1/overview")[1])["issues"]
    if code == "shard_unassigned":  # the lost host is shown before its partitions are late
        return any(issue["code"] == "home_unreachable" for issue in issues)
    return any((issue["about"], issue["code"]) == (partition, code) for issue in issues)


def seconds_until_shown(causes, code):
    causes.wait_quiet()
    viewer, _, victim = causes.hosts
    began = time.monotonic()
    with getattr(causes, code)(victim) as partition:
        causes.shards.wait(lambda: is_shown(viewer, partition, code), f"{code} is shown")
        seconds = time.monotonic() - began + POLL_SECONDS
    print(f"why_seconds: {code} {seconds:.1f}", file=sys.stderr)
    return seconds


def measure(build, long, names=None, runs=None):
    shoal_host.SHOAL = str(build / "shoal")
    module = str(build / "modules" / "planted_bench.so")
    with Broker(BROKER_SETTINGS) as broker, PlantedCauses(broker.bootstrap, module) as causes:
        rounds = range(runs or (3 if long else 1))
        largest = [(max(seconds_until_shown(causes, code) for code in MEASURED), None) for _ in rounds]
    command = "./dev bench dashboard --row why_seconds"
    return [row("why_seconds", "s", [largest], command, more_is_better=False)]
