#pragma once
// LaneSources: the sources that a lane reads, and which of their partitions feed which shard. Partitions come
// and go while the lane works.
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

  // Begins to read a source, or more partitions of one that is read. Requires: their shards are here.
  Result<void> open(SourcePlan plan);
  const Readers& readers() const { return readers_; }
  // Null where the source is not read here.
  SourceReader* find(SourceIndex source) const;
  // `visit` may give the partition back.
  void for_each_partition(const Shard& shard,
                          const std::function<void(SourceReader&, LanePartition&)>& visit) const;

  // The partitions of a durable shard are read from where its log says, whatever the group has.
  void align(const Shard& shard);
  // The partition that has asked for its start begins. Nothing follows where it has left since.
  void begin(const FoundStart& found);
  // The shard's log is empty, though records of its partitions have finished: its entities would answer, and
  // go on, from nothing. Each such partition is held by name, and the log notes nothing, so that the next
  // start finds the same.
  bool has_lost_log(const Shard& shard) const;
  // Records that the shard has taken finish no more. Requires: no batch of it is out.
  void forget_unfinished(const Shard& shard);

  // All that the shard has taken has finished, or never will.
  bool has_finished(const Shard& shard) const;
  // Commits what has finished of the shard, without waiting. True once the group has it.
  bool commit(const Shard& shard) const;
  // Gives the shard's partitions back: the plans begin where their reading goes on. Requires: no batch of it
  // is out.
  std::vector<SourcePlan> give_back(const Shard& shard);

  // All that was taken has finished, but for records that a failed partition could not finish, or that wait
  // for an entity, a reply or a tell: those are read again after the restart.
  bool is_drained() const;
  // The last commit of each source; it is waited for.
  void commit_last() const;
  // Ends the Kafka handles.
  void clear() { readers_.clear(); }

 private:
  Result<std::unique_ptr<kafka::PartitionReader>> make_consumer(const SourcePlan& plan);
  Result<SourceReader*> reader_of(SourcePlan plan);
  void align(SourceReader& reader, LanePartition& partition);

  LaneContext& ctx_;
  Readers readers_;
};

// The wait for a last commit: longer than a coordinator that has gone can delay it, shorter than a stop may
// take.
inline constexpr std::chrono::seconds last_commit_timeout{12};

}  // namespace shoal::lanes
