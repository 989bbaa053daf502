#pragma once
// Members: a snapshot of the membership state, for another thread that acts on it.

#include <cstdint>
#include <vector>

#include "cluster/membership/member_table.hpp"
#include "cluster/membership/outputs.hpp"

namespace shoal::node {

struct Members {
  cluster::MemberTable table;
  std::vector<cluster::MemberEvent> events;  // all since the previous snapshot
  // Copied from `Agreement` and `Membership`.
  bool is_acknowledged = false;
  bool would_go_on = true;
  std::int64_t stable_after_ms = 0;
  std::int64_t removal_margin_ms = 0;
};

}  // namespace shoal::node
