#include "host/engine/turns/durable_turn.hpp"

#include <algorithm>
#include <set>

#include "host/engine/turns/state_audit.hpp"
#include "journal/record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

std::int64_t signed_of(std::size_t number) { return static_cast<std::int64_t>(number); }

}  // namespace

std::string_view DurableTurn::emit_id(std::uint32_t index) {
  id_.assign(log_);
  for (const std::uint64_t number : {sequence_, std::uint64_t{emits_before_ + index}})
    id_.append("/").append(std::to_string(number));
  return id_;
}

shoal_status DurableTurn::persist(shoal_turn& turn, std::uint32_t index, shoal_bytes event) {
  if (!takes_events_ || slot_ == nullptr) return SHOAL_STATUS_UNSUPPORTED;
  const modules::Behaviour& behaviour = type_->behaviour;
  if (index >= behaviour.event_count()) return SHOAL_STATUS_INVALID_ARGUMENT;
  if (event.size > bytes_max_ - std::min(bytes_max_, bytes_.size())) return SHOAL_STATUS_TOO_LARGE;
  events_.push_back({index, bytes_.size(), event.size});
  bytes_.insert(bytes_.end(), event.data, event.data + event.size);
  const shoal_phase phase = turn.phase;
  if (audit_ != nullptr) audit_->check();
  turn.phase = SHOAL_PHASE_APPLY;
  const shoal_status status = behaviour.apply(slot_, index, type_->events[index].version, event);
  turn.phase = phase;
  if (audit_ != nullptr) audit_->accept();
  if (status == SHOAL_STATUS_OK) return status;
  has_failed_ = true;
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

void DurableTurn::set_alarm(std::string_view entity, std::int64_t time_ms) {
  const auto last = std::find_if(changes_.rbegin(), changes_.rend(),
                                 [](const Change& change) { return change.name_size == 0; });
  if (last == changes_.rend()) {
    const auto current = reminders_->find(entity, alarm_name);
    if (current && current->due_ms <= time_ms) return;
  } else if (last->due_ms != journal::reminder_cancelled) {
    last->due_ms = std::min(last->due_ms, time_ms);
    return;
  }
  change_reminder(entity, {alarm_name, time_ms, ""});
}

shoal_status DurableTurn::add_tell(std::size_t bytes) {
  if (message_bytes_ + bytes > bytes_max_) return SHOAL_STATUS_TOO_LARGE;
  if (record_ == nullptr && !has_kept_record_ &&
      windows_->bytes() + message_bytes_ + bytes > tell_overdraft_bytes_max)
    return SHOAL_STATUS_OVERLOADED;
  ++tells_;
  tell_bytes_ += bytes;
  message_bytes_ += bytes;
  return SHOAL_STATUS_OK;
}

void DurableTurn::restart() {
  audit_ = nullptr;
  rows_.undo();
  events_.clear();
  changes_.resize(fired_bytes_ == 0 ? 0 : 1);
  bytes_.resize(changes_.empty() ? 0 : changes_.front().name_size + changes_.front().content_size);
  reminder_bytes_ = fired_bytes_;
  tells_ = tell_bytes_ = message_bytes_ = 0;
  needs_record_ = has_failed_ = logs_state_ = false;
  slot_ = nullptr;
  if (ended_ask_ != 0) end_ask(ended_ask_);
}

// `bytes` is the size of a reminder's id, name and content.
bool DurableTurn::has_capacity(std::size_t bytes) const {
  return bytes_.size() + reminder_bytes_ + bytes + logged_row_bytes_beside <= bytes_max_;
}

// Only the last change of each reminder counts.
bool DurableTurn::exceeds_row_budget(std::string_view entity) const {
  if (!reminders_->is_over_budget()) return false;
  std::int64_t growth = rows_.growth();
  std::set<std::string_view> names;
  for (std::size_t index = changes_.size(); index > 0; --index) {
    const ReminderChange change = reminder(index - 1);
    if (!names.insert(change.name).second) continue;
    if (change.due_ms != journal::reminder_cancelled)
      growth += signed_of(reminder_bytes(entity, change.name, change.content.size()));
    if (const auto old = reminders_->find(entity, change.name))
      growth -= signed_of(reminder_bytes(entity, change.name, old->content.size()));
  }
  return growth > 0;
}

void DurableTurn::change_reminder(std::string_view entity, const ReminderChange& change) {
  changes_.push_back({bytes_.size(), change.name.size(), change.content.size(), change.due_ms});
  bytes_.insert(bytes_.end(), change.name.begin(), change.name.end());
  bytes_.insert(bytes_.end(), change.content.begin(), change.content.end());
  reminder_bytes_ += entity.size() + change.name.size() + change.content.size() + logged_row_bytes_beside;
}

}  // namespace shoal::engine
