#pragma once
// merge_by_timestamp decides in which order the next Kafka records of a shard's partitions run. As in Kafka
// Streams (KIP-353), the next record is the oldest of those at the front of the partitions, so each partition
// keeps its own order. No record is chosen while a partition with lag has not shown its next one (KIP-695).
//
// Records without a timestamp take no part in this: they wait for nothing, and nothing waits for them. The
// function does no I/O.

#include <cstddef>
#include <cstdint>
#include <span>

namespace shoal::engine {

struct MergeInput {
  std::span<const std::int64_t> timestamps_ms{};  // of the next records; negative for a record that has none
  bool is_awaited = false;                        // no record is at hand, but the next one may be the oldest
  std::int64_t until_ms = INT64_MAX;              // the merge stops before a later record of this input
  std::size_t taken = 0;                          // the result: how many records were chosen
};

// Writes the index of each chosen record's input to `order`, and returns the number of records. Of records
// with equal timestamps, that of the earlier input comes first. Requires: there is an input, and each `taken`
// is 0.
std::size_t merge_by_timestamp(std::span<MergeInput> inputs, std::span<std::uint32_t> order);

}  // namespace shoal::engine
