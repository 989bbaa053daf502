#pragma once
// read_key_value validates one configuration value against the schema of its key.

#include <filesystem>
#include <string>

#include "host/config/schema.hpp"
#include "host/config/value.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

// Converts the value to the key's type, and resolves relative paths against `base`. The error is bad_config,
// and its message is meant to follow the key's name, as in "must be an integer, not a string". No message
// contains a secret's value.
Result<Parsed> read_key_value(const Key& key, const Value& value, const std::filesystem::path& base);

// Splits a table from `read_key_value` into its keys, each with its value as JSON.
std::map<std::string, std::string> json_members(const ModuleTable& table);

}  // namespace shoal::config
