#pragma once
// ForwardRun runs the Kafka records that have been forwarded to this lane's shards, in the order that
// ForwardMerge chooses. See ../forwarding.md.
//
// One lane owns and uses the object.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/engine/inputs/forward_merge.hpp"
#include "host/engine/inputs/reliable_tells.hpp"

namespace shoal::engine {

class ForwardRun {
 public:
  ForwardRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources, const RecordRun& records,
             ReliableTells& tells)
      : ctx_(ctx),
        outflow_(outflow),
        sources_(sources),
        tells_(tells),
        frontiers_(ctx, outflow, sources, records) {}

  // Runs queued records for one time slice, and sets how far the partitions may be read. Call it before the
  // lane takes records from them. Returns false if none could run.
  bool run();
  // Publishes the counters of forwarded records, and tells the senders why theirs wait.
  void tick();
  std::optional<std::int64_t> next_due_ns() const { return frontiers_.next_due_ns(); }

 private:
  using Pick = ForwardMerge::Pick;
  using Queue = ForwardQueues::Queue;

  bool may_go_on() const {
    return !ctx_.slice.is_over() && !outflow_.must_release() && outflow_.messages().admit_records();
  }
  bool run_queues();
  bool run(Shard& shard, std::span<const Pick> picks);
  void finish(Shard& shard, const Pick& pick, const ForwardedRecord& forwarded);
  void limit_reading();
  void note_waits(Shard& shard, bool repeats);
  std::string describe_wait(const Shard& shard, const Queue& queue) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  ReliableTells& tells_;
  LaneFrontiers frontiers_;
  ForwardMerge merge_{frontiers_};
  std::vector<const Shard*> limited_;  // a buffer of `limit_reading`
  std::int64_t notices_due_ns_ = 0;
};

}  // namespace shoal::engine
