// The format `registry`: Avro, Protobuf and JSON Schema in Confluent's framing.

#include <string_view>

#include "codecs/document.hpp"
#include "framing.hpp"
#include "key_fields.hpp"
#include "lru_cache.hpp"
#include "schema_cache.hpp"
#include "shoal/format.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "sink_schema.hpp"

namespace shoal::registry {
namespace {

Settings valid_settings(const Config& config) {
  auto settings = config.as<Settings>(json);
  settings.validate();
  return settings;
}

// What all threads of a generation share.
struct Registry {
  explicit Registry(const Config& config)
      : settings(valid_settings(config)), client(settings, config.host().cache_directory()) {}
  ~Registry() { client.cancel(); }

  const Settings settings;
  RestClient client;
  RegistryApi api{client};
  SchemaCache cache{[this](SchemaKey key) { return api.compile(api.by_id(key.id(), key.subject())); },
                    settings.unknown_schemas};
};

class RegistryFormat {
 public:
  struct Writer : SinkSchema {
    Writer(Registry& registry, const FormatSink& sink)
        : SinkSchema(resolve_sink_schema(registry.api, registry.settings, sink)) {}
  };

  explicit RegistryFormat(Registry& registry) : cache_(registry.cache) {}

  std::string_view decode(const FormatInput& input, Buffer& out) {
    return read(input, [&](const Schema& schema, const Payload& payload) {
      return schema.decode(payload, workspace_, out);
    });
  }

  std::string_view describe(const FormatInput& input, Buffer& out) {
    return read(input,
                [&](const Schema& schema, const Payload& value) { return schema.describe(value, out); });
  }

  void encode(const Writer& writer, const FormatInput& input, Buffer& out) {
    out.append(writer.prefix);
    try {
      const std::string_view bytes =
          writer.key_fields.empty() ? input.bytes : as_record(writer.key_fields, input.bytes);
      writer.schema.compiled->encode({bytes, input.codec, writer.indexes}, workspace_, out);
    } catch (const EncodeError& error) {
      throw EncodeError(writer.name + ": " + error.what());
    }
  }

 private:
  // A key arrives in JSON. The host repeats a refused object as a string, which must not pass for an id.
  std::string_view as_record(const KeyFields& fields, std::string_view key) {
    if (!key.starts_with('"') || key.starts_with("\"{")) return key;
    key_record_.clear();
    fields.write_record(key_.parse(key, {}).text, key_part_, key_record_);
    return key_record_.view();
  }

  template <class Convert>
  std::string_view read(const FormatInput& input, const Convert& convert) {
    Frame frame(input);
    try {
      const RegisteredSchema& schema = schema_of(frame.id(), input);
      std::span<const int> indexes;
      if (schema.has_indexes) indexes = frame.take_indexes();
      return convert(*schema.compiled,
                     Payload{frame.payload(), input.codec, indexes, input.part == RecordPart::key});
    } catch (const DecodeError& error) {
      throw DecodeError("schema id " + frame.id().text() + ": " + error.what());
    }
  }

  const RegisteredSchema& schema_of(SchemaId id, const FormatInput& input) {
    schema_key_.assign(id.bytes)
        .append(input.topic)
        .append(input.part == RecordPart::key ? "-key" : "-value");
    if (const RegisteredSchema* known = schemas_.find(schema_key_)) return *known;
    const RegisteredSchema schema = cache_.get({schema_key_});
    return schemas_.put(schema_key_, schema, schema.text_bytes);
  }

  SchemaCache& cache_;
  LruCache<RegisteredSchema> schemas_;  // spares this thread the lock of `cache_`
  std::string schema_key_;
  Workspace workspace_;
  codecs::Document key_;
  std::string key_part_;
  Buffer key_record_;
};

}  // namespace
}  // namespace shoal::registry

SHOAL_MODULE("registry", "1.0.0", shoal::shared<shoal::registry::Registry>(),
             shoal::format<shoal::registry::RegistryFormat>("registry"))
