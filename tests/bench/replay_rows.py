"""The row `replay_rate`. Parked entities turn a topic into dead letters, which the command then replays."""

import json
import time

from kafka_rows import KEYS, Sizes, measure_in_turn, start_broker
from kafka_runs import Runs
from rows import row

ROWS = ("replay_rate",)
LETTERS = 200_000
RECEIVERS = 100


def replay(runs, letters):
    runs.fill("rejected", letters, RECEIVERS)
    with runs.new_topic() as topic:
        tables = runs.tables("counted", "rejected", durability="state")
        tables["sources"][0]["dead_letter_topic"] = topic
        settings = tables["types.counted"]
        settings |= {"rejections_max": 0, "parked": [f"key-{number}" for number in range(RECEIVERS)]}
        runs.shoal_host.SHOAL = str(runs.build / "shoal")
        with runs.shoal_host.Host(tables, 2) as host:
            host.start_ready()
            written = lambda: sum(runs.topics.watermarks(runs.bootstrap, topic).values())  # noqa: E731
            host.wait_equal(letters, written, "dead letters")
            assert host.stop() == 0, host.log()
            file = host.folder / "shoal.toml"
            file.write_text(file.read_text().replace(json.dumps(settings["parked"]), "[]"))
            host.start_ready()
            begin = time.perf_counter()
            code, out, err = host.shoal("dead-letters", "replay", "--yes", "--format", "json", seconds=600)
            seconds = time.perf_counter() - begin
            assert code == 0 and json.loads(out)["replayed"] == letters, out + err
    return letters / seconds


def measure(build, long, _names=None, runs=None):
    sizes = Sizes(long, runs)
    with start_broker(build) as broker:
        kafka = Runs(build, broker.bootstrap)
        kafka.fill("counted", sizes.counted, KEYS)
        both = {
            "rekey": lambda: kafka.rekey("counted", sizes.counted, sizes.counted // 4, lanes=2),
            "replay": lambda: replay(kafka, LETTERS),
        }
        found = measure_in_turn(both, "replay_rate", sizes.runs)
    pairs = list(zip(found["replay"], found["rekey"]))
    return [row("replay_rate", "letters/s", [pairs], "./dev bench repair")]
