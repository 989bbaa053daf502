#pragma once
// DownedHosts: the incarnations that the cluster has downed. One may still run, and what it sends must not.
//
// A member that is removed without having been seen to leave was downed, too: this host may miss the state
// between. An incarnation that this host has not heard of is not among them, since it may be a new member.
//
// Bounds: the last `kept_max`.

#include <cstddef>
#include <deque>
#include <mutex>
#include <set>
#include <span>

#include "cluster/membership/outputs.hpp"

namespace shoal::host_sharding {

class DownedHosts {
 public:
  static constexpr std::size_t kept_max = 4'096;

  // One thread at a time.
  void follow(std::span<const cluster::MemberEvent> events);
  bool contains(cluster::Uid host) const;  // [any-thread]

 private:
  void add(cluster::Uid host);

  std::set<cluster::Uid> leaving_;
  std::deque<cluster::Uid> order_;  // the oldest first
  mutable std::mutex mutex_;        // of `downed_`
  std::set<cluster::Uid> downed_;
};

}  // namespace shoal::host_sharding
