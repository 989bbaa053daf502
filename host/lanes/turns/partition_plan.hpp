#pragma once
// PartitionPlan: the control side's instructions for the lane that reads one partition of a source.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/lanes/messages/outbox.hpp"
#include "host/lanes/telemetry/counters.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

struct PartitionPlan {
  bool is_read_here() const { return counters->reading == Reading::here; }  // [any-thread]

  std::string topic;
  Partition partition;
  Offset start;
  std::optional<OutputIndex> dead_letters;  // none: dead letters are counted and logged only
  std::shared_ptr<PartitionCounters> counters;
  bool is_named = true;  // false: the topic was matched by a pattern
  // If not empty, the partition is held for this reason when its durable shard's log does not know it. If
  // empty, reading then begins at `start`.
  std::string lost_reason = {};
  std::vector<Offset> crashing{};  // ascending: records that become dead letters without a turn
  // For a partition that was released: whether it is stopped until a restart, and whether its topic was
  // recreated.
  bool is_stopped = false;
  bool is_topic_recreated = false;
  // In a cluster: `start` is not valid. Reading begins where the shard's log says; failing that, the lane
  // asks.
  bool needs_start = false;
};

}  // namespace shoal::lanes
