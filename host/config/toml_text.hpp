#pragma once
// These functions parse and write TOML. No other code uses the TOML library.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "host/config/value.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

inline constexpr std::size_t toml_depth_max = 64;  // the keys and list indexes from the root to a value

// Parses a document, which `name` identifies in messages. The error is bad_config with the text
// "name:line:column: reason". All three readers refuse a text that is too deep, or expands too much.
Result<Value> read_toml(std::string_view text, const std::string& name);

// Parses one value, such as `5`, `"a"` or `[1, 2]`. Returns nullopt unless the text is exactly one TOML
// value. The results of this function and of `read_toml_key` have the origin built_in.
std::optional<Value> read_toml_value(std::string_view text);

// Wraps `value` in the nested tables of a dotted key such as `kafka.client."ssl.ca.location"`. Returns
// nullopt if the text is not a key.
std::optional<Value> read_toml_key(std::string_view key, Value value);

// Formats a value on one line; tables become inline tables.
std::string write_toml(const Value& value);

// Formats a key, with quotes if TOML requires them.
std::string write_toml_key(std::string_view key);

}  // namespace shoal::config
