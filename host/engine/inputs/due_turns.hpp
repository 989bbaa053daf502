#pragma once
// DueTurns runs the entity work that is triggered by a lane's periodic tick: reminders (durable timers),
// starts of workers and remembered entities, and the passivation of idle entities. Each call does a bounded
// amount of work, and divides the work among the shards so that no shard starves.
//
// One lane owns and uses the object.

#include <cstdint>
#include <map>
#include <vector>

#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

class DueTurns {
 public:
  DueTurns(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // Runs due reminders for one time slice, and returns false if there were none. Sets
  // ShardSharedState::are_reminders_due if some may be left.
  bool run_reminders();
  // Starts as many remembered entities as their types' rate limits allow in one tick. An entity that receives
  // a message is started without waiting for this call.
  void start_remembered();
  // Starts the worker of each open shard that lacks it, unless workers are held.
  void start_workers();
  // No worker starts without a message until each `hold_workers` has been followed by a `release_workers`.
  void hold_workers() { ++worker_holds_; }
  void release_workers() {
    --worker_holds_;
    ctx_.shared_state.are_workers_due = true;
  }
  // Passivates entities that have been idle for too long, or were chosen under memory pressure. Also frees
  // some rows and reminders of erased entities.
  void passivate_idle();
  // Updates the published counts of rows, reminders and remembered entities, and the failures of workers.
  void show() const;

 private:
  std::size_t run_reminders(Shard& shard, std::int64_t now_ms);
  void start_remembered(const LaneType& type);
  void start_worker(Shard& shard, std::string_view id);
  void publish_workers(const LaneType& type) const;
  static void publish_reordered(const LaneType& type);

  LaneContext& ctx_;
  Outflow& outflow_;
  journal::LogShard last_reminded_{};  // the next slice begins after this shard
  std::vector<Shard*> reminded_;       // a buffer of `run_reminders`
  std::uint32_t worker_holds_ = 0;
  std::map<TypeNumber, std::uint64_t>
      start_credits_;  // this lane's remaining start budget for each type, in fractions of a start
};

}  // namespace shoal::engine
