#pragma once
// Rumours is the queue of membership changes to gossip, least transmitted first. A rumour only names a
// member; the member's data is read from the table when the rumour is sent. After `tellings` transmissions, a
// rumour has reached every node with high probability:
//
//   tellings = ceil(tellings_factor · log10(members + 1))
//
// If more than `rumours_max` members have changed, all rumours are dropped, because comparing tables is then
// faster and cheaper.

#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::cluster {

std::uint32_t tellings_of(double tellings_factor, std::size_t members);

class Rumours {
 public:
  explicit Rumours(std::size_t rumours_max) : rumours_max_(rumours_max) {}

  // Queues a changed member, and resets its transmission count.
  void add(Uid uid);

  bool empty() const { return order_.empty(); }
  std::size_t size() const { return order_.size(); }

  // Calls `fits(uid)` for each rumour, least transmitted first, until `fits` returns false. Each accepted
  // rumour counts as transmitted, and is removed after `tellings` transmissions.
  template <class Fits>
  void tell(std::uint32_t tellings, Fits fits) {
    std::vector<Entry> told;
    for (auto next = order_.begin(); next != order_.end() && fits(std::get<Uid>(*next));) {
      told.push_back(*next);
      next = order_.erase(next);
    }
    for (const auto& [times, number, uid] : told) {
      if (times + 1 >= tellings) {
        numbers_.erase(uid);
      } else {
        order_.insert({times + 1, number, uid});
        numbers_[uid] = {times + 1, number};
      }
    }
  }

 private:
  using Entry = std::tuple<std::uint32_t, std::uint64_t, Uid>;  // transmissions, change number, member

  std::size_t rumours_max_;
  std::set<Entry> order_;
  std::map<Uid, std::pair<std::uint32_t, std::uint64_t>> numbers_;
  std::uint64_t last_number_ = 0;
};

}  // namespace shoal::cluster
