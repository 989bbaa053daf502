#include "host/engine/turns/turn_capture.hpp"

#include <fmt/core.h>

#include <chrono>
#include <ctime>
#include <utility>

#include "host/api/percent.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/modules/bounded_writer.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t captured_state_bytes_max = 256 * 1024;
constexpr std::size_t captured_body_bytes_max = 4 * 1024;
constexpr std::size_t captured_effects_max = 32;
constexpr const char* state_too_large_note = "changes are not shown: the state has exceeded 256 KiB as JSON";

// Unlike the steady clock, this does not charge a watch for the time in which its thread was preempted.
std::int64_t thread_cpu_ns() {
  timespec now{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return (std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec)).count();
}

std::string beginning_of(std::string_view bytes) {
  return std::string(bytes.substr(0, captured_body_bytes_max));
}

management::CapturedBody capture_body(std::string_view bytes, std::optional<shoal_codec> codec = {}) {
  return {beginning_of(bytes), bytes.size(), codec};
}

management::CapturedBody capture_row(const modules::EntityType& type, const RowChanges::Change& row) {
  if (type.behaviour.describes_rows() && row.value) {
    const modules::BoundedWriter json(captured_state_bytes_max);
    const shoal_row shown{to_bytes(row.key), to_bytes(*row.value)};
    if (type.behaviour.describe_row(shown, json.abi()) == SHOAL_STATUS_OK) return capture_body(json.text());
  }
  return capture_body(row.key, SHOAL_CODEC_BYTES);
}

std::string entity_address(std::string_view type, std::string_view id) {
  return fmt::format("{}/{}", type, management::percent_encode(id));
}

const char* reply_kind(shoal_status status) {
  return status == SHOAL_STATUS_OK || status == SHOAL_STATUS_NO_REPLY ? "reply" : "error_reply";
}

}  // namespace

void TurnCapture::set_message(const Envelope& message, const std::optional<DeadLetterEntry::Sender>& sender) {
  captured.shown.kind = message.asker().is_set() ? "ask" : "tell";
  if (message.is_external() && message.hops() == 0) captured.shown.sender = "client";
  if (sender) captured.shown.sender = entity_address(sender->type, sender->id);
}

void TurnCapture::set_record(const shoal_record& record) {
  captured.shown.kind = "record";
  captured.shown.record = {std::string(to_view(record.topic)), record.partition, record.offset};
}

void TurnCapture::set_body(std::string_view message, shoal_bytes body, std::optional<shoal_codec> codec) {
  captured.shown.name = message;
  captured.body = capture_body(to_view(body), codec);
}

void TurnCapture::set_reply(const AskReply& reply) {
  captured.shown.kind = reply_kind(reply.reply.status);
  captured.body = capture_body(to_view(reply.reply.body), reply.reply.codec);
}

void TurnCapture::set_scheduled(const ScheduledTurn& scheduled) {
  captured.shown.kind = scheduled.phase == SHOAL_PHASE_TIMER             ? "timer"
                        : scheduled.phase == SHOAL_PHASE_REMINDER        ? "reminder"
                        : scheduled.phase == SHOAL_PHASE_ALARM           ? "alarm"
                        : scheduled.phase == SHOAL_PHASE_RECEIVE_TIMEOUT ? "receive_timeout"
                                                                         : "start";
  captured.shown.name = scheduled.name;
}

// A turn's effects include those of the constructor. But `on_stop` may be nested in another turn, whose
// effects have been captured already.
shoal_status TurnCapture::run(Turn& turn, const modules::EntityType& type, const void* slot,
                              const std::function<shoal_status()>& handler) {
  cpu_ns -= thread_cpu_ns();
  discard_results();
  captured.shown.time_ms = turn.abi()->now_ns / ns_per_ms;
  is_last_ = turn.abi()->phase == SHOAL_PHASE_STOP;
  if (turn.letter() != nullptr && !is_last_) captured.shown.kind = "replay";
  std::optional<std::string> before = describe(type, slot);
  const Turn::Mark mark = turn.mark_now();
  cpu_ns += thread_cpu_ns();

  const std::int64_t start_ns = steady_ns();
  const shoal_status status = handler();
  captured.shown.duration_ns = steady_ns() - start_ns;
  if (status != SHOAL_STATUS_OK || (turn.durable() != nullptr && turn.durable()->has_failed())) return status;

  cpu_ns -= thread_cpu_ns();
  if (auto after = before ? describe(type, slot) : std::nullopt; after && after != before) {
    captured.before = std::move(*before);
    captured.after = std::move(*after);
  }
  if (turn.durable() != nullptr) add_logged(*turn.durable(), type);
  if (turn.sends()) add_sent(turn, is_last_ ? mark : turn.sending_from());
  if (turn.changed() && !is_last_) add_changes(turn.changes());
  if (omitted_effects_ > 0) captured.shown.notes.push_back(fmt::format("{} more effects", omitted_effects_));
  cpu_ns += thread_cpu_ns();
  return status;
}

void TurnCapture::set_outcome(const Turn& turn, shoal_status status) {
  using enum DeadLetterReason;
  if (status == SHOAL_STATUS_OK && (!turn.dead_lettered() || is_last_)) {
    captured.shown.outcome = "ok";
    return;
  }
  captured.shown.outcome = status == SHOAL_STATUS_OK            ? name_of(refused_by_turn)
                           : status == SHOAL_STATUS_RETRY       ? "retry"
                           : status == SHOAL_STATUS_UNDECODABLE ? name_of(undecodable)
                                                                : name_of(turn_failed);
  captured.shown.error = beginning_of(turn.error());
  if (status != SHOAL_STATUS_OK) discard_results();
}

void TurnCapture::set_refusal(DeadLetterReason reason, std::string_view detail, std::int64_t unix_ns) {
  captured.shown.time_ms = unix_ns / ns_per_ms;
  captured.shown.outcome = name_of(reason);
  captured.shown.error = beginning_of(detail);
}

void TurnCapture::set_edit(const Turn& turn, std::string_view row, std::string_view before,
                           std::string_view after) {
  captured.shown = {
      .time_ms = turn.abi()->now_ns / ns_per_ms, .kind = "set", .name = beginning_of(row), .outcome = "ok"};
  if (before.size() > captured_state_bytes_max || after.size() > captured_state_bytes_max) {
    captured.shown.notes.emplace_back(state_too_large_note);
    return;
  }
  captured.before = before;
  captured.after = after;
}

std::optional<std::string> TurnCapture::describe(const modules::EntityType& type, const void* slot) {
  if (slot == nullptr || !type.behaviour.describes()) return std::nullopt;
  if (!is_state_too_large) {
    const modules::BoundedWriter json(captured_state_bytes_max);
    const shoal_status status = type.behaviour.describe(slot, json.abi());
    if (status == SHOAL_STATUS_OK) return std::string(json.text());
    is_state_too_large = status == SHOAL_STATUS_TOO_LARGE;
  }
  captured.shown.notes.emplace_back(is_state_too_large
                                        ? state_too_large_note
                                        : "changes are not shown: the type's `describe` function failed");
  return std::nullopt;
}

void TurnCapture::discard_results() {
  captured.before = captured.after = std::string();
  captured.shown.effects.clear();
  captured.shown.notes.clear();
  captured.effect_bodies.clear();
  omitted_effects_ = 0;
}

bool TurnCapture::admits_effect() {
  if (captured.shown.effects.size() < captured_effects_max) return true;
  ++omitted_effects_;
  return false;
}

void TurnCapture::add(management::TurnEffect effect, management::CapturedBody body) {
  captured.shown.effects.push_back(std::move(effect));
  captured.effect_bodies.push_back(std::move(body));
}

void TurnCapture::add_logged(const DurableTurn& durable, const modules::EntityType& type) {
  for (const DurableTurn::Event& event : durable.events()) {
    if (admits_effect())
      add({"event", type.events.name_at(event.index)}, capture_body(durable.bytes_of(event)));
  }
  for (std::size_t index = 0; index < durable.rows().size(); ++index) {
    const RowChanges::Change row = durable.rows()[index];
    if (admits_effect())
      add({row.value ? "put_row" : "erase_row"},
          capture_row(type, {row.key, row.value ? row.value : durable.rows().earlier(index)}));
  }
  // The first change of a reminder's turn is the host's, which cancels or reschedules that reminder.
  for (std::size_t index = durable.has_fired_reminder() ? 1 : 0; index < durable.reminders(); ++index) {
    const ReminderChange change = durable.reminder(index);
    if (is_stored_timer(change.name) || !admits_effect()) continue;  // `add_changes` shows timers
    if (change.due_ms == journal::reminder_cancelled) {
      add({"cancel_reminder", std::string(change.name)});
    } else if (change.name == alarm_name) {
      add({.kind = "alarm", .event_time_ms = change.due_ms});
    } else {
      add({.kind = "reminder",
           .name = std::string(change.name),
           .delay_ms = change.due_ms - captured.shown.time_ms});
    }
  }
}

void TurnCapture::add_sent(const Turn& turn, const Turn::Mark& from) {
  const Turn::Options& to = turn.options();
  to.outbox->for_each(from.records, to.outbox->records_since(from.records), [&](const OutboxRecord& record) {
    if (record.output >= to.sinks->size() || !admits_effect()) return;
    add({.kind = "emit", .to = (*to.sinks)[record.output], .key = beginning_of(to_view(record.key))},
        capture_body(to_view(record.value)));
  });
  to.outgoing->for_each_since(from.outgoing, [&](const Envelope& sent) {
    if ((!sent.is_message() && sent.kind() != EnvelopeKind::reply) || !admits_effect()) return;
    management::CapturedBody body = capture_body(to_view(sent.body()), sent.codec());
    if (!sent.is_message()) return add({reply_kind(sent.status())}, std::move(body));
    const modules::KnownType& receiver = *to.catalogue->at(sent.type()).type;
    const modules::MessageType* message = receiver.find_any_message(sent.message());
    add({sent.kind() == EnvelopeKind::ask && sent.receipt() == Receipt::none ? "ask" : "tell",
         message == nullptr ? "" : message->name, entity_address(receiver.name, sent.id())},
        std::move(body));
  });
}

void TurnCapture::add_changes(const EntityChanges& changes) {
  for (const TimerChange& timer : changes.timers) {
    if (!admits_effect()) continue;
    if (timer.cancels) {
      add({"cancel_timer", timer.name});
    } else {
      add({.kind = "timer", .name = timer.name, .delay_ms = timer.delay.count()});
    }
  }
  if (changes.receive_timeout) add({.kind = "receive_timeout", .delay_ms = changes.receive_timeout->count()});
  if (changes.stash) add({"stash"});
  if (changes.unstash) add({"unstash"});
  if (changes.erase || changes.stop_reason != 0) add({changes.erase ? "erase" : "stop"});
}

}  // namespace shoal::engine
