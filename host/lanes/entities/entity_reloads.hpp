#pragma once
// EntityReloads: the durable entities that are reloaded from the log after a failed turn.
//
//   add ─► is_due ─► start ─► (the log is read) ─► finish
//
// Owned by the shard and used only on its lane. An entity that fails during a reload waits for the next one.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_set>

#include "host/lanes/entities/inactive_states.hpp"
#include "host/lanes/entities/shard_context.hpp"

namespace shoal::lanes {

class EntityReloads {
 public:
  EntityReloads(const ShardContext& context, InactiveStates& states) : context_(context), states_(states) {}

  void add(std::string_view id);
  // Adds the shard to the list `to_reload` if entities are waiting for a reload.
  void enlist() const {
    if (!to_reload_.empty()) context_.enlist(ShardList::to_reload);
  }
  // Whether a reload may start. The states that the last one held back are written to the store first.
  bool is_due() const;
  // Called before the log is read for the waiting entities.
  void start();
  // Whether the current reload includes this entity.
  bool includes(std::string_view id) const { return reloading_.contains(std::string(id)); }
  // Ends the reload, and calls `reloaded` with the id of each of its entities.
  void finish(const std::function<void(const std::string&)>& reloaded);

  // The number of finished reloads. `wanted` adds the current and the pending one.
  std::uint64_t finished() const { return finished_; }
  std::uint64_t wanted() const {
    return finished_ + (reloading_.empty() ? 0 : 1) + (to_reload_.empty() ? 0 : 1);
  }

  void clear() {
    to_reload_.clear();
    reloading_.clear();
  }

 private:
  const ShardContext& context_;
  InactiveStates& states_;
  std::unordered_set<std::string> to_reload_;
  std::unordered_set<std::string> reloading_;
  std::uint64_t finished_ = 0;
  std::uint64_t puts_ = 0;  // StoredStates::puts when the last reload ended
};

}  // namespace shoal::lanes
