#pragma once
// BlockingTurn: one turn of a blocking entity, on its way to a pool thread and back to the entity's lane.
//
// It has one owner at a time: the lane, a queue, or a pool thread [blocking]. That thread touches the
// entity's slot and nothing else of the lane. The turn's outputs stay in its own buffers until the lane takes
// them. They are limited to 16 MiB of records, 16 MiB of messages and 1,000 asks.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/lanes/entities/attachment.hpp"
#include "host/lanes/entities/leave_rule.hpp"
#include "host/lanes/entities/state_transfer.hpp"
#include "host/lanes/messages/outbox.hpp"
#include "host/lanes/messages/outgoing_messages.hpp"
#include "host/lanes/telemetry/turn_watch.hpp"
#include "host/lanes/turns/catalogue.hpp"
#include "host/lanes/turns/retained.hpp"
#include "host/lanes/turns/turn.hpp"

namespace shoal::lanes {

class ReturnedTurns;

inline constexpr std::size_t blocking_records_bytes_max = 16 * 1024 * 1024;
inline constexpr std::size_t blocking_asks_max = 1'000;

// The outcome of the turn.
enum class BlockingEnd : std::uint8_t {
  ran,               // `status` is the behaviour's result
  construct_failed,  // there is no object in the slot
  too_late,          // not started: its message's deadline had passed
  not_begun,         // the host is stopping; its record is read again after the restart
  unhandled,         // not started: the generation has no handler for its message
};

// The call into the behaviour.
using BlockingCall = std::function<shoal_status(const modules::EntityType&, void* slot, const shoal_turn*)>;

// The entity's state as one JSON value.
Result<std::string> describe_slot(const modules::EntityType& type, const void* slot);

struct BlockingTurn {
  // `options` are those of the lane's own turn; the output buffers are replaced.
  explicit BlockingTurn(Turn::Options options);

  // Runs the turn on a pool thread, and shows it in `watch`. [blocking]
  void run(std::int64_t wall_clock_ns, std::int64_t steady_ns, TurnWatch& watch);

  // The turn's outputs, which the lane takes. Their memory is reused. They are declared before `turn`, which
  // points to both.
  Outbox records{blocking_records_bytes_max};
  OutgoingMessages outgoing;
  Turn turn;

  // Set by the lane, and read-only for the thread.
  ReturnedTurns* home = nullptr;
  std::shared_ptr<const Catalogue> catalogue;
  std::size_t lent_asks = 0;
  const modules::EntityType* type = nullptr;
  EntityRef entity;
  void* slot = nullptr;
  bool constructs = false;  // there is no object in the slot
  BlockingCall call;        // empty for a last turn, or a request for the state
  LeaveRule rule;
  shoal_stop_reason last_reason = 0;  // for a turn without `call`
  std::optional<Retained> retained;   // the message it runs
  std::int64_t deadline_ns = 0;       // of that message
  OnDescribed on_described;           // set if the turn only describes the state
  bool is_unhandled = false;          // the generation has no handler for `retained`
  TypedSlot switches_to;              // if it has a type, the turn only switches the entity to it
  WithoutState without_state = WithoutState::fail;

  // Set by the thread.
  BlockingEnd end = BlockingEnd::ran;
  shoal_status status = SHOAL_STATUS_OK;
  bool left = false;  // the object has had its last turn, and is destroyed
  std::optional<Result<std::string>> description;
  std::string switch_failure;  // empty: the entity has switched
  std::size_t effect_bytes = 0;

  // Resets the turn for reuse.
  void clear();

 private:
  void run_calls(std::int64_t steady_ns, TurnWatch& watch);
  void last_turn(shoal_stop_reason reason, TurnWatch& watch);
};

}  // namespace shoal::lanes
