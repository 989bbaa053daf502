#pragma once
// DeadLetterReason says why a Kafka record or a message became a dead letter. The names appear in the headers
// of dead-letter records.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace shoal::engine {

enum class DeadLetterReason : std::uint8_t {
  none,              // not a dead letter
  refused_by_admit,  // the module's `admit` function rejected the record
  key_missing,       // the key is null or empty
  key_too_long,      // the key is longer than 1,024 bytes
  misplaced_key,     // the key hashes to another partition than the record came from
  null_value,        // the value is null, and the message does not accept null
  construct_failed,  // the entity's constructor failed
  undecodable,       // the body is not what the message's codec and type expect
  turn_failed,       // the entity's handler failed, and the entity is gone
  refused_by_turn,   // the entity's handler called dead_letter
  parked,            // the entity is suspended after too many failures
  not_active,        // the message has `only_if_active`, and the entity is not active
  deadline,          // the ask's deadline passed before the ask was handled
  overloaded,        // a queue on the message's way was full
  repeated,          // a request with the same id is in progress
  nobody_waits,      // the reply's ask has already ended
  no_shard,          // the shard is not open on its worker thread, or is closing
  shard_lost,        // the shard lost its log before the message could run
  crashed,           // a host has crashed while handling the record or message
  home_lost,         // the shard's host died, or was replaced without an orderly handover
  key_reused,        // the idempotency key was first used with another message or body
  unknown_message,   // the module version that runs the entity has no handler for the message
  suspended,         // the type runs no turns after repeated crashes
  unreadable,        // no loaded module can read the entity's state; only external calls fail for that
  skipped,           // it blocked other work, and an operator has skipped it
  late,              // its event time is below the watermark
  no_time,           // its source uses event time, but the record has none
};

inline constexpr std::size_t dead_letter_reasons = 27;

// Whether the dead letter is a sign of trouble, because neither the module nor the sender has asked for it.
constexpr bool is_unintended(DeadLetterReason reason) {
  return reason != DeadLetterReason::none && reason != DeadLetterReason::refused_by_admit &&
         reason != DeadLetterReason::refused_by_turn && reason != DeadLetterReason::not_active &&
         reason != DeadLetterReason::skipped;
}

// In a shard's log, an output name with this prefix stands for a dead-letter topic; no sink can have such a
// name. The prefix alone marks a dead letter that has no topic, and so stays in the log.
inline constexpr std::string_view dead_letters_prefix = "dead-letters:";

constexpr std::string_view name_of(DeadLetterReason reason) {
  switch (reason) {
    case DeadLetterReason::none:
      return "none";
    case DeadLetterReason::refused_by_admit:
      return "refused_by_admit";
    case DeadLetterReason::key_missing:
      return "key_missing";
    case DeadLetterReason::key_too_long:
      return "key_too_long";
    case DeadLetterReason::misplaced_key:
      return "misplaced_key";
    case DeadLetterReason::null_value:
      return "null_value";
    case DeadLetterReason::construct_failed:
      return "construct_failed";
    case DeadLetterReason::undecodable:
      return "undecodable";
    case DeadLetterReason::turn_failed:
      return "turn_failed";
    case DeadLetterReason::refused_by_turn:
      return "refused_by_turn";
    case DeadLetterReason::parked:
      return "parked";
    case DeadLetterReason::not_active:
      return "not_active";
    case DeadLetterReason::deadline:
      return "deadline";
    case DeadLetterReason::overloaded:
      return "overloaded";
    case DeadLetterReason::repeated:
      return "repeated";
    case DeadLetterReason::nobody_waits:
      return "nobody_waits";
    case DeadLetterReason::no_shard:
      return "no_shard";
    case DeadLetterReason::shard_lost:
      return "shard_lost";
    case DeadLetterReason::crashed:
      return "crashed";
    case DeadLetterReason::home_lost:
      return "home_lost";
    case DeadLetterReason::key_reused:
      return "key_reused";
    case DeadLetterReason::unknown_message:
      return "unknown_message";
    case DeadLetterReason::suspended:
      return "suspended";
    case DeadLetterReason::unreadable:
      return "unreadable";
    case DeadLetterReason::skipped:
      return "skipped";
    case DeadLetterReason::late:
      return "late";
    case DeadLetterReason::no_time:
      return "no_time";
  }
  return "unknown";
}

constexpr std::optional<DeadLetterReason> reason_named(std::string_view name) {
  for (std::uint8_t number = 0; number < dead_letter_reasons; ++number) {
    if (name_of(DeadLetterReason{number}) == name) return DeadLetterReason{number};
  }
  return std::nullopt;
}

}  // namespace shoal::engine
