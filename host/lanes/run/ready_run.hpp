#pragma once
// ReadyRun: runs the turns that have become ready: due timers, and records and messages that were queued at
// their entities. Each call runs a bounded number, and returns false if there was nothing to do.
//
// Owned and used by one lane.

#include "host/lanes/run/message_run.hpp"
#include "host/lanes/run/record_run.hpp"

namespace shoal::lanes {

class ReadyRun {
 public:
  ReadyRun(LaneContext& ctx, Outflow& outflow, RecordRun& records, MessageRun& messages)
      : ctx_(ctx), outflow_(outflow), records_(records), messages_(messages) {}

  // Runs entities' timers, and expires the deadlines of asks.
  bool run_timers();
  // Runs messages that were unstashed, arrived during a restart, or were left by an earlier incarnation. It
  // first evicts the entities beyond their shard's limit.
  bool run_ready();

 private:
  bool evict();
  void run_retained(Shard& shard, const EntityRef& ready, const Retained& retained);

  LaneContext& ctx_;
  Outflow& outflow_;
  RecordRun& records_;
  MessageRun& messages_;
};

}  // namespace shoal::lanes
