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
BINARY = "surrogateescape"  # a header is stored as text, but may have any bytes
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
# A release has the sample "post" from this cluster version on. Most of its types are durable by default.
POST_VERSION = 4
COURIERS = {"crate": "courier", "packet": "carrier"}
POST = {
    "modules": [{"path": "durable.so"}, {"path": "post.so"}, {"path": "packet.shoal"}],
    **{f"types.{kind}": {"shards": 1} for kind in ("account", *COURIERS, *COURIERS.values())},
    "types.register": {"shards": 1, "indexes": ["sum"], "publish": "states"},
    "types.printer": {"shards": 1, "durability": "none"},
    "sources": [
        {"name": kind, "topics": ["readings"], "type": kind, "message": "scan", **TIME} for kind in COURIERS
    ],
    "sinks": [{"name": "states", "topic": "states"}],
}
SCANS = [(0, 1, "L1"), (0, 2, "A"), (0, 8, "B")]
EARLY_SCANS = ["new A", "new B", "with Ada"]


def formats(version, program=os.environ["SHOAL_FORMATS"]):
    """{name: hex} of what the program and the SDK write while that cluster version is active."""
    names = ["SHOAL_SDK_FORMATS", "SHOAL_SHELF_MODULE"]
    names += ["SHOAL_POST_MODULE"] if int(version) >= POST_VERSION else []
    commands = [program, version], [os.environ[name] for name in names]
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

    launcher = ()

    def __init__(self, application=None, broker=None, accept_modules=False, name="test", **journal):
        tables = {"journal": {"mode": "on", "directory": "journal", **journal}}
        if broker and journal.get("log") != "file":
            tables = {"journal": {"mode": "on", "log": "kafka", **journal}}
        if broker:
            tables["kafka"] = {"bootstrap_servers": broker.bootstrap}
        node = {"name": name, "module_directories": ["."], "accept_modules": accept_modules}
        super().__init__({**tables, **(application or {})}, takes_defaults=application is POST, **node)
        self.broker = broker
        for module in ("durable", "shelf", "meter"):
            shutil.copy(os.environ[f"SHOAL_{module.upper()}_MODULE"], self.folder / f"{module}.so")
        build_module(self.folder)

    def command(self):
        return [*self.launcher, *super().command()]

    @contextlib.contextmanager
    def clock_ahead(self):
        """Runs the host in the future, so that the idempotency keys of a sample do not expire after a day."""
        library = self.folder / "clock_ahead.so"
        source = FOLDER.with_name("clock_ahead.c")
        subprocess.run([os.environ["CC"], "-shared", "-fPIC", source, "-o", library], check=True)
        assert self.start_ready().stop() == 0  # the revision gets the real time
        self.launcher = ["env", f"LD_PRELOAD={library}"]
        self.start_ready()
        yield
        assert self.stop() == 0
        self.launcher = ()

    def succeed(self, *words):
        code, *text = self.shoal(*words)
        assert code == 0, text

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

    def add_twice(self):
        assert (self.add("first"), self.add("second")) == ({1}, {2})

    def send(self, kind, message, body=None):
        code, answer = self.ask(kind, "0", message, body)
        assert code == 204, answer

    def wait_notes(self, kind, notes):
        self.wait_equal(sorted(notes), lambda: sorted(self.ask(kind, "0", "show")[1].get("notes", [])), kind)

    def wait_letters(self, kind, count):
        def pending():
            code, text, _ = self.shoal("dead-letters", "show", "--type", kind, "--format", "json")
            return len(text.splitlines()) if code == 0 else None

        self.wait_equal(count, pending, f"the dead letters of {kind}")

    def fill(self):
        self.start_ready().add_twice()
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
        self.succeed("dead-letters", "replay", "--type", "shelf", "--yes")
        self.wait_notes("shelf", [*ROWS, "reminded", "replied", "replayed"])
        if has_meter:
            self.send("meter", "open")
            # Only the stored watermark makes the first of these late.
            produce_readings(self.broker, [(0, 8, "L8"), (0, 99, "tick"), (1, 99, "tick")])
            self.wait_notes("meter", EARLY_RESULTS + LATER_RESULTS)
            self.wait_letters("meter", 2)
        assert self.stop() == 0


class PostHost(SampleHost):
    """A host for the sample of what cluster version 4 stores. It creates its topics on the broker."""

    def __init__(self, broker, application=None, log="file"):
        super().__init__(application, broker, log=log)
        shutil.copy(os.environ["SHOAL_POST_MODULE"], self.folder / "post.so")
        environment.activate()
        environment.pack(FOLDER.with_name("packet.py"), self.folder)
        topics.create(broker.bootstrap, {"readings": 1, "states": 1}, TOPIC_SETTINGS)
        produce_readings(broker, SCANS)

    def change(self, kind, entity, key=None):
        return self.ask(kind, entity, "add", {"by": 1}, key)

    def wait_scans(self, notes):
        for kind in COURIERS:
            self.wait_notes(kind, notes)

    def name_couriers(self, name):
        for kind in COURIERS.values():
            self.send(kind, "put", {"text": name})

    def wait_indexed(self, total):
        def listed():
            *entities, page = map(
                json.loads, self.get(f"/v1/listing/register?where=sum%3D{total}")[1].split()
            )
            return [entity["id"] for entity in entities], page.get("index")

        self.wait_equal((["1"], "sum"), listed, "the register with that sum, and the index")

    def wait_published(self, keys):
        def published():
            return [record.key for record in topics.read(self.broker.bootstrap, "states")]

        self.wait_equal(keys, published, "the published states")

    def missing_in_journal(self):
        dump = subprocess.check_output([self.program, "journal", "dump", self.folder / "journal"], text=True)
        return [name for name in ("resets", "published", "remains", "expires_ms") if f'"{name}"' not in dump]

    def fill(self):
        with self.clock_ahead():
            assert self.change("account", "erased", "key")[0] == 200
        self.start_ready().wait_scans(EARLY_SCANS[:2])
        # An expiring row is stored with the number of its pipeline's resets.
        for kind in COURIERS:
            self.succeed("source", "pause", kind)
            self.succeed("source", "seek", kind, "--to", "earliest", "--reset-state", "--yes")
            self.succeed("source", "resume", kind)
        self.name_couriers("Ada")
        for kind in COURIERS:
            self.send(kind, "fill")
        self.wait_scans(EARLY_SCANS)
        assert [self.change("register", entity)[0] for entity in "011"] == [200] * 3
        self.wait_indexed(2)
        self.wait_published([b"0", b"1", b"1"])
        self.succeed("entity", "erase", "account", "erased")
        self.wait_equal([], self.missing_in_journal, "what the journal lacks")
        assert self.stop() == 0

    def check(self):
        self.start_ready().wait_indexed(2)
        assert self.change("account", "erased", "key")[0] == 410, self.last_answer
        self.succeed("type", "purge", "account", "--timeout", "60s")
        assert self.get("/v1/entities/account/erased/history")[0] == 404, self.last_answer
        self.name_couriers("Bo")
        # A was seen at 2 s, and B at 8 s. Both live for 10 s.
        produce_readings(self.broker, [(0, 9, "R9"), (0, 12, "A"), (0, 13, "A"), (0, 13, "B")])
        notes = [*EARLY_SCANS, "with Bo", "join L1R9", "seen A", "new A", "seen B"]
        self.wait_scans(notes)
        for kind, expected in (("crate", [*notes, "timed"]), ("printer", ["printed"])):
            self.send(kind, "open")
            self.wait_notes(kind, expected)
        assert self.change("register", "1")[0] == 200
        self.wait_indexed(3)
        self.wait_published([b"1"])  # the log says that the existing states have been published
        assert self.stop() == 0


def produce_readings(broker, readings):
    producer = topics.producer(broker.bootstrap)
    for partition, second, text in readings:
        producer.produce("readings", json.dumps({"text": text}), "0", partition, timestamp=1000 * second)
    assert producer.flush(120) == 0


def pack(release, name, host, members):
    def kept(file):
        return None if ".so" in file.name or file.name.endswith(".token") else file

    with tarfile.open(release / f"{name}.tar.xz", "w:xz", preset=1) as archive:
        for member in members:
            archive.add(host.folder / member, member, filter=kept)


def unpack(release, name, host):
    with tarfile.open(release / f"{name}.tar.xz") as archive:
        archive.extractall(host.folder)


def restore_topics(release, broker):
    """Each message gets its original offset, on which the logs' epochs depend. None is a deleted one."""
    topics.create(broker.bootstrap, {"readings": 2}, TOPIC_SETTINGS)
    produce_readings(broker, READINGS)
    for topic, partitions in json.loads(lzma.decompress((release / "kafka.json.xz").read_bytes())).items():
        topics.create(broker.bootstrap, {topic: len(partitions)}, TOPIC_SETTINGS)
        producer = topics.producer(broker.bootstrap)
        for partition, messages in enumerate(partitions):
            for key, value, texts in (message or ("", "", {}) for message in messages):
                headers = {name: text.encode(errors=BINARY) for name, text in texts.items()}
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
            headers = {name: value.decode(errors=BINARY) for name, value in message.headers.items()}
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
        with host.clock_ahead():
            host.add_twice()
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
        topics.create(broker.bootstrap, {"readings": 2}, TOPIC_SETTINGS)
        with host.clock_ahead():
            host.add_twice()
        produce_readings(broker, READINGS)
        host.fill()
        (release / "kafka.json.xz").write_bytes(lzma.compress(json.dumps(dump_topics(broker)).encode()))
    with Broker() as broker, PostHost(broker, POST) as host:
        host.fill()
        host.journal("export", "--to", host.folder / "export")
        pack(release, "post", host, ["journal", "data", "export"])


if __name__ == "__main__":
    write(FOLDER / RELEASE)
