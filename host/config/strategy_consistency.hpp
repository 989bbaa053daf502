#pragma once
// Validates types.NAME.strategy and strategy_config as far as one file allows. The coordinator checks the
// rest: the settings of a module's strategy, and the specs of types that a source feeds. Pure.

#include <cstddef>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

// The cluster's size limits (cluster/sharding/protocol/policy.hpp) for one type's strategy with its settings,
// and for all of them.
inline constexpr std::size_t strategy_bytes_max = 1'024;
inline constexpr std::size_t strategies_bytes_max = 48 * 1024;

// Returns the error text for a value of types.NAME.strategy, or an empty string.
std::string_view strategy_problem(std::string_view text);

void check_strategies(const Config& config, std::vector<Problem>& problems);

}  // namespace shoal::config
