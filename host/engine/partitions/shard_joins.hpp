#pragma once
// ShardJoins takes batches of Kafka records in timestamp order, for each shard that several partitions feed.
// Such a group of partitions is a *join*. They may belong to different sources, and so to different
// consumers. joins.md says which partitions are waited for, and why that cannot deadlock.
//
// One lane owns and uses the object.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "host/engine/partitions/source_reader.hpp"
#include "host/engine/partitions/timestamp_merge.hpp"

namespace shoal::engine {

struct JoinInput {
  SourceReader* reader = nullptr;
  LanePartition* partition = nullptr;
};

class ShardJoins {
 public:
  // A batch is valid until `release`, even if joins are added or removed meanwhile.
  struct Batch {
    std::span<const JoinInput> inputs;
    std::span<shoal_record> records;
    std::span<const std::uint32_t> order;  // for each record, the index of its input
  };

  enum class Scope : std::uint8_t { all_topics, each_topic };

  // Sets all partitions that feed the shard. Fewer than two in one scope are no join.
  void set(const Shard& shard, std::vector<JoinInput> inputs, Scope scope);
  bool empty() const { return joins_.empty(); }

  // Returns the next batch, round-robin, or nullopt if no join may run a record.
  // Requires: no batch of any reader is out.
  std::optional<Batch> take();
  // Likewise, but only from the join of this partition.
  std::optional<Batch> take_from(const LanePartition& partition);
  void release();

 private:
  struct Join {
    const Shard* shard;
    std::vector<JoinInput> inputs;
  };

  std::optional<Batch> take_from(Join& join);
  void preview(const Join& join);
  Batch consume(Join& join, std::size_t count);

  std::vector<Join> joins_;
  std::size_t next_join_ = 0;
  const Join* resuming_ = nullptr;  // the only join that may ask for its suspended partitions
  // The remaining members describe the current batch.
  std::vector<MergeInput> previews_;
  std::vector<JoinInput> inputs_;
  std::vector<std::uint32_t> order_;
  std::vector<shoal_record> records_;
  std::vector<std::size_t> places_;  // the indexes in `records_`, grouped by input
  std::vector<std::size_t> cursors_;
};

}  // namespace shoal::engine
