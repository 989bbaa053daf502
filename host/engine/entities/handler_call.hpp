#pragma once
// These overloads find and call the handler for each cause of a turn: a message or Kafka record, the reply to
// an ask, or a ScheduledTurn.

#include <optional>

#include "host/engine/entities/shard_context.hpp"
#include "host/engine/turns/scheduled_turn.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

inline std::optional<MessageNumber> number_of(const MessageBody& body) { return body.message; }
inline std::optional<MessageNumber> number_of(const AskReply&) { return std::nullopt; }
inline std::optional<MessageNumber> number_of(const ScheduledTurn&) { return std::nullopt; }

// Returns null if the generation has a handler, or else what it lacks.
[[gnu::always_inline]] inline const char* missing_handler(const modules::EntityType& type,
                                                          const MessageBody& body) {
  return body.index_in(type) == modules::MessageType::no_index ? "such message" : nullptr;
}
inline const char* missing_handler(const modules::EntityType& type, const AskReply&) {
  return type.behaviour.takes_replies() ? nullptr : "on_reply";
}
inline const char* missing_handler(const modules::EntityType& type, const ScheduledTurn& scheduled) {
  switch (scheduled.phase) {
    case SHOAL_PHASE_TIMER:
      return type.behaviour.takes_timers() ? nullptr : "on_timer";
    case SHOAL_PHASE_RECEIVE_TIMEOUT:
      return type.behaviour.takes_receive_timeouts() ? nullptr : "on_receive_timeout";
    case SHOAL_PHASE_REMINDER:
      return type.behaviour.takes_reminders() ? nullptr : "on_reminder";
    case SHOAL_PHASE_ALARM:
      return type.behaviour.takes_alarms() ? nullptr : "on_alarm";
    default:
      return nullptr;
  }
}

// UNDECODABLE would mean that the entity is unchanged, which only `receive` can promise.
constexpr shoal_status without_undecodable(shoal_status status) {
  return status == SHOAL_STATUS_UNDECODABLE ? shoal_status{SHOAL_STATUS_FAILED} : status;
}

// Requires: the generation has the handler.
[[gnu::always_inline]] inline shoal_status call_handler(const modules::EntityType& type, void* slot,
                                                        const shoal_turn* turn, const MessageBody& body) {
  return type.behaviour.receive(slot, turn, body.index_in(type), body.bytes);
}
inline shoal_status call_handler(const modules::EntityType& type, void* slot, const shoal_turn* turn,
                                 const AskReply& reply) {
  return without_undecodable(type.behaviour.on_reply(slot, turn, reply.reply, reply.continuation));
}
inline shoal_status call_handler(const modules::EntityType& type, void* slot, const shoal_turn* turn,
                                 const ScheduledTurn& scheduled) {
  const shoal_continuation continuation{scheduled.continuation_id, 0, to_bytes(scheduled.payload)};
  switch (scheduled.phase) {
    case SHOAL_PHASE_TIMER:
      return without_undecodable(type.behaviour.on_timer(slot, turn, to_bytes(scheduled.name), continuation));
    case SHOAL_PHASE_RECEIVE_TIMEOUT:
      return without_undecodable(type.behaviour.on_receive_timeout(slot, turn));
    case SHOAL_PHASE_REMINDER:
      return without_undecodable(
          type.behaviour.on_reminder(slot, turn, to_bytes(scheduled.name), continuation));
    case SHOAL_PHASE_ALARM:
      return without_undecodable(type.behaviour.on_alarm(slot, turn));
    default:
      return SHOAL_STATUS_OK;
  }
}

// Returns a function that calls the handler later. A reply or a ScheduledTurn has to outlive the function.
inline auto call_of(const MessageBody& body) {
  return [body](const modules::EntityType& type, void* slot, const shoal_turn* turn) {
    return call_handler(type, slot, turn, body);
  };
}
template <class Cause>
auto call_of(const Cause& cause) {
  return [&cause](const modules::EntityType& type, void* slot, const shoal_turn* turn) {
    return call_handler(type, slot, turn, cause);
  };
}

// Calls `visit` with the argument for the input's handler. Requires: the content is not an OwnCall.
template <class Visit>
auto visit_cause(const ShardContext& context, const Input& input, Visit&& visit) {
  if (const AskReply* reply = input.reply()) return visit(*reply);
  if (const ScheduledTurn* scheduled = input.scheduled()) return visit(*scheduled);
  return visit(context.body_of(input));
}

}  // namespace shoal::engine
