// The format `registry`: Avro, Protobuf and JSON Schema in Confluent's framing.

#include <string_view>

#include "framing.hpp"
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
  explicit Registry(const Config& config) : settings(valid_settings(config)) {}
  ~Registry() { client.cancel(); }

  const Settings settings;
  RestClient client{settings};
  RegistryApi api{client};
  SchemaCache cache{[this](SchemaId id) { return api.compile(api.by_id(id)); }, settings.unknown_schemas};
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
    scratch_.clear();
    try {
      writer.schema.compiled->encode({input.bytes, input.codec, writer.indexes}, workspace_, scratch_);
    } catch (const EncodeError& error) {
      throw EncodeError(writer.name + ": " + error.what());
    }
    std::string_view value = scratch_.view();
    if (writer.schema.layout == Layout::bare_bytes) take_varint(value);
    out.append(writer.prefix);
    out.append(value);
  }

 private:
  using Layout = RegisteredSchema::Layout;

  template <class Convert>
  std::string_view read(const FormatInput& input, const Convert& convert) {
    Frame frame(input);
    try {
      const RegisteredSchema& schema = schema_of(frame.id());
      std::span<const int> indexes;
      if (schema.layout == Layout::indexed) indexes = frame.take_indexes();
      const std::string_view bytes =
          schema.layout == Layout::bare_bytes ? with_length(frame.payload()) : frame.payload();
      return convert(*schema.compiled, Payload{bytes, input.codec, indexes});
    } catch (const DecodeError& error) {
      throw DecodeError("schema id " + frame.id().text() + ": " + error.what());
    }
  }

  const RegisteredSchema& schema_of(SchemaId id) {
    if (const RegisteredSchema* known = schemas_.find(id.bytes)) return *known;
    const RegisteredSchema schema = cache_.get(id);
    return schemas_.put(id.bytes, schema, schema.text_bytes);
  }

  std::string_view with_length(std::string_view bytes) {
    scratch_.clear();
    scratch_.append(encode_zigzag(bytes.size()));
    scratch_.append(bytes);
    return scratch_.view();
  }

  SchemaCache& cache_;
  LruCache<RegisteredSchema> schemas_;  // spares this thread the lock of `cache_`
  Workspace workspace_;
  Buffer scratch_;
};

}  // namespace
}  // namespace shoal::registry

SHOAL_MODULE("registry", "1.0.0", shoal::shared<shoal::registry::Registry>(),
             shoal::format<shoal::registry::RegistryFormat>("registry"))
