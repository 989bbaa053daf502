#pragma once
// Attachment: an entity's optional data outside its slot, allocated on first use: timers, the receive
// timeout, queued messages, and the reason why it cannot run messages immediately. Most entities never have
// one, and pay nothing for it.

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <string>
#include <variant>
#include <vector>

#include "host/lanes/ledgers/timer_queue.hpp"
#include "host/lanes/turns/retained.hpp"
#include "journal/lane_store.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

enum class EntityMode : std::uint8_t {
  running,      // runs messages immediately
  replaying,    // runs its queued messages first; new ones queue behind them
  stopping,     // is getting its stop message; new messages wait for the next incarnation
  backing_off,  // has failed; the slot has no object until the back-off ends
  reloading,    // has failed; its previous state is being read from the log
  rebuilding,   // the same, with a partially replayed object that must not be observed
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
  std::chrono::milliseconds interval{0};  // 0: once
  std::uint32_t continuation_id = 0;
  std::string payload;
  TimerId due;
  std::chrono::milliseconds delay{0};  // as originally requested
};

// Receives the entity's state for inspection. Called once, on the lane.
using OnDescribed = std::function<void(Result<std::string>)>;

// The last turn of an entity that is stopping or passivating.
struct LastTurn {
  shoal_stop_reason reason;
};

// Switches the entity to the generation that its id belongs to.
struct SwitchTurn {};

// A turn of a blocking entity that is not caused by a queued message, and waits for a pool thread. A
// `Retained` here is a reply.
using OwnTurn = std::variant<TimerQueue::Due, Retained, OnDescribed, LastTurn, SwitchTurn>;

struct Attachment {
  EntityMode mode = EntityMode::running;
  std::vector<EntityTimer> timers;
  std::chrono::milliseconds receive_timeout{0};  // 0: none
  std::int64_t last_message_ns = 0;              // steady clock
  TimerId receive_timeout_due;
  TimerId mode_due;               // ends the stopping or the back-off
  std::string failure;            // why it is reloading, or why its switch on a pool thread failed
  journal::SharedState returned;  // its state from the store, until it has an object; revision 0: none
  bool stop_message_due = false;  // while stopping
  bool in_pool = false;           // a turn is in the pool, which has exclusive use of the slot
  bool left = false;              // that turn was the last one, and destroyed the object
  bool was_own = false;           // that turn came from `own`, so a message is next
  bool is_switching = false;      // a switch is queued or running
  bool is_retried = false;        // while reloading: it was parked, and no turn has failed
  std::uint32_t stuck_in = 0;     // the `Generations::attempt` in which its switch on a pool thread failed
  std::list<OwnTurn> own;
  std::list<Retained> stash;
  std::list<Retained> waiting;
  std::size_t retained_bytes = 0;  // of stash and waiting

  // Whether it holds nothing. Only meaningful for a running entity of a non-blocking type.
  bool is_bare() const {
    return timers.empty() && receive_timeout.count() == 0 && stash.empty() && waiting.empty() &&
           returned == nullptr;
  }
};

}  // namespace shoal::lanes
