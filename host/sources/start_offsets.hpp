#pragma once
// StartOffsets determines where partitions start: at their committed offsets, at offsets from the
// configuration, or at offsets that a module stores. It also gives such a module the offsets at which
// partitions have ended. Functions without a thread tag are [sources].

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/sources/module_offsets.hpp"
#include "host/sources/partition_range.hpp"
#include "host/sources/source.hpp"

namespace shoal::sources {

class StartOffsets {
 public:
  StartOffsets(const SourceContext& ctx, ModuleOffsets& modules) : ctx_(ctx), module_offsets_(modules) {}

  // Returns the start policy of a partition.
  static config::Start start_of(const Source& source, const std::string& topic, Partition partition);
  // Returns a plan for each partition within `ranges` that the source is configured to read.
  Result<std::vector<engine::PartitionPlan>> plan_partitions(const Source& source,
                                                             const std::vector<PartitionRange>& ranges,
                                                             config::Start start);
  // Answers the lanes' requests in `source.awaiting_start`. `random` is the jitter for a retry.
  void give_starts(Source& source, std::uint64_t random);

  // These functions do nothing unless the source has a listener, or a module stores its offsets. The first
  // passes on the offsets of all partitions on this host, and the second that of a partition that has left.
  // [any-thread]
  void release(const Source& source);
  void release(const Source& source, const engine::PartitionEvent& left);

 private:
  // Where consuming a partition starts if the shard's own log has no offset for that partition.
  struct Beginning {
    Offset start;
    std::optional<Offset> committed;
    std::string lost_reason;  // see PartitionPlan::lost_reason
    bool is_reset = false;    // `committed` is not from a host, although the type is durable
    Offset floor{0};          // see LanePartition::floor
  };

  Result<ModuleOffsets::Starts> own_starts(const config::Source& source,
                                           const std::vector<kafka::TopicPartition>& partitions);
  Result<std::vector<Beginning>> beginnings(const Source& of, std::vector<kafka::TopicPartition> partitions,
                                            const ModuleOffsets::Starts& own, config::Start start) const;
  Result<void> search_starts(const Source& source);

  const SourceContext& ctx_;
  ModuleOffsets& module_offsets_;
};

}  // namespace shoal::sources
