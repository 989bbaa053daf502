"""Goal: the demo replaces its module, adds a pipeline, loses a host, gains one, shows the right numbers and
leaves nothing behind on every way out.

Method: it runs as a user runs it, in a pipe and in a terminal, with an embedded Kafka and with another one.
Its numbers are compared with an own calculation over the CSV file. Every process it starts carries a mark in
its environment, by which leftovers are found; its temporary directory is looked into afterwards.
"""

import csv
import functools
import gzip
import itertools
import json
import os
import pathlib
import re
import select
import signal
import subprocess
import tempfile
import unittest
import urllib.request
import uuid

from terminal import Terminal

ROOT = pathlib.Path(__file__).resolve().parents[3]
SHOAL = os.environ["SHOAL_BINARY"]
FLIGHTS = ROOT / "tests" / "data" / "flights-2013.csv.gz"
MARK = "SHOAL_DEMO_TEST_MARK"
JANUARY = 27_004
# The mock stores no marks, and its transaction markers have no checksum, so a source cannot read past them.
WITHOUT_TRANSACTIONS = ["--set", "types.aircraft.outputs=at_least_once"]
TOPICS = ["--topic", "flights:8", "--topic", "alerts:8", "--topic", "flights.dead-letters:8"]


def flights(records):
    with gzip.open(FLIGHTS, "rt", encoding="utf-8", newline="") as file:
        yield from itertools.islice(csv.DictReader(file), records)


def whole(text):
    return None if text in ("NA", "") else int(text)


def without_numbers(text):
    return re.sub(r"\d([\d.,]*\d)?", "N", text)


@functools.cache
def calculate(records):
    """The module's rules, written again: the summaries by tailnum."""
    aircraft = {}
    for row in flights(records):
        if row["tailnum"] in ("NA", ""):
            continue
        state = aircraft.setdefault(
            row["tailnum"],
            {
                "flights": 0,
                "cancelled": 0,
                "distance_miles": 0,
                "arr_delay_minutes": 0,
                "longest_delay_minutes": None,
                "airport": None,
            },
        )
        state["flights"] += 1
        state["last_flight"] = row["time_hour"]
        if whole(row["dep_time"]) is None:
            state["cancelled"] += 1
            continue
        state["distance_miles"] += whole(row["distance"])
        state["airport"] = row["dest"]
        delay = whole(row["arr_delay"])
        if delay is not None:
            state["arr_delay_minutes"] += delay
            longest = state["longest_delay_minutes"]
            state["longest_delay_minutes"] = delay if longest is None else max(longest, delay)
    return aircraft


def processes_with(mark):
    """Ids and command lines of the living processes whose environment has the mark."""
    found = {}
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            if f"{MARK}={mark}".encode() in (folder / "environ").read_bytes().split(b"\0"):
                found[int(folder.name)] = (
                    (folder / "cmdline").read_bytes().decode(errors="replace").split("\0")
                )
        except OSError:
            continue
    return found


class DemoTest(unittest.TestCase):
    def setUp(self):
        self.mark = uuid.uuid4().hex
        self.temporary = tempfile.TemporaryDirectory(prefix="demo-test-")
        self.addCleanup(self.temporary.cleanup)
        self.environment = {**os.environ, "TMPDIR": self.temporary.name, MARK: self.mark}

    def start(self, *arguments, **options):
        options = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True, **options}
        process = subprocess.Popen([SHOAL, "demo", *arguments], env=self.environment, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def finish(self, process):
        """What it printed and its exit code, after the look at what it left behind."""
        output, errors = process.communicate()
        self.check_nothing_left()
        return process.returncode, output, errors

    def check_nothing_left(self):
        self.assertEqual(processes_with(self.mark), {})
        self.assertEqual(os.listdir(self.temporary.name), [])

    def start_kafka(self, topics):
        kafka = subprocess.Popen(
            [SHOAL, "dev", "kafka", *topics], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
        )
        self.addCleanup(kafka.stdout.close)
        self.addCleanup(kafka.wait)
        self.addCleanup(kafka.terminate)
        return kafka.stdout.readline().removeprefix("bootstrap servers: ").strip()

    def check_numbers(self, output, records):
        aircraft = calculate(records)
        counted = sum(state["flights"] for state in aircraft.values())
        self.assertIn(
            f"checked: {len(aircraft):,} aircraft have counted {counted:,} flights, none lost, none twice "
            f"({records - counted:,} rows have no tailnum)",
            output,
        )
        late = {row["dest"] for row in flights(records) if (whole(row["arr_delay"]) or 0) >= 180}
        self.assertIn(f"checked: {len(late)} airports know their longest delay", output)
        summaries = dict(re.findall(r"^(\w+), asked at \w: (.*)$", output, re.MULTILINE))
        self.assertEqual(set(summaries), {"N14228", "N384HA"})
        for tailnum, text in summaries.items():
            # The new field is null where an aircraft's last flight came before the replacement.
            expected = aircraft[tailnum]
            self.assertIn(json.loads(text), (expected, {**expected, "last_flight": None}), tailnum)
            self.assertNotRegex(text, r"\d\.\d")

    def test_january_in_a_pipe(self):
        # The feed takes 9 s, so that a demo which stalls still shows several lines.
        code, output, errors = self.finish(self.start())
        self.assertEqual(code, 0, output + errors)
        self.check_numbers(output, JANUARY)
        for step in (
            r"they share the shards of type aircraft: a has [23], b has [23], c has [23]",
            r"version 1.1.0 runs on all hosts after [\d.]+ s: [\d,]+ aircraft have the new field last_flight",
            r"\+ source alerts +8 partitions, from earliest",
            r"its shards are open again after [\d.]+ s: a has \d, c has \d",
            r"it has its share after [\d.]+ s: a has [23], c has [23], d has [23]",
        ):
            self.assertRegex(output, f"(?m)^{step}$")
        line = r"^done [\d,]+/s  lag [\d,]+  p99 [\d,]+ µs  alerts [\d,]+  aircraft:( +[a-d] [\d,]+)+$"
        self.assertGreaterEqual(len(re.findall(line, output, re.MULTILINE)), 3, output)
        self.assertNotIn("\r", output)
        self.assertEqual(errors, "")
        readme = (ROOT / "README.md").read_text(encoding="utf-8")
        for line in re.search(r"(?s)```text\n(.*?)\n```", readme)[1].splitlines():
            self.assertIn(without_numbers(line), without_numbers(output).splitlines())

    def test_another_kafka_twice(self):
        kafka = self.start_kafka(TOPICS)
        arguments = ["--kafka", kafka, "--records", "5000", "--rate", "2500", *WITHOUT_TRANSACTIONS]
        code, output, errors = self.finish(self.start(*arguments))
        self.assertEqual(code, 0, output + errors)
        self.check_numbers(output, 5000)
        # As a run leaves them that is stopped. They fly, and do not spoil the check.
        left = ["--topic", "flights", "--key", "tailnum", "--bootstrap", kafka, "--limit", "1"]
        subprocess.run([SHOAL, "feed", "csv", FLIGHTS, *left], check=True, capture_output=True)
        code, output, errors = self.finish(self.start(*arguments))
        self.assertEqual(code, 0, output + errors)
        flown = calculate(5000)["N14228"]["flights"] + 1
        self.assertIn(f'N14228, asked at a: {{"flights":{flown},', output)

    def test_flights_that_count_twice_are_found(self):
        kafka = self.start_kafka(TOPICS)
        process = self.start("--kafka", kafka, "--records", "2000", "--rate", "500", *WITHOUT_TRANSACTIONS)
        self.wait_for_line(process)
        process.send_signal(signal.SIGSTOP)
        again = ["--topic", "flights", "--key", "tailnum", "--bootstrap", kafka, "--limit", "1"]
        subprocess.run([SHOAL, "feed", "csv", FLIGHTS, *again], check=True, capture_output=True)
        process.send_signal(signal.SIGCONT)
        code, output, errors = self.finish(process)
        self.assertEqual(code, 1, output + errors)
        self.assertIn("aircraft N14228 has counted 2 flights instead of 1", errors)

    def test_a_missing_topic_names_the_command(self):
        kafka = self.start_kafka(["--topic", "flights:8"])
        code, output, errors = self.finish(self.start("--kafka", kafka))
        self.assertEqual(code, 1, output + errors)
        self.assertIn("the demo needs topic alerts on your broker", errors)
        self.assertIn(f"kafka-topics.sh --bootstrap-server {kafka} --create --topic alerts", errors)

    def test_an_absent_kafka_is_named(self):
        code, output, errors = self.finish(self.start("--kafka", "127.0.0.1:1"))
        self.assertEqual(code, 1, output + errors)
        self.assertIn("127.0.0.1:1", errors)

    def test_a_host_that_does_not_start(self):
        code, output, errors = self.finish(self.start("--set", "node.no_such_key=1"))
        self.assertEqual(code, 1, output + errors)
        self.assertRegex(errors, "host [abc] ended with exit code 78")
        self.assertIn("no_such_key", errors)

    def test_a_host_that_somebody_else_kills(self):
        process = self.start("--rate", "500")
        self.wait_for_line(process)
        hosts = [number for number, words in processes_with(self.mark).items() if "node.name=a" in words]
        self.assertEqual(len(hosts), 1)
        host = os.pidfd_open(hosts[0])
        self.addCleanup(os.close, host)
        # The demo is held meanwhile: of a host that is still ending it would say that it does not answer.
        process.send_signal(signal.SIGSTOP)
        os.kill(hosts[0], signal.SIGKILL)
        self.assertTrue(select.select([host], [], [], 60)[0], "the host ends")
        process.send_signal(signal.SIGCONT)
        code, output, errors = self.finish(process)
        self.assertEqual(code, 1, output + errors)
        self.assertIn("host a ended by SIGKILL", errors)

    def test_stop_signals(self):
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            with self.subTest(signal=number):
                process = self.start("--rate", "500")
                self.wait_for_line(process)
                process.send_signal(number)
                code, output, errors = self.finish(process)
                self.assertEqual(code, 128 + number, output + errors)
                self.assertEqual(errors, "")

    def test_a_closed_pipe(self):
        process = self.start()
        process.stdout.close()
        self.assertEqual(process.wait(), 128 + signal.SIGPIPE)
        process.stderr.close()
        self.check_nothing_left()

    def test_a_demo_that_is_killed_leaves_no_process(self):
        process = self.start("--rate", "500")
        self.wait_for_line(process)
        process.kill()
        process.communicate()
        for number in processes_with(self.mark):
            try:
                descriptor = os.pidfd_open(number)
            except ProcessLookupError:
                continue
            ended, _, _ = select.select([descriptor], [], [], 60)
            os.close(descriptor)
            self.assertTrue(ended, processes_with(self.mark))

    def test_a_stop_signal_at_the_start(self):
        process = self.start()
        self.assertIn("embedded Kafka", process.stdout.readline())
        process.send_signal(signal.SIGINT)
        code, output, errors = self.finish(process)
        self.assertEqual(code, 130, output + errors)

    def in_terminal(self, *arguments):
        terminal = Terminal([SHOAL, "demo", *arguments], self.environment)
        self.addCleanup(terminal.close)
        url, address = terminal.expect(r"dashboard: (http://(127\.0\.0\.1:\d+)/ui/)\r\n").groups()
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as page:
            self.assertEqual(page.headers.get_content_type(), "text/html")
        return terminal, ["--management", address]

    def test_keys_in_a_terminal(self):
        terminal, address = self.in_terminal("--rate", "500")
        terminal.expect(r"\rdone [1-9][^\n]*\rdone ")  # the line is written over itself
        for key, answer in (
            ("u", r"version 1\.1\.0 runs on all hosts"),
            ("a", r"it runs on all hosts"),
            ("a", r"the second pipeline is already running"),
            ("k", r"open again after .*: a has \d, c has \d\r"),
            ("j", r"its share after .*: a has [23], c has [23], d has [23]\r"),
            ("u", r"version 1\.0\.0 runs on all hosts"),
            ("k", r"open again after .*: a has \d, d has \d\r"),
            ("?", r"keys: k kills a host"),
        ):
            terminal.type(key)
            terminal.expect(answer)
        # The first day's longest delay. The pipeline has outlasted two hosts and the other module's rollback.
        ask = [SHOAL, "ask", "airport", "BWI", "get", "--timeout", "60s", *address]
        while json.loads(subprocess.check_output(ask)) != {"longest_delay_minutes": 851, "tailnum": "N942MQ"}:
            terminal.expect(r"\rdone [1-9]")
        (directory,) = pathlib.Path(self.temporary.name).iterdir()
        self.assertEqual(set(os.listdir(directory)), {"a", "d", "bootstrap", "journal"})
        (host,) = [number for number, words in processes_with(self.mark).items() if "node.name=d" in words]
        os.kill(host, signal.SIGKILL)
        terminal.expect("host d ended by SIGKILL")
        terminal.type("k")
        terminal.expect("the last host serves the dashboard")
        terminal.type("j")
        terminal.expect(r"its share after .*: a has 4, e has 4\r")
        self.assertFalse(terminal.echoes())
        terminal.type("\x03")
        terminal.expect("stopped, nothing is left behind")
        self.assertEqual(terminal.process.wait(), 0)
        self.assertTrue(terminal.echoes())
        self.check_nothing_left()

    def test_the_feed_waits_for_the_hosts(self):
        """At this rate, a feed without back-pressure would overrun the embedded Kafka within seconds."""
        terminal, host = self.in_terminal("--rate", "100000")
        subprocess.run([SHOAL, "source", "pause", "flights", *host], check=True, capture_output=True)
        lag = terminal.expect(r"\rdone 0/s  lag ([1-9][\d,]*) [^\r]*(\rdone 0/s  lag \1 [^\r]*){2}")[1]
        self.assertLessEqual(int(lag.replace(",", "")), 10_000)
        subprocess.run([SHOAL, "source", "resume", "flights", *host], check=True, capture_output=True)
        # A long run goes on into the second year. This aircraft has 111 flights in one.
        flights_min = 112 if os.environ.get("SHOAL_TEST_LONG") else calculate(20_000)["N14228"]["flights"]
        ask = [SHOAL, "ask", "aircraft", "N14228", "summary", "--timeout", "60s", *host]
        while json.loads(subprocess.check_output(ask))["flights"] < flights_min:
            terminal.expect(r"\rdone [1-9]")
        terminal.type("q")
        terminal.expect("stopped, nothing is left behind")

    @staticmethod
    def wait_for_line(process):
        """Until the live line shows that the walk is under way."""
        for line in process.stdout:
            if line.startswith("done"):
                return
        raise AssertionError("the demo ended before it showed a line: " + process.stderr.read())


if __name__ == "__main__":
    unittest.main(verbosity=2)
