#pragma once
// ReadyRun: turns whose wait is over: timers that are due, and records and messages that have waited for
// their entities. Each call runs a bounded number, and gives false where there was nothing to do.
//
// Owned and used by one lane.

#include "host/lanes/run/message_run.hpp"
#include "host/lanes/run/record_run.hpp"

namespace shoal::lanes {

class ReadyRun {
 public:
  ReadyRun(LaneContext& ctx, Outflow& outflow, RecordRun& records, MessageRun& messages)
      : ctx_(ctx), outflow_(outflow), records_(records), messages_(messages) {}

  // Timers of entities, and deadlines of asks.
  bool run_timers();
  // Runs what was unstashed, came while its entity restarted, or was left by an incarnation that has ended.
  // Before, entities beyond their shard's limit leave memory.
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
