#pragma once
// What the cluster's table of homes says of a type, for who opens it here. Pure.
//
// All homes of a type have one shard count and one partitioner. A host whose configuration leaves them open
// takes the cluster's.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/config/config.hpp"
#include "host/sharding/sharding_view.hpp"

namespace shoal::sources {

// The view of this moment, never null. Empty: the host runs alone. [any-thread]
using ViewOfSharding = std::function<std::shared_ptr<const host_sharding::ShardingView>()>;

// Null where the table does not have the type.
const sharding::HomeTable::Type* find_in_table(const host_sharding::ShardingView& view,
                                               const std::string& type);

// None and empty where neither the configuration nor the cluster says it.
struct AgreedSpec {
  std::optional<std::uint32_t> shard_count;
  std::string partitioner;
};
AgreedSpec agreed_spec(const config::Config& config, const ViewOfSharding& sharding, const std::string& type);

// The next step where nobody has a type, or one of its messages.
std::string module_advice(const config::Config& config, const std::string& type);
// What is said of a type that the cluster does not have, with the next step.
std::string nobody_can_run(const config::Config& config, const std::string& type);

// Why no shard of the type has a home, with the next step. Empty where one has; none where the cluster does
// not have the type.
std::optional<std::string> why_no_homes(const host_sharding::ShardingView& view, const std::string& type);

}  // namespace shoal::sources
