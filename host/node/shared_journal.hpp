#pragma once
// How the members of a cluster see to it that they have one journal. Pure.
//
// A journal's identity is its random id and a checksum of its place: a copy of a directory has the same id.
// The member that is asked compares the journal at the join, and refuses another one. But that member may
// have no journal. So each host with a journal also has a role that is named after it, and compares that with
// the oldest such member's before it uses the journal.

#include <string>

#include "host/config/config.hpp"
#include "host/management/api/cluster_api.hpp"
#include "host/node/cluster_node.hpp"
#include "journal/ids.hpp"

namespace shoal::node {

// Adds the settings and the role. `place` is alike for all hosts that have one directory of file logs; it is
// not used with Kafka logs. Requires: the host has a journal.
void name_journal(const config::Config& config, const journal::JournalId& id, const std::string& place,
                  ClusterNodeOptions& options);

// Whether this host may use its journal; true for a host without one. False: no member with a journal is up
// yet. bad_config: the cluster has another one.
Result<bool> has_journal_of_cluster(const config::Config& config, const management::ClusterView& view);

}  // namespace shoal::node
