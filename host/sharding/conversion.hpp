#pragma once
// These functions convert between the equivalent C++ types that the lanes and the sharding protocol use.

#include "cluster/sharding/protocol/deployment.hpp"
#include "cluster/sharding/protocol/home.hpp"
#include "host/engine/group/type_directory.hpp"
#include "journal/ids.hpp"

namespace shoal::host_sharding {

inline sharding::TypeNumber to_sharding(journal::TypeNumber type) { return sharding::TypeNumber{type.value}; }
inline journal::TypeNumber to_lanes(sharding::TypeNumber type) { return journal::TypeNumber{type.value}; }

inline sharding::Decision to_sharding(journal::Decision decision) {
  return {decision.coordinator_epoch, decision.number};
}
inline journal::Decision to_lanes(sharding::Decision decision) { return {decision.epoch, decision.number}; }

inline sharding::TypeSpec spec_of(const engine::OpenType& type) {
  const auto durability = type.durability == engine::Durability::none    ? sharding::Durability::none
                          : type.durability == engine::Durability::state ? sharding::Durability::state
                                                                         : sharding::Durability::events;
  return {type.name, type.shard_count, durability, type.partitioner, type.definition};
}

// Requires: the rollout has at least one loaded module version.
inline sharding::DeploymentVersion deployment_of(const modules::Rollout& rollout) {
  return {rollout.newest()->module_id, rollout.deployment};
}

}  // namespace shoal::host_sharding
