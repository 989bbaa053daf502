#pragma once
// The settings of this host that all members of a cluster must have alike. Pure.

#include <vector>

#include "cluster/membership/message.hpp"
#include "host/config/config.hpp"
#include "host/modules/registry.hpp"

namespace shoal::node {

// Of every type of the modules its shards, its partitioner, its durability and the ABI of its module.
cluster::Settings cluster_settings(const config::Config& config,
                                   const std::vector<modules::ModuleInfo>& modules);

}  // namespace shoal::node
