#pragma once
// DueTurns: the turns that a tick begins: reminders, remembered entities that are to run again, and last
// turns of entities that are idle. Each call does a bounded part, and shares it among the shards, so that
// none waits for ever behind another one.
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
  // Starts as many as their types allow in a tick. A message makes its entity run sooner.
  void start_remembered();
  // Passivates entities that have been idle for too long, or were chosen for want of memory.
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
      start_credits_;  // what this lane may still start, in parts of a tick's share
};

}  // namespace shoal::lanes
