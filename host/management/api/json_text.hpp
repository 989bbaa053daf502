#pragma once
// Validates untrusted JSON text and splits it without building a document. Pure; any thread.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::management {

inline constexpr std::size_t json_depth_max = 32;  // nested arrays and objects

// Returns invalid_argument unless `text` is exactly one JSON value in UTF-8, nested at most `depth_max` deep.
Result<void> check_json(std::string_view text, std::size_t depth_max = json_depth_max);

// A member of an object. `value` is a view into the object's text.
struct JsonMember {
  std::string name;
  std::string_view value;
};

// Validates `text` and returns its members in order. Returns invalid_argument also if it is not an object or
// has a duplicate name.
Result<std::vector<JsonMember>> json_members(std::string_view text);

// The following functions require valid JSON of the matching type.

// The value without the whitespace around it.
std::string_view trim_json(std::string_view json);
// Returns invalid_argument for a duplicate name.
Result<std::vector<JsonMember>> split_object(std::string_view json);
std::vector<std::string_view> split_array(std::string_view json);
// The decoded contents of a string.
std::string json_string(std::string_view json);
// The value without whitespace and with sorted keys, so that equal values have equal text.
std::string canonical_json(std::string_view json);

}  // namespace shoal::management
