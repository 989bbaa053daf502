#pragma once
// settings_table converts a shard allocation strategy's flat settings into the nested table that the
// strategy's `configure` reads.

#include <vector>

#include "cluster/sharding/protocol/policy.hpp"
#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::strategies {

// A dotted key such as `limits.moves` creates nested tables. Fails with invalid_argument if a value is not
// JSON, or a key is set twice or nested inside a value that is not a table.
Result<config::ModuleTable> settings_table(const std::vector<sharding::Setting>& settings);

}  // namespace shoal::strategies
