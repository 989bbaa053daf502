#include "host/engine/outputs/dead_letters.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <utility>

#include "host/engine/turns/prepared_record.hpp"
#include "host/engine/turns/turn_capture.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

static_assert(name_of(DeadLetterReason{dead_letter_reasons}) == "unknown",
              "dead_letter_reasons must equal the number of reasons");

namespace {

void count_reason(std::array<std::atomic<std::uint64_t>, dead_letter_reasons>& of, DeadLetterReason reason) {
  count(of[static_cast<std::size_t>(reason)]);
}

std::string_view shown(std::string_view name) { return name.empty() ? "?" : name; }

}  // namespace

std::string text_of(DeadLetterReason reason, std::string_view detail) {
  std::string text(name_of(reason));
  if (!detail.empty()) text.append(": ").append(detail);
  return text;
}

std::optional<std::string_view> framing_error(shoal_bytes value) {
  constexpr std::size_t framing_bytes = 5;  // a zero byte and a schema id
  if (value.size < framing_bytes || value.data[0] != 0) return std::nullopt;
  return "the value seems to have a schema registry's framing: set format = \"registry\" in the source";
}

namespace {

// A watch has captured such input in its turn.
bool has_reached_handler(DeadLetterReason reason) {
  using enum DeadLetterReason;
  return reason == turn_failed || reason == undecodable || reason == refused_by_turn;
}

// Returns the input's Kafka record, unless it is one that a reply has kept.
const shoal_record* own_record(const Input& input) {
  return input.reply() == nullptr ? input.record() : nullptr;
}

std::string log_line(const Input& input, const DeadLetters::Failure& failure) {
  if (const shoal_record* record = own_record(input)) {
    return fmt::format("source {}: dead letter: {}/{} offset {}", failure.source, to_view(record->topic),
                       record->partition, record->offset);
  }
  if (input.message() != nullptr)
    return fmt::format("dead letter: message {} to type {}", shown(failure.message), shown(failure.type));
  if (input.reply() != nullptr) return fmt::format("dead letter: a reply to type {}", failure.type);
  if (input.phase() == SHOAL_PHASE_ALARM)
    return fmt::format("an alarm of type {} failed, and will be retried", failure.type);
  return fmt::format("a timer, reminder or other scheduled turn of type {} failed", failure.type);
}

}  // namespace

void DeadLetters::add(const Input& input, const Failure& failure) {
  if (own_record(input) != nullptr) {
    count_reason(counters_.record_dead_letters_by_reason, failure.reason);
  } else {
    count_message(failure.reason);
  }
  if (input.phase() != SHOAL_PHASE_ALARM) count_for_type(failure.type, failure.reason);
  if (stores_next()) keep(entry_for(input, failure), failure.reason, failure.detail);
  if (options_.watches != nullptr && !options_.watches->empty()) show_to_watch(input, failure);
  if (lines_.admits())
    spdlog::warn("{}: {}", log_line(input, failure), text_of(failure.reason, failure.detail));
}

DeadLetterEntry DeadLetters::entry_for(const Input& input, const Failure& failure) const {
  DeadLetterEntry entry;
  entry.kind = DeadLetterKind::turn;
  entry.type = failure.type;
  if (const shoal_record* record = own_record(input)) {
    entry.kind = DeadLetterKind::record;
    entry.message = failure.message;
    entry.body_bytes = record->value.size;
    entry.position = {std::string(to_view(record->topic)), record->partition, record->offset};
  } else if (const Envelope* message = input.message()) {
    entry.kind = message->asker().is_set() ? DeadLetterKind::ask : DeadLetterKind::tell;
    entry.message = failure.message;
    entry.body_bytes = message->body().size;
    if (options_.sender_of) entry.sender = options_.sender_of(*message);
  } else if (const AskReply* reply = input.reply()) {
    entry.kind = DeadLetterKind::reply;
    entry.body_bytes = reply->continuation.payload.size;
  } else if (input.phase() == SHOAL_PHASE_ALARM) {
    entry.message = "(alarm)";
  } else {
    return entry;  // the id may have been in the entity, which a failed turn destroys
  }
  entry.id = input.entity_id.substr(0, SHOAL_ENTITY_ID_BYTES_MAX);
  return entry;
}

// Shows a dead letter to those who watch its receiver.
void DeadLetters::show_to_watch(const Input& input, const Failure& failure) const {
  const shoal_record* record = own_record(input);
  const Envelope* message = record == nullptr ? input.message() : nullptr;
  if (record == nullptr && message == nullptr && input.reply() == nullptr) return;
  const bool is_unconverted =
      record != nullptr && failure.has_format && !is_null(record->value) && is_null(record->body);
  if (has_reached_handler(failure.reason) && !is_unconverted) return;
  const auto capture =
      options_.watches->begin(failure.type, input.entity_id, message, options_.clock.steady_ns());
  if (!capture) return;
  if (record != nullptr) {
    capture->set_record(*record);
    capture->set_body(failure.message, message_body_of(*record), std::nullopt);
  } else if (message != nullptr) {
    capture->set_body(failure.message, message->body(), std::nullopt);
  } else {
    capture->set_reply(*input.reply());
  }
  capture->set_refusal(failure.reason, failure.detail, options_.clock.wall_ns());
  options_.watches->end(*capture);
}

void DeadLetters::add_late_reply(const Envelope& reply) {
  count_reason(counters_.message_dead_letters_by_reason, DeadLetterReason::nobody_waits);
  if (!stores_next()) return;
  DeadLetterEntry entry;
  entry.kind = DeadLetterKind::reply;
  entry.body_bytes = reply.body().size;
  keep(std::move(entry), DeadLetterReason::nobody_waits, "");
}

void DeadLetters::add_in_doubt(std::uint64_t tells, std::string_view how) {
  const std::string detail =
      fmt::format("{} tells {}: they may have run, and are not sent again", tells, how);
  count_message(DeadLetterReason::home_lost);
  if (stores_next()) {
    DeadLetterEntry entry;
    entry.kind = DeadLetterKind::tell;
    keep(std::move(entry), DeadLetterReason::home_lost, detail);
  }
  spdlog::warn("lane {}: {}", options_.lane.value, detail);
}

void DeadLetters::add_skipped(std::string_view type, DeadLetterEntry entry) {
  constexpr DeadLetterReason reason = DeadLetterReason::skipped;
  count_message(reason);
  count_for_type(type, reason);
  const std::string detail = entry.detail;
  if (stores_next()) keep(std::move(entry), reason, detail);
  if (lines_.admits()) spdlog::warn("dead letter: an output of type {}: {}", type, text_of(reason, detail));
}

void DeadLetters::show(DeadLetterEntry entry) const {
  if (options_.log != nullptr) options_.log->add(options_.lane, std::move(entry));
}

void DeadLetters::tick() {
  stored_since_tick_ = 0;
  if (const std::uint64_t more = lines_.take_suppressed(); more > 0)
    spdlog::warn("lane {}: {} more dead letters", options_.lane.value, more);
}

void DeadLetters::count_message(DeadLetterReason reason) {
  count(counters_.message_dead_letters);
  count_reason(counters_.message_dead_letters_by_reason, reason);
}

void DeadLetters::count_for_type(std::string_view type, DeadLetterReason reason) const {
  if (TypeCounters* counters = options_.counters_of ? options_.counters_of(type) : nullptr)
    count_reason(counters->dead_letters, reason);
}

bool DeadLetters::stores_next() {
  if (options_.log == nullptr) return false;
  if (stored_since_tick_++ < DeadLetterLog::entries_per_lane) return true;
  options_.log->skip();
  return false;
}

void DeadLetters::keep(DeadLetterEntry entry, DeadLetterReason reason, std::string_view detail) const {
  entry.reason = reason;
  entry.detail = detail.substr(0, DeadLetterLog::detail_bytes_max);
  entry.time_ms = options_.clock.wall_ns() / ns_per_ms;
  options_.log->add(options_.lane, std::move(entry));
}

}  // namespace shoal::engine
