#pragma once
// PartitionPlan: one partition of a source, as the control side decided it for the lane that reads it.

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
  bool is_named = true;  // its topic is named by the source; false: a pattern has found it
  // Why nothing is read where the log of its durable shard does not know the partition; empty: it begins at
  // `start` then.
  std::string lost_reason = {};
  std::vector<Offset> crashing{};  // ascending: records that become dead letters without a turn
  // Of a partition that was given back: it stands still until a restart; its topic is another one than
  // before.
  bool is_stopped = false;
  bool is_topic_recreated = false;
  // In a cluster: `start` is void. The shard's log says where reading begins; else the lane asks for it.
  bool needs_start = false;
};

}  // namespace shoal::lanes
