#include "framing.hpp"

#include "shoal/errors.hpp"

namespace shoal::registry {
namespace {

constexpr std::size_t numeric_id_bytes = 5;
constexpr std::size_t guid_bytes = 17;
constexpr const char* invalid_indexes = "the Protobuf message indexes are truncated or invalid";

std::string encode_zigzag(std::size_t number) {
  std::string bytes;
  for (number *= 2; number > 0x7F; number >>= 7) bytes += static_cast<char>(number | 0x80);
  return bytes + static_cast<char>(number);
}

std::uint32_t take_varint(std::string_view& bytes) {
  std::uint32_t number = 0;
  for (int shift = 0; shift < 28 && !bytes.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(bytes.front());
    bytes.remove_prefix(1);
    number |= (byte & 0x7FU) << shift;
    if (byte < 0x80) return number;
  }
  throw DecodeError(invalid_indexes);
}

}  // namespace

std::string SchemaId::text() const {
  if (!is_guid()) {
    std::uint32_t number = 0;
    for (const char byte : bytes) number = number << 8 | static_cast<std::uint8_t>(byte);
    return std::to_string(number);
  }
  constexpr std::string_view digits = "0123456789abcdef";
  std::string guid;
  for (std::size_t i = 1; i < guid_bytes; ++i) {
    if (i == 5 || i == 7 || i == 9 || i == 11) guid += '-';
    guid += {digits[(bytes[i] >> 4) & 15], digits[bytes[i] & 15]};
  }
  return guid;
}

Frame::Frame(const FormatInput& input) : payload_(input.bytes) {
  if (input.record)
    header_ = input.record->header(input.part == RecordPart::key ? "__key_schema_id" : "__value_schema_id");
  std::string_view& rest = prefix();
  const bool is_guid = header_ && rest.size() >= guid_bytes && rest[0] == 1;
  // No registry assigns negative ids.
  const bool is_number = rest.size() >= numeric_id_bytes && rest[0] == 0 && (rest[1] & 0x80) == 0;
  if (!is_guid && !is_number) {
    throw DecodeError(header_ ? "the record header with the schema id is invalid"
                              : "the schema registry's framing (a zero byte and a schema id) is missing: "
                                "check the producer's serializer");
  }
  id_.bytes = rest.substr(0, is_guid ? guid_bytes : numeric_id_bytes);
  rest.remove_prefix(id_.bytes.size());
}

std::span<const int> Frame::take_indexes() {
  const std::uint32_t first = take_varint(prefix());
  // Confluent's early clients for Python and .NET omit the zigzag step. A count of -1 reveals them.
  const std::uint32_t factor = first == 1 ? 1 : 2;
  if (first % factor != 0 || first / factor > indexes_.size()) throw DecodeError(invalid_indexes);
  const std::span<int> indexes(indexes_.data(), first / factor);
  for (int& index : indexes) {
    const std::uint32_t number = take_varint(prefix());
    if (number % factor != 0) throw DecodeError(invalid_indexes);
    index = static_cast<int>(number / factor);
  }
  return indexes;
}

std::string encode_schema_id(std::uint32_t id) {
  std::string bytes(1, '\0');
  for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(id >> shift);
  return bytes;
}

std::string encode_indexes(std::span<const int> indexes) {
  if (indexes.size() == 1 && indexes[0] == 0) indexes = {};
  std::string bytes = encode_zigzag(indexes.size());
  for (const int index : indexes) bytes += encode_zigzag(static_cast<std::size_t>(index));
  return bytes;
}

}  // namespace shoal::registry
