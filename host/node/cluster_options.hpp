#pragma once
// The cluster's settings, as a ClusterNode wants them. Reads the key file; pure otherwise.

#include "host/config/config.hpp"
#include "host/node/cluster_node.hpp"

namespace shoal::node {

// Of the members that have the journal, and so may be the coordinator. No configuration can name it.
inline constexpr const char* journal_role = "_journal";

// `settings` are what all members must have alike. Requires: the cluster is on.
Result<ClusterNodeOptions> options_of(const config::Config& config, cluster::Settings settings);

}  // namespace shoal::node
