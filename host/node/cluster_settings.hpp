#pragma once
// cluster_settings collects the settings that must be equal on all members of a cluster.

#include <vector>

#include "cluster/membership/message.hpp"
#include "host/config/config.hpp"
#include "host/modules/registry.hpp"

namespace shoal::node {

// Returns the workers, shard count, shard function, durability, outputs, source assignment and module ABI of
// every entity type. Of a local type, the hosts only have to agree that it is local.
cluster::Settings cluster_settings(const config::Config& config,
                                   const std::vector<modules::ModuleInfo>& modules);

}  // namespace shoal::node
