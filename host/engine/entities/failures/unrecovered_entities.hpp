#pragma once
// UnrecoveredEntities tracks the entities of a durable shard whose state could not be read or written. The
// input of such an unreadable entity waits until another version of the module is loaded. While its state
// exists only in the log, the shard writes no checkpoint, because a checkpoint lets the older log be deleted.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "host/base/hash_index.hpp"
#include "host/engine/entities/failures/failure_budget.hpp"
#include "host/engine/entities/shard_context.hpp"

namespace shoal::engine {

// Returns the reason `why`, extended with advice on what the operator should do next.
std::string with_another_module(std::string_view why);

class UnrecoveredEntities {
 public:
  explicit UnrecoveredEntities(const ShardContext& context) : context_(context) {}

  void add(const Turn& turn, std::string_view id, std::string_view why);
  // Returns null if the entity is not unreadable.
  const FailureBudget::Parked* find(std::string_view id) const {
    if (unreadable_.empty()) [[likely]]
      return nullptr;
    const auto found = unreadable_.find(std::string(id));
    return found == unreadable_.end() ? nullptr : &found->second;
  }
  const std::unordered_map<std::string, FailureBudget::Parked>& all() const { return unreadable_; }
  // Calls `visit(tag, id)` for the unreadable entities in the range (see HashIndex::for_each).
  template <class Visit>
  void for_each_id(TagRange range, Visit&& visit) const {
    index_.for_each(range, [&](std::uint32_t tag, const std::string* id) { visit(tag, *id); });
  }

  // Prevents checkpoints from completing, so that no part of the log is deleted, because only the log has
  // this entity's state, whose revision is at least `revision`.
  void keep_whole_log(std::string_view id, std::uint64_t revision = 0);
  // Returns the highest revision that was passed to `keep_whole_log`, or 0.
  std::uint64_t logged_revision(std::string_view id) const;
  // Like `keep_whole_log`, for an entity whose state cannot be written to a checkpoint. Also logs an error
  // once.
  void cannot_checkpoint(std::string_view id, std::string_view why);
  bool needs_whole_log() const { return !only_in_log_.empty(); }
  // Returns the id of one such entity. Requires: `needs_whole_log()`.
  const std::string& checkpoint_blocker() const { return only_in_log_.begin()->first; }

  // Called for an erased or replaced entity, which is no longer unreadable and no longer needs the log.
  void forget(std::string_view id);
  void clear() {
    unreadable_.clear();
    index_ = {};
    only_in_log_.clear();
  }

 private:
  const ShardContext& context_;
  std::unordered_map<std::string, FailureBudget::Parked> unreadable_;
  HashIndex<const std::string*> index_;  // the keys of `unreadable_`
  std::unordered_map<std::string, std::uint64_t> only_in_log_;
};

}  // namespace shoal::engine
