#pragma once
// These functions convert membership state into the values that the management API shows.

#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/membership/membership.hpp"
#include "host/api/cluster_api.hpp"

namespace shoal::node {

// Returns Akka's name for the state: Joining, WeaklyUp, Up, Leaving, Exiting, Down or Removed.
const char* status_name(cluster::MemberState state);
// Returns Akka's name for the event, such as MemberUp or UnreachableMember.
const char* event_name(const cluster::MemberEvent& event);

management::ClusterMember view_of(const cluster::Profile& profile, cluster::MemberState state);
management::ClusterMember view_of(const cluster::Member& member, const cluster::MemberTable& table);
management::MemberLoad view_of(const cluster::NodeMetrics& metrics);
management::ClusterView view_of(const cluster::Membership& membership, const std::string& cluster_name);

// `unix_less_steady_ms` is the wall clock minus the steady clock.
management::DowningDecision view_of(const cluster::DowningRecord& record, const cluster::MemberTable& table,
                                    std::int64_t unix_less_steady_ms);

// Finds a member by address, name, uid or Akka's notation shoal://CLUSTER@ADDRESS. Errors: not_found, or
// invalid_argument if the name is ambiguous.
Result<management::ClusterMember> find_member(const management::ClusterView& view, std::string_view node);
// Extracts the address from Akka's notation.
std::string_view address_in(std::string_view node);

// Says why the membership has ended, for the host's log.
std::string describe_stop(const cluster::Stop& stop, const cluster::Membership& membership);

}  // namespace shoal::node
