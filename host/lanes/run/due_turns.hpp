#pragma once
// DueTurns runs the entity work that is triggered by a lane's periodic tick: reminders (durable timers),
// starts of remembered entities, and the passivation of idle entities. Each call does a bounded amount of
// work, and divides the work among the shards so that no shard starves.
//
// One lane (worker thread) owns and uses the object.

#include <cstdint>
#include <map>

#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

class DueTurns {
 public:
  DueTurns(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  void run_reminders();
  // Starts as many remembered entities as their types' rate limits allow in one tick. An entity that receives
  // a message is started without waiting for this call.
  void start_remembered();
  // Passivates entities that have been idle for too long, or were chosen under memory pressure.
  void passivate_idle();
  // Updates the published counts of reminders and of remembered entities.
  void show() const;

 private:
  void start_remembered(const LaneType& type);
  bool takes_turns(const Shard& shard) const {
    return shard.is_open() && !shard.is_blocked() && !shard.is_paused() &&
           !ctx_.shards.durable(shard).is_closing;
  }

  LaneContext& ctx_;
  Outflow& outflow_;
  std::map<TypeNumber, std::uint64_t>
      start_credits_;  // this lane's remaining start budget for each type, in fractions of a start
};

}  // namespace shoal::lanes
