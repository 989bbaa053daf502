#pragma once
// WatchRing decides which members watch (probe for failures) which other members. Members are placed on a
// ring by a hash of their uids. Each member is watched by the next `watchers_max` members that are neither
// unreachable nor on their way out. The number of watchers is thus bounded, all nodes compute the same result
// from the same table, and a failed watcher is replaced by the next member on the ring.
//
// Unreachable members are still watched, so that they learn of the suspicion and can refute it. Downed
// members are not watched.

#include <cstdint>
#include <vector>

#include "cluster/membership/member_table.hpp"

namespace shoal::cluster {

class WatchRing {
 public:
  // Must be called when the member `uid` was added, removed or changed.
  void update(const MemberTable& table, Uid uid);

  // Returns the members that `self` watches, nearest first.
  std::vector<Uid> watched_by(Uid self, std::uint32_t watchers_max) const;
  // The watchers of `subject`, nearest first.
  std::vector<Uid> watchers_of(Uid subject, std::uint32_t watchers_max) const;

 private:
  struct Place {
    std::uint64_t hash;  // a collision-free hash of the uid
    Uid uid;
    bool can_watch;
    bool is_watched;
  };

  // `rank_of` returns the index at which the uid is or would be inserted, and `stands_at` tells whether it is
  // there.
  std::size_t rank_of(Uid uid) const;
  bool stands_at(std::size_t rank, Uid uid) const;

  std::vector<Place> places_;  // sorted by hash
};

}  // namespace shoal::cluster
