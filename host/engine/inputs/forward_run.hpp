#pragma once
// ForwardRun runs the Kafka records that other shards have forwarded to this lane's shards. Its gate delays
// each until the receiving shard has consumed the older records of its own partitions. See ../forwarding.md.
//
// One lane owns and uses the object.

#include <cstdint>
#include <optional>
#include <string>

#include "host/engine/inputs/record_run.hpp"
#include "host/engine/inputs/reliable_tells.hpp"

namespace shoal::engine {

class ForwardRun {
 public:
  ForwardRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources, const RecordRun& records,
             ReliableTells& tells)
      : ctx_(ctx), outflow_(outflow), sources_(sources), records_(records), tells_(tells) {}

  // Runs queued records for one time slice. Returns false if none could run.
  bool run();
  // Publishes the counters of forwarded records, and tells the senders whose records wait at a gate.
  void tick();

 private:
  using Queue = ForwardQueues::Queue;

  bool may_go_on() const {
    return !ctx_.slice.is_over() && !outflow_.must_release() && outflow_.messages().admit_records();
  }
  bool run(Shard& shard, Queue& queue);
  bool passes_gate(Shard& shard, Queue& queue, const shoal_record& record);
  std::int64_t find_gate(const Shard& shard) const;
  void report_gated(Shard& shard, Queue& queue);

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  const RecordRun& records_;
  ReliableTells& tells_;
  // The highest timestamp that passes the running shard's gate for records with these properties.
  std::optional<std::int64_t> gate_ms_;
  std::string source_;
  std::string topic_;
  bool is_future_ = false;
  bool is_ordered_ = false;  // the source promises the order of timestamps
};

}  // namespace shoal::engine
