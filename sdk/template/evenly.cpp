// An allocation strategy that gives each host the same number of shards per lane, with few moves.

#include <algorithm>
#include <utility>

#include "shoal/allocation.hpp"

struct Evenly {
  // The member's shards per lane if it had `more` shards: first for this type, then for all types.
  static auto load(const shoal::Allocation::Member& member, double more = 0) {
    return std::pair((member.shards() + more) / member.lanes(),
                     (static_cast<double>(member.all_shards()) + more) / member.lanes());
  }

  void plan(shoal::Allocation& allocation) const {
    const auto& members = allocation.members();
    const auto emptiest = [&] {
      return std::min_element(members.begin(), members.end(),
                              [](const auto& a, const auto& b) { return load(a, 1) < load(b, 1); });
    };
    for (const auto& shard : allocation.homeless()) allocation.move(shard, *emptiest(), "it had no home");
    while (true) {
      const auto from = std::max_element(members.begin(), members.end(), [](const auto& a, const auto& b) {
        return std::pair(!a.movable().empty(), load(a)) < std::pair(!b.movable().empty(), load(b));
      });
      const auto to = emptiest();
      if (from->movable().empty() || load(*to, 1) >= load(*from)) return;
      allocation.move(from->movable().back(), *to, "its host had more shards than others");
    }
  }
};

SHOAL_MODULE("evenly", "1.0.0", shoal::strategy<Evenly>("evenly"))
