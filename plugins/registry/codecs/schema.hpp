#pragma once
// A compiled Avro or Protobuf schema, which converts values between its binary encoding and a codec of the
// SDK. It is immutable, so threads may share it. docs/guide/schema-types.md has the mapping of types.

#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/base.h"
#include "shoal/buffer.hpp"
#include "workspace.hpp"

namespace shoal::registry {

// A value without the registry's framing.
struct Payload {
  std::string_view bytes;
  shoal_codec codec = SHOAL_CODEC_JSON;  // JSON or MSGPACK: what `decode` writes, or what `encode` reads
  std::span<const int> indexes = {};     // the path to a Protobuf message; empty for the file's first one
  // A key becomes an entity's id, which must never change. So only Avro's own decimals, UUIDs, dates and
  // timestamps become text in a key.
  bool is_key = false;
};

// Conversions append to `out`, and leave a partial result there if they throw. They refuse more than 32
// levels of nesting, and results above 16 MiB. Errors name the field, and never quote a value.
class Schema {
 public:
  virtual ~Schema() = default;

  // Returns the full name of the value's type, which lives as long as the schema. For an Avro union, that is
  // the name of the value's branch. Throws DecodeError.
  virtual std::string_view decode(const Payload& payload, Workspace& workspace, Buffer& out) const = 0;
  // Like `decode`, but writes the JSON Schema of the value in JSON.
  virtual std::string_view describe(const Payload& payload, Buffer& out) const = 0;
  // Throws EncodeError.
  virtual void encode(const Payload& payload, Workspace& workspace, Buffer& out) const = 0;
  // Finds a Protobuf message of the schema's own file by its full name.
  virtual std::optional<std::vector<int>> indexes_of(std::string_view) const { return std::nullopt; }
};

struct SchemaReference {
  std::string name;  // of an Avro type, or of an imported Protobuf file
  std::string text;
};

class SchemaError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Both throw SchemaError. `references` includes the indirect ones, each after those that it depends on.
std::shared_ptr<const Schema> compile_avro(std::string_view text,
                                           std::span<const SchemaReference> references);
// Each text is a .proto file, or a FileDescriptorProto in base64. The files that are built into registries
// need no reference.
std::shared_ptr<const Schema> compile_protobuf(std::string_view text,
                                               std::span<const SchemaReference> references);

}  // namespace shoal::registry
