#pragma once
// These structs pass between the SourceController and the lanes that consume a source: the controller's
// instructions, and the lanes' reports.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/partitions/preparation.hpp"
#include "host/engine/turns/partition_plan.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::journal {
class KafkaConnections;
}

namespace shoal::kafka {
class GroupAssignment;
}

namespace shoal::engine {

using SourceIndex = StrongId<struct SourceTag, std::uint32_t>;

// The SourceController's instructions for one lane's part of a source.
struct SourcePlan {
  SourceIndex source;
  std::string name;
  // The Kafka consumer group that stores the offsets.
  std::string group;
  // The entity type that receives the records, and the message as which each record is delivered.
  TypeNumber type;
  MessageNumber message;
  Preparation preparation{};
  config::SourceTime time{};
  bool commits = true;           // if false, no offsets are committed to the consumer group
  std::string commit_note;       // the metadata for the offset commits
  std::string last_commit_note;  // the metadata for the final offset commit
  config::MisplacedRecords misplaced = config::MisplacedRecords::hold;
  bool watches_order = false;    // see SourceOutline
  bool refuses_crashing = true;  // if false, a record that has crashed a host runs again
  bool is_held = false;          // if true, nothing is read before `resume`
  bool is_paused = false;        // an operator has paused the source
  bool follows_shards = false;   // the partitions move between hosts with their shards
  std::chrono::milliseconds commit_interval{1'000};
  // Offsets are recommitted at this interval even if unchanged, because Kafka deletes the offsets of a group
  // without members after `offsets.retention.minutes` without a commit.
  std::chrono::milliseconds commit_again_interval{std::chrono::hours(1)};
  // Offsets are committed before the interval is over once this many records have finished.
  std::uint64_t commit_records = 100'000;
  // A partition pauses when it has been read this many records ahead of its committable offset.
  std::uint64_t in_flight_records_max = 100'000;
  // A partition also pauses when this much memory waits for its entities, or for their receivers.
  std::size_t waiting_bytes_max = SIZE_MAX;
  // With event time, it also pauses when this many of its records are ahead of the pipeline's watermark.
  std::uint64_t ahead_records_max = 100'000;
  // The memory for the lane's prefetched records, and how many partitions are expected to share it.
  std::size_t prefetch_bytes_max = SIZE_MAX;
  std::size_t partitions_per_lane = 1;
  std::shared_ptr<journal::KafkaConnections> connections;  // updated by the lane's consumer; may be null
  // Null unless the host has joined the consumer group. A partition is then read only while it is assigned.
  std::shared_ptr<kafka::GroupAssignment> assignment;
  // The partitions to consume. For a source that is already open, these are only the new partitions.
  std::vector<PartitionPlan> partitions;
};

// What every lane knows of a source, even if it reads none of its partitions.
struct SourceOutline {
  bool operator==(const SourceOutline&) const = default;

  SourceIndex source;
  TypeNumber type;
  std::string name{};
  std::uint64_t definition = 0;                             // see TypePolicy::definition
  std::map<std::string, std::uint32_t> partition_counts{};  // by topic
  std::string offsets_name{};                               // see config::Source
  bool is_partial = false;                                  // the source reads only some partitions
  bool starts_at_end = false;                               // it has start = "latest"
  // All its partitions, on whichever host they are read.
  std::shared_ptr<const std::vector<PartitionPlan>> partitions =
      std::make_shared<std::vector<PartitionPlan>>();
  bool is_starting = false;        // it is held until its type, and the type's other sources, have opened
  bool expects_misplaced = false;  // it forwards, and its settings or its topics show that it will have to
  bool scatters_keys = false;      // a key's partition says nothing about its shard
  bool watches_order = false;      // OrderWatch follows its records
  // Overrides the plan's value, because the default of a join changes with the cluster's version.
  config::MisplacedRecords misplaced = config::MisplacedRecords::hold;
  config::SourceTime time{};
  // With event time, the steady time at which `partition_counts` were last known to be current.
  std::int64_t counted_ns = INT64_MAX;
};

// A health issue of a partition, which the lane reports to the SourceController. For example, the partition
// has stalled, or an operation on it keeps failing.
struct PartitionEvent {
  enum class Kind {
    stopped,  // reading has stopped until the operator has acted and the host is restarted
    blocked,  // reading has stopped for a rejected emit or a misplaced record; `unblocked` may follow
    unblocked,
    offset_gone,    // the next offset is not in the topic; a call of `resume_at` may follow
    topic_gone,     // the topic does not exist; `resume_at` or `reset_topic` follows when it exists again
    fetch_failed,   // a fetch has failed, and is retried
    commit_failed,  // an offset commit has failed, and is retried
    committed,      // an offset commit has succeeded after a `commit_failed`
    start_wanted,   // the partition arrived with its shard and needs a start offset; a `FoundStart` follows
    count_wanted,   // a watermark waits for a newer SourceOutline::counted_ns; only `source` is set
    // The partition left this host with its shard or in a rebalance, which clears its issues. `next` is the
    // offset that it had reached, or -1.
    left,
    lost,  // like `left`, but the consumer group has taken the partition without a final commit
  };
  Kind kind = Kind::stopped;
  SourceIndex source;
  std::string topic;
  Partition partition;
  Offset next;  // the next offset to read
  std::string reason;
  std::uint64_t assignment_id = 0;  // distinguishes this assignment of the partition from earlier ones
  bool is_misplaced = false;        // the partition has stopped before a misplaced record
  // If the partition lacks the last record that the shard's log has processed, that record's timestamp.
  std::optional<std::int64_t> missing_ms{};
};

// The SourceController's answer to `start_wanted`.
struct FoundStart {
  SourceIndex source;
  std::uint64_t assignment_id = 0;  // copied from the PartitionEvent that asked
  Offset start;
  std::string lost_reason = {};  // see PartitionPlan::lost_reason
  Offset floor{0};               // see LanePartition::floor
};

// Advice for the operator if Kafka returns a corrupt record.
inline constexpr std::string_view damaged_step =
    "make another replica the partition's leader, and restart the host; or, to skip the records of that "
    "batch, pause the source and move it past them with 'shoal source seek'";

// Receives an issue on the lane's thread. [lane]
using OnPartitionEvent = std::function<void(PartitionEvent)>;

}  // namespace shoal::engine
