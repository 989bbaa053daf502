#pragma once
// WriteBack keeps the memory of a lane's durable shards and standbys a cache of the state store. It evicts
// rows and reminders when the host's budget for them runs out, frees large sets of stored ids, and advances
// light checkpoints. See shard_tables/rows.md.
//
// One lane owns and uses the object. Neither function may be called during a batch of messages.

#include <cstdint>
#include <memory>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/store_backlog.hpp"

namespace shoal::engine {

class WriteBack {
 public:
  WriteBack(LaneContext& ctx, StoreBacklog& backlog) : ctx_(ctx), backlog_(backlog) {}

  // Call it after each round of work. Returns false if it has nothing to do, or has to wait.
  bool run() { return (is_under_way_ || (budget_ != nullptr && budget_->excess() > 0)) && step(); }
  void tick();

 private:
  template <class Visit>
  void for_each_shard(const Visit& visit) const;
  void measure();
  void begin_light_checkpoints();
  bool step();

  LaneContext& ctx_;
  StoreBacklog& backlog_;
  std::shared_ptr<const RowBudget> budget_;  // null for no limit
  bool is_under_way_ = false;
  // See LightCheckpoint::SharedLog. As of the last full tick; 0 if no shard needs it.
  std::uint64_t shared_interval_bytes_ = 0;
};

}  // namespace shoal::engine
