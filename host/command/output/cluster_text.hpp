#pragma once
// Formats a cluster's members and events for people. Pure.

#include <string>

#include "host/management/api/cluster.hpp"

namespace shoal::command {

// A table of the members that marks the leader, the oldest member and unreachable ones.
std::string members_text(const management::ClusterOverview& overview);

// 2026-11-22T12:00:00Z MemberUp host-1 (10.0.0.1:25520)
std::string event_text(const management::ClusterEvent& event);

// A member's state, its events, and each downing decision with its inputs.
std::string explanation_text(const management::MemberExplanation& explanation);

// Why the cluster is not healthy in this host's view. Empty if it is healthy.
std::string cluster_issue(const management::ClusterOverview& overview);

}  // namespace shoal::command
