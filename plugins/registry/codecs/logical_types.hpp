#pragma once
// A logical type gives a number or bytes a meaning, such as that of a date. These functions recognize the
// logical types of a schema, and convert times to text that is independent of the writer's unit.

#include <cstdint>
#include <string>
#include <string_view>

#include "avro_types.hpp"

namespace shoal::registry::codecs {

// Both change `type` from the underlying type to the logical one. They ignore a name that is unknown or does
// not suit the type, as Avro's specification requires.
void apply_avro_logical_type(const Node& schema, AvroType& type);
// `name` is that of a schema of Kafka Connect or Debezium. Connect's Decimal is left to the caller, because
// its scale is a parameter. Requires: a record has its fields.
void apply_connect_name(std::string_view name, AvroType& type);

// Returns the ISO 8601 text of a type that counts ticks, which is stored in `text`. A year outside 0 to 9999
// has a sign.
std::string_view format_time(const AvroType& type, std::int64_t ticks, std::string& text);

// Debezium's IsoDate ends with the zone, which is always UTC.
inline std::string_view date_without_zone(std::string_view date) {
  return date.substr(0, date.size() - (date.ends_with('Z') ? 1 : 0));
}

}  // namespace shoal::registry::codecs
