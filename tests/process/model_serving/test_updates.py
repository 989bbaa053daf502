"""Goal: both ways to update the example's model work under load, and every flight gets the right prediction.
Method: the commands of its README run against two hosts while real flights arrive. The program `xgboost`
computes what each model should have predicted."""

import collections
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

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

ROOT = pathlib.Path(__file__).resolve().parents[3]
EXAMPLE = ROOT / "plugins/model-serving"
FLIGHTS = ROOT / "tests/data/flights-2013.csv.gz"
sys.path += [str(EXAMPLE), str(ROOT / "tests/process/cluster"), str(ROOT / "tests/kafka")]

import child  # noqa: E402
import train  # noqa: E402
from cluster_hosts import PATIENT, Cluster  # noqa: E402
from shoal_host import SHOAL  # noqa: E402
from waiting import wait_until  # noqa: E402

COLUMNS = ("dep_delay", "arr_delay", "distance", "month", "hour")


class Traffic(threading.Thread):
    """Produces about 500 flights a second, and collects their predictions. Both are keyed by the aircraft
    and its count of departures."""

    def __init__(self, broker):
        super().__init__(daemon=True)
        self.producer = Producer({"bootstrap.servers": broker, "partitioner": "murmur2"})
        self.consumer = Consumer({"bootstrap.servers": broker, "group.id": "test"})
        self.consumer.assign([TopicPartition("predictions", 0, OFFSET_BEGINNING)])
        self.features, self.predictions = {}, {}
        self.ended = threading.Event()

    def run(self):
        departures = collections.Counter()
        with gzip.open(FLIGHTS, "rt") as file:
            examples = train.examples(itertools.cycle(csv.DictReader(file)))
            while not self.ended.wait(0.05):
                # The embedded Kafka retains little, so the backlog is limited.
                count = 25 if len(self.features) - len(self.predictions) < 5_000 else 0
                for flight, features in itertools.islice(examples, count):
                    key = flight["tailnum"]
                    departures[key] += 1
                    self.features[key, departures[key]] = features
                    present = (name for name in COLUMNS if flight[name] not in train.MISSING)
                    value = {name: float(flight[name]) for name in present}
                    self.producer.produce("flights", json.dumps(value), key)
                self.collect()

    def collect(self):
        """Returns whether every flight has its prediction."""
        self.producer.poll(0)
        for record in self.consumer.consume(10_000, 0):
            if not record.error():
                prediction = json.loads(record.value())
                self.predictions[record.key().decode(), prediction["departure"]] = prediction
        return len(self.predictions) >= len(self.features)

    def stop(self):
        self.ended.set()
        self.join()


class Updates(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-model-")))
        self.project = shutil.copytree(EXAMPLE, self.folder / "project")
        install = ["cmake", "--install", os.environ["SHOAL_BUILD_DIRECTORY"], "--component", "sdk"]
        subprocess.run([*install, "--prefix", self.folder / "sdk"], check=True, stdout=subprocess.DEVNULL)
        self.broker = self.start_kafka()
        tables = {
            "kafka": {"bootstrap_servers": self.broker},
            "journal": {"directory": str(self.folder / "journal")},
        }
        self.cluster = Cluster("ab", cluster=PATIENT, tables=tables, accept_modules=True)
        self.addCleanup(self.cluster.close)
        self.cluster.start().wait_up()
        self.host = self.cluster.hosts[0]
        self.traffic = Traffic(self.broker)

    def start_kafka(self):
        file = self.folder / "bootstrap"
        topics = [f"--topic={topic}" for topic in ("flights:4", "models:1", "predictions:1")]
        words = [SHOAL, "dev", "kafka", *topics, "--bootstrap-file", str(file)]
        kafka = child.start(words, self.folder / "kafka.log")
        self.addCleanup(kafka.wait)
        self.addCleanup(kafka.kill)
        wait_until(file.exists, "the embedded Kafka has started")
        return file.read_text(encoding="utf-8").strip()

    def shell(self, commands, code=0):
        variables = {"broker": self.broker, "sdk": str(self.folder / "sdk"), "flights": str(FLIGHTS)}
        variables["PATH"] = f"{pathlib.Path(SHOAL).parent}:{os.environ['PATH']}"
        variables["SHOAL_MANAGEMENT"] = f"127.0.0.1:{self.host.port}"
        output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True, "cwd": self.project}
        done = subprocess.run(["bash", "-ec", commands], env=os.environ | variables, **output)
        self.assertEqual(code, done.returncode, f"{commands}{done.stdout}{self.host.log()}")
        return done.stdout

    def wait_scored_by(self, model):
        """Returns the keys of 200 consecutive new flights that a model of this name has scored."""

        def next_flights():
            first = len(self.traffic.features)
            self.host.wait(lambda: len(self.traffic.features) >= first + 200, "flights arrive")
            keys = list(self.traffic.features)[first : first + 200]
            self.host.wait(lambda: all(key in self.traffic.predictions for key in keys), "they are scored")
            return all(self.traffic.predictions[key]["model"].endswith(model) for key in keys) and keys

        return self.host.wait(next_flights, f"all hosts use {model}")

    def predicted_by(self, model):
        """The keys of the flights whose prediction is that of the model in this file."""
        data, result = self.folder / "features", self.folder / "expected"
        data.write_text("".join(train.libsvm_line(0, row) for row in self.traffic.features.values()))
        source = {"test:data": f"{data}?format=libsvm"}
        train.xgboost(task="pred", model_in=self.project / model, name_pred=result, **source)
        expected = zip(self.traffic.features, map(float, result.read_text().split()), strict=True)
        predictions = self.traffic.predictions
        return {key for key, delay in expected if abs(delay - predictions[key]["arr_delay"]) < 1e-3}

    def test_in_a_bundle_and_by_a_record(self):
        page = (EXAMPLE / "README.md").read_text(encoding="utf-8")
        deploy, new_bundle, first_record, second_record = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)
        self.shell(deploy + "cp model.json first.json")
        self.traffic.start()
        self.addCleanup(self.traffic.consumer.close)
        self.addCleanup(self.traffic.stop)
        samples = {"first.json": self.wait_scored_by("bundle")}
        damaged = "echo damaged > model.json; cmake --build build; shoal module load build/*.shoal"
        self.assertIn("init failed", self.shell(damaged, code=1))
        self.shell(new_bundle)
        samples["model.json"] = self.wait_scored_by("bundle")
        self.shell(first_record)
        samples["models/1.json"] = self.wait_scored_by("1.json")

        self.shell("""echo 'current|{"path": "/missing.json"}' | kcat -b "$broker" -P -t models -K '|'""")
        self.host.wait(lambda: "cannot load /missing.json" in self.host.shoal("why")[1], "it is reported")
        self.wait_scored_by("1.json")
        for host in self.cluster.hosts:
            self.assertEqual(0, host.stop(), host.log())
        self.cluster.start()
        self.host.wait(lambda: "cannot load /missing.json" in self.host.get("/readyz")[1], "the flights wait")
        self.shell(second_record)
        samples["models/2.json"] = self.wait_scored_by("2.json")

        self.traffic.stop()
        self.host.wait(self.traffic.collect, "every flight is scored")
        unexplained = set(self.traffic.predictions)
        for model, sample in samples.items():
            predicted = self.predicted_by(model)
            self.assertEqual(set(), set(sample) - predicted, model)
            unexplained -= predicted
        self.assertEqual(set(), unexplained)


if __name__ == "__main__":
    if not shutil.which("xgboost"):
        if "Package: xgboost" not in subprocess.getoutput("apt-cache show xgboost"):
            print("skipped: this system does not package the program xgboost")
            sys.exit(77)
        print("skipped: XGBoost is not installed; `./dev test --full` installs it")
        sys.exit(1 if os.environ.get("CI") == "true" else 77)
    unittest.main()
