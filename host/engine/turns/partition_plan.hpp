#pragma once
// A PartitionPlan tells a lane how to consume one Kafka partition. The SourceController creates the plans.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/counters/counters.hpp"
#include "host/engine/messages/outbox.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

struct PartitionPlan {
  // False if the partition's shard is on another host, or the start offset is not known yet.
  bool is_read_here() const { return counters->reading == Reading::here; }  // [any-thread]
  // Starts where a non-durable shard has stopped. If the type is durable now, its log is new, and not lost.
  void continue_at(Offset next) {
    start = next;
    start_if_added.reset();
    lost_reason.clear();
  }

  std::string topic;
  Partition partition;
  Offset start;
  // The dead-letter topic. With nullopt, dead letters are only counted and logged.
  std::optional<OutputIndex> dead_letters;
  std::shared_ptr<PartitionCounters> counters;
  bool is_named = true;  // false if the topic was matched by a pattern
  // This text matters only if the partition feeds a durable shard whose log has no offset for the partition.
  // If the text is empty, consuming then begins at `start`. Otherwise the partition is paused, and the text
  // is shown as the reason.
  std::string lost_reason = {};
  // These two flags are set when a lane releases the partition. They say whether the partition is stopped
  // until a restart, and whether its topic was recreated.
  bool is_stopped = false;
  bool is_topic_recreated = false;
  // Used in a cluster, and means that `start` is not valid. Consuming begins at the offset in the shard's
  // log. If the log has none, the lane asks the SourceController for a start offset.
  bool needs_start = false;
  // If set, this offset replaces `start` if the shard's log shows that the partition was added to the source.
  std::optional<Offset> start_if_added{};
  std::string offsets_name{};  // see config::Source
};

}  // namespace shoal::engine
