#include "host/engine/shard_tables/last_changes.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "host/engine/messages/entity_ref.hpp"
#include "journal/fields.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t change_time_bytes_beside = 12;  // the id's size and the time, in a log record
constexpr std::size_t change_times_dropped_at_once = 2'048;

}  // namespace

std::string_view LastChanges::Entry::id() const {
  return {sized_id.get() + sizeof(std::uint16_t), journal::load<std::uint16_t>(sized_id.get())};
}

void LastChanges::apply(const journal::RecordBody& body) {
  if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) {
    apply(turn->effects);
    if (!turn->events.empty()) {
      note(turn->entity, turn->effects.now_ms);
    } else if (starts_ == Starts::remembered && turn->effects.erased.empty()) {
      note(turn->entity, unknown_ms);
    }
  } else if (const auto* states = std::get_if<journal::States>(&body)) {
    apply(states->effects);
    for (const journal::StoredState& state : states->entities) note(state.entity, states->effects.now_ms);
  } else if (const auto* times = std::get_if<journal::ChangeTimes>(&body)) {
    for (const journal::ChangeTime& time : times->entities) note(time.entity, time.changed_ms);
  } else if (const auto* snapshot = std::get_if<journal::Snapshot>(&body)) {
    note(snapshot->state.entity, unknown_ms);
  } else if (const auto* part = std::get_if<journal::CheckpointPart>(&body)) {
    for (const journal::Reminder& reminder : part->reminders) {
      if (!reminder.is_of_request()) note(reminder.entity, unknown_ms);
    }
  } else if (const auto* started = std::get_if<journal::EntitiesStarted>(&body)) {
    for (const std::string_view id : started->entities) note(id, unknown_ms);
  }
}

// Erasures take effect before the rest of their record.
void LastChanges::apply(const journal::Effects& effects) {
  for (const std::string_view id : effects.erased) {
    if (const std::uint32_t position = find(id, hash_of(id)); position != Index::no_value) remove(position);
  }
  for (const journal::Reminder& reminder : effects.reminders) {
    if (!reminder.is_of_request()) note(reminder.entity, effects.now_ms);
  }
}

std::uint32_t LastChanges::find(std::string_view id, std::uint64_t hash) const {
  return index_.find(hash, [&](std::uint32_t position) { return entries_[position].id() == id; });
}

void LastChanges::note(std::string_view id, std::int64_t changed_ms) {
  const std::uint64_t hash = hash_of(id);
  if (const std::uint32_t position = find(id, hash); position != Index::no_value) {
    if (changed_ms != unknown_ms) entries_[position].changed_ms = changed_ms;
    return;
  }
  SHOAL_ASSERT(id.size() <= UINT16_MAX && entries_.size() < Index::no_value);
  index_.insert(hash, static_cast<std::uint32_t>(entries_.size()));
  Entry& entry = entries_.emplace_back();
  entry.sized_id.reset(static_cast<char*>(::operator new(sizeof(std::uint16_t) + id.size())));
  journal::store(entry.sized_id.get(), static_cast<std::uint16_t>(id.size()));
  std::ranges::copy(id, entry.sized_id.get() + sizeof(std::uint16_t));
  entry.changed_ms = changed_ms;
  id_bytes_ += id.size();
}

void LastChanges::remove(std::uint32_t position) {
  Entry& entry = entries_[position];
  const std::uint64_t hash = hash_of(entry.id());
  index_.erase(hash, position);
  index_.shrink(hash);
  id_bytes_ -= entry.id().size();
  if (const auto last = static_cast<std::uint32_t>(entries_.size() - 1); position != last) {
    entry = std::move(entries_.back());
    index_.at(hash_of(entry.id()), last) = position;
  }
  entries_.pop_back();
  unswept_ = std::min(unswept_, entries_.size());
  unwalked_ = std::min(unwalked_, entries_.size());
}

std::int64_t LastChanges::time_of(Entry& entry) const {
  if (entry.changed_ms == unknown_ms) entry.changed_ms = now_ms_;
  return entry.changed_ms;
}

std::size_t LastChanges::sweep(std::int64_t before_ms, std::size_t count,
                               const std::function<bool(std::string_view)>& visit) {
  count = std::min(count, entries_.size());
  std::size_t examined = 0;
  while (examined < count) {
    if (unswept_ == 0) unswept_ = entries_.size();
    Entry& entry = entries_[--unswept_];
    ++examined;
    const std::int64_t changed_ms = time_of(entry);
    if (changed_ms < before_ms && changed_ms != unknown_ms && !visit(entry.id())) break;
  }
  return examined;
}

std::vector<journal::ChangeTime> LastChanges::walk(std::size_t bytes) {
  std::vector<journal::ChangeTime> times;
  for (std::size_t walked = 0; walked < bytes && unwalked_ > 0;) {
    Entry& entry = entries_[--unwalked_];
    times.push_back({entry.id(), time_of(entry)});
    walked += entry.id().size() + change_time_bytes_beside;
  }
  return times;
}

bool LastChanges::write_checkpoint(const CheckpointWriter& writer) {
  const std::vector<journal::ChangeTime> times = walk(writer.step_bytes);
  if (!times.empty()) writer.append(journal::ChangeTimes{times});
  return !is_walking();
}

bool LastChanges::drop_some() {
  for (std::size_t dropped = 0; dropped < change_times_dropped_at_once && !entries_.empty(); ++dropped)
    remove(static_cast<std::uint32_t>(entries_.size() - 1));
  return entries_.empty();
}

}  // namespace shoal::engine
