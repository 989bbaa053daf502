#pragma once
// ShardLists holds the work lists of one lane. There is one list for each kind of work, with the shards that
// have such work pending. Only that lane uses the object.

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::engine {

class Shard;

enum class ShardList : std::uint8_t {
  over_limit,  // the shard may have more active entities than its limit
  to_reload,   // the shard may need to reload entities from its log
  // The shard has passivated states that must be stamped with a log sequence number once the current batch
  // has appended its log records (see StoredStates::stamp).
  to_stamp,
  to_fetch,            // the shard needs states from the state store
  resending,           // some of the shard's outputs are unacknowledged
  acknowledging,       // the shard has received tells since the last commit, and must acknowledge them
  acknowledging_kept,  // the shard has no log, and must acknowledge tells
  forwarded_to,        // the shard has forwarded records in its queues
  leaving,             // the shard wants to release its log, but cannot yet
  deferring,           // the shard has deferred turns (see CrashGuard)
  replying,            // the shard has replies to ordered asks that are next in their order
  checkpointing,       // the shard had a checkpoint under way at the last tick
  to_claim,            // the shard will try again to take ownership of its log
};

inline constexpr std::size_t shard_list_count = static_cast<std::size_t>(ShardList::to_claim) + 1;

class ShardLists {
 public:
  void add(ShardList list, Shard& shard) { (*this)[list].push_back(&shard); }
  std::vector<Shard*>& operator[](ShardList list) { return lists_[static_cast<std::size_t>(list)]; }
  const auto& all() const { return lists_; }
  // Empties the list, and returns its shards.
  std::vector<Shard*> take(ShardList list) { return std::exchange((*this)[list], {}); }
  // Removes the shard from every list.
  void remove(const Shard& shard) {
    for (auto& list : lists_) std::erase(list, &shard);
  }

 private:
  std::array<std::vector<Shard*>, shard_list_count> lists_;
};

}  // namespace shoal::engine
