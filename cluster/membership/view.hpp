#pragma once
// A View holds the facts that derive from the member table alone, and are therefore equal on all nodes with
// the same table: the leader, the oldest member, which members must acknowledge the table for gossip to
// converge, and whether convergence is blocked.

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/membership/bits.hpp"
#include "cluster/membership/member_table.hpp"

namespace shoal::cluster {

struct View {
  // The leader changes member states once gossip has converged. It is the member with the lowest address
  // among the reachable members that are up or leaving. In a forming cluster that has no such member, the
  // joining members are considered instead.
  std::optional<Uid> leader;
  // The members whose acknowledgement is required for convergence. These are the reachable members that are
  // up or leaving or, if there are none, all reachable members that are not down.
  Bits required;
  // An unreachable member that is neither down nor exiting blocks convergence until it recovers or is downed.
  bool is_blocked = false;
};

View view_of(const MemberTable& table);

// Returns the member that became up first, among the members that are up or leaving and have `role`. A null
// `role` matches every member. The order is given by the members' up numbers. Two sides of a split may have
// assigned the same up number, and the address breaks such a tie.
std::optional<Uid> oldest_of(const MemberTable& table, const std::string* role);

}  // namespace shoal::cluster
