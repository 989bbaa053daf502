#pragma once
// DueTurns: the turns that a tick starts: reminders, starts of remembered entities, and last turns of idle
// entities. Each call does a bounded amount of work, and divides it among the shards so that none starves.
//
// Owned and used by one lane.

#include <cstdint>
#include <map>

#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

class DueTurns {
 public:
  DueTurns(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  void run_reminders();
  // Starts as many entities as their types allow per tick. A message starts its entity sooner.
  void start_remembered();
  // Passivates entities that have been idle for too long, or were chosen under memory pressure.
  void passivate_idle();
  // Sets the counters of reminders and of remembered entities.
  void show() const;

 private:
  void start_remembered(const LaneType& type);
  bool takes_turns(const Shard& shard) const {
    return shard.is_open() && !shard.is_blocked() && !ctx_.shards.durable(shard).is_closing;
  }

  LaneContext& ctx_;
  Outflow& outflow_;
  std::map<TypeNumber, std::uint64_t>
      start_credits_;  // this lane's remaining start budget, in fractions of a start
};

}  // namespace shoal::lanes
