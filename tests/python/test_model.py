"""Goal: a release replaces a scikit-learn model under load, with a canary and a rollback, and no call fails.
NumPy values and pickle work in every generation. Method: the commands of the example's README run against
two hosts while flights and calls arrive. Each prediction is compared with that of the model's own file."""

import collections
import concurrent.futures
import copy
import csv
import gzip
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLE = HERE.parents[1] / "plugins" / "arrival-model"
sys.path += [str(HERE.parent / "kafka"), str(HERE.parent / "process" / "cluster")]

import environment  # noqa: E402
import oracle  # noqa: E402
import requirements  # noqa: E402
import topics  # noqa: E402
from cluster_hosts import PATIENT, SECONDS, Cluster  # noqa: E402
from host_case import HostCase  # noqa: E402
from shoal_host import SHOAL  # noqa: E402

OLD, NEW = "depth-4", "depth-8"
COLUMNS = ("dep_delay", "distance", "hour", "arr_delay")
PROBES = 20
PREDICT = """
import json, pickle, sys
print(pickle.load(open(sys.argv[1], "rb")).tree.predict(json.load(sys.stdin)).tolist())
"""


def numbers_of(count):
    matrix = [[count, 0], [0, count]]
    return {"count": count, "half": count / 2, "is_odd": count % 2 == 1, "matrix": matrix} if count else None


class Traffic:
    """Produces flights and calls entities until `ended` is set. No call is retried."""

    def __init__(self, bootstrap, hosts):
        self.producer = topics.producer(bootstrap)
        self.hosts = [copy.copy(host) for host in hosts]
        for host in self.hosts:
            host.connection = None  # the test's thread keeps its own
        self.features = collections.defaultdict(list)  # of each aircraft's departures
        self.last_delays = {}
        self.replies = []  # (features, prediction)
        self.probed_models = []
        self.ended = threading.Event()

    def run(self):
        with gzip.open(oracle.FLIGHTS, "rt") as file:
            rows = itertools.cycle(row for row in csv.DictReader(file) if row["dep_delay"] != "NA")
            while not self.ended.wait(0.02):
                for row in itertools.islice(rows, 10):
                    flight = {name: int(row[name]) for name in COLUMNS if row[name] != "NA"}
                    self.produce(row["tailnum"], flight)
                self.call(flight)
        assert self.producer.flush(SECONDS) == 0
        for host in self.hosts:
            host.disconnect()

    def produce(self, tailnum, flight):
        own = [flight[name] for name in COLUMNS[:3]]
        self.features[tailnum].append([*own, self.last_delays.get(tailnum, 0)])
        self.last_delays[tailnum] = flight.get("arr_delay", 0)
        self.producer.produce("flights", json.dumps(flight), tailnum)
        self.producer.poll(0)

    def call(self, flight):
        calls, probe = divmod(len(self.probed_models), PROBES)
        host = self.hosts[calls % len(self.hosts)]
        code, reply = host.ask("arrival", f"parked-{probe}", "predict", flight)
        assert code == 200, (reply, host.log())
        self.replies.append(([*(flight[name] for name in COLUMNS[:3]), 0], reply))
        code, reply = host.ask("probe", str(probe), "step")
        assert code == 200, (reply, host.log())
        assert reply[1:] == [numbers_of(calls + 1), numbers_of(calls), numbers_of(calls)], (calls, reply)
        self.probed_models.append(reply[0])


class Model(HostCase):
    TOPICS = {"flights": 4, "predictions": 1}

    def setUp(self):
        self.python = environment.activate("scikit-learn")
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-model-")))
        self.project = shutil.copytree(EXAMPLE, folder / "project")
        with open(self.project / "arrival_model.py", "a", encoding="utf-8") as main:
            main.write((HERE / "model_probe.py").read_text("utf-8"))
        with open(self.project / "app.toml", "a", encoding="utf-8") as application:
            application.write('[types.probe]\ndurability = "state"\nshards = 2\n')
        tables = {
            "kafka": {"bootstrap_servers": self.bootstrap},
            "journal": {"directory": str(folder / "journal")},
        }
        node = {"accept_modules": True, "module_load_timeout": "4m"}
        self.cluster = Cluster("ab", cluster=PATIENT, tables=tables, **node)
        self.addCleanup(self.cluster.close)
        self.host = self.cluster.start().wait_up().hosts[0]
        self.traffic = Traffic(self.bootstrap, self.cluster.hosts)

    def shell(self, commands, code=0):
        variables = {"flights": str(oracle.FLIGHTS), "SHOAL_MANAGEMENT": f"127.0.0.1:{self.host.port}"}
        variables["PATH"] = f"{pathlib.Path(SHOAL).parent}:{self.python.parent}:{os.environ['PATH']}"
        output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True, "cwd": self.project}
        done = subprocess.run(["bash", "-ec", commands], env=os.environ | variables, check=False, **output)
        self.assertEqual(code, done.returncode, f"{commands}{done.stdout}{self.host.log()}")
        return done.stdout

    def check_serving(self, running, models):
        """The next calls get these models, and no turn has failed, which a trial would hide from callers."""
        probed = self.traffic.probed_models
        first = len(probed) + 1
        self.host.wait(lambda: running.done() or len(probed) >= first + 3 * PROBES, "calls end", SECONDS)
        if running.done():
            running.result()
        self.assertEqual(models, set(probed[first:]))
        self.assertEqual(models, {reply["model"] for _, reply in self.traffic.replies[first:]})
        generations = self.host.call("GET", "/v1/modules/arrival-model")["generations"]
        self.assertEqual([0] * len(models), [one["failed_turns"] for one in generations], self.host.log())

    def check_predictions(self):
        sent = self.traffic.features
        departures = {(tailnum, index + 1) for tailnum in sent for index in range(len(sent[tailnum]))}

        def all_scored():
            records = topics.read(self.bootstrap, "predictions")
            found = [(record.key.decode(), json.loads(record.value)) for record in records]
            return {(key, value["departure"]) for key, value in found} == departures and found

        emitted = self.host.wait(all_scored, "every flight is scored", SECONDS)
        self.assertEqual({OLD, NEW}, {value["model"] for _, value in emitted})
        pairs = [(sent[key][value["departure"] - 1], value) for key, value in emitted] + self.traffic.replies
        expected = {}
        for model in (OLD, NEW):
            features = json.dumps([features for features, _ in pairs]).encode()
            words = [self.python, "-c", PREDICT, f"{model}.pkl"]
            expected[model] = json.loads(subprocess.check_output(words, input=features, cwd=self.project))
        for index, (features, value) in enumerate(pairs):
            self.assertEqual(expected[value["model"]][index], value["arr_delay"], features)

    def test_a_release_replaces_the_model(self):
        page = (EXAMPLE / "README.md").read_text("utf-8")
        deploy, canary, promote, roll_back = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)
        self.shell(f"{deploy}cp model.pkl {OLD}.pkl")
        running = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(self.traffic.run)
        self.addCleanup(self.traffic.ended.set)
        damaged = "truncate -s 500 model.pkl; shoal pack; shoal module load arrival-model.shoal"
        self.assertIn("UnpicklingError", self.shell(damaged, code=1))
        self.check_serving(running, {OLD})
        for commands, models in [
            (f"{canary}cp model.pkl {NEW}.pkl", {OLD, NEW}),
            (roll_back, {OLD}),
            (canary.splitlines()[-1], {OLD, NEW}),
            (promote, {NEW}),
            (roll_back, {OLD}),
        ]:
            self.shell(commands)
            self.check_serving(running, models)
        self.traffic.ended.set()
        running.result()
        self.check_predictions()


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
