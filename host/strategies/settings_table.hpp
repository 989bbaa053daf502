#pragma once
// The flat settings of a strategy as the table that its `configure` reads. Pure.

#include <vector>

#include "cluster/sharding/protocol/policy.hpp"
#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::strategies {

// A key with dots walks tables: `limits.moves`. invalid_argument: a value is no JSON, or one key is given
// twice, or is inside of another whose value is no table.
Result<config::ModuleTable> settings_table(const std::vector<sharding::Setting>& settings);

}  // namespace shoal::strategies
