#pragma once
// A TurnCapture copies what an operator sees of one turn of a watched entity: its cause, the state before and
// after it, and its effects. Every copy is bounded, and nothing is decoded (see watches.md).
//
// One thread at a time uses the object: the lane, or the pool thread that runs a blocking entity's handler.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/api/captured_turns.hpp"
#include "host/engine/counters/dead_letter_log.hpp"
#include "host/engine/turns/scheduled_turn.hpp"
#include "host/engine/turns/turn.hpp"

namespace shoal::engine {

class TurnCapture {
 public:
  // --- The cause
  void set_message(const Envelope& message, const std::optional<DeadLetterEntry::Sender>& sender);
  void set_record(const shoal_record& record);
  void set_body(std::string_view message, shoal_bytes body, std::optional<shoal_codec> codec);
  void set_reply(const AskReply& reply);
  void set_scheduled(const ScheduledTurn& scheduled);

  // Calls `handler`, which works on the object in `slot`, and returns its status. A second call, for a rerun,
  // replaces what the first has captured.
  shoal_status run(Turn& turn, const modules::EntityType& type, const void* slot,
                   const std::function<shoal_status()>& handler);

  // --- The outcome
  // `status` is final: it includes the result of logging the turn.
  void set_outcome(const Turn& turn, shoal_status status);
  // For input that has become a dead letter without reaching a handler.
  void set_refusal(DeadLetterReason reason, std::string_view detail, std::int64_t unix_ns);
  // For an operator's edit, which calls no handler. `row` is empty for the state. The values are JSON or
  // empty.
  void set_edit(const Turn& turn, std::string_view row, std::string_view before, std::string_view after);

  std::uint64_t watch = 0;
  bool is_state_too_large = false;
  std::int64_t cpu_ns = 0;  // the cost of capturing, without the handler
  // Only the stop message and `on_stop` have none of the causes above.
  management::CapturedTurn captured{.shown = {.kind = "stop"}};

 private:
  std::optional<std::string> describe(const modules::EntityType& type, const void* slot);
  void discard_results();
  bool admits_effect();
  void add(management::TurnEffect effect, management::CapturedBody body = {});
  void add_logged(const DurableTurn& durable, const modules::EntityType& type);
  void add_sent(const Turn& turn, const Turn::Mark& from);
  void add_changes(const EntityChanges& changes);

  std::size_t omitted_effects_ = 0;
  bool is_last_ = false;  // the handler is `on_stop`
};

}  // namespace shoal::engine
