#pragma once
// Confluent's wire format. A key or value starts with its schema id: the byte 0 and a big-endian 32-bit
// number. A Protobuf value then has the path to its message in the schema's file, as a list of zigzag
// varints. Both may instead be in a record header, where the id may also be the byte 1 and a GUID.

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "shoal/format_input.hpp"

namespace shoal::registry {

// A view of a schema id as it is on the wire, including its first byte.
struct SchemaId {
  bool is_guid() const { return bytes.front() == 1; }
  std::string text() const;

  std::string_view bytes;
};

// A view of a framed key or value. Its functions throw DecodeError.
class Frame {
 public:
  explicit Frame(const FormatInput& input);

  SchemaId id() const { return id_; }
  // Consumes the message indexes, which only Protobuf has. The result lives as long as the frame.
  std::span<const int> take_indexes();
  std::string_view payload() const { return payload_; }

 private:
  std::string_view& prefix() { return header_ ? *header_ : payload_; }

  std::optional<std::string_view> header_;
  std::string_view payload_;
  SchemaId id_;
  std::array<int, 32> indexes_;
};

std::string encode_schema_id(std::uint32_t id);
std::string encode_indexes(std::span<const int> indexes);

}  // namespace shoal::registry
