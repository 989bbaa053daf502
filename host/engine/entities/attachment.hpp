#pragma once
// An Attachment holds the optional data that the host keeps for one entity: timers, the receive timeout,
// queued messages, and the reason why the entity cannot run messages immediately. It is allocated on first
// use, outside the entity's slot (the memory that holds the entity's object), so most entities pay nothing
// for it. A turn is one run of an entity's code, such as the handling of one message.

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "host/engine/entities/timers/timer_queue.hpp"
#include "host/engine/turns/owned_input.hpp"
#include "journal/lane_store.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

enum class EntityMode : std::uint8_t {
  running,      // the entity runs messages immediately
  replaying,    // it runs its queued messages first; new messages queue behind them
  stopping,     // it is being sent its stop message; new messages wait until it is recreated
  backing_off,  // it has failed; the slot has no object until the back-off ends
  reloading,    // it has failed; its previous state is being read from the log
  rebuilding,   // like `reloading`, but with a partly replayed object that must not be observed
  returning,    // its state is being read from the state store
};

constexpr bool has_object(EntityMode mode) {
  return mode != EntityMode::backing_off && mode != EntityMode::reloading && mode != EntityMode::returning;
}
// Whether the entity's messages stay queued until it has stopped, or its state has been read.
constexpr bool holds_what_waits(EntityMode mode) {
  return mode == EntityMode::stopping || mode == EntityMode::reloading || mode == EntityMode::rebuilding ||
         mode == EntityMode::returning;
}

// A named timer of an entity.
struct EntityTimer {
  std::string name;
  std::chrono::milliseconds interval{0};  // 0 if the timer fires only once
  std::uint32_t continuation_id = 0;
  std::string payload;
  TimerId due;
  std::chrono::milliseconds delay{0};           // the delay as originally requested
  std::optional<std::int64_t> stored_due_ms{};  // in Unix time, if the shard's Reminders have the timer too
};

// Receives the entity's state for inspection. The callback is called once, on the lane.
using OnDescribed = std::function<void(Result<std::string>)>;

// The last turn (`on_stop`) of an entity that is stopping or passivating.
struct LastTurn {
  shoal_stop_reason reason;
};

// A turn that moves the entity to the generation (loaded module version) that its id is assigned to.
struct SwitchTurn {};
// A turn that only constructs a worker.
struct StartTurn {};
class Turn;
// An operator's edit. `object` is null if the slot has none. `run` returns whether it has applied the edit.
struct EditTurn {
  std::function<bool(Turn&, void* slot, const void* object)> run;
  std::function<void(const Turn&)> on_applied;  // [lane]
};

// An entity of a blocking type runs its turns in a thread pool. An OwnTurn is such a turn that waits for a
// thread, and that has a cause other than a queued message. An OwnedInput here is the reply to an ask.
using OwnTurn =
    std::variant<TimerQueue::Due, OwnedInput, OnDescribed, LastTurn, SwitchTurn, StartTurn, EditTurn>;

struct Attachment {
  EntityMode mode = EntityMode::running;
  std::vector<EntityTimer> timers;
  std::chrono::milliseconds receive_timeout{0};  // 0 if there is no receive timeout
  std::int64_t last_message_ns = 0;              // on the steady clock
  TimerId receive_timeout_due;
  TimerId mode_due;  // the timer that ends the mode `stopping` or `backing_off`
  // How often the first queued turn has been attempted in vain, and the timer that ends its back-off (see
  // TurnRetries).
  std::uint32_t retries = 0;
  TimerId retry_due;
  std::uint64_t retried_stamp = 0;  // the OwnedInput::stamp of that turn's input
  std::string failure;              // why the entity is reloading, or why its SwitchTurn failed
  // The state that was read from the state store, kept until the entity has an object. Revision 0 means that
  // the store had no state.
  journal::SharedState returned;
  bool stop_message_due = false;  // the entity is stopping and has not received its stop message yet
  bool in_pool = false;           // a turn is in the thread pool, which has exclusive use of the slot
  bool left = false;              // the turn in the pool was the last turn, and destroyed the object
  bool was_own = false;           // the latest turn came from `own`, so a queued message runs next
  bool is_switching = false;      // a SwitchTurn is queued or running
  // the reload is an attempt to read an unreadable state, and was not caused by a failed turn
  bool is_reread = false;
  bool holds_records = false;  // `held` could not run when the mailbox was last examined
  bool holds_tells = false;    // `held` has contained a reliable tell since it was last empty
  // The shard has deferred the queued messages, so the limit per entity does not apply until they have run.
  bool has_deferred = false;
  std::uint32_t stuck_in = 0;  // the `Generations::attempt` in which the entity's SwitchTurn failed
  std::list<OwnTurn> own;
  std::list<OwnedInput> stash;
  // The entity's mailbox.
  std::list<OwnedInput> waiting;
  std::size_t retained_bytes = 0;  // the total size of `stash` and `waiting`
  // The Kafka records that have reached the front of the mailbox while the entity's ordered asks were at
  // their limit, or the shard's circuit breaker was open. An open breaker also sets aside reliable tells.
  // They are older than their kind in `waiting`, and newer than those in `stash`.
  std::list<OwnedInput> held;

  // The queue whose first element runs next.
  std::list<OwnedInput>& next_queue() { return holds_records || held.empty() ? waiting : held; }
  bool has_held_tells() const { return holds_tells && !held.empty(); }
  bool has_queued() const { return !waiting.empty() || !held.empty(); }

  // Whether the attachment holds nothing. This is meaningful only for a running entity of a non-blocking
  // type.
  bool is_bare() const {
    return timers.empty() && receive_timeout.count() == 0 && stash.empty() && !has_queued() &&
           returned == nullptr;
  }
};

}  // namespace shoal::engine
