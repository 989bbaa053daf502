#include "host/features/backup/erasures.hpp"

#include <span>
#include <type_traits>
#include <variant>

namespace shoal::backup {

void Erasures::note(const journal::Record& record) {
  constexpr std::size_t node_bytes = 80;
  for (const std::string_view id : journal::erased_by(record.body)) {
    if (last_.insert_or_assign(std::string(id), record.header.sequence).second)
      bytes_ += node_bytes + id.size();
  }
}

journal::RecordBody Erasures::scrubbed(const journal::Record& record) {
  const auto is_erased = [&](std::string_view id) {
    const auto erasure = last_.find(id);
    return erasure != last_.end() && record.header.sequence < erasure->second;
  };
  const auto scrub = [&]<class Item>(std::span<const Item>& items, std::vector<Item>& rest) {
    rest.assign(items.begin(), items.end());
    std::erase_if(rest, [&](const Item& item) {
      if constexpr (std::is_same_v<Item, journal::Reminder>) {
        if (item.due_ms == journal::request_key) return false;
      }
      return is_erased(item.entity);
    });
    items = rest;
  };
  journal::RecordBody body = record.body;
  if (auto* turn = std::get_if<journal::TurnRecord>(&body)) {
    if (is_erased(turn->entity)) *turn = {turn->entity, 0, turn->state_version, {}, turn->effects};
    scrub(turn->effects.reminders, reminders_);
  } else if (auto* states = std::get_if<journal::States>(&body)) {
    scrub(states->entities, states_);
    scrub(states->effects.reminders, reminders_);
  } else if (auto* part = std::get_if<journal::CheckpointPart>(&body)) {
    scrub(part->reminders, reminders_);
  } else if (auto* times = std::get_if<journal::ChangeTimes>(&body)) {
    scrub(times->entities, change_times_);
  } else if (const auto* snapshot = std::get_if<journal::Snapshot>(&body)) {
    if (is_erased(snapshot->state.entity)) return journal::Renew{};  // keeps the numbering
  }
  return body;
}

}  // namespace shoal::backup
