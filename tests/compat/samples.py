"""The samples of a release. Run as a program, this writes those of the current build to releases/."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "process" / "cluster"))

from cluster_hosts import shoal_host  # noqa: E402
import topics  # noqa: E402
from broker import Broker  # noqa: E402

FOLDER = ROOT / "tests" / "compat" / "releases"
RELEASE, VERSION_MIN, VERSION = re.match(
    r"shoal (\S+) .*cluster versions (\d+) to (\d+)",
    subprocess.check_output([shoal_host.SHOAL, "--version"], text=True),
).groups()
COUNTERS = [(kind, str(number)) for kind in ("account", "register") for number in range(3)]
TOPIC_SETTINGS = {"retention.ms": "-1", "max.message.bytes": "2097152"}
APPLICATION = {
    "modules": [{"path": "durable.so"}, {"path": "plain.so"}],
    "types.account": {"durability": "events", "shards": 2},
    "types.register": {"durability": "state", "shards": 2},
    "types.plain": {"durability": "state", "shards": 1},
}


def formats(version, program=os.environ["SHOAL_FORMATS"]):
    """{name: hex} of what the program writes while that cluster version is active."""
    return dict(map(str.split, subprocess.check_output([program, version], text=True).splitlines()))


def version_of(release):
    return (release / "cluster_version").read_text(encoding="ascii").strip()


def supported_releases():
    """The folders of the releases whose data this build must read."""
    releases = [one for one in sorted(FOLDER.iterdir()) if int(version_of(one)) >= int(VERSION_MIN)]
    assert releases, "no release has samples"
    return releases


def build_module(release, folder):
    command = [os.environ["CC"], "-shared", "-fPIC", "-I", release, release / "plain_module.c"]
    subprocess.run([*command, "-o", folder / "plain.so"], check=True)


class SampleHost(shoal_host.Host):
    """A standalone host with the release's module. Without an application, it runs the stored one."""

    def __init__(self, release, application=None, broker=None):
        tables = {"journal": {"mode": "on", "directory": "journal"}}
        if broker:
            tables = {"journal": {"mode": "on", "log": "kafka"}}
            tables["kafka"] = {"bootstrap_servers": broker.bootstrap}
        super().__init__({**tables, **(application or {})}, module_directories=["."])
        shutil.copy(shoal_host.DURABLE_MODULE, self.folder / "durable.so")
        build_module(release, self.folder)

    def journal(self, *words):
        code, text = self.run_with_configuration("journal", *map(str, words))
        assert code == 0, text

    def add(self, key):
        """Changes each counter, unless it has seen the idempotency key. Returns their numbers of changes."""
        answers = [self.ask(*counter, "add", {"by": 1}, key) for counter in COUNTERS]
        assert all(code == 200 for code, _ in answers), answers
        return {answer["changes"] for _, answer in answers}

    def fill(self):
        self.start_ready()
        assert (self.add("first"), self.add("second")) == ({1}, {2})
        code, answer = self.ask("plain", "one", "add", "42")
        assert code == 204, answer
        assert self.stop() == 0

    def check(self):
        """The host has what `fill` wrote, and can continue from there."""
        self.start_ready()
        assert (self.add("first"), self.add("third")) == ({1}, {3})
        answer = self.ask("plain", "one", "get", "0")
        assert answer == (200, "42"), answer
        assert self.stop() == 0


def unpack(release, name, host):
    with tarfile.open(release / f"{name}.tar.xz") as archive:
        archive.extractall(host.folder)


def restore_topics(release, broker):
    """Each message gets its original offset, on which the logs' epochs depend."""
    for topic, partitions in json.loads((release / "kafka.json").read_bytes()).items():
        topics.create(broker.bootstrap, {topic: len(partitions)}, TOPIC_SETTINGS)
        producer = topics.producer(broker.bootstrap)
        for partition, messages in enumerate(partitions):
            for key, value in messages:
                producer.produce(topic, bytes.fromhex(value), bytes.fromhex(key), partition)
        assert producer.flush(120) == 0


def dump_topics(broker):
    dump = {}
    for topic, count in sorted(topics.counts(topics.admin(broker.bootstrap)).items()):
        if topic.startswith("__"):
            continue
        dump[topic] = [[] for _ in range(count)]
        for message in topics.read(broker.bootstrap, topic):
            messages = dump[topic][message.partition]
            assert message.offset == len(messages)
            messages.append([message.key.hex(), message.value.hex()])
    return dump


def write(release):
    shutil.rmtree(release, ignore_errors=True)
    shutil.copytree(ROOT / "sdk/include/shoal/abi", release / "shoal/abi")
    shutil.copy(ROOT / "tests/abi/plain_module.c", release)
    (release / "cluster_version").write_text(VERSION + "\n", encoding="ascii")
    (release / "formats.json").write_text(json.dumps(formats(VERSION), indent=1) + "\n", encoding="ascii")
    with SampleHost(release, APPLICATION) as host:
        host.fill()
        host.journal("export", "--to", host.folder / "export")
        for name in ("journal", "data", "export"):
            with tarfile.open(release / f"{name}.tar.xz", "w:xz", preset=1) as archive:
                archive.add(host.folder / name, name, filter=lambda one: None if ".so" in one.name else one)
    with Broker() as broker, SampleHost(release, APPLICATION, broker) as host:
        host.fill()
        (release / "kafka.json").write_text(json.dumps(dump_topics(broker)) + "\n", encoding="ascii")


if __name__ == "__main__":
    write(FOLDER / RELEASE)
