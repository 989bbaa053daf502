#include "journal/store/store_sweeper.hpp"

namespace shoal::journal {

StoreSweeper::StoreSweeper(StateStore& store, std::span<const LogShard> found) : store_(store) {
  for (const LogShard shard : found) closed_[shard] = 0;
}

void StoreSweeper::opened(LogShard shard) {
  const std::lock_guard lock(mutex_);
  closed_.erase(shard);
}

void StoreSweeper::closed(LogShard shard) {
  const std::lock_guard lock(mutex_);
  closed_[shard] = sweeps_;
}

// The lock is held while a shard is dropped, so that a concurrent open never sees a partially dropped shard.
std::size_t StoreSweeper::sweep() {
  const std::lock_guard lock(mutex_);
  const std::size_t dropped = std::erase_if(closed_, [this](const auto& each) {
    return each.second < sweeps_ && store_.drop(each.first).has_value();
  });
  ++sweeps_;
  return dropped;
}

}  // namespace shoal::journal
