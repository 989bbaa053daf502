#pragma once
// ShardSet holds shard numbers that one lane updates at its ticks, and any thread may read.

#include <cstdint>
#include <mutex>
#include <utility>
#include <vector>

namespace shoal::engine {

class ShardSet {
 public:
  // Takes no lock unless the set changes. [lane]
  void publish(std::vector<std::uint32_t> shards) {
    if (shards == shards_) return;
    const std::lock_guard lock(mutex_);
    shards_ = std::move(shards);
  }
  std::vector<std::uint32_t> shards() const {
    const std::lock_guard lock(mutex_);
    return shards_;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::uint32_t> shards_;
};

}  // namespace shoal::engine
