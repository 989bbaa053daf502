"""The samples of a release. Run as a program, this writes those of the current build to releases/."""

import contextlib
import json
import lzma
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile

from confluent_kafka import TopicPartition

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests" / "process" / "cluster"), str(ROOT / "tests" / "python")]

from cluster_hosts import PATIENT, shoal_host  # noqa: E402
import environment  # noqa: E402
import topics  # noqa: E402
from broker import Broker  # noqa: E402
from delete_records import delete_records  # noqa: E402

FOLDER = ROOT / "tests" / "compat" / "releases"
RELEASE, VERSION_MIN, VERSION = re.match(
    r"shoal (\S+) .*cluster versions (\d+) to (\d+)",
    subprocess.check_output([shoal_host.SHOAL, "--version"], text=True),
).groups()
COUNTERS = [(kind, str(number)) for kind in ("account", "register") for number in range(3)]
TOPIC_SETTINGS = {"retention.ms": "-1", "max.message.bytes": "2097152"}
APPLICATION = {
    "modules": [{"path": "durable.so"}, {"path": "plain.so"}, {"path": "shelf.so"}],
    "types.account": {"durability": "events", "shards": 2},
    "types.register": {"durability": "state", "shards": 2},
    "types.plain": {"durability": "state", "shards": 1},
    "types.shelf": {"durability": "state", "shards": 1},
}
PYTHON = {"modules": [{"path": "drawer.shoal"}], "types.drawer": {"durability": "state", "shards": 1}}
CANARY = {"modules": [{"path": "plain.so"}], "types.plain": APPLICATION["types.plain"]}
CANARY_IDS = [str(number) for number in range(16)]
# A packed module has native code, and so has a journal with an uploaded one.
PYTHON_ARCHIVE, CANARY_ARCHIVE = (f"{name}-{os.uname().machine}" for name in ("python", "canary"))
SOURCE = {"name": "readings", "topics": ["readings"], "type": "meter", "message": "reading"}
TIME = {"time": "timestamp", "lateness": "0s", "idle_after": "never"}
PIPELINE = {
    **APPLICATION,
    "modules": [*APPLICATION["modules"], {"path": "meter.so"}],
    "types.meter": {"durability": "state", "shards": 2, "partitioner": "number", "source_order": "arrival"},
    "sources": [{**SOURCE, **TIME}],
}
# (partition, second, text), all for the meter 0. Those of partition 1 are forwarded, and L2 is late.
READINGS = [(0, 9, "tick"), (1, 1, "L1"), (1, 4, "R4"), (1, 5, "R5"), (1, 2, "L2"), (1, 5, "stashed")]
ROWS = ["mapped", "member", "front", "back"]
EARLY_RESULTS = ["ordered L1", "hopping L1", "ordered R4", "join L1R4"]
LATER_RESULTS = ["stashed", "ordered R5", "join L1R5", "sequence L1R4R5", "hopping R4R5", "expired"]
LATER_RESULTS += [f"{shape} L1R4R5" for shape in ("tumbling", "hopping", "session", "custom")]


def formats(version, program=os.environ["SHOAL_FORMATS"]):
    """{name: hex} of what the program and the SDK write while that cluster version is active."""
    commands = [program, version], [os.environ["SHOAL_SDK_FORMATS"], os.environ["SHOAL_SHELF_MODULE"]]
    lines = "".join(subprocess.check_output(command, text=True) for command in commands).splitlines()
    return dict(map(str.split, lines))


def version_of(release):
    return (release / "cluster_version").read_text(encoding="ascii").strip()


def releases():
    """The folder of each release in the changelog, oldest first."""
    changelog = (ROOT / "CHANGELOG.md").read_text("utf-8")
    return [FOLDER / name for name in reversed(re.findall(r"(?m)^## (\d+\.\d+\.0), ", changelog))]


def check_every_release(case, check):
    """Calls `check` with each release's folder, and fails unless it has passed for all folders."""
    passed = []
    for release in releases():
        with case.subTest(release=release.name):
            check(release)
            passed.append(release)
    case.assertCountEqual(list(FOLDER.iterdir()), passed)


def is_recent(release):
    """Whether this build must run beside the release, and load its modules."""
    return int(version_of(release)) >= int(VERSION_MIN)


def version_after_migration(release):
    return max(int(version_of(release)), int(VERSION_MIN))


def build_module(folder, release=None, options=()):
    """Compiles the C module against the headers of that release, or else the current ones."""
    source = (release or ROOT / "tests/abi") / "plain_module.c"
    command = [os.environ["CC"], "-shared", "-fPIC", *options, "-I", release or ROOT / "sdk/include", source]
    subprocess.run([*command, "-o", folder / "plain.so"], check=True)


class SampleHost(shoal_host.Host):
    """A standalone host with current builds of the modules. Without an application, it runs the stored
    one."""

    def __init__(self, application=None, broker=None, accept_modules=False, name="test", **journal):
        tables = {"journal": {"mode": "on", "directory": "journal", **journal}}
        if broker:
            tables = {"journal": {"mode": "on", "log": "kafka", **journal}}
            tables["kafka"] = {"bootstrap_servers": broker.bootstrap}
        node = {"name": name, "module_directories": ["."], "accept_modules": accept_modules}
        super().__init__({**tables, **(application or {})}, **node)
        self.broker = broker
        for module in ("durable", "shelf", "meter"):
            shutil.copy(os.environ[f"SHOAL_{module.upper()}_MODULE"], self.folder / f"{module}.so")
        build_module(self.folder)

    def join(self, port, seed_port):
        """Makes the host a member of a cluster, in which nobody is downed."""
        cluster = {"bind": f"127.0.0.1:{port}", "seeds": [f"127.0.0.1:{seed_port}"], **PATIENT}
        with open(self.folder / "shoal.toml", "a", encoding="utf-8") as file:
            file.write(shoal_host.toml({"cluster": {**cluster, "seed_timeout": "500ms"}}))

    def cluster_version(self):
        return json.loads(self.get("/v1/application")[1])["cluster_version"]

    def journal(self, *words):
        code, text = self.run_with_configuration("journal", *map(str, words))
        assert code == 0, text
        return text

    def add(self, key):
        """Changes each counter, unless it has seen the idempotency key. Returns their numbers of changes."""
        answers = [self.ask(*counter, "add", {"by": 1}, key) for counter in COUNTERS]
        assert all(code == 200 for code, _ in answers), answers
        return {answer["changes"] for _, answer in answers}

    def send(self, kind, message):
        code, answer = self.ask(kind, "0", message)
        assert code == 204, answer

    def wait_notes(self, kind, notes):
        self.wait_equal(sorted(notes), lambda: sorted(self.ask(kind, "0", "show")[1].get("notes", [])), kind)

    def wait_letters(self, kind, count):
        def pending():
            code, text, _ = self.shoal("dead-letters", "show", "--type", kind, "--format", "json")
            return len(text.splitlines()) if code == 0 else None

        self.wait_equal(count, pending, f"the dead letters of {kind}")

    def fill(self):
        self.start_ready()
        assert (self.add("first"), self.add("second")) == ({1}, {2})
        code, answer = self.ask("plain", "one", "add", "42")
        assert code == 204, answer
        self.send("shelf", "fill")
        self.wait_notes("shelf", ROWS)
        self.wait_letters("shelf", 1)
        if self.broker:
            self.wait_notes("meter", EARLY_RESULTS)
            self.wait_letters("meter", 1)
        assert self.stop() == 0

    def check(self, release=None, has_meter=False):
        self.start_ready().check_running(release, has_meter)

    def check_running(self, release=None, has_meter=False):
        """The host has what `fill` wrote in that release or in this build, and can continue from there."""
        version = self.cluster_version()
        assert version == (version_after_migration(release) if release else int(VERSION)), version
        assert (self.add("first"), self.add("third")) == ({1}, {3})
        answer = self.ask("plain", "one", "get", "0")
        assert answer == (200, "42"), answer
        self.send("shelf", "open")
        code, *text = self.shoal("dead-letters", "replay", "--type", "shelf", "--yes")
        assert code == 0, text
        self.wait_notes("shelf", [*ROWS, "reminded", "replied", "replayed"])
        if has_meter:
            self.send("meter", "open")
            # Only the stored watermark makes the first of these late.
            produce_readings(self.broker, [(0, 8, "L8"), (0, 99, "tick"), (1, 99, "tick")])
            self.wait_notes("meter", EARLY_RESULTS + LATER_RESULTS)
            self.wait_letters("meter", 2)
        assert self.stop() == 0


def produce_readings(broker, readings):
    producer = topics.producer(broker.bootstrap)
    for partition, second, text in readings:
        producer.produce("readings", json.dumps({"text": text}), "0", partition, timestamp=1000 * second)
    assert producer.flush(120) == 0


def create_readings(broker):
    topics.create(broker.bootstrap, {"readings": 2}, TOPIC_SETTINGS)
    produce_readings(broker, READINGS)


def pack(release, name, host, members):
    with tarfile.open(release / f"{name}.tar.xz", "w:xz", preset=1) as archive:
        for member in members:
            archive.add(host.folder / member, member, filter=lambda one: None if ".so" in one.name else one)


def unpack(release, name, host):
    with tarfile.open(release / f"{name}.tar.xz") as archive:
        archive.extractall(host.folder)


def restore_topics(release, broker):
    """Each message gets its original offset, on which the logs' epochs depend. None is a deleted one."""
    create_readings(broker)
    for topic, partitions in json.loads(lzma.decompress((release / "kafka.json.xz").read_bytes())).items():
        topics.create(broker.bootstrap, {topic: len(partitions)}, TOPIC_SETTINGS)
        producer = topics.producer(broker.bootstrap)
        for partition, messages in enumerate(partitions):
            for key, value, headers in (message or ("", "", {}) for message in messages):
                producer.produce(topic, bytes.fromhex(value), bytes.fromhex(key), partition, headers=headers)
        assert producer.flush(120) == 0
        delete_records(broker.bootstrap, topic, dict(enumerate(one.count(None) for one in partitions)))


def dump_topics(broker):
    dump = {}
    for topic, count in sorted(topics.counts(topics.admin(broker.bootstrap)).items()):
        if topic.startswith("__") or topic == "readings":
            continue
        with contextlib.closing(topics.consumer(broker.bootstrap, "samples")) as one:
            bounds = [one.get_watermark_offsets(TopicPartition(topic, index), 60) for index in range(count)]
        dump[topic] = [[None] * start for start, _ in bounds]
        for message in topics.read(broker.bootstrap, topic, dict(enumerate(map(len, dump[topic])))):
            messages = dump[topic][message.partition]
            assert message.offset == len(messages)
            headers = {name: value.decode() for name, value in message.headers.items()}
            messages.append([message.key.hex(), message.value.hex(), headers])
        assert [end for _, end in bounds] == list(map(len, dump[topic])), topic
    return dump


def write_canary(release):
    """Stops a host in the middle of a canary, with both builds of the module uploaded."""
    with SampleHost(accept_modules=True) as host:
        host.start_ready()
        for options, share in ((["-O0"], []), (["-O1"], ["--share", "50"])):
            build_module(host.folder, release, [*options, "-s"])
            host.apply(CANARY, *share)
            for key in CANARY_IDS:
                assert host.ask("plain", key, "add", "21")[0] == 204
        assert json.loads(host.get("/v1/application")[1])["phase"] == "canary"
        assert host.stop() == 0
        pack(release, CANARY_ARCHIVE, host, ["journal", "data"])


def write(release):
    shutil.rmtree(release, ignore_errors=True)
    shutil.copytree(ROOT / "sdk/include/shoal/abi", release / "shoal/abi")
    shutil.copy(ROOT / "tests/abi/plain_module.c", release)
    (release / "cluster_version").write_text(VERSION + "\n", encoding="ascii")
    (release / "formats.json").write_text(json.dumps(formats(VERSION), indent=1) + "\n", encoding="ascii")
    with SampleHost(APPLICATION) as host:
        host.fill()
        host.journal("export", "--to", host.folder / "export")
        for name in ("journal", "data", "export"):
            pack(release, name, host, [name])
    write_canary(release)
    environment.activate()
    with SampleHost(PYTHON) as host:
        environment.pack(FOLDER.with_name("drawer.py"), host.folder)
        host.start_ready().send("drawer", "fill")
        assert host.stop() == 0
        pack(release, PYTHON_ARCHIVE, host, ["drawer.shoal", "journal"])
    with Broker() as broker, SampleHost(PIPELINE, broker) as host:
        create_readings(broker)
        host.fill()
        (release / "kafka.json.xz").write_bytes(lzma.compress(json.dumps(dump_topics(broker)).encode()))


if __name__ == "__main__":
    write(FOLDER / RELEASE)
