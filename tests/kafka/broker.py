"""One real Apache Kafka broker (KRaft, a single node) on free loopback ports in a temporary folder.

    with Broker() as broker:
        topics.create(broker.bootstrap, {"flights": 8})
        broker.restart()        # the same ports, the same data

Needs what requirements.check() checks. Not thread safe.
"""

import pathlib
import random
import shutil
import signal
import socket
import subprocess
import tempfile

import child
import requirements
from waiting import wait_until

FREE_PORTS = range(10_000, 20_000)
CLUSTER_ID = "c2hvYWwtdGVzdC1icm9rZQ"
HEAP = ["-Xms128m", "-Xmx768m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto"]
HEAP += ["-XX:+UseTransparentHugePages"]
# The classes of a broker as Java has read and checked them (application class-data sharing, JEP 350). With
# them a start takes about half of the processor time; without them, or with stale ones, it works as well.
CLASSES = requirements.JARS / "classes.jsa"
SETTINGS = """
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://{ip}:{port},CONTROLLER://127.0.0.1:{controller}
advertised.listeners=PLAINTEXT://{ip}:{port}
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:{controller}
log.dirs={folder}/data
num.network.threads=2
num.io.threads=4
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
group.initial.rebalance.delay.ms=0
auto.create.topics.enable=false
delete.topic.enable=true
broker.session.timeout.ms=2000
broker.heartbeat.interval.ms=500
log.retention.ms=-1
log.cleaner.dedupe.buffer.size=2097152
"""
# For `Broker.sent_bytes`: no segment is deleted, not even after its records are.
KEEPS_SEGMENTS = {"log.initial.task.delay.ms": 86_400_000, "log.cleaner.enable": "false"}


def reserve(port):
    """Whether no test of another process has it: its host may just be down, and ours would be taken for
    it. The name is free again when this process ends."""
    name = socket.socket(socket.AF_UNIX)
    try:
        name.bind(f"\0shoal-test-port-{port}")
    except OSError:
        name.close()
        return False
    name.detach()  # the descriptor stays open
    return True


def is_free(port):
    with socket.socket() as one:
        return one.connect_ex(("127.0.0.1", port)) != 0 and reserve(port)


def proxied_listener(proxy_port, broker_port):
    """The settings of a broker that also listens at `broker_port`, and advertises `proxy_port` there."""
    return {
        "listeners": "PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller},"
        f"PROXIED://127.0.0.1:{broker_port}",
        "advertised.listeners": f"PLAINTEXT://127.0.0.1:{{port}},PROXIED://127.0.0.1:{proxy_port}",
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:PLAINTEXT",
    }


def free_ports(count):
    """Consecutive ports that nobody listens on now, below those that the kernel gives to connections: where
    many hosts start at once, the connection of one would else take the port on which another will listen."""
    while True:
        first = random.randrange(len(FREE_PORTS) - count)
        ports = list(FREE_PORTS[first : first + count])
        if all(map(is_free, ports)):
            return ports


class Broker:
    def __init__(self, settings=None, port=None, format_options=(), heap=HEAP, ip="127.0.0.1"):
        """`settings`: broker properties that replace or add to those above, with the same places to fill;
        `format_options`: of the storage's first formatting; `ip`: where clients reach it."""
        self.heap = heap
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-kafka-"))
        self.log_path = self.folder / "broker.log"
        self.port, self.controller = free_ports(2)
        self.port = port or self.port
        self.ip = ip
        self.bootstrap = f"{ip}:{self.port}"
        self.process = None
        text = SETTINGS + "".join(f"{name}={value}\n" for name, value in (settings or {}).items())
        text = text.format(ip=ip, port=self.port, controller=self.controller, folder=self.folder)
        (self.folder / "server.properties").write_text(text, encoding="utf-8")
        if format_options:
            self.java("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, *format_options, "-c")
        else:
            self.format_plainly((settings or {}).get("node.id", 1))

    def format_plainly(self, node):
        """A broker needs only this file of what Kafka's tool writes, and that tool takes two seconds."""
        (self.folder / "data").mkdir()
        text = f"version=1\ncluster.id={CLUSTER_ID}\nnode.id={node}\n"
        (self.folder / "data" / "meta.properties").write_text(text, encoding="utf-8")

    def command(self, main_class, *arguments):
        jars = requirements.jars()
        level = "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"
        classpath = ["-cp", f"{jars}/*"]
        properties = str(self.folder / "server.properties")
        shared = [f"-XX:SharedArchiveFile={CLASSES}"] if CLASSES.exists() else []
        return ["java", *self.heap, *shared, level, *classpath, main_class, *arguments, properties]

    def java(self, main_class, *arguments):
        done = subprocess.run(self.command(main_class, *arguments), capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(f"{main_class}: {done.stdout}{done.stderr}")

    def start(self, seconds=180.0):
        """Starts the broker and waits until it answers."""
        self.launch()
        wait_until(
            self.answers, lambda: "the broker answers: " + child.log_tail(self.log_path), seconds, every=0.1
        )
        return self

    def launch(self):
        self.process = child.start(self.command("kafka.Kafka"), self.log_path)

    def answers(self, brokers=1):
        """Whether it answers and knows of so many brokers."""
        from confluent_kafka import KafkaException
        from confluent_kafka.admin import AdminClient

        if self.process.poll() is not None:
            raise RuntimeError("the broker has ended: " + child.log_tail(self.log_path))
        try:
            socket.create_connection((self.ip, self.port), 1).close()
            quiet = {"bootstrap.servers": self.bootstrap, "log_level": 0}
            return len(AdminClient(quiet).list_topics(timeout=2).brokers) == brokers
        except (OSError, KafkaException):
            return False

    def stored_bytes(self):
        return sum(segment.stat().st_size for segment in (self.folder / "data").glob("*/*.log"))

    def sent_bytes(self):
        """About what clients have fetched: all that the process has written, less its segments.
        Requires KEEPS_SEGMENTS, and no restart."""
        counters = pathlib.Path(f"/proc/{self.process.pid}/io").read_text(encoding="ascii").split()
        return int(counters[counters.index("wchar:") + 1]) - self.stored_bytes()

    def stop(self):
        """A clean stop; the data stays."""
        self.end(signal.SIGTERM)

    def kill(self):
        self.end(signal.SIGKILL)

    def end(self, number):
        if self.process is not None:
            self.process.send_signal(number)
            self.process.wait(60)
            self.process = None

    def pause(self):
        """The broker stands still and answers nobody, its connections stay open."""
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    def restart(self):
        self.stop()
        return self.start()

    def close(self):
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

    def __enter__(self):
        try:
            return self.start()
        except BaseException:
            self.close()
            raise

    def __exit__(self, *_):
        self.close()


def share_classes():
    """Runs a broker once, so that it leaves CLASSES."""
    if CLASSES.exists():
        return
    written = CLASSES.with_suffix(".new")
    broker = Broker()
    broker.heap = [*HEAP, f"-XX:ArchiveClassesAtExit={written}"]
    with broker:
        broker.stop()
    if written.exists():
        written.rename(CLASSES)


if __name__ == "__main__":
    requirements.main_guard(share_classes)
