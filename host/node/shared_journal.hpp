#pragma once
// These functions ensure that all members of a cluster use the same journal.
//
// A journal's identity is its random id plus a checksum of its location, because a copy of a directory has
// the same id. The member that handles a join compares the identities and rejects a mismatch. That member may
// have no journal, however. So each host with a journal also has a role that is named after the journal's
// identity. Before it uses the journal, the host compares that role with the role of the oldest member that
// has a journal.

#include <string>

#include "host/api/cluster_api.hpp"
#include "host/config/config.hpp"
#include "host/node/cluster_node.hpp"
#include "journal/ids.hpp"

namespace shoal::node {

// Adds the journal's identity to `options`, as settings and as a role. `place` identifies the journal's
// directory, is equal for all hosts that share the directory, and is unused for a Kafka journal.
// Requires: the host has a journal.
void name_journal(const config::Config& config, const journal::JournalId& id, const std::string& place,
                  ClusterNodeOptions& options);

// Returns true if this host may use its journal, or has no journal. Returns false while no member with a
// journal is up. Fails with bad_config if the cluster uses a different journal.
Result<bool> has_journal_of_cluster(const config::Config& config, const management::ClusterView& view);

}  // namespace shoal::node
