#pragma once
// options_of converts the configuration into the options of a ClusterNode. Its only I/O is reading the key
// file, and creating the loopback key.

#include "host/config/config.hpp"
#include "host/node/cluster_node.hpp"

namespace shoal::node {

// The internal role of the members that have the journal, and may therefore be the shard coordinator. Users
// cannot configure this role.
inline constexpr const char* journal_role = "_journal";

// The options include the settings that must be equal on all members. Requires: clustering is enabled.
Result<ClusterNodeOptions> options_of(const config::Config& config);

}  // namespace shoal::node
