#pragma once
// PartitionTime applies a source's rules of event time to one partition: it judges the records, and advances
// the watermark. See ../partition_watermarks.md. It reads no clock, and its LanePartition owns it. [lane]

#include <cstdint>
#include <memory>
#include <optional>

#include "host/engine/partitions/alignment_window.hpp"
#include "host/engine/partitions/idle_watch.hpp"
#include "host/engine/partitions/source_plan.hpp"
#include "host/engine/shard_tables/partition_watermark.hpp"

namespace shoal::engine {

class PartitionTime {
 public:
  struct Now {
    std::int64_t wall_ms = 0;
    std::int64_t shard_watermark_ms = -1;  // the input watermark, which a new partition may be behind
  };

  // `watermark` is shared with the shard's log. `counters` must outlive this object.
  PartitionTime(const SourcePlan& source, std::shared_ptr<PartitionWatermark> watermark,
                PartitionCounters& counters);

  // Sets the record's time, and advances the watermark. Call it for each consumed record, in order, even if
  // the record does not run. Requires: a time from the message has been read, if that was possible.
  void observe(shoal_record& record, const Now& now);
  // Counts the record that was observed last, and returns the reason if it is a dead letter.
  DeadLetterReason judge(shoal_record& record, const Now& now);
  // Advances the watermark as the next record will, if the record's timestamp says how. A join may keep that
  // record waiting for a long time. Requires: all records below `position` have been observed.
  void anticipate(Offset position, std::int64_t timestamp_ms, const Now& now) const;
  // Follows the latest probe. `finished` is the offset below which all records have finished, or nullopt
  // while the partition must hold its watermark. `lead_ms` is the newest watermark of the type's input.
  void advance_if_idle(std::optional<Offset> finished, std::int64_t lead_ms = -1);

  PartitionWatermark& watermark() const { return *watermark_; }
  const AlignmentWindow& alignment() const { return alignment_; }
  // Returns for how many consecutive calls the pipeline's watermark has not changed.
  std::uint32_t count_tick(std::int64_t pipeline_ms);

 private:
  config::SourceTime rules_;
  std::shared_ptr<PartitionWatermark> watermark_;
  PartitionCounters& counters_;
  AlignmentWindow alignment_;
  IdleWatch idle_;
  LeadWatch lead_;
  std::int64_t pipeline_ms_ = -1;
  std::uint32_t stalled_ticks_ = 0;
};

}  // namespace shoal::engine
