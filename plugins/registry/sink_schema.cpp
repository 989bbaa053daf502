#include "sink_schema.hpp"

#include "shoal/errors.hpp"

namespace shoal::registry {
namespace {

SchemaDocument document_of_file(const FormatSink& sink) {
  SchemaDocument document{std::string(sink.schema)};
  if (sink.schema_name.ends_with(".proto")) {
    document.type = "PROTOBUF";
  } else if (sink.schema_name.ends_with(".json")) {
    document.type = "JSON";
  } else if (!sink.schema_name.ends_with(".avsc")) {
    throw SchemaError("its name must end in .avsc (Avro), .proto (Protobuf) or .json (JSON Schema)");
  }
  return document;
}

std::vector<int> message_of(const Schema& schema, const Settings& settings, const std::string& subject) {
  const auto chosen = settings.protobuf_messages.find(subject);
  // Confluent's RecordNameStrategy and TopicRecordNameStrategy end a subject with the message's name.
  if (chosen == settings.protobuf_messages.end())
    return schema.indexes_of(subject.substr(subject.rfind('-') + 1)).value_or(std::vector<int>{});
  if (auto indexes = schema.indexes_of(chosen->second)) return *indexes;
  throw SchemaError("it has no message " + chosen->second +
                    ": give the name with its package in config.protobuf_messages");
}

SinkSchema resolve_subject(RegistryApi& api, const Settings& settings, const FormatSink& sink,
                           const std::string& subject) {
  const bool has_file = !sink.schema_name.empty();
  SchemaDocument document = has_file ? document_of_file(sink) : api.latest(subject);
  SinkSchema result{api.compile(document)};
  const bool is_indexed = result.schema.has_indexes;
  if (is_indexed) result.indexes = message_of(*result.schema.compiled, settings, subject);
  if (sink.part == RecordPart::key) {
    result.key_fields = KeyFields(*result.schema.compiled, result.indexes);
    if (const auto order = settings.key_fields.find(subject); order != settings.key_fields.end())
      result.key_fields.set_id_order(order->second);
  }
  if (has_file) {
    // A registered version needs no permission to write, and need not be compatible with later versions.
    if (std::optional<SchemaDocument> registered = api.find(subject, document)) {
      document = std::move(*registered);
    } else if (sink.is_check_only) {
      api.check_compatibility(subject, document);
      return result;
    } else {
      document.id = api.add(subject, document);
      // A new version inherits the rules of its subject. A replica may not have it yet.
      if (const auto added = api.find(subject, document)) document.rules = added->rules;
    }
  }
  if (document.requires_encryption())
    throw SchemaError("its rules require encryption, which this format cannot apply: use another subject");
  if (!document.id) throw Retry("the schema registry gives no schema id for subject " + subject);
  result.prefix = encode_schema_id(*document.id) + (is_indexed ? encode_indexes(result.indexes) : "");
  result.name = "schema id " + std::to_string(*document.id) + " of subject " + subject;
  return result;
}

}  // namespace

SinkSchema resolve_sink_schema(RegistryApi& api, const Settings& settings, const FormatSink& sink) {
  std::string subject(sink.subject);
  if (subject.empty()) subject.append(sink.topic).append(sink.part == RecordPart::key ? "-key" : "-value");
  try {
    return resolve_subject(api, settings, sink, subject);
  } catch (const SchemaError& error) {
    const std::string file = sink.schema_name.empty() ? "" : std::string(sink.schema_name) + " for ";
    throw SchemaError(file + "subject " + subject + ": " + error.what());
  }
}

}  // namespace shoal::registry
