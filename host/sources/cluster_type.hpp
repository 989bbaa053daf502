#pragma once
// Looks up a type in the cluster's table of homes before this host opens it. Pure.
//
// All homes of a type use the same shard count and partitioner. A host that configures neither adopts the
// cluster's.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/config/config.hpp"
#include "host/sharding/sharding_view.hpp"

namespace shoal::sources {

// Returns the current view, never null. The function is empty on a standalone host. [any-thread]
using ViewOfSharding = std::function<std::shared_ptr<const host_sharding::ShardingView>()>;

// Returns null if the table does not have the type.
const sharding::HomeTable::Type* find_in_table(const host_sharding::ShardingView& view,
                                               const std::string& type);

// A field is empty if neither the configuration nor the cluster determines it.
struct AgreedSpec {
  std::optional<std::uint32_t> shard_count;
  std::string partitioner;
};
AgreedSpec agreed_spec(const config::Config& config, const ViewOfSharding& sharding, const std::string& type);

// The advice for a type or message that no member provides.
std::string module_advice(const config::Config& config, const std::string& type);
// The error text for a type that the cluster does not have, with advice.
std::string no_member_can_run(const config::Config& config, const std::string& type);

// Explains why no shard of the type has a home. Returns an empty string if one has, and nullopt if the
// cluster does not have the type.
std::optional<std::string> why_no_homes(const host_sharding::ShardingView& view, const std::string& type);

}  // namespace shoal::sources
