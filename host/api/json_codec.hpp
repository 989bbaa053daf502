#pragma once
// These functions write and read JSON for values that have a `describe` function (see fields.hpp). Any thread
// may call them.

#include <span>
#include <string>
#include <string_view>

#include "host/api/fields.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

// Writes compact JSON, with the fields in the order of their description. Invalid UTF-8 is replaced with
// U+FFFD.
std::string write_json(Value value);
// Writes an object with only these fields.
std::string write_json(std::span<const Field> fields);
// Writes the value of one field.
std::string write_json(const Field& field);
// Whether the writer omits the field.
bool is_omitted(const Field& field);

// Reads a request body. Fails with `invalid_argument` for an unknown or missing field, an empty string, or a
// violated constraint.
Result<void> read_request(std::string_view json, std::span<const Field> fields);
// Reads a percent-decoded path or query parameter by the rules of `read_request`. If the field is a list, the
// value is appended.
Result<void> read_parameter(std::string_view text, const Field& field);
// The error for a required field that a request lacks.
Error missing_field(const Field& field);

// Reads a reply, which may come from another version of Shoal. An unknown field is ignored, a missing field
// keeps its default, and an unknown enumerator gets a value without a name. A value of the wrong type causes
// invalid_argument.
Result<void> read_reply(std::string_view json, Value into);

template <class T>
Result<T> read_reply(std::string_view json) {
  T reply{};
  SHOAL_TRYV(read_reply(json, value_of(reply)));
  return reply;
}

}  // namespace shoal::management
