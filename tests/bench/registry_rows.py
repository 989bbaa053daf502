"""The rows of the format `registry`: flights into durable aircraft, beside the same flights as plain JSON.

Every record has all 19 columns. The registry is a fake, since a run asks it only once.
"""

import csv
import gzip
import itertools
import json

from kafka_runs import PARTITIONS

TEXT_COLUMNS = ("carrier", "tailnum", "origin", "dest", "time_hour")


def flights():
    """Those with a tail number."""
    import oracle

    def typed(name, text):
        return None if oracle.is_null(text) else text if name in TEXT_COLUMNS else int(text)

    with gzip.open(oracle.FLIGHTS, "rt", encoding="utf-8", newline="") as file:
        for line in csv.DictReader(file):
            if not oracle.is_null(line["tailnum"]):
                yield {name: typed(name, text) for name, text in line.items()}


def as_json(flight):
    return json.dumps(flight, separators=(",", ":")).encode()


def avro_encoder(registry, columns):
    from fake_registry import avro, framed

    fields = [{"name": one, "type": ["null", "string" if one in TEXT_COLUMNS else "int"]} for one in columns]
    prefix = framed(registry.register("avro", {"type": "record", "name": "Flight", "fields": fields}), b"")
    return lambda flight: prefix + b"".join(avro(0) if v is None else avro(1, v) for v in flight.values())


def protobuf_encoder(registry, columns):
    from fake_registry import avro, framed

    def field(number, value):
        is_text = isinstance(value, str)
        tag = avro(number * 4 + is_text)  # Avro's varints hold twice their value, as does a sint32
        return tag + (bytes([len(value)]) + value.encode() if is_text else avro(value))

    fields = "".join(
        f"optional {'string' if name in TEXT_COLUMNS else 'sint32'} {name} = {number};"
        for number, name in enumerate(columns, 1)
    )
    schema = f'syntax = "proto3"; message Flight {{{fields}}}'
    prefix = framed(registry.register("protobuf", schema, "PROTOBUF"), b"\0")
    return lambda one: prefix + b"".join(field(n, v) for n, v in enumerate(one.values(), 1) if v is not None)


ENCODERS = {"kafka_avro": avro_encoder, "kafka_protobuf": protobuf_encoder}


def fill(runs, topic, encode, count):
    if topic not in runs.filled:
        runs.filled.add(topic)
        runs.topics.create(runs.bootstrap, {topic: PARTITIONS})
        year = ((flight["tailnum"], encode(flight)) for flight in flights())
        runs.topics.produce(runs.bootstrap, topic, itertools.islice(itertools.cycle(year), count))


def runs_of(runs, name, registry, count):
    """Fills the topics, and returns the run of the figure and that of its floor."""
    fill(runs, name, ENCODERS[name](registry, list(next(flights()))), count)
    fill(runs, "flights", as_json, count)

    def run(topic, records, first, lanes):
        modules = runs.build / "modules"
        with runs.new_topic() as alerts:
            tables = runs.tables("aircraft", topic, {"alerts": alerts}, durability="state")
            tables["modules"] = [{"path": str(modules / "aircraft.so")}]
            tables["sources"][0]["message"] = "flight"
            if topic == name:
                tables["modules"].append({"path": str(modules / "registry.so"), "config.url": registry.url})
                tables["sources"][0]["format"] = "registry"
            runs.shoal_host.SHOAL = str(runs.build / "shoal")
            return runs.rate([runs.shoal_host.Host(tables, lanes)], records, first)

    return run, lambda _, *sizes, lanes: run("flights", *sizes, lanes)
