"""Goal: a Python pipeline loses nothing and counts nothing twice through kills, a release that raises, and
replacements by its C++ twin and back. Method: three hosts run the flights year through year/fleet.py on a
real broker. Every entity and output is compared with a batch calculation. SHOAL_TEST_SEED repeats a run's
choices."""

import collections
import csv
import datetime
import gzip
import itertools
import json
import os
import pathlib
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "kafka"))

import environment  # noqa: E402
import oracle  # noqa: E402
import requirements  # noqa: E402
import topics  # noqa: E402
from managed_year import ManagedYear  # noqa: E402  (this puts the next two modules on the path)
from cluster_hosts import Cluster  # noqa: E402
from shared_shards import CLUSTER, NODE, SHARDING  # noqa: E402
from test_replaced_year import ReplacedShards  # noqa: E402
from year_case import PARTITIONS, YearCase  # noqa: E402

TWIN = os.environ.get("SHOAL_FLEET_MODULE", "")
AIRPORT_SHARDS = 3
FEED_SECONDS = 6  # for the flights of one step
BOTH = {"python", "c++"}
# These reach every partition, and close the year's last windows. Their own window stays open.
LAST_LINES = [
    b"2014,2,1,0,0,0,0,0,0,XX,1,END%d,JFK,END,1,1,0,0,2014-02-01T00:00:00Z\n" % index for index in range(64)
]


def read_lines():
    """The file's header, and its flights in the order of their days."""
    with gzip.open(oracle.FLIGHTS, "rb") as file:
        header, *lines = file
    return header, sorted(lines, key=lambda line: [int(part) for part in line.split(b",")[:3]]) + LAST_LINES


class Batch:
    """The expected `replies` by type and id, and `outputs` by sink and key."""

    def __init__(self, lines):
        self.replies = {}
        self.outputs = {"legs": {}, "days": {}}
        by_aircraft, by_airport = collections.defaultdict(list), collections.defaultdict(list)
        for row in csv.DictReader(line.decode() for line in lines):
            if not oracle.is_null(row["tailnum"]):
                departure = f"{row['time_hour'][:14]}{int(row['minute']):02}:00Z"
                delay = None if oracle.is_null(row["arr_delay"]) else int(row["arr_delay"])
                leg = {"departure": departure, "dest": row["dest"], "arr_delay": delay}
                route = f"{row['origin']}-{row['dest']}"
                by_aircraft[row["tailnum"]].append((leg, route, int(row["distance"])))
                by_airport[row["dest"]].append(leg)
        for tailnum, flights in by_aircraft.items():
            self.add_aircraft(tailnum, *zip(*flights))
        for airport in by_airport.keys() - {"END"}:
            self.add_airport(airport, by_airport[airport])
        self.replies["airport", "END"] = 0

    def add_aircraft(self, tailnum, legs, routes, distances):
        counts = collections.Counter()
        emitted = self.outputs["legs"][tailnum] = []
        for number, route in enumerate(routes, 1):
            counts[route] += 1
            emitted.append([number, counts[route], legs[max(0, number - 5)]["departure"]])
        self.replies["aircraft", tailnum] = [len(legs), sum(distances), legs[0], list(legs[-5:]), counts]

    def add_airport(self, airport, legs):
        days = collections.defaultdict(lambda: {"delay_quarters": 0, "by_hour": collections.Counter()})
        for leg in legs:
            departure = datetime.datetime.fromisoformat(leg["departure"])
            day = days[f"{(departure - datetime.timedelta(hours=5)).date()}T05:00:00Z"]
            day["delay_quarters"] += (leg["arr_delay"] or 0) / 4
            day["by_hour"][str(departure.hour)] += 1
        self.outputs["days"][airport] = [[number, *day] for number, day in enumerate(sorted(days.items()), 1)]
        self.replies["airport", airport] = len(days)


class FleetShards(ReplacedShards):
    route = "/v1/modules/fleet"

    def load(self, file, share=100):
        """No loss is allowed, so the hosts must find the stored data of both versions compatible."""
        self.command("/v1/modules", {"path": str(file), "share": share})

    def replace(self, file):
        self.load(file)
        self.wait_phase("steady", file)

    def start_canary(self, old, new):
        self.load(new, 50)
        self.wait_phase("canary", old, new)

    def promote_and_restart(self, file):
        self.command(f"{self.route}/share", {"share": 100})
        self.restart_anyone()
        self.wait_phase("steady", file)
        self.wait_settled()


class Year(YearCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-fleet-")))
        self.bootstrap = self.broker.bootstrap
        self.emitted = {sink: collections.defaultdict(list) for sink in ("legs", "days")}
        self.positions = {sink: {} for sink in self.emitted}

    def pack(self, name, closed_airports):
        text = (HERE / "year" / "fleet.py").read_text("utf-8")
        source = self.folder / "fleet.py"
        source.write_text(text.replace("AIRPORTS = ()", f"AIRPORTS = {closed_airports}"), "utf-8")
        return environment.pack(source, self.folder / f"{name}.shoal")

    def start_cluster(self, bundle):
        # The outputs have timestamps from 2013.
        partitions = {"flights": PARTITIONS, "legs": 2, "days": 2, "dead": 1}
        topics.create(self.bootstrap, partitions, {"retention.ms": "-1"})
        durable = {"durability": "state", "outputs": "exactly_once"}
        source = {"name": "flights", "topics": ["flights"], "type": "aircraft", "message": "flight"}
        timing = {"time": "message", "lateness": "24h", "idle_after": "never"}
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"log": "kafka"},
            "sharding": {**SHARDING, "cooldown": "0s"},
            "modules": [{"path": str(bundle)}],
            "types.aircraft": {**durable, "standbys": 1},
            "types.airport": {**durable, "upstream": ["aircraft"], "shards": AIRPORT_SHARDS},
            "sources": [{**source, **timing, "group": "flights", "dead_letter_topic": "dead"}],
            "sinks": [{"name": sink, "topic": sink} for sink in self.emitted],
        }
        node = {**NODE, **ManagedYear.node, "lanes": 1, "module_load_timeout": "2m"}
        cluster = Cluster("abc", seeds=3, cluster=CLUSTER, tables=tables, **node)
        self.addCleanup(cluster.close)
        self.shards = FleetShards(cluster, PARTITIONS + AIRPORT_SHARDS).start()
        return self.shards

    def read_on(self, sink):
        """Adds the sink's newly committed records to `emitted`, and returns the languages that wrote them."""
        languages = set()
        for record in topics.read(self.bootstrap, sink, self.positions[sink], "read_committed"):
            self.positions[sink][record.partition] = record.offset + 1
            value = json.loads(record.value)
            self.emitted[sink][record.key.decode()].append(value)
            languages.add(value[0])
        return languages

    def wait_emitted(self, sink, count):
        languages = set()

        def is_complete():
            languages.update(self.read_on(sink))
            return sum(map(len, self.emitted[sink].values())) >= count

        self.shards.wait(is_complete, f"{sink} has {count} records")
        return languages

    def run_steps(self, steps, header, lines):
        """Each step runs while a portion of the flights comes in. It names the languages that must handle
        that portion, or None if it changes them."""
        count = 0
        for index, (step, languages) in enumerate(steps):
            portion = lines[len(lines) * index // len(steps) : len(lines) * (index + 1) // len(steps)]
            count += sum(line.split(b",")[11] != b"NA" for line in portion)
            with self.feeding("flights", [header, *portion], FEED_SECONDS):
                seen = self.shards.wait(lambda: self.read_on("legs"), "flights come in")
                step()
            seen |= self.wait_emitted("legs", count)
            if languages is not None:
                self.assertEqual(languages, seen, str(self.shards))

    def check_entities(self, batch):
        shards = self.shards
        for (entity, expected), host in zip(batch.replies.items(), itertools.cycle(shards.running)):

            def answer(entity=entity, host=host):
                code, reply = host.ask(*entity, "get")
                return code == 200 and [reply]

            self.assertEqual([expected], shards.wait(answer, f"{entity} answers"), f"{entity}, {shards}")

    def check_outputs(self, batch):
        for sink in self.emitted:
            self.read_on(sink)
        days = itertools.chain.from_iterable(self.emitted["days"].values())
        handovers = {(day.pop("opened_by"), closed_by) for closed_by, _, _, day in days}
        for sink, expected in batch.outputs.items():
            self.assertEqual(set(expected), set(self.emitted[sink]), f"{sink}, {self.shards}")
            for key, values in self.emitted[sink].items():
                self.assertEqual(expected[key], [value[1:] for value in values], f"{key}, {self.shards}")
        self.assertEqual(set(itertools.product(BOTH, BOTH)), handovers, "each closes the other's windows")
        letters = topics.read(self.bootstrap, "dead", isolation="read_committed")
        self.assertEqual({None: self.expected.without_tailnum}, collections.Counter(r.key for r in letters))

    def test_every_entity_and_output_is_right(self):
        header, lines = read_lines()
        batch = Batch([header, *lines])
        good, faulty = self.pack("good", ()), self.pack("faulty", ("ORD",))
        shards = self.start_cluster(good)

        def wait_rolled_back():
            self.assertIn("the airport is closed", shards.wait_phase("steady", good)["note"])

        def kill_anyone():
            shards.kill(shards.anyone())

        steps = [
            (kill_anyone, {"python"}),
            (lambda: shards.load(faulty), {"python"}),
            (wait_rolled_back, {"python"}),
            (lambda: shards.start_canary(good, TWIN), None),
            (shards.kill_coordinator, BOTH),
            (lambda: shards.promote_and_restart(TWIN), None),
            (kill_anyone, {"c++"}),
            (lambda: shards.start_canary(TWIN, good), None),
            (kill_anyone, BOTH),
            (lambda: shards.promote_and_restart(good), None),
            (lambda: shards.replace(TWIN), None),
            (lambda: shards.replace(good), None),
            (shards.kill_all, {"python"}),
        ]
        self.run_steps(steps, header, lines)
        self.wait_emitted("days", sum(map(len, batch.outputs["days"].values())))
        self.check_entities(batch)
        shards.stop()
        self.check_outputs(batch)


if __name__ == "__main__":
    environment.activate()
    requirements.main_guard(unittest.main)
