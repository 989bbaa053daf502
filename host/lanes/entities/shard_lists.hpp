#pragma once
// ShardLists: the shards of a lane for which something is left to do, by what that is. Used by one lane.

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::lanes {

class Shard;

enum class ShardList : std::uint8_t {
  over_limit,     // it may have more active entities than its limit
  to_reload,      // it may want its log to be read again
  to_stamp,       // it has states whose records the batch at hand will append
  to_fetch,       // it wants states from the store
  resending,      // nobody has acknowledged some of its outputs
  acknowledging,  // it got tells since the last commit
  leaving,        // it can't give its log back yet
  to_claim,       // it asks for its log again later
};

inline constexpr std::size_t shard_list_count = static_cast<std::size_t>(ShardList::to_claim) + 1;

class ShardLists {
 public:
  void add(ShardList list, Shard& shard) { (*this)[list].push_back(&shard); }
  std::vector<Shard*>& operator[](ShardList list) { return lists_[static_cast<std::size_t>(list)]; }
  // Takes all out.
  std::vector<Shard*> take(ShardList list) { return std::exchange((*this)[list], {}); }
  // Takes the shard out of every list.
  void remove(const Shard& shard) {
    for (auto& list : lists_) std::erase(list, &shard);
  }

 private:
  std::array<std::vector<Shard*>, shard_list_count> lists_;
};

}  // namespace shoal::lanes
