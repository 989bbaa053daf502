#pragma once
// Values with a JSON Schema are JSON text. Decoding checks only their syntax and depth, and encoding also
// their structure (json_rules.hpp). The name of their type is the schema's `title`.

#include <memory>
#include <string_view>

#include "codecs/schema.hpp"

namespace shoal::registry {

// Throws SchemaError.
std::shared_ptr<const Schema> compile_json_schema(std::string_view text);

}  // namespace shoal::registry
