#pragma once
// View: the facts that derive from the member table alone, and are therefore equal on all nodes with the same
// table: the leader, the oldest member, who must acknowledge, and whether convergence is blocked.

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/membership/bits.hpp"
#include "cluster/membership/member_table.hpp"

namespace shoal::cluster {

struct View {
  // The leader changes member states once the view has converged. It has the lowest address among the
  // reachable members that are up or leaving or, in a forming cluster without any, among the joining ones.
  std::optional<Uid> leader;
  // The members whose acknowledgement convergence requires: the reachable ones that are up or leaving or, if
  // there are none, all reachable ones that are not down.
  Bits required;
  // An unreachable member that is neither down nor exiting blocks convergence until it recovers or is downed.
  bool is_blocked = false;
};

View view_of(const MemberTable& table);

// Returns the member that became up first, among those that are up or leaving and have `role` (null: any).
// The address breaks ties, which occur when two sides of a split assigned the same up number.
std::optional<Uid> oldest_of(const MemberTable& table, const std::string* role);

}  // namespace shoal::cluster
