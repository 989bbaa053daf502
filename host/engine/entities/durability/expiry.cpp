#include "host/engine/entities/durability/expiry.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace shoal::engine {

namespace {

constexpr std::size_t examined_per_erasure_max = 32;  // examining that many takes less time than an erasure

}  // namespace

void Expiry::step(Turn& turn, Sweep& sweep, std::size_t erasures_max) {
  ShardJournal& journal = *context_.journal;
  journal.flush();  // a staged change has no time yet
  std::optional<std::vector<std::string_view>> askers;
  std::vector<std::string> expired;
  LastChanges& changes = *journal.last_changes();
  sweep.count = std::min(sweep.count, changes.size());
  const std::size_t count = std::min(sweep.count, erasures_max * examined_per_erasure_max);
  sweep.count -= changes.sweep(sweep.before_ms, count, [&](std::string_view id) {
    if (is_in_use(id)) return true;
    if (!askers) askers = journal.asks().askers();
    if (!std::ranges::binary_search(*askers, id)) expired.emplace_back(id);
    return expired.size() < erasures_max;
  });
  for (const std::string& id : expired) {
    // If the outputs are full, the remaining entities wait for the next cycle.
    if (!journal.stage_erasure(turn, id, turn.abi()->now_ns)) break;
    const WatchedState watch = context_.watched_state(id);
    life_.erased(id);
    context_.memory->entity_expired();
    ++sweep.count;
  }
  journal.flush();
  turn.begin();  // it must not refer to the last id
}

// Waiting input may be about to change the entity. A parked or unreadable entity cannot change, however much
// input it gets, and the operator may need its state. An alarm stands for a result that is still owed.
bool Expiry::is_in_use(std::string_view id) const {
  Reminders& reminders = context_.journal->reminders();
  if (!reminders.are_alarms_dormant() && reminders.find(id, alarm_name)) return true;
  if (context_.journal->store().has_failed()) return true;
  if (unrecovered_.find(id) != nullptr || context_.guard().is_parked(id) ||
      context_.memory->failures.is_parked(id))
    return true;
  const Entity* entity = entities_.find(id, hash_of(id));
  const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  return attachment != nullptr &&
         (holds_what_waits(attachment->mode) || attachment->has_queued() || !attachment->stash.empty());
}

}  // namespace shoal::engine
