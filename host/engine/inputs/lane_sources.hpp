#pragma once
// LaneSources holds the sources that one lane consumes, and tracks which partitions feed which shard. A
// source is a set of Kafka topics that feeds an entity type. Partitions are added and removed while the lane
// runs.
//
// If the host has joined a source's consumer group, a partition is read only while the lane has both its
// shard and a claim from the group (see kafka::GroupAssignment).
//
// Only that lane, which owns the object, uses it.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/partitions/shard_joins.hpp"
#include "host/engine/partitions/source_reader.hpp"

namespace shoal::engine {

class LaneSources {
 public:
  using Readers = std::vector<std::unique_ptr<SourceReader>>;

  explicit LaneSources(LaneContext& ctx) : ctx_(ctx) {}

  // Starts consuming a source, or more partitions of an open source.
  // Requires: the partitions' shards are on this lane.
  Result<void> open(SourcePlan plan);
  // Adds or replaces a source's outline.
  void set_outline(SourceOutline outline);
  // Pauses the sources with these names, and resumes all others.
  void set_paused(const std::set<std::string>& names);
  bool is_paused(const std::string& name) const { return paused_.contains(name); }
  // Counts the started sources whose topics have too few partitions for the shard to read one.
  std::size_t sources_without_partition(const Shard& shard) const;
  // Counts the partitions that each of the type's shards has to read, on whichever host. All counts are 0
  // until each source of the type has started.
  std::vector<std::uint32_t> partition_counts(const LaneType& type) const;
  // Notes that the type has misplaced records.
  void note_forward(TypeNumber type) { version_ += forwarding_.insert(type).second ? 1 : 0; }
  bool has_forwarded(TypeNumber type) const { return forwarding_.contains(type); }
  // Increases whenever that changes, or an outline, a pause or the lane's set of partitions does.
  std::uint64_t version() const { return version_; }
  const std::map<SourceIndex, SourceOutline>& outlines() const { return outlines_; }
  const Readers& readers() const { return readers_; }
  ShardJoins& joins() { return joins_; }
  // Returns null if this lane does not consume the source.
  SourceReader* find(SourceIndex source) const;
  // `visit` may release the partition.
  void for_each_partition(const Shard& shard,
                          const std::function<void(SourceReader&, LanePartition&)>& visit) const;

  // Seeks a durable shard's partitions to the offsets in the shard's log, regardless of the consumer group's
  // offsets.
  void align(const Shard& shard);
  // Starts consuming a partition whose start offset has been looked up. Has no effect if the partition has
  // left this lane since the lookup was requested.
  void begin(const FoundStart& found);
  // Whether the shard's log is empty although Kafka records of its partitions have finished, so that the
  // shard's entities would silently restart from an empty state. Each such partition is stopped with an
  // error. Nothing is written to the log, so the next start detects the loss again.
  bool has_lost_log(const Shard& shard) const;
  // Abandons the shard's in-flight Kafka records. Requires: no batch of the shard's records is running.
  void forget_unfinished(const Shard& shard);

  // Claims the partitions that consumer groups have assigned, and releases those that they take away. A
  // revoked partition finishes its records and commits first. `busy` is the shard whose batch is running, or
  // null.
  void follow_groups(const Shard* busy);
  // Speeds up the drain of paused sources: their records that wait for ordered asks are left in Kafka. `busy`
  // is as above.
  void follow_pauses(const Shard* busy) const;

  // Whether each of the shard's in-flight Kafka records either has finished or never will.
  bool has_finished(const Shard& shard) const;
  // Commits the offsets of the shard's finished Kafka records, without waiting. Returns true once Kafka has
  // confirmed the offsets.
  bool commit(const Shard& shard) const;
  // Releases the shard's partitions, and returns plans for consuming them from where this lane stopped.
  // Requires: no batch of the shard's records is running.
  std::vector<SourcePlan> give_back(const Shard& shard);

  // Whether all in-flight Kafka records have finished. Records of a failed partition, and records that wait
  // for an entity, a reply or a tell, are ignored here, because they are consumed again after the restart.
  bool is_drained() const;
  // Makes the final offset commit of each source, and waits for the result.
  void commit_last() const;
  // Removes the readers of a type. Destroying them may block. Requires: the type has no shard on this lane.
  Readers remove(TypeNumber type);
  // Closes the Kafka consumers.
  void clear() {
    ++version_;
    joins_ = {};
    readers_.clear();
  }
  // Keeps the consumers within their memory. Returns true if it must be called again soon.
  bool limit_prefetch() const;

 private:
  Result<std::unique_ptr<kafka::PartitionReader>> make_consumer(const SourcePlan& plan);
  Result<SourceReader*> reader_of(SourcePlan plan);
  void align(SourceReader& reader, LanePartition& partition);
  bool feeds(const SourceOutline& outline, const Shard& shard) const;
  void log_topics(const Shard& shard) const;
  bool is_added(const SourceReader& reader, const LanePartition& partition) const;
  void regroup(const Shard& shard);
  void follow_claim(SourceReader& reader, LanePartition& partition, const Shard* busy);
  void release_claim(SourceReader& reader, LanePartition& partition);

  LaneContext& ctx_;
  Readers readers_;
  std::map<SourceIndex, SourceOutline> outlines_;
  ShardJoins joins_;
  std::set<std::string> paused_;
  std::set<TypeNumber> forwarding_;
  std::uint64_t version_ = 0;
};

// The timeout of the final offset commit. It is longer than a Kafka group coordinator's failover, and shorter
// than the time allowed for a shutdown.
inline constexpr std::chrono::seconds last_commit_timeout{12};

}  // namespace shoal::engine
