"""The rows of `shoal entity list --states`, with the journal of `recovery_rate`.

Each run starts a host with an empty disk, and lists its states twice: alone, and beside a client's asks.
"""

import random
import statistics
import subprocess
import sys
import time

from kafka_rows import start_broker
from kafka_runs import Runs
from recovery_rows import RECOVERED_KEYS, TIMEOUT_S, new_host, recover_ms, write_journal
from rows import row

COMMAND = "./dev bench repair"
ROWS = ("list_states", "list_bystander")
BYSTANDERS = 64


def start_listing(host):
    command = [host.program, "entity", "list", "counted", "--states"]
    with open(host.folder / "states.jsonl", "wb") as out:
        return subprocess.Popen([*command, "--management", f"127.0.0.1:{host.port}"], stdout=out)


def listing_ms(host, keys):
    begin = time.perf_counter()
    assert start_listing(host).wait() == 0, host.log()
    took = time.perf_counter() - begin
    assert (host.folder / "states.jsonl").read_bytes().count(b'"state":') == keys
    return 1000 * took


def ask_p99_us(host, goes_on):
    """Asks non-durable entities on all lanes, whose replies wait for no commit that could hide a delay."""
    times = []
    while goes_on() or len(times) < 100:
        begin = time.perf_counter()
        code, text = host.request("POST", f"/v1/call/table/{random.randrange(BYSTANDERS)}/get", "")
        times.append(1e6 * (time.perf_counter() - begin))
        assert code == 200, text
    return statistics.quantiles(times, n=100)[98]


def one_run(runs, tables, keys):
    """{row: (figure, floor)}"""
    with new_host(runs, tables) as host:
        recovery = recover_ms(host)
        # The store only estimates its size.
        host.wait(lambda: host.status()["state_store"]["entities"] > 0.95 * keys, "it is filled", TIMEOUT_S)
        listed = listing_ms(host, keys)
        until = time.perf_counter() + listed / 1000
        alone = ask_p99_us(host, lambda: time.perf_counter() < until)
        listing = start_listing(host)
        beside = ask_p99_us(host, lambda: listing.poll() is None)
        assert listing.returncode == 0, host.log()
    found = {"list_states": (listed, recovery), "list_bystander": (beside, alone)}
    print(found, file=sys.stderr)
    return found


def measure(build, long, names, runs, keys=RECOVERED_KEYS):
    with start_broker(build) as broker:
        kafka = Runs(build, broker.bootstrap)
        tables = write_journal(kafka, keys)
        found = [one_run(kafka, tables, keys) for _ in range(runs or (9 if long else 3))]
    units = {"list_states": "ms", "list_bystander": "us"}
    return [
        row(name, units[name], [[run[name] for run in found]], COMMAND, more_is_better=False)
        for name in names
    ]
