#pragma once
// Converts the configuration into the options of a ClusterNode. It reads the key file, and is otherwise pure.

#include "host/config/config.hpp"
#include "host/node/cluster_node.hpp"

namespace shoal::node {

// The internal role of members that have the journal and may therefore be the coordinator. It cannot be
// configured.
inline constexpr const char* journal_role = "_journal";

// `settings` must be equal on all members. Requires: clustering is enabled.
Result<ClusterNodeOptions> options_of(const config::Config& config, cluster::Settings settings);

}  // namespace shoal::node
