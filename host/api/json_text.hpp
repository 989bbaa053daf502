#pragma once
// These functions validate untrusted JSON text and split it, in linear time. Any thread may call them.

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::management {

inline constexpr std::size_t json_depth_max = 32;  // the deepest nesting of arrays and objects

// Returns invalid_argument unless `text` is exactly one JSON value in UTF-8, nested at most `depth_max` deep.
// The error names the position. It also rejects unpaired surrogates and numbers that overflow a double, as
// nlohmann-json does. It rejects a byte order mark, because callers tell a value's type by its first byte,
// and embed its text.
Result<void> check_json(std::string_view text, std::size_t depth_max = json_depth_max);

// A member of a JSON object. `value` points into the object's text.
struct JsonMember {
  std::string name;
  std::string_view value;
};

// Validates `text` and returns the object's members in order. Also returns invalid_argument if the text is
// not an object or has a duplicate name.
Result<std::vector<JsonMember>> json_members(std::string_view text);

// Validates `text` and returns its document. The library's own parser takes quadratic time for an ordered
// object. Requires: `depth_max` is small enough for a recursion.
Result<nlohmann::ordered_json> read_ordered_json(std::string_view text, std::size_t depth_max);

// The following functions require valid JSON of the matching type.

// Returns the value without the whitespace around it.
std::string_view trim_json(std::string_view json);
// Returns invalid_argument for a duplicate name.
Result<std::vector<JsonMember>> split_object(std::string_view json);
std::vector<std::string_view> split_array(std::string_view json);
// Returns the value at a path of member names, which are joined by dots, or an empty view if there is none.
// `json` may be any value, or empty.
std::string_view find_json(std::string_view json, std::string_view path);
// Returns the decoded contents of a string.
std::string json_string(std::string_view json);
// Returns the value without whitespace and with sorted keys, so that equal values have equal text.
std::string canonical_json(std::string_view json);

}  // namespace shoal::management
