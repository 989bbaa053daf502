#pragma once
// The messages of a Protobuf schema as tables, and the conversions that interpret them. The tables do not
// depend on libprotobuf, which only parses and checks the schema.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "encoder.hpp"
#include "output.hpp"
#include "schema.hpp"

namespace shoal::registry::codecs {

// The numbers are those of FieldDescriptorProto.Type.
enum class ProtoKind : std::uint8_t {
  real64 = 1,
  real32,
  int64,
  uint64,
  int32,
  fixed64,
  fixed32,
  boolean,
  string,
  group,
  message,
  bytes,
  uint32,
  enumeration,
  sfixed32,
  sfixed64,
  sint32,
  sint64,
};

enum class WireType : std::uint8_t { varint, fixed64, delimited, group_start, group_end, fixed32 };

enum class Cardinality : std::uint8_t {
  optional,   // omitted if absent
  required,   // the same, but a writer must set it
  implicit,   // zero if absent, and a zero is not written
  defaulted,  // the default if absent
  repeated,
  packed,
  map,
};

// How a message is represented in a codec.
enum class MessageForm : std::uint8_t {
  object,
  wrapper,    // as its only field: the wrapper types, Struct and ListValue
  any_value,  // google.protobuf.Value
  timestamp,
  decimal,
};

struct ProtoEnum {
  std::unordered_map<std::int32_t, std::string_view> names;
  std::unordered_map<std::string_view, std::int32_t> numbers;
};

struct ProtoMessage;

struct ProtoField {
  FieldName name;
  std::uint32_t number = 0;
  ProtoKind kind = {};
  WireType wire_type = {};  // of a single value
  Cardinality cardinality = {};
  std::optional<std::uint32_t> oneof = {};
  const ProtoMessage* message = nullptr;
  const ProtoEnum* enumeration = nullptr;
  Occurrence default_value = {};

  bool is_list() const { return cardinality == Cardinality::repeated || cardinality == Cardinality::packed; }
  bool is_number() const { return wire_type != WireType::delimited && wire_type != WireType::group_start; }
  bool is_omitted_if_absent() const { return cardinality <= Cardinality::required; }
};

struct ProtoMessage {
  std::string name;
  MessageForm form = MessageForm::object;
  std::vector<ProtoField> fields;  // sorted by number
  NameIndex index;
  std::size_t oneof_count = 0;
  std::vector<const ProtoMessage*> nested;  // as message indexes count them
};

struct ProtoTypes {
  // Throws SchemaError.
  ProtoTypes(std::string_view text, std::span<const SchemaReference> references);
  ProtoTypes(const ProtoTypes&) = delete;

  std::vector<const ProtoMessage*> top_level;  // of the schema's own file
  std::map<std::string, ProtoMessage> messages;
  std::map<std::string, ProtoEnum> enums;
  std::deque<std::string> strings;  // what the views refer to
};

// These implement Schema::decode and Schema::encode.
void read_protobuf(const ProtoMessage& type, const Payload& payload, Workspace& workspace, Buffer& out);
void write_protobuf(const ProtoMessage& type, const Payload& payload, Workspace& workspace, Buffer& out);

}  // namespace shoal::registry::codecs
