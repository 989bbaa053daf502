#pragma once
// TurnTelemetry reports one call of a handler: to the meter of its message, and as a span if the turn is part
// of a sampled trace. [lane]

#include <cstdint>
#include <string_view>

#include "host/engine/entities/shard_context.hpp"
#include "host/engine/turns/scheduled_turn.hpp"

namespace shoal::engine {

// When a handler ran, on the steady clock.
struct HandlerTime {
  std::int64_t start_ns = 0;
  std::int64_t end_ns = 0;
};

class TurnTelemetry {
 public:
  // Requires: the turn has its entity, whose type has a handler for the cause.
  template <class Cause>
  [[gnu::always_inline]] TurnTelemetry(const ShardContext& context, const Turn& turn, const Cause& cause)
      : context_(context), named_(meter_of(*context.memory, turn, cause)) {}

  // Makes the turn a span if tracing is on and its trace is sampled. Returns whether it is one.
  [[gnu::always_inline]] static bool begin_span(const ShardContext& context, Turn& turn) {
    SpanQueue* spans = context.shared_state->spans;
    return spans != nullptr && begin_span(*spans, turn);
  }
  bool is_due(const Turn& turn) const { return named_.meter->is_due(turn.steady_now_ns()); }

  // Reports a call that is neither due to be timed nor a span.
  [[gnu::always_inline]] void end(const Turn& turn, shoal_status status) const {
    named_.meter->count_turn();
    if (status != SHOAL_STATUS_OK || turn.dead_lettered() || turn.replied_status() != SHOAL_STATUS_OK)
        [[unlikely]]
      named_.meter->count_failure();
  }
  void end(const Turn& turn, const Entity& entity, shoal_status status, HandlerTime time) const;

 private:
  using NamedMeter = TypeMemory::NamedMeter;

  [[gnu::always_inline]] static const NamedMeter& meter_of(TypeMemory& memory, const Turn& turn,
                                                           const MessageBody& body) {
    if (const NamedMeter* found = memory.find_meter(body.message)) [[likely]]
      return *found;
    return memory.add_meter(turn.entity().type->message(body.message).name);
  }
  static const NamedMeter& meter_of(TypeMemory& memory, const Turn&, const AskReply&);
  static const NamedMeter& meter_of(TypeMemory& memory, const Turn&, const ScheduledTurn& scheduled);
  static bool begin_span(SpanQueue& spans, Turn& turn);

  const ShardContext& context_;
  const NamedMeter& named_;
};

}  // namespace shoal::engine
