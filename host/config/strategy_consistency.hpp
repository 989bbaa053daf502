#pragma once
// The rules for types.NAME.strategy and strategy_config that one file can show. The coordinator checks the
// rest: the settings of a module's strategy, and the shapes of types that a source feeds. Pure.

#include <cstddef>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

// The cluster's bounds (cluster/sharding/protocol/policy.hpp): of one type's strategy with its settings, and
// of all.
inline constexpr std::size_t strategy_bytes_max = 1'024;
inline constexpr std::size_t strategies_bytes_max = 48 * 1024;

// What is wrong with the value of types.NAME.strategy, or nothing.
std::string_view strategy_problem(std::string_view text);

void check_strategies(const Config& config, std::vector<Problem>& problems);

}  // namespace shoal::config
