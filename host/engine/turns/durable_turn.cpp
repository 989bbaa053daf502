#include "host/engine/turns/durable_turn.hpp"

#include <algorithm>

#include "host/engine/shard_tables/stored_timers.hpp"
#include "host/engine/turns/state_audit.hpp"
#include "journal/record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

std::string_view DurableTurn::emit_id(std::uint32_t index) {
  id_.assign(numbering_.log);
  for (const std::uint64_t number : {numbering_.sequence, std::uint64_t{numbering_.emits_before + index}})
    id_.append("/").append(std::to_string(number));
  return id_;
}

shoal_status DurableTurn::persist(shoal_turn& turn, std::uint32_t index, shoal_bytes event) {
  if (attempt_.slot == nullptr) return SHOAL_STATUS_UNSUPPORTED;
  const modules::Behaviour& behaviour = attempt_.type->behaviour;
  if (index >= behaviour.event_count()) return SHOAL_STATUS_INVALID_ARGUMENT;
  if (event.size > bytes_max() - std::min(bytes_max(), bytes_.size())) return SHOAL_STATUS_TOO_LARGE;
  events_.push_back({index, bytes_.size(), event.size});
  bytes_.insert(bytes_.end(), event.data, event.data + event.size);
  const shoal_phase phase = turn.phase;
  if (attempt_.audit != nullptr) attempt_.audit->check();
  turn.phase = SHOAL_PHASE_APPLY;
  const shoal_status status =
      behaviour.apply(attempt_.slot, index, attempt_.type->events[index].version, event);
  turn.phase = phase;
  if (attempt_.audit != nullptr) attempt_.audit->accept();
  if (status == SHOAL_STATUS_OK) return status;
  attempt_.has_failed = true;
  bytes_.resize(events_.back().at);
  events_.pop_back();
  return SHOAL_STATUS_FAILED;
}

shoal_status DurableTurn::set_reminder(std::string_view entity, const shoal_reminder& reminder) {
  const std::string_view name = to_view(reminder.name);
  const std::size_t content_bytes = reminder_content_header_bytes + reminder.continuation.payload.size;
  if (!has_capacity(entity.size() + name.size() + content_bytes)) return SHOAL_STATUS_TOO_LARGE;
  content_.clear();
  append_content({reminder.interval_ms, reminder.continuation.id, to_view(reminder.continuation.payload)},
                 content_);
  change_reminder(entity, {name, reminder.due_ms, content_});
  return SHOAL_STATUS_OK;
}

shoal_status DurableTurn::cancel_reminder(std::string_view entity, std::string_view name) {
  if (!has_capacity(entity.size() + name.size())) return SHOAL_STATUS_TOO_LARGE;
  change_reminder(entity, {name, journal::reminder_cancelled, {}});
  return SHOAL_STATUS_OK;
}

shoal_status DurableTurn::set_timer(std::string_view entity, const shoal_timer& timer, std::int64_t due_ms) {
  const std::string name = reminder_of_timer(to_view(timer.name));
  return set_reminder(entity, {sizeof(shoal_reminder), 0, to_bytes(name), due_ms, 0, timer.continuation});
}

shoal_status DurableTurn::cancel_timer(std::string_view entity, std::string_view name) {
  const std::string stored = reminder_of_timer(name);
  const auto last = std::find_if(changes_.rbegin(), changes_.rend(), [&](const Change& change) {
    return view(change.at, change.name_size) == stored;
  });
  const bool exists = last == changes_.rend() ? context_.reminders->find(entity, stored).has_value()
                                              : last->due_ms != journal::reminder_cancelled;
  return exists ? cancel_reminder(entity, stored) : shoal_status{SHOAL_STATUS_OK};
}

void DurableTurn::cancel_timers(std::string_view entity) {
  const auto cancel = [&](const ReminderChange& reminder) {
    return is_stored_timer(reminder.name) && cancel_reminder(entity, reminder.name) == SHOAL_STATUS_OK;
  };
  context_.reminders->for_each_of(entity, cancel, stored_timer_prefix);
}

void DurableTurn::set_alarm(std::string_view entity, std::int64_t time_ms) {
  const auto last = std::find_if(changes_.rbegin(), changes_.rend(),
                                 [](const Change& change) { return change.name_size == 0; });
  if (last == changes_.rend()) {
    const auto current = context_.reminders->find(entity, alarm_name);
    if (current && current->due_ms <= time_ms) return;
  } else if (last->due_ms != journal::reminder_cancelled) {
    last->due_ms = std::min(last->due_ms, time_ms);
    return;
  }
  change_reminder(entity, {alarm_name, time_ms, ""});
}

shoal_status DurableTurn::add_tell(std::size_t bytes) {
  if (totals_.message_bytes + bytes > bytes_max()) return SHOAL_STATUS_TOO_LARGE;
  if (context_.record == nullptr && context_.tell_windows != nullptr &&
      context_.tell_windows->bytes() + totals_.message_bytes + bytes > tell_overdraft_bytes_max)
    return SHOAL_STATUS_OVERLOADED;
  ++totals_.tells;
  totals_.tell_bytes += bytes;
  totals_.message_bytes += bytes;
  return SHOAL_STATUS_OK;
}

void DurableTurn::restart() {
  attempt_ = {};
  discard_effects();
}

// `bytes` is the size of a reminder's id, name and content.
bool DurableTurn::has_capacity(std::size_t bytes) const {
  return bytes_.size() + totals_.reminder_bytes + bytes + logged_row_bytes_beside <= bytes_max();
}

void DurableTurn::change_reminder(std::string_view entity, const ReminderChange& change) {
  changes_.push_back({bytes_.size(), change.name.size(), change.content.size(), change.due_ms});
  bytes_.insert(bytes_.end(), change.name.begin(), change.name.end());
  bytes_.insert(bytes_.end(), change.content.begin(), change.content.end());
  totals_.reminder_bytes +=
      entity.size() + change.name.size() + change.content.size() + logged_row_bytes_beside;
}

}  // namespace shoal::engine
