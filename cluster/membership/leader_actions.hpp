#pragma once
// The leader's state transitions, as pure functions of a view. The other nodes learn of them by gossip.
//
//   converged:      joining, weakly-up ─► up, in address order, once the minimum number of members is reached
//                   exiting, down ─► removed
//   not converged:  joining ─► weakly-up, once an unreachable member has blocked for `weakly_up_after_ms`

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cluster/membership/member_table.hpp"

namespace shoal::cluster {

struct MembersMin {
  std::uint32_t all = 1;
  std::map<std::string, std::uint32_t> of_role;
};

// Both return the changed members in their new states.
std::vector<Member> moves_of_agreed(const MemberTable& table, const MembersMin& members_min);
std::vector<Member> moves_to_weakly_up(const MemberTable& table);

}  // namespace shoal::cluster
