"""Kafka's Java programs: a consumer as another member of a group, and the command-line tools."""

import collections
import pathlib
import signal
import subprocess
import tempfile
import zipfile

import child
import requirements
from waiting import wait_until

ASSIGNORS = {"range": "RangeAssignor", "cooperative-sticky": "CooperativeStickyAssignor"}

Read = collections.namedtuple("Read", "partition offset key")


def java(*words):
    small = ["-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
    classpath = f"{requirements.jars()}/*:{requirements.tools_jar()}"
    return ["java", *small, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", classpath, *words]


def describe(bootstrap, group):
    """{client id: number of partitions}, as `kafka-consumer-groups --describe --members` shows it."""
    command = java("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", "--describe", "--members")
    command += ["--bootstrap-server", bootstrap, "--group", group, "--timeout", "60000"]
    text = subprocess.run(command, capture_output=True, text=True, timeout=180, check=True).stdout
    rows = [line.split() for line in text.splitlines() if line.startswith(group)]
    return {row[-2]: int(row[-1]) for row in rows}


def administer(name, bootstrap, *words):
    """Runs a tool such as AclCommand. Kafka is moving them from one package to another."""
    with zipfile.ZipFile(requirements.tools_jar()) as jar:
        has_moved = f"org/apache/kafka/tools/{name.replace('.', '/')}.class" in jar.namelist()
    package = "org.apache.kafka.tools" if has_moved else "kafka.admin"
    command = java(f"{package}.{name}", "--bootstrap-server", bootstrap, *words)
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, timeout=120)


class JavaMember:
    """Runs GroupMember.java in the group that is named after the first topic. With the assignor
    "remote:NAME", it uses the protocol of KIP-848, and without a NAME the broker's default assignor."""

    def __init__(self, bootstrap, topic, assignor="range", session_ms=45_000):
        self.folder = tempfile.TemporaryDirectory(prefix="shoal-java-")
        self.log_path = pathlib.Path(self.folder.name) / "member.log"
        self.log_path.touch()
        settings = {
            "bootstrap.servers": bootstrap,
            "group.id": topic.split(",")[0],
            "client.id": "java",
            "auto.commit.interval.ms": 200,
            "auto.offset.reset": "earliest",
        }
        if assignor in ASSIGNORS:
            strategy = "org.apache.kafka.clients.consumer." + ASSIGNORS[assignor]
            settings |= {"partition.assignment.strategy": strategy}
            settings |= {"session.timeout.ms": session_ms, "heartbeat.interval.ms": 200}
        else:
            settings["group.protocol"] = "consumer"
            if name := assignor.removeprefix("remote:"):
                settings["group.remote.assignor"] = name
        source = str(requirements.HERE / "GroupMember.java")
        self.command = java(source, topic, *(f"{key}={value}" for key, value in settings.items()))
        self.process = None

    def launch(self):
        self.process = child.start(self.command, self.log_path)

    def start(self):
        """Waits until it has read a record."""
        before = len(self.records())
        self.launch()
        wait_until(lambda: len(self.records()) > before, lambda: child.log_tail(self.log_path), 120)

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait(120)

    def kill(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()

    def close(self):
        self.kill()
        self.folder.cleanup()

    def records(self):
        """What it has read in all its runs. The log's last line may be incomplete."""
        rows = [line.split() for line in self.log_path.read_text(encoding="utf-8").split("\n")[:-1]]
        return [Read(int(row[1]), int(row[2]), row[3]) for row in rows if row[:1] == ["record"]]
