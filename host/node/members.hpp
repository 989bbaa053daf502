#pragma once
// Members is a snapshot of the cluster's membership state, which the membership thread passes to another
// thread.

#include <cstdint>
#include <vector>

#include "cluster/membership/member_table.hpp"
#include "cluster/membership/outputs.hpp"

namespace shoal::node {

struct Members {
  cluster::MemberTable table;
  std::vector<cluster::MemberEvent> events;  // all events since the previous snapshot
  // These four values are copied from `Agreement` and `Membership`.
  bool is_acknowledged = false;
  bool would_go_on = true;
  std::int64_t stable_after_ms = 0;
  std::int64_t removal_margin_ms = 0;
};

}  // namespace shoal::node
