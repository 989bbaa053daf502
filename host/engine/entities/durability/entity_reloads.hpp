#pragma once
// EntityReloads tracks the durable entities whose state must be reloaded from the shard's log because a
// handler failed. One reload reads the log once for all waiting entities. The calls are made in this order:
//
//   add ─► is_due ─► start ─► (the log is read) ─► finish
//
// An instance is owned by the shard and used only on the shard's lane. An entity that fails during a reload
// waits for the next reload.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_set>

#include "host/engine/entities/memory/inactive_states.hpp"
#include "host/engine/entities/shard_context.hpp"

namespace shoal::engine {

class EntityReloads {
 public:
  EntityReloads(const ShardContext& context, InactiveStates& states) : context_(context), states_(states) {}

  void add(std::string_view id);
  // Excludes an erased entity from the pending reload and from the one in progress, which both still finish.
  void cancel(std::string_view id);
  // Adds the shard to the lane's work list `to_reload` if entities are waiting for a reload.
  void enlist() const {
    if (is_pending_) context_.enlist(ShardList::to_reload);
  }
  // Whether a reload may start. During a reload, the entities' states are not written to the state store (the
  // local cache on disk). The next reload waits until those delayed writes have been issued.
  bool is_due() const;
  // Called before the log is read for the waiting entities. Returns where that read has to start.
  journal::ReadFrom start();
  // Whether the current reload includes this entity.
  bool includes(std::string_view id) const { return reloading_.contains(std::string(id)); }
  // Ends the reload, and calls `reloaded` with the id of each entity that the reload included.
  // `has_given_up`: the replay could not bring every entity up to date.
  void finish(bool has_given_up, const std::function<void(const std::string&)>& reloaded);

  // `finished` counts the finished reloads. `wanted` also counts the reload in progress and the pending
  // reload, if any.
  std::uint64_t finished() const { return finished_; }
  std::uint64_t wanted() const { return finished_ + (is_reading_ ? 1 : 0) + (is_pending_ ? 1 : 0); }

  void clear() {
    to_reload_.clear();
    reloading_.clear();
    is_pending_ = is_reading_ = false;
  }

 private:
  const ShardContext& context_;
  InactiveStates& states_;
  std::unordered_set<std::string> to_reload_;
  std::unordered_set<std::string> reloading_;
  bool is_pending_ = false;
  bool is_reading_ = false;
  bool reads_whole_log_ = false;
  std::uint64_t finished_ = 0;
  std::uint64_t puts_ = 0;  // the value of StoredStates::puts when the last reload ended
};

}  // namespace shoal::engine
