#pragma once
// EntityReloads: the durable entities whose turn has failed, and for which the log is read again.
//
//   add ─► is_due ─► start ─► (the log is read) ─► finish
//
// Owned by the shard and used only on its lane. An entity that fails during a reading waits for the next one.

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
  // Puts the shard into the list `to_reload`, if entities wait for a reading.
  void enlist() const {
    if (!to_reload_.empty()) context_.enlist(ShardList::to_reload);
  }
  // Whether a reading may start. The store first gets the states that the last one has held back.
  bool is_due() const;
  // The log is about to be read for the entities that wait.
  void start();
  // The reading at hand is for this entity.
  bool includes(std::string_view id) const { return reloading_.contains(std::string(id)); }
  // The log has been read: calls `reloaded` with the id of each entity of the reading.
  void finish(const std::function<void(const std::string&)>& reloaded);

  // Readings that have ended; and those with the ones that are under way or waited for.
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
  std::uint64_t puts_ = 0;  // of the states, when the last reading ended
};

}  // namespace shoal::lanes
