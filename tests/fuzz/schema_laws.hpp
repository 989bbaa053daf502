#pragma once
// What holds for every Avro or Protobuf schema and every value: the SDK can parse what was decoded, and what
// was encoded can be decoded.

#include <cstddef>
#include <memory>
#include <string_view>

#include "plugins/registry/codecs/schema.hpp"
#include "shoal/errors.hpp"
#include "target.hpp"

namespace shoal::fuzz {

// A few bytes can expand to 16 MiB, which takes too long under the sanitizers.
inline constexpr std::size_t converted_bytes_max = 1 << 16;

inline void check_encoding(const registry::Schema& schema, const registry::Payload& payload,
                           registry::Workspace& workspace) {
  Buffer binary, again;
  try {
    schema.encode(payload, workspace, binary);
    schema.decode({binary.view(), payload.codec}, workspace, again);
  } catch (const EncodeError&) {
    return;
  } catch (const DecodeError& error) {
    // Defaults and zeros may take the decoded value beyond a limit, but the structure must be right.
    for (const char* damage : {"truncated", "trailing bytes", "has no such", "invalid wire", "invalid field"})
      require(std::string_view(error.what()).find(damage) == std::string_view::npos, error.what());
  }
}

inline void check_value(const registry::Schema& schema, std::string_view bytes) {
  registry::Workspace workspace;
  workspace.bytes_max = converted_bytes_max;
  for (const shoal_codec codec : {SHOAL_CODEC_JSON, SHOAL_CODEC_MSGPACK}) {
    check_encoding(schema, {bytes, codec}, workspace);
    Buffer value, shape;
    try {
      schema.decode({bytes, codec}, workspace, value);
    } catch (const DecodeError&) {
      continue;
    }
    require(value.size() <= converted_bytes_max, "the result is bounded");
    workspace.document.parse(value.view(), {.codec = codec});
    check_encoding(schema, {value.view(), codec}, workspace);
    if (codec != SHOAL_CODEC_JSON) continue;
    schema.describe({bytes}, shape);
    require(is_json(value.view()) && is_json(shape.view()), "the value and its shape are JSON");
  }
}

// The first line is the schema, and the rest is the value. Most mutations break a schema, so `fallback`
// replaces an invalid one.
template <class Compile>
void check_schema(std::string_view input, Compile compile, std::shared_ptr<const registry::Schema> fallback) {
  std::shared_ptr<const registry::Schema> schema;
  try {
    schema = compile(take_line(input), {});
  } catch (const registry::SchemaError&) {
    schema = fallback;
  }
  check_value(*schema, input);
}

}  // namespace shoal::fuzz
