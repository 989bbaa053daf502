#pragma once
// ShardLists: a lane's work lists: the shards with pending work, by kind of work. Used by one lane.

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::lanes {

class Shard;

enum class ShardList : std::uint8_t {
  over_limit,     // it may have more active entities than its limit
  to_reload,      // it may need to reload entities from its log
  to_stamp,       // it has states whose records the current batch will append
  to_fetch,       // it needs states from the store
  resending,      // some of its outputs are unacknowledged
  acknowledging,  // it has received tells since the last commit
  leaving,        // it can't release its log yet
  to_claim,       // it will retry the claim of its log
};

inline constexpr std::size_t shard_list_count = static_cast<std::size_t>(ShardList::to_claim) + 1;

class ShardLists {
 public:
  void add(ShardList list, Shard& shard) { (*this)[list].push_back(&shard); }
  std::vector<Shard*>& operator[](ShardList list) { return lists_[static_cast<std::size_t>(list)]; }
  // Empties the list, and returns its shards.
  std::vector<Shard*> take(ShardList list) { return std::exchange((*this)[list], {}); }
  // Removes the shard from every list.
  void remove(const Shard& shard) {
    for (auto& list : lists_) std::erase(list, &shard);
  }

 private:
  std::array<std::vector<Shard*>, shard_list_count> lists_;
};

}  // namespace shoal::lanes
