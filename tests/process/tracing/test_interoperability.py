"""Goal: OpenTelemetry's own message definitions read what hosts export, and a trace continues through Kafka,
across hosts and after a crash. Method: the collector decodes with the package opentelemetry-proto."""

import pathlib
import sys
import tempfile
import unittest

import test_spans
import traces
from traces import Collector, header_of, new_trace, parents_of, traced

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

import child  # noqa: E402
import topics  # noqa: E402
from cluster_hosts import PATIENT, Member, free_ports  # noqa: E402
from requirements import fetched, main_guard  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

PACKAGES = ("opentelemetry-proto==1.46.2", "protobuf==7.37.1")


def install():
    """Makes the packages importable, from a virtual environment below build/. Raises Missing."""
    script = '"$0" -m venv "$1" && "$1/bin/pip" install --quiet "$2" "$3"'
    name = PACKAGES[0].replace("==", "-")
    folder = fetched(name, lambda folder: ["sh", "-c", script, sys.executable, folder, *PACKAGES])
    sys.path.insert(0, str(next(folder.glob("lib/*/site-packages"))))


def decode(body):
    from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

    request = ExportTraceServiceRequest.FromString(body)
    size = request.ByteSize()
    request.DiscardUnknownFields()
    (group,) = request.resource_spans
    (scope,) = group.scope_spans
    assert (size, "shoal") == (request.ByteSize(), scope.scope.name)
    for span in scope.spans:
        pairs = (*group.resource.attributes, *span.attributes)
        attributes = {pair.key: getattr(pair.value, pair.value.WhichOneof("value")) for pair in pairs}
        ids = (span.trace_id.hex(), span.span_id.hex(), span.parent_span_id.hex())
        times = (span.start_time_unix_nano, span.end_time_unix_nano)
        error = span.status.message if span.status.code == span.status.STATUS_CODE_ERROR else None
        yield traces.Span(*ids, span.name, span.kind, *times, error, attributes)


class Definitions(test_spans.Spans):
    decoder = staticmethod(decode)


class Boundaries(unittest.TestCase):
    def setUp(self):
        self.collector = self.enterContext(Collector(decode))
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tables = traces.tables(endpoint=self.collector.url)

    def test_a_trace_enters_and_leaves_through_kafka(self):
        file = self.folder / "bootstrap"
        command = [SHOAL, "dev", "kafka", "--topic", "in:2", "--topic", "out:1", "--bootstrap-file", file]
        self.addCleanup(self.enterContext(child.start(command, self.folder / "log")).kill)
        bootstrap = wait_until(lambda: file.exists() and file.read_text().strip(), "Kafka runs")
        source = {"name": "in", "topics": ["in"], "type": "plain", "message": "go", "dead_letter_topic": ""}
        self.tables["kafka"] = {"bootstrap_servers": bootstrap}
        self.tables.update(sources=[{**source, "group": "shop"}], sinks=[{"name": "out", "topic": "out"}])
        trace = new_trace()
        unsampled = header_of(trace, flags="00")
        producer = topics.producer(bootstrap)
        for header in ("nonsense", unsampled, header_of(trace)):
            body = b'{"steps": ["tell durable b", "emit"]}'
            producer.produce("in", key=b"a", value=body, headers={"traceparent": header})
        self.assertEqual(0, producer.flush(60))
        host = self.enterContext(Host(self.tables)).start_ready()
        spans = self.collector.wait(trace, 2)
        self.assertEqual({"a go": "caller", "b go": "a go"}, parents_of(spans))
        keys = ("system", "destination.name", "kafka.offset", "consumer.group.name")
        attributes = [spans["a go"].attributes["messaging." + key] for key in keys]
        self.assertEqual(["kafka", "in", 2, "shop"], attributes)

        def emitted():
            return [one.headers.get("traceparent", b"").decode() for one in topics.read(bootstrap, "out")]

        host.wait_equal(["", unsampled, header_of(trace, spans["b go"].id)], emitted, "the emitted headers")

    def test_a_trace_crosses_hosts(self):
        ports = free_ports(2)
        self.tables["journal"]["directory"] = str(self.folder)
        self.tables["sharding"] = {"quiet_period": "100ms"}
        seeds = [f"127.0.0.1:{ports[0]}"]
        members = [Member(name, port, seeds, PATIENT, self.tables) for name, port in zip("ab", ports)]
        for host in [self.enterContext(member).start() for member in members]:
            host.wait_shards("durable", {"a": 1, "b": 1})
        chain = ["caller", *(f"{number} go" for number in range(9))]
        asks = {f"{number} (reply)": f"{number} go" for number in range(8)}
        for verb, replies in (("tell", {}), ("ask", asks)):
            steps = [*(f"{verb} durable {number}" for number in range(1, 9)), "end"]
            spans = self.collector.wait(traced(members[0], "durable/0", steps), 9 + len(replies))
            self.assertEqual({**dict(zip(chain[1:], chain)), **replies}, parents_of(spans))
            self.assertEqual({"a", "b"}, {span.attributes["service.instance.id"] for span in spans.values()})

    def test_an_ask_that_a_crash_interrupts_ends_in_its_trace(self):
        host = self.enterContext(Host(self.tables)).start_ready()
        trace = traced(host, "durable/a", ["ask plain b", "ignore"])
        self.collector.wait(trace, 2)
        host.kill()
        host.start_ready()
        spans = self.collector.wait(trace, 3)
        self.assertEqual("a go", parents_of(spans)["a (reply)"])
        self.assertEqual("in_doubt", spans["a (reply)"].attributes["shoal.reply.status"])


if __name__ == "__main__":
    main_guard(unittest.main, install)
