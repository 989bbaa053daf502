#pragma once
// SourceOpener hands a source's partitions to the lanes: all of them when the source opens, and later those
// of new topics and those that are added to a topic. Partition n of a topic is read by shard n modulo the
// shard count. In a cluster, the lanes get a plan for every partition, and read those whose shards are on
// this host. [sources]

#include <cstdint>
#include <utility>
#include <vector>

#include "host/sources/commit_note.hpp"
#include "host/sources/fed_types.hpp"
#include "host/sources/output_watch.hpp"
#include "host/sources/partition_range.hpp"
#include "host/sources/shard_counts.hpp"
#include "host/sources/source.hpp"
#include "host/sources/start_offsets.hpp"
#include "host/sources/topic_finder.hpp"

namespace shoal::sources {

class SourceOpener {
 public:
  struct Parts {
    FedTypes& types;
    const ShardCounts& shards;
    TopicFinder& finder;
    StartOffsets& starts;
    OutputWatch& outputs;
  };

  // `note` is the metadata that this host attaches to its offset commits.
  SourceOpener(const SourceContext& ctx, Parts parts, CommitNote note)
      : ctx_(ctx), parts_(parts), note_(std::move(note)) {}

  // Tries to open a waiting source, if an attempt is due. `random` is the jitter for the next attempt.
  void try_to_open(Source& source, std::uint64_t random);
  // Lets the open sources of each type read, once the types that its entities may address are open, and all
  // of its sources are either open or refused.
  void start_reading(const Sources& sources) const;
  // Reads the partitions that `counts` has beyond `source.counts`, and the new topics that match a pattern.
  void read_new_partitions(Source& source, const PartitionCounts& counts);

 private:
  Result<void> open(Source& source);
  void read_added_partitions(Source& source, const PartitionCounts& counts);
  void refresh_topics(Source& source);
  Result<void> read_more(Source& source, const std::vector<PartitionRange>& ranges);
  void give_to_lanes(const Source& source, const std::vector<engine::PartitionPlan>& partitions);

  const SourceContext& ctx_;
  const Parts parts_;
  const CommitNote note_;
};

}  // namespace shoal::sources
