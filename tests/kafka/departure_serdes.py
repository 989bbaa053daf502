"""Confluent's serializers and deserializers for the message of departures_module.cpp.

Each function takes a registry client and the schema's version, 1 or 2, and returns (write, read):
`write(flight, context)` gives bytes, and `read(bytes, context)` gives the flight, a dict."""

import datetime
import json

from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2

ORIGINS = ["EWR", "JFK", "LGA"]
OPTIONAL = ["arr_delay", "distance"]  # version n has the first n


def avro(client, version):
    fields = [
        {"name": "number", "type": "long"},
        {"name": "origin", "type": {"type": "enum", "name": "Origin", "symbols": ORIGINS}},
        {"name": "dest", "type": "string"},
        {"name": "time_hour", "type": {"type": "long", "logicalType": "timestamp-micros"}},
        *({"name": name, "type": ["null", "int"], "default": None} for name in OPTIONAL[:version]),
    ]
    schema = json.dumps({"type": "record", "name": "Departure", "fields": fields})
    return AvroSerializer(client, schema), AvroDeserializer(client)


def json_schema(client, version):
    properties = {
        "number": {"type": "integer"},
        "origin": {"enum": ORIGINS},
        "dest": {"type": "string"},
        "time_hour": {"type": "string", "format": "date-time"},
        **{name: {"type": ["null", "integer"]} for name in OPTIONAL[:version]},
    }
    head = {"$schema": "http://json-schema.org/draft-07/schema#", "title": "Departure", "type": "object"}
    schema = json.dumps({**head, "properties": properties, "additionalProperties": False})

    def to_dict(flight, _):
        return {**flight, "time_hour": flight["time_hour"].isoformat()}

    def from_dict(flight, _):
        return {**flight, "time_hour": datetime.datetime.fromisoformat(flight["time_hour"])}

    return JSONSerializer(schema, client, to_dict), JSONDeserializer(None, from_dict, client)


def protobuf_class(version):
    file = descriptor_pb2.FileDescriptorProto(name="departure.proto", package="air", syntax="proto3")
    file.dependency.append(timestamp_pb2.DESCRIPTOR.name)
    file.enum_type.add(name="Origin", value=[{"name": name, "number": n} for n, name in enumerate(ORIGINS)])
    message = file.message_type.add(name="Departure")

    def add(name, kind, **more):
        message.field.add(name=name, number=len(message.field) + 1, label="LABEL_OPTIONAL", type=kind, **more)

    add("number", "TYPE_INT64")
    add("origin", "TYPE_ENUM", type_name=".air.Origin")
    add("dest", "TYPE_STRING")
    add("time_hour", "TYPE_MESSAGE", type_name=".google.protobuf.Timestamp")
    for index, name in enumerate(OPTIONAL[:version]):
        message.oneof_decl.add(name=f"_{name}")
        add(name, "TYPE_SINT32", proto3_optional=True, oneof_index=index)
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("air.Departure"))


def protobuf(client, version):
    departure = protobuf_class(version)
    serializer, deserializer = ProtobufSerializer(departure, client), ProtobufDeserializer(departure)

    def read(value, context):
        message = deserializer(value, context)
        return {
            "number": message.number,
            "origin": ORIGINS[message.origin],
            "dest": message.dest,
            "time_hour": message.time_hour.ToDatetime(datetime.timezone.utc),
            **{name: getattr(message, name) for name in OPTIONAL if message.HasField(name)},
        }

    return lambda flight, context: serializer(departure(**flight), context), read
