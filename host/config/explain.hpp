#pragma once
// Explains one configuration key, using the schema. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "host/config/schema.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

// Returns a few lines of help. The key may be written as in a file ("node.lanes"), as a pattern
// ("types.NAME.shards") or for one element ("types.aircraft.shards", "sources[0].topics",
// "sources.0.topics"). An unknown key is bad_config, with a suggestion.
Result<std::string> explain(std::string_view key);

// The patterns of all keys, in schema order.
std::vector<std::string> key_patterns();

// The values that a key accepts, and its default, in words.
std::string describe_values(const Key& key);
std::string describe_default(const Key& key);

}  // namespace shoal::config
