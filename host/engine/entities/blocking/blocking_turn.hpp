#pragma once
// A BlockingTurn carries one turn of a blocking entity to a pool thread, and back to the entity's lane (its
// regular worker thread). A turn is one run of an entity's code, such as the handling of one message.
//
// The object has one owner at a time: the lane, a queue, or a pool thread. The pool thread touches
// the entity's slot (the memory that holds the entity's object) and nothing else that belongs to the lane.
// The turn's outputs stay in the turn's own buffers until the lane takes them. The outputs are limited to 16
// MiB of Kafka records, 16 MiB of messages and 1,000 asks.
//
// A batch is a BlockingTurn that carries one BlockingTurn, called an item, for each of its inputs.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/counters/turn_watch.hpp"
#include "host/engine/entities/attachment.hpp"
#include "host/engine/entities/leave_rule.hpp"
#include "host/engine/entities/replacement/state_transfer.hpp"
#include "host/engine/messages/outbox.hpp"
#include "host/engine/messages/outgoing_messages.hpp"
#include "host/engine/turns/catalogue.hpp"
#include "host/engine/turns/owned_input.hpp"
#include "host/engine/turns/turn.hpp"

namespace shoal::engine {

// Suffices for the largest state that a journal stores, whose JSON may be six times its 32 MiB.
inline constexpr std::size_t description_bytes_max = 256 * 1024 * 1024;

class ReturnedTurns;
class TurnCapture;

inline constexpr std::size_t blocking_records_bytes_max = 16 * 1024 * 1024;
inline constexpr std::size_t blocking_asks_max = 1'000;

// The outcome of the turn.
enum class BlockingEnd : std::uint8_t {
  ran,               // the turn ran, and `status` is the behaviour's result
  construct_failed,  // the constructor failed, so there is no object in the slot
  too_late,          // not started, because the message's deadline had passed
  not_begun,         // not started, because the host is stopping; the Kafka record is consumed again later
  unhandled,         // not started, because the entity's module version has no handler for the message
};

// The call into the behaviour.
using BlockingCall = std::function<shoal_status(const modules::EntityType&, void* slot, const shoal_turn*)>;

// Returns the entity's state as one JSON value.
Result<std::string> describe_slot(const modules::EntityType& type, const void* slot);

struct BlockingTurn {
  // `options` are those of the Turn that the lane itself uses, but this turn gets its own output buffers.
  explicit BlockingTurn(Turn::Options options);

  // Runs the turn on a pool thread. Other threads can observe the running turn through `watch`.
  void run(std::int64_t wall_clock_ns, std::int64_t steady_ns, TurnWatch& watch);

  // These two buffers hold the turn's outputs until the lane takes them, and are then reused. They are
  // declared before `turn`, which points to both.
  Outbox records{blocking_records_bytes_max};
  OutgoingMessages outgoing;
  Turn turn;

  // The lane sets the following members, and the pool thread only reads them.
  // `home` is the lane's queue to which the completed turn returns.
  ReturnedTurns* home = nullptr;
  std::shared_ptr<const Catalogue> catalogue;
  std::shared_ptr<const SinkNames> sinks;
  std::shared_ptr<const Replicas> replicas;  // keeps alive whatever the turn reads
  // How many asks the turn may make. They are reserved from the lane's limit until the turn returns.
  std::size_t lent_asks = 0;
  const modules::EntityType* type = nullptr;
  EntityRef entity;
  void* slot = nullptr;
  bool constructs = false;  // the slot has no object, so the turn constructs the entity first
  BlockingCall call;        // empty if the turn only runs `on_stop` or describes the state
  LeaveRule rule;
  shoal_stop_reason last_reason = 0;  // the stop reason of a last turn, or 0 to skip `on_stop`
  std::optional<OwnedInput> input;    // the message, reply or ScheduledTurn that the turn handles
  std::int64_t deadline_ns = 0;       // the deadline of that message
  OnDescribed on_described;           // set if the turn only describes the state
  EditTurn edit;                      // set if the turn only applies an edit
  bool is_unhandled = false;          // the entity's module version has no handler for `input`
  // If `switches_to.type` is set, the turn only moves the entity to that module version.
  TypedSlot switches_to;
  WithoutState without_state = WithoutState::fail;
  std::shared_ptr<TurnCapture> capture;  // set if the entity is watched; the pool thread fills it in
  // A batch's items, in which those of one entity are adjacent. They have an `input`, but no `call`.
  std::vector<std::unique_ptr<BlockingTurn>> items;
  shoal_bytes body{};  // that of an item's input

  // The pool thread sets the following members.
  BlockingEnd end = BlockingEnd::ran;
  shoal_status status = SHOAL_STATUS_OK;
  std::int64_t call_start_ns = 0;  // when `call` ran, on the steady clock
  std::int64_t call_end_ns = 0;
  bool left = false;       // the object has had its last turn, and is destroyed
  bool is_edited = false;  // `edit` has been applied
  std::optional<Result<std::string>> description;
  std::string switch_failure;  // empty if the entity has moved to the other module version
  // The size of the turn's outputs. A turn with large outputs is freed instead of reused.
  std::size_t effect_bytes = 0;

  // Whether the items of this batch return to their mailboxes. Requires: the batch has run.
  bool repeats_items() const {
    return status == SHOAL_STATUS_RETRY || (status != SHOAL_STATUS_OK && items.size() > 1);
  }
  // Resets the turn for reuse.
  void clear();

 private:
  void run_calls(std::int64_t steady_ns, TurnWatch& watch);
  void run_batch(std::int64_t wall_clock_ns, std::int64_t steady_ns);
  void last_turn(shoal_stop_reason reason, TurnWatch& watch);
};

}  // namespace shoal::engine
