#pragma once
// DownedHosts remembers the host incarnations (process runs, identified by uid) that the cluster has downed.
// A downed host may still be running, and its messages must be rejected.
//
// A member that is removed without having been seen leaving is treated as downed, because this host may have
// missed the intermediate state. An unknown incarnation is not treated as downed, because it may be a new
// member.
//
// Only the last `retained_max` incarnations are remembered.

#include <cstddef>
#include <deque>
#include <mutex>
#include <set>
#include <span>

#include "cluster/membership/outputs.hpp"

namespace shoal::host_sharding {

class DownedHosts {
 public:
  static constexpr std::size_t retained_max = 4'096;

  // Not thread-safe.
  void follow(std::span<const cluster::MemberEvent> events);
  bool contains(cluster::Uid host) const;  // [any-thread]

 private:
  void add(cluster::Uid host);

  std::set<cluster::Uid> leaving_;
  std::deque<cluster::Uid> order_;  // the downed incarnations, oldest first
  mutable std::mutex mutex_;        // guards `downed_`
  std::set<cluster::Uid> downed_;
};

}  // namespace shoal::host_sharding
