"""Goal: references, schema files and refusals work with a real registry and Confluent's own clients.
Method: a real host relays between Confluent's serializers and deserializers, with Apicurio as registry."""

import json
import unittest

from registry_case import FORMAT, RegistryCase, record, reference, schema_registry

import requirements


class Apicurio(RegistryCase):
    @classmethod
    def setUpClass(cls):
        from confluent_kafka.schema_registry import SchemaRegistryClient

        cls.apicurio = cls.enterClassContext(schema_registry.Apicurio())
        cls.client = SchemaRegistryClient({"url": cls.apicurio.url})

    def setUp(self):
        from confluent_kafka.serialization import SerializationContext

        super().setUp()
        self.registry = self.apicurio
        self.context = SerializationContext(self._testMethodName, "value")
        self.sink = {**FORMAT, "subject": f"{self._testMethodName}-value"}

    def relay(self, value, serializer, deserializer):
        encoded = serializer(value, self.context)
        self.start(sink=self.sink)
        self.produce(encoded)
        self.assertEqual(value, deserializer(self.read("out", 1)[0].value, self.context))

    def test_protobuf_with_imports(self):
        from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
        from google.api.log_pb2 import LogDescriptor

        value = LogDescriptor(name="log", labels=[{"key": "k", "value_type": "INT64"}])
        self.relay(value, ProtobufSerializer(LogDescriptor, self.client), ProtobufDeserializer(LogDescriptor))

    def test_avro_with_references(self):
        from confluent_kafka.schema_registry import Schema, SchemaReference
        from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer

        self.registry.register("a/leaf", record("Leaf", n="int"))
        references = [SchemaReference(**reference("Leaf", "a/leaf"))]
        schema = Schema(json.dumps(record("Tree", leaf="Leaf")), "AVRO", references)
        self.relay({"leaf": {"n": 1}}, AvroSerializer(self.client, schema), AvroDeserializer(self.client))

    def test_plans(self):
        def with_file(**fields):
            file = self.write("leg.avsc", record("Leg", **fields))
            return self.application(sink={**self.sink, "schema_file": file})

        host, subject = self.start(), self.sink["subject"]
        self.assertIn("No artifact", host.apply(self.application(sink=self.sink), code=1))
        host.apply(with_file(miles="int"))
        self.registry.request("PUT", f"/config/{subject}", {"compatibility": "BACKWARD"})
        self.assertIn("incompatible", host.apply(with_file(km="int"), code=1))
        host.apply(with_file(miles="long"))
        host.apply(with_file(miles="int"))
        self.assertEqual([1, 2], self.registry.request("GET", f"/subjects/{subject}/versions"))


if __name__ == "__main__":
    requirements.main_guard(unittest.main, schema_registry.check)
