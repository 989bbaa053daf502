#pragma once
// ShardFailures holds the reasons why durable shards of one lane are closed. A shard that is merely opening
// or closing has none. The lane writes, and any thread may read. It has one entry per shard at most.

#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "journal/ids.hpp"

namespace shoal::engine {

class ShardFailures {
 public:
  struct Summary {
    std::size_t count = 0;
    std::string example{};  // empty if the count is 0
  };

  // `reason` names the shard.
  void set(journal::LogShard shard, std::string reason) {
    const std::lock_guard lock(mutex_);
    reasons_.insert_or_assign(shard, std::move(reason));
  }
  void clear(journal::LogShard shard) {
    const std::lock_guard lock(mutex_);
    reasons_.erase(shard);
  }

  // Returns an empty string if the shard has not failed.
  std::string reason(journal::LogShard shard) const {
    const std::lock_guard lock(mutex_);
    const auto found = reasons_.find(shard);
    return found == reasons_.end() ? "" : found->second;
  }
  Summary summary() const {
    const std::lock_guard lock(mutex_);
    return {reasons_.size(), reasons_.empty() ? "" : reasons_.begin()->second};
  }

 private:
  mutable std::mutex mutex_;
  std::map<journal::LogShard, std::string> reasons_;
};

}  // namespace shoal::engine
