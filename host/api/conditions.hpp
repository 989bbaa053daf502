#pragma once
// Conditions on the fields of a state, and the order of their values. Any thread may use them.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::management {

// The first byte of a *value key*, which `memcmp` orders like the JSON value that it encodes. No key is a
// prefix of another. All arrays and objects have the same key.
enum class ValueKind : char { null = 1, boolean, number, string, composite };

// An empty text stands for a missing field, which counts as null. Requires: any other is a valid JSON value.
// JSON has no infinities, so a field that is `declared` as a number may have them as text.
std::string value_key(std::string_view json, ValueKind declared = ValueKind::null);
inline ValueKind kind_of_key(std::string_view key) { return static_cast<ValueKind>(key.front()); }
// Returns the key by which a value is sorted and indexed. Only the start of a long string counts.
std::string sort_key(std::string key);
// Returns the size of the sort key with which `bytes` begin.
std::size_t sort_key_size(std::string_view bytes);
// For example "a number".
std::string_view text_of(ValueKind kind);
// Whether the text is an ISO 8601 date with a time. Its key depends only on the instant.
bool is_time_text(std::string_view text);
bool is_date_text(std::string_view text);

struct Condition {
  enum class Operator : std::uint8_t { equal, unequal, less, at_most, greater, at_least };

  // A range contains only values of the same kind.
  bool accepts(std::string_view key_of_field) const;

  std::string field;  // member names, joined by dots
  Operator op = Operator::equal;
  std::string value{};  // without quotes and escapes
  std::string key{};
};

// Reads a text such as "position.delay>=15". A value that is not JSON is a string. Fails with
// `invalid_argument`.
Result<Condition> read_condition(std::string_view text);

}  // namespace shoal::management
