"""Goal: the recipe for batched inference gives each payment one exact result, in order, through kills.
Method: the page's files run in a host with a real broker. The model's own file predicts the results."""

import collections
import json
import random
import subprocess
import tempfile
import unittest

import environment
import recipes

# isort: split
import requirements
import topics
from host_case import HostCase

ROUNDS, PAYMENTS, CARDS = 3, 6_000, 300
PREDICT = """
import json, pickle, sys
print(pickle.load(open("fraud.pkl", "rb")).predict_proba(json.load(sys.stdin))[:, 1].tolist())
"""


class Inference(HostCase):
    def test_results_are_exact_through_kills(self):
        python = environment.activate(*recipes.PACKAGES)
        folder = recipes.save("batched-inference", self.enterContext(tempfile.TemporaryDirectory()))
        recipes.train(folder)
        topics.create(self.bootstrap, {"payments": 4, "risks": 2})
        host = self.enterContext(
            recipes.host(folder / "fraud.py", self.bootstrap, journal={"lease": "100ms"})
        )
        draw, history, sent = random.Random(1), collections.defaultdict(list), []

        def payment():
            card, cents = f"c{draw.randrange(CARDS)}", int(draw.lognormvariate(7, 1))
            sent.append((card, [cents, sum(history[card]) / max(len(history[card]), 1)]))
            history[card].append(cents)
            return card, json.dumps({"id": str(len(sent) - 1), "cents": cents})

        # The model refuses a number that no float32 can hold.
        poison = ("poisoned", json.dumps({"id": "poison", "cents": 10**39}))
        for number in range(ROUNDS):
            records = [payment() for _ in range(PAYMENTS)]
            records[PAYMENTS // 2 : PAYMENTS // 2] = [poison] * (number == 1)
            topics.produce(self.bootstrap, "payments", records, "consistent_random")
            host.start().wait(lambda: host.status()["sinks"][0]["acknowledged_total"], "results", every=0.005)
            if number < ROUNDS - 1:
                print(f"killed at {host.status()['sinks'][0]['acknowledged_total']} results", flush=True)
                host.kill()

        def results(topic):
            return topics.read(self.bootstrap, topic, isolation="read_committed")

        host.wait(lambda: len(results("risks")) >= len(sent), "all payments are scored", 180, every=0.5)
        host.wait(lambda: "float32" in host.shoal("dead-letters", "list")[1], "the dead letter")
        self.assertEqual(0, host.stop())
        rows = json.dumps([row for _, row in sent]).encode()
        risks = json.loads(subprocess.check_output([python, "-c", PREDICT], input=rows, cwd=folder))
        self.assertGreater(len(set(risks)), 2)
        wanted, found = collections.defaultdict(list), collections.defaultdict(list)
        for id, (card, _) in enumerate(sent):
            wanted[card].append({"payment": str(id), "risk": risks[id]})
        for record in results("risks"):
            found[record.key.decode()].append(json.loads(record.value))
        self.assertEqual(wanted.keys(), found.keys())
        for card in wanted:
            self.assertEqual(wanted[card], found[card], card)
        self.assertEqual([b"poisoned"], [letter.key for letter in results("payments.dead-letters")])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
