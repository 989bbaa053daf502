#pragma once
// These functions validate names in the configuration. Each returns the error text that follows the key's
// name in a message, or an empty string if the name is valid.

#include <string_view>

namespace shoal::config {

// Accepts any text that is not empty.
std::string_view empty_problem(std::string_view text);

// Accepts 1 to 255 printable characters without spaces.
std::string_view node_name_problem(std::string_view text);

// The names of sources, sinks, roles and clusters must match `[A-Za-z0-9][A-Za-z0-9._-]{0,63}`.
std::string_view element_name_problem(std::string_view text);
std::string_view element_name_or_empty_problem(std::string_view text);

// The names of entity types must match `[a-z][a-z0-9_-]{0,63}`.
std::string_view type_name_problem(std::string_view text);
std::string_view type_name_or_empty_problem(std::string_view text);

// Accepts "never" or a duration of at least 1 ms.
std::string_view duration_or_never_problem(std::string_view text);
// Accepts "never" or a duration from 1 s to `erase_after_max`.
std::string_view erase_after_problem(std::string_view text);

// Accepts the path of a field that a condition can name.
std::string_view field_path_problem(std::string_view text);

// Accepts 1 to 1024 bytes.
std::string_view entity_id_problem(std::string_view text);
std::string_view id_separator_problem(std::string_view text);

// Applies Kafka's rule: 1 to 249 characters from `[A-Za-z0-9._-]`, but not `.` and not `..`.
std::string_view topic_problem(std::string_view text);
std::string_view topic_or_empty_problem(std::string_view text);

// Accepts a comma-separated list of HOST[:PORT], which may be empty.
std::string_view brokers_problem(std::string_view text);

// Accepts a topic name, or a regular expression that begins with `^`.
std::string_view topic_or_pattern_problem(std::string_view text);

// Accepts 64 lowercase hexadecimal digits.
std::string_view sha256_problem(std::string_view text);

// Accepts the name of a loss, "pause" or "remove=NAME".
std::string_view consent_problem(std::string_view text);

// Whether the host itself converts such keys, and not a module's format.
inline bool is_built_in_key_format(std::string_view name) {
  return name == "string" || name == "int" || name == "long" || name == "uuid";
}

}  // namespace shoal::config
