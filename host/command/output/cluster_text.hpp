#pragma once
// These functions format a cluster's members and events as human-readable text.

#include <string>

#include "host/api/cluster.hpp"

namespace shoal::command {

// Returns a table of the members that marks the leader, the oldest member and the unreachable members.
std::string members_text(const management::ClusterOverview& overview);

// Example: 2026-11-22T12:00:00Z MemberUp host-1 (10.0.0.1:25520)
std::string event_text(const management::ClusterEvent& event);

// Formats a member's state, its events, and each downing decision with that decision's inputs.
std::string explanation_text(const management::MemberExplanation& explanation);

// Returns the reason why the queried host considers the cluster unhealthy, or an empty string if the cluster
// is healthy.
std::string cluster_issue(const management::ClusterOverview& overview);

}  // namespace shoal::command
