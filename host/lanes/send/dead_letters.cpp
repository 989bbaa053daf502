#include "host/lanes/send/dead_letters.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <utility>

#include "host/lanes/turns/prepared_record.hpp"
#include "host/lanes/turns/turn_capture.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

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

}  // namespace

template <class SetCause>
void DeadLetters::show_to_watch(std::string_view type, std::string_view id, const Envelope* message,
                                DeadLetterReason reason, std::string_view detail,
                                const SetCause& set_cause) const {
  if (options_.watches == nullptr || options_.watches->empty()) return;
  const auto capture = options_.watches->begin(type, id, message, options_.clock.steady_ns());
  if (!capture) return;
  set_cause(*capture);
  capture->set_refusal(reason, detail, options_.clock.wall_ns());
  options_.watches->end(*capture);
}

void DeadLetters::add_record(const shoal_record& record, const Origin& origin, const Meant& meant,
                             DeadLetterReason reason, std::string_view detail) {
  count_reason(counters_.record_dead_letters_by_reason, reason);
  count_for_type(meant.type, reason);
  if (stores_next()) {
    DeadLetterEntry entry;
    entry.kind = DeadLetterKind::record;
    entry.type = meant.type;
    entry.id = meant.id.substr(0, SHOAL_ENTITY_ID_BYTES_MAX);
    entry.message = meant.message;
    entry.body_bytes = record.value.size;
    entry.position = {std::string(origin.topic), record.partition, record.offset};
    keep(std::move(entry), reason, detail);
  }
  const bool is_unconverted = origin.has_format && !is_null(record.value) && is_null(record.body);
  if (is_unconverted || !has_reached_handler(reason)) {
    show_to_watch(meant.type, meant.id, nullptr, reason, detail, [&](TurnCapture& capture) {
      capture.set_record(record);
      capture.set_body(meant.message, message_body_of(record), std::nullopt);
    });
  }
  if (lines_.admits()) {
    spdlog::warn("source {}: dead letter: {}/{} offset {}: {}", origin.source, origin.topic, record.partition,
                 record.offset, text_of(reason, detail));
  }
}

void DeadLetters::add_message(const Envelope& message, const Meant& meant, DeadLetterReason reason,
                              std::string_view detail) {
  count(counters_.message_dead_letters);
  count_reason(counters_.message_dead_letters_by_reason, reason);
  count_for_type(meant.type, reason);
  if (stores_next()) {
    DeadLetterEntry entry;
    entry.kind = message.asker().is_set() ? DeadLetterKind::ask : DeadLetterKind::tell;
    entry.type = meant.type;
    entry.id = message.id();
    entry.message = meant.message;
    entry.body_bytes = message.body().size;
    if (options_.sender_of) entry.sender = options_.sender_of(message);
    keep(std::move(entry), reason, detail);
  }
  if (!has_reached_handler(reason))
    show_to_watch(meant.type, message.id(), &message, reason, detail, [&](TurnCapture& capture) {
      capture.set_body(meant.message, message.body(), std::nullopt);
    });
  if (lines_.admits()) {
    spdlog::warn("dead letter: message {} to type {}: {}", shown(meant.message), shown(meant.type),
                 text_of(reason, detail));
  }
}

void DeadLetters::add_reply(const Envelope& reply) {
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
  count(counters_.message_dead_letters);
  count_reason(counters_.message_dead_letters_by_reason, DeadLetterReason::home_lost);
  if (stores_next()) {
    DeadLetterEntry entry;
    entry.kind = DeadLetterKind::tell;
    keep(std::move(entry), DeadLetterReason::home_lost, detail);
  }
  spdlog::warn("lane {}: {}", options_.lane.value, detail);
}

void DeadLetters::add_turn(std::string_view type, DeadLetterReason reason, std::string_view detail) {
  count(counters_.message_dead_letters);
  count_reason(counters_.message_dead_letters_by_reason, reason);
  count_for_type(type, reason);
  if (stores_next()) {
    DeadLetterEntry entry;
    entry.kind = DeadLetterKind::turn;
    entry.type = type;
    keep(std::move(entry), reason, detail);
  }
  if (lines_.admits())
    spdlog::warn("a timer, reminder or other scheduled turn of type {} failed: {}", type,
                 text_of(reason, detail));
}

void DeadLetters::add_alarm(std::string_view type, std::string_view id, DeadLetterReason reason,
                            std::string_view detail) {
  count(counters_.message_dead_letters);
  count_reason(counters_.message_dead_letters_by_reason, reason);
  if (stores_next()) {
    DeadLetterEntry entry;
    entry.kind = DeadLetterKind::turn;
    entry.type = type;
    entry.id = id;
    entry.message = "(alarm)";
    keep(std::move(entry), reason, detail);
  }
  if (lines_.admits())
    spdlog::warn("an alarm of type {} failed, and will be retried: {}", type, text_of(reason, detail));
}

void DeadLetters::add_failed_reply(std::string_view type, const AskReply& reply, DeadLetterReason reason,
                                   std::string_view detail) {
  count(counters_.message_dead_letters);
  count_reason(counters_.message_dead_letters_by_reason, reason);
  count_for_type(type, reason);
  if (stores_next()) {
    DeadLetterEntry entry;
    entry.kind = DeadLetterKind::reply;
    entry.type = type;
    entry.id = reply.asker_id;
    entry.body_bytes = reply.continuation.payload.size;
    keep(std::move(entry), reason, detail);
  }
  if (!has_reached_handler(reason))
    show_to_watch(type, reply.asker_id, nullptr, reason, detail,
                  [&](TurnCapture& capture) { capture.set_reply(reply); });
  if (lines_.admits()) spdlog::warn("dead letter: a reply to type {}: {}", type, text_of(reason, detail));
}

void DeadLetters::add_skipped(std::string_view type, DeadLetterEntry entry) {
  constexpr DeadLetterReason reason = DeadLetterReason::skipped;
  count(counters_.message_dead_letters);
  count_reason(counters_.message_dead_letters_by_reason, reason);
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

}  // namespace shoal::lanes
