#pragma once
// These functions compute the member state transitions that the leader makes. They have no side effects. The
// other nodes learn of the transitions by gossip. The transitions depend on whether gossip has converged:
//
//   converged:      joining, weakly-up ─► up, in address order, once the minimum number of members is reached
//                   exiting, down ─► removed
//   not converged:  joining ─► weakly-up, once an unreachable member has prevented convergence for
//                   `weakly_up_after_ms`

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cluster/membership/member_table.hpp"

namespace shoal::cluster {

// How many members the cluster needs, in total and per role, before the leader moves any of them to up.
struct MembersMin {
  std::uint32_t all = 1;
  std::map<std::string, std::uint32_t> of_role;
};

// Both functions return the changed members in their new states.
std::vector<Member> moves_of_agreed(const MemberTable& table, const MembersMin& members_min);
std::vector<Member> moves_to_weakly_up(const MemberTable& table);

}  // namespace shoal::cluster
