#pragma once
// UnrecoveredEntities: the entities of a durable shard whose state could not be read or written. They are
// parked until another generation comes, and a shard with a state that only its log has writes no checkpoint.
//
// Owned by the shard and used only on its lane.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/ledgers/failure_budget.hpp"

namespace shoal::lanes {

// Adds the operator's next step to a reason.
std::string with_another_module(std::string_view why);

class UnrecoveredEntities {
 public:
  explicit UnrecoveredEntities(const ShardContext& context) : context_(context) {}

  void park(const Turn& turn, std::string_view id, std::string_view why);
  // Returns null if the entity is not parked here.
  const FailureBudget::Parked* find(std::string_view id) const {
    if (parked_.empty()) [[likely]]
      return nullptr;
    const auto found = parked_.find(std::string(id));
    return found == parked_.end() ? nullptr : &found->second;
  }
  const std::unordered_map<std::string, FailureBudget::Parked>& all() const { return parked_; }

  // Prevents checkpoints from completing, so that no part of the log is deleted.
  void keep_whole_log() { needs_whole_log_ = true; }
  // Does the same for a state that no checkpoint can hold, and logs an error once.
  void cannot_checkpoint(std::string_view id, std::string_view why);
  bool needs_whole_log() const { return needs_whole_log_; }

  void clear() {
    parked_.clear();
    needs_whole_log_ = false;
  }

 private:
  const ShardContext& context_;
  std::unordered_map<std::string, FailureBudget::Parked> parked_;
  bool needs_whole_log_ = false;
};

}  // namespace shoal::lanes
