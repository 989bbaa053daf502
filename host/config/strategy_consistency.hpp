#pragma once
// These functions validate the settings types.NAME.strategy and types.NAME.strategy_config, which choose an
// entity type's shard allocation strategy. They check only what can be seen in one configuration file. The
// cluster's shard coordinator checks the rest: the settings of a strategy that a module provides, and the
// shard counts and partitioners of types that are fed from Kafka topics. The functions do no I/O.

#include <cstddef>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

// The cluster limits the encoded size of strategy names and settings (see
// cluster/sharding/protocol/policy.hpp). The first limit applies to one entity type, and the second to all
// types together.
inline constexpr std::size_t strategy_bytes_max = 1'024;
inline constexpr std::size_t strategies_bytes_max = 48 * 1024;

// Returns an error text if `text` is not a valid value of types.NAME.strategy, and otherwise an empty string.
std::string_view strategy_problem(std::string_view text);

void check_strategies(const Config& config, std::vector<Problem>& problems);

}  // namespace shoal::config
