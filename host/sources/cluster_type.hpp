#pragma once
// These functions look up an entity type in the cluster's table of shard assignments, before this host opens
// the type. They do no I/O.
//
// All hosts that run shards of a type must use the same shard count and partitioner. A host that configures
// neither adopts the cluster's values.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/config/config.hpp"
#include "host/sharding/sharding_view.hpp"

namespace shoal::sources {

// Returns the current snapshot of the cluster's sharding state, never null. On a standalone host, the
// function object itself is empty. [any-thread]
using ViewOfSharding = std::function<std::shared_ptr<const host_sharding::ShardingView>()>;

// Returns null if the table does not have the type.
const sharding::HomeTable::Type* find_in_table(const host_sharding::ShardingView& view,
                                               const std::string& type);

// The shard count and partitioner of a type. A field is empty if neither the configuration nor the cluster
// determines it.
struct AgreedSpec {
  std::optional<std::uint32_t> shard_count;
  std::string partitioner;
};
AgreedSpec agreed_spec(const config::Config& config, const ViewOfSharding& sharding, const std::string& type);

// Returns advice for the operator about a type or message that no member provides.
std::string module_advice(const config::Config& config, const std::string& type);
// Returns the error text, with advice, for a type that the cluster does not have.
std::string no_member_can_run(const config::Config& config, const std::string& type);

// Explains why no shard of the type is assigned to a host. Returns an empty string if some shard is assigned,
// and nullopt if the cluster does not have the type.
std::optional<std::string> why_no_homes(const host_sharding::ShardingView& view, const std::string& type);

}  // namespace shoal::sources
