"""A collector that decodes spans without a library, and calls with a `traceparent`."""

import collections
import json
import os
import pathlib
import secrets
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from fake_service import Response, Service, tables_of  # noqa: E402
from waiting import wait_until  # noqa: E402

CALLER = "00f067aa0ba902b7"
INTERNAL, SERVER, CONSUMER = 1, 2, 5
# `error` is the message of an error status, or None. `attributes` include those of the resource.
Span = collections.namedtuple("Span", "trace id parent name kind start end error attributes")


def fields_of(message):
    """The values of a protobuf message, as a list for each field number."""
    found, rest = collections.defaultdict(list), iter(message)

    def varint(byte):
        return byte if byte < 128 else byte - 128 + (varint(next(rest)) << 7)

    for byte in rest:
        number, wire = divmod(varint(byte), 8)
        value = {1: 8, 5: 4}.get(wire) or varint(next(rest))
        found[number].append(bytes(next(rest) for _ in range(value)) if wire else value)
    return found


def attributes_of(pairs):
    values = {pair[1][0].decode(): fields_of(pair[2][0]) for pair in map(fields_of, pairs)}
    return {key: value[1][0].decode() if value[1] else value[3][0] for key, value in values.items()}


def decode(body):
    group = fields_of(fields_of(body)[1][0])
    resource = fields_of(group[1][0])[1]
    for span in map(fields_of, fields_of(group[2][0])[2]):
        ids = [span[number][0].hex() for number in (1, 2, 4)]
        times = [int.from_bytes(span[number][0], "little") for number in (7, 8)]
        error = fields_of(span[15][0])[2][0].decode() if span[15] else None
        yield Span(*ids, span[5][0].decode(), span[6][0], *times, error, attributes_of(resource + span[9]))


class Collector(Service):
    """It answers with `responses` until they are used up, and then with `response`."""

    def __init__(self, decoder=decode, store=None):
        self.decoder, self.spans, self.responses, self.response = decoder, {}, [], Response(200)
        super().__init__(self.take, store)

    def take(self, request):
        response = self.responses.pop(0) if self.responses else self.response
        if response == Response(200):
            self.spans.update({span.id: span for span in self.decoder(request.body)})
        return response

    def of(self, trace):
        with self.lock:
            return [span for span in self.spans.values() if span.trace == trace]

    def wait(self, trace, count):
        """The trace's spans, by entity id and message."""
        wait_until(lambda: len(self.of(trace)) >= count, lambda: f"{count} spans: {self.of(trace)}", 120)
        return {label_of(one): one for one in self.of(trace)}


def label_of(span):
    return span.attributes["shoal.entity.id"] + " " + span.attributes["shoal.message"]


def parents_of(spans):
    labels = {CALLER: "caller", **{span.id: label for label, span in spans.items()}}
    return {label: labels.get(span.parent) for label, span in spans.items()}


def tables(service="http://127.0.0.1:1", **tracing):
    modules = tables_of({"service": {"url": service}}, [os.environ["SHOAL_HOPS_MODULE"]])
    types = {f"types.{name}": {"shards": 2} for name in ("plain", "durable", "blocking")}
    types["types.durable"]["durability"] = "state"
    return {"tracing": tracing, "journal": {"state_store": "memory"}, **modules, **types}


def new_trace():
    return secrets.token_hex(16)


def header_of(trace, parent=CALLER, flags="01"):
    return f"00-{trace}-{parent}-{flags}"


def ask(host, entity, steps, header=None):
    """Returns the reply, which is the `traceparent` that the turn passes on, or a problem document."""
    message = {"message": "go", "body": {"steps": steps}, "timeout_ms": 25_000}
    headers = {"traceparent": header} if header else {}
    return json.loads(host.request("POST", f"/v1/entities/{entity}/ask", message, headers)[1])


def traced(host, entity="plain/a", steps=("end",)):
    """Asks in a new sampled trace, and returns its id."""
    trace = new_trace()
    ask(host, entity, steps, header_of(trace))
    return trace


def metric(host, series):
    values = dict(line.rsplit(" ", 1) for line in host.get("/metrics")[1].splitlines())
    return float(values.get(series, 0))
