#pragma once
// With schemas.enable=true, Kafka Connect's JsonConverter writes each key and value as an envelope: an object
// with the members `schema` and `payload`. These functions recognize one, and the format `connect` reads it.
// [any-thread]

#include <string_view>

namespace shoal::kafka {

// Returns the text of the schema, which is empty unless the bytes are an envelope that has one.
std::string_view connect_schema_of(std::string_view bytes);

// Returns the name of a type in the schema whose values are misread without the format, or an empty string.
std::string_view encoded_type_of(std::string_view connect_schema);

}  // namespace shoal::kafka
