"""Goal: with all features in use and faults that overlap, nothing is lost, repeated or stuck, and nothing
grows. Method: rounds of faults under load, after each of which the cluster must heal; see README.md."""

import argparse
import contextlib
import pathlib
import random
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path[1:1] = [str(HERE.parent), str(HERE.parents[1] / "kafka"), str(HERE.parents[1] / "python")]

import environment  # noqa: E402
import requirements  # noqa: E402
import resources  # noqa: E402
from deployment import Deployment  # noqa: E402
from expectations import Oracle  # noqa: E402
from faults import PATIENCE_SECONDS, Faults, lasting, note, until  # noqa: E402
from network import NETWORK  # noqa: E402
from waiting import wait_until  # noqa: E402
from workload import Workload  # noqa: E402

STORM_SECONDS = 45
SAMPLE_SECONDS = 5


class Run:
    def __init__(self, stack, options):
        self.deployment, self.oracle = Deployment(stack, options), Oracle()
        self.workload = Workload(self.deployment, self.oracle, options)
        stack.callback(self.workload.close)
        self.faults = Faults(self.deployment, random.Random(f"{options.seed} faults"))
        self.samples, self.sampled_at = [], 0

    def perform(self, steps):
        def is_done():
            self.faults.check()
            self.workload.check()
            if time.monotonic() > self.sampled_at + SAMPLE_SECONDS:
                self.samples.append(resources.measure(self.deployment))
                self.sampled_at = time.monotonic()
            return next(steps, StopIteration) is StopIteration

        wait_until(is_done, "the steps end", float("inf"), every=0.2)

    def heal(self):
        """Waits until all input so far has had its effects, and the cluster calls itself healthy."""
        began = progressed = time.monotonic()
        tariff, fewest = self.workload.feed.tariff, float("inf")
        while True:
            missing = self.oracle.missing(began, tariff)
            issue = self.deployment.health_issue() or self.faults.counter_issue()
            if not missing and not issue:
                break
            if len(missing) < fewest:
                fewest, progressed = len(missing), time.monotonic()
            state = f"{len(missing)} outputs are missing {missing[:3]}; health issue: {issue}"
            if time.monotonic() > progressed + 30:
                note(state)
            assert time.monotonic() < progressed + PATIENCE_SECONDS, self.deployment.survivor.get("/v1/why")
            yield from lasting(3)
            yield from self.faults.repair_broker(issue)
            if any(fact[0] == "credit" for fact in missing):
                yield from self.faults.settle_letters(PATIENCE_SECONDS)
        note(f"healed in {time.monotonic() - began:.0f} s: {resources.describe(self.samples[-1])}")

    def sweep(self):
        """Replaces every page, and thereby reads it."""
        feed = self.workload.feed
        feed.sweep.extend(range(len(feed.pages)))
        while left := len(feed.sweep):
            yield from until(lambda: len(feed.sweep) < left, "more pages are stored")
        yield from self.heal()

    def report(self):
        print(resources.describe(self.workload.counts()))
        print(resources.describe(dict(sorted((+self.faults.counts).items()))))
        series = self.samples[0], *resources.quarters(self.samples), self.samples[-1]
        print(" " * 12, *(f"{title:>6}" for title in ("start", "Q1", "Q2", "Q3", "Q4", "end")))
        for name in series[0]:
            print(f"{name:12}", *(f"{sample[name]:6.0f}" for sample in series))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, default=5, help="no round begins after this time")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    parser.add_argument("--rate", type=int, default=50, help="transfers, and also readings, per second")
    parser.add_argument("--state-mib", type=int, default=1, help="the size of the vaults' pages")
    parser.add_argument("--memory-limit", default="1GiB", help="of each host")
    parser.add_argument("--log", choices=("kafka", "file"), default="kafka")
    parser.add_argument("--outputs", default="exactly_once", help="with at_least_once, the run should fail")
    options = parser.parse_args()
    note(options)
    with contextlib.ExitStack() as stack:
        run = Run(stack, options)
        note(", ".join(f"{host.name} is in {host.folder}" for host in run.deployment.hosts))
        run.perform(run.sweep())
        for _ in lasting(options.minutes * 60):
            run.perform(run.faults.storm(STORM_SECONDS))
            run.perform(run.heal())
        run.report()
        keys = run.workload.counts()["calls"] // 3  # a payment makes three calls, and logs one key
        growing = resources.growing(run.samples, options.minutes, options.state_mib, keys)
        run.perform(run.sweep())
        assert not growing, f"{growing} have not levelled off"


if __name__ == "__main__":
    environment.activate()  # while PyPI can still be reached
    NETWORK.main_guard(lambda: requirements.main_guard(main))
