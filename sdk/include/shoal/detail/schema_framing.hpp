#pragma once
// Confluent's Schema Registry wire format prefixes a value with a zero byte and a four-byte schema id. JSON
// never starts with a zero byte, so the prefix is unambiguous.

#include <cstdint>

#include "shoal/abi/entity.h"

namespace shoal::detail {

inline constexpr std::uint64_t schema_framing_bytes = 5;

inline bool has_schema_framing(shoal_bytes value) {
  return value.size > schema_framing_bytes && value.data[0] == 0;
}

// Returns the part of the record's value that is decoded with `codec`.
inline shoal_bytes body_of(const shoal_record& record, shoal_codec codec) {
  if (codec != SHOAL_CODEC_JSON || !has_schema_framing(record.value)) return record.value;
  return {record.value.data + schema_framing_bytes, record.value.size - schema_framing_bytes};
}

// True if the data after the prefix starts like a JSON object or array.
inline bool is_framed_json(shoal_bytes value) {
  for (std::uint64_t i = schema_framing_bytes; i < value.size; ++i) {
    const char character = static_cast<char>(value.data[i]);
    if (character != ' ' && character != '\t' && character != '\n' && character != '\r')
      return character == '{' || character == '[';
  }
  return false;
}

}  // namespace shoal::detail
