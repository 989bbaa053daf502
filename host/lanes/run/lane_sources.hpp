#pragma once
// LaneSources: the sources that a lane reads, and which of their partitions feed which shard. Partitions are
// added and removed while the lane runs.
//
// Owned and used by one lane.

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/intake/source_reader.hpp"

namespace shoal::lanes {

class LaneSources {
 public:
  using Readers = std::vector<std::unique_ptr<SourceReader>>;

  explicit LaneSources(LaneContext& ctx) : ctx_(ctx) {}

  // Starts reading a source, or more partitions of an open one. Requires: their shards are here.
  Result<void> open(SourcePlan plan);
  const Readers& readers() const { return readers_; }
  // Returns null if the source is not read here.
  SourceReader* find(SourceIndex source) const;
  // `visit` may release the partition.
  void for_each_partition(const Shard& shard,
                          const std::function<void(SourceReader&, LanePartition&)>& visit) const;

  // Seeks a durable shard's partitions to the positions in its log, regardless of the group's offsets.
  void align(const Shard& shard);
  // Starts the partition that asked for its start offset. Has no effect if it has left since.
  void begin(const FoundStart& found);
  // Whether the shard's log is empty although records of its partitions have finished, so that its entities
  // would silently restart from an empty state. Each such partition is stopped with an error. Nothing is
  // written to the log, so the next start detects the same.
  bool has_lost_log(const Shard& shard) const;
  // Abandons the shard's in-flight records. Requires: none of its batches is running.
  void forget_unfinished(const Shard& shard);

  // Whether all of the shard's in-flight records have finished, or never will.
  bool has_finished(const Shard& shard) const;
  // Commits the offsets of the shard's finished records, without waiting. Returns true once they are
  // confirmed.
  bool commit(const Shard& shard) const;
  // Releases the shard's partitions, and returns plans that continue where they stopped.
  // Requires: none of its batches is running.
  std::vector<SourcePlan> give_back(const Shard& shard);

  // Whether all in-flight records have finished, except those of a failed partition and those that wait for
  // an entity, a reply or a tell. These are read again after the restart.
  bool is_drained() const;
  // Makes the final offset commit of each source, and waits for it.
  void commit_last() const;
  // Closes the Kafka consumers.
  void clear() { readers_.clear(); }

 private:
  Result<std::unique_ptr<kafka::PartitionReader>> make_consumer(const SourcePlan& plan);
  Result<SourceReader*> reader_of(SourcePlan plan);
  void align(SourceReader& reader, LanePartition& partition);

  LaneContext& ctx_;
  Readers readers_;
};

// The timeout of the final commit: longer than a group coordinator's failover, shorter than a shutdown may
// take.
inline constexpr std::chrono::seconds last_commit_timeout{12};

}  // namespace shoal::lanes
