#pragma once
// WatchRing: decides which members monitor which. Members are placed on a ring by a hash of their uids. Each
// is watched by the next `watchers_max` members that are neither unreachable nor on their way out. The number
// of watchers is thus bounded, all nodes compute the same result from the same table, and a failed watcher is
// replaced by the next one.
//
// Unreachable members are still watched, so that they learn of the suspicion and can refute it. Downed
// members are not.

#include <cstdint>
#include <vector>

#include "cluster/membership/member_table.hpp"

namespace shoal::cluster {

class WatchRing {
 public:
  // Must be called when this member was added, removed or changed.
  void update(const MemberTable& table, Uid uid);

  // Returns the members that `self` watches, nearest first.
  std::vector<Uid> watched_by(Uid self, std::uint32_t watchers_max) const;
  // The watchers of `subject`, nearest first.
  std::vector<Uid> watchers_of(Uid subject, std::uint32_t watchers_max) const;

 private:
  struct Place {
    std::uint64_t hash;  // of the uid; collision-free
    Uid uid;
    bool can_watch;
    bool is_watched;
  };

  // The index at which the uid is or would be inserted, and whether it is there.
  std::size_t rank_of(Uid uid) const;
  bool stands_at(std::size_t rank, Uid uid) const;

  std::vector<Place> places_;  // ascending hashes
};

}  // namespace shoal::cluster
