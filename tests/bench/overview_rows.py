"""The rows of the dashboard: the cost of a poll, the size of the page, and what ten viewers cost a host."""

import contextlib
import http.client
import itertools
import pathlib
import subprocess
import threading

import kafka_rows
from kafka_runs import Runs
from rows import row

ROWS = ("overview_ms", "overview_kb", "page_kb", "kafka_count_2_dashboards")
PAGE = pathlib.Path(__file__).resolve().parents[2] / "host/dashboard"
COMMAND = "./dev bench dashboard"
VIEWERS = 10
POLL_SECONDS = 2


def poll_rows(build, runs):
    def run():
        return subprocess.run([build / "bench_overview"], check=True, capture_output=True).stdout.split()

    polls = [run() for _ in range(runs)]
    return [
        row("overview_ms", "ms", [[(float(ms), None) for ms, _ in polls]], COMMAND),
        row("overview_kb", "kB", [[(int(size) / 1000, None) for _, size in polls]], COMMAND),
    ]


def fetch(connection, path):
    connection.request("GET", path)
    response = connection.getresponse()
    assert response.status == 200, (path, response.status)
    return response.read()


def page_row(build):
    import shoal_host

    shoal_host.SHOAL = str(build / "shoal")
    files = [file for file in PAGE.rglob("*") if file.suffix in (".css", ".html", ".js", ".svg")]
    with shoal_host.Host({}).start_ready() as host:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", host.port)) as connection:
            size = sum(len(fetch(connection, f"/ui/{file.relative_to(PAGE)}")) for file in files)
    return row("page_kb", "kB", [[(size / 1000, None)]], COMMAND)


def watch(port, stopped, polls):
    """Polls like ten open dashboards, evenly spread. The host may be starting or stopping."""
    connections = [http.client.HTTPConnection("127.0.0.1", port) for _ in range(VIEWERS)]
    for connection in itertools.cycle(connections):
        if stopped.wait(POLL_SECONDS / VIEWERS):
            break
        try:
            if connection.sock is None:
                fetch(connection, "/v1/overview/history")
            polls.append(len(fetch(connection, "/v1/overview")))
        except (OSError, http.client.HTTPException):
            connection.close()
    for connection in connections:
        connection.close()


def count_row(build, sizes, against):
    with kafka_rows.start_broker(build) as broker:
        runs = Runs(build, broker.bootstrap)
        runs.fill("counted", sizes.counted, kafka_rows.KEYS)
        steady = (sizes.counted, sizes.counted // 4)
        runs.raw_count("counted", *steady)  # brings the log into the page cache

        def watched():
            host, stopped, polls = runs.host("counted", "counted", 2), threading.Event(), []
            viewers = threading.Thread(target=watch, args=(host.port, stopped, polls))
            viewers.start()
            try:
                rate = runs.rate([host], *steady)
            finally:
                stopped.set()
                viewers.join()
            assert polls, "no dashboard got an overview"
            return rate

        def unwatched():
            host = runs.host("counted", "counted", 2)
            host.program = str((against or build) / "shoal")
            return runs.rate([host], *steady)

        found = kafka_rows.measure_in_turn({"watched": watched, "floor": unwatched}, "viewers", sizes.runs)
    return row(ROWS[3], "records/s", [list(zip(found["watched"], found["floor"]))], COMMAND)


def measure(build, long, names, runs, against=None):
    sizes = kafka_rows.Sizes(long, runs)
    rows = poll_rows(build, sizes.runs) if {"overview_ms", "overview_kb"} & set(names) else []
    rows += [page_row(build)] if "page_kb" in names else []
    rows += [count_row(build, sizes, against)] if ROWS[3] in names else []
    return [one for one in rows if one["id"] in names]
